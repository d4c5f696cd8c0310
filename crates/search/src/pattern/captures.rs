//! Finds the named groups of a regular expression. That takes time in proportion to the text times the expression, so
//! the DFA first rules out the texts without a match.

use std::ops::Range;

use regex_automata::nfa::thompson::backtrack::{self, BoundedBacktracker};
use regex_automata::nfa::thompson::pikevm::{self, PikeVM};
use regex_automata::nfa::thompson::{Compiler, Config};
use regex_automata::util::captures::Captures;

use super::automaton::{CREDIT_MAX, WORK_PER_BYTE};
use super::{Pattern, TOO_EXPENSIVE, error_at, syntax, translate};
use crate::Error;
use crate::work::Work;

const STATES_MAX: usize = 2000;
/// Limit on the length of one text multiplied by the number of NFA states.
const WORK_MAX: usize = 1 << 27;
/// The units of [`Work`] for one state at one byte.
const STEP_COST: usize = 16;
const NFA_BYTES_MAX: usize = 1 << 20;

pub struct CapturingPattern {
    pattern: Pattern,
    for_short: (BoundedBacktracker, backtrack::Cache),
    for_long: (PikeVM, pikevm::Cache),
    captures: Captures,
    /// Remaining work credit, carried from one text to the next to bound the total work, as in `Automaton`.
    credit: usize,
}

impl CapturingPattern {
    pub fn new(source: &str, offset: u32) -> Result<Self, Error> {
        let syntax = syntax::parse(source, false, true).map_err(error_at(offset))?;
        let pattern = Pattern::of_syntax(&syntax, offset)?;
        let build = || {
            let nfa = Compiler::new()
                .configure(Config::new().nfa_size_limit(Some(NFA_BYTES_MAX)))
                .build_from_hir(&translate::to_hir(&syntax)?)
                .ok()
                .filter(|nfa| nfa.states().len() <= STATES_MAX)?;
            let (short, long) =
                (BoundedBacktracker::new_from_nfa(nfa.clone()).ok()?, PikeVM::new_from_nfa(nfa).ok()?);
            let (short_cache, long_cache, captures) =
                (short.create_cache(), long.create_cache(), long.create_captures());
            Some(Self {
                pattern,
                for_short: (short, short_cache),
                for_long: (long, long_cache),
                captures,
                credit: CREDIT_MAX,
            })
        };
        build().ok_or(Error::Query {
            offset,
            problem: "the regular expression is too large; write + instead of a long repetition",
        })
    }

    /// Calls `found` with the byte range of each named group in the first match, if there is a match. A group
    /// that did not participate has an empty range.
    pub fn find(
        &mut self,
        text: &str,
        work: &Work,
        mut found: impl FnMut(Range<usize>),
    ) -> Result<(), Error> {
        let Self { pattern, for_short: (short, short_cache), for_long: (long, long_cache), captures, credit } =
            self;
        if !pattern.occurs_in(text.as_bytes())? {
            return Ok(());
        }
        if text.len().saturating_mul(long.get_nfa().states().len()) > WORK_MAX {
            let problem =
                "the regular expression is too expensive for a value this long; simplify it, or use extract";
            return Err(Error::Query { offset: pattern.offset, problem });
        }
        if short.try_captures(short_cache, text, captures).is_err() {
            long.captures(long_cache, text, captures);
        }
        let searched = &text.as_bytes()[..captures.get_match().map_or(0, |whole| whole.end())];
        let budget = credit.saturating_add(text.len().saturating_mul(WORK_PER_BYTE));
        let steps =
            pattern.automaton.nfa_work(searched).inspect(|steps| work.add(steps.saturating_mul(STEP_COST)));
        let left = steps.and_then(|steps| budget.checked_sub(steps));
        *credit = left.unwrap_or(CREDIT_MAX).min(CREDIT_MAX);
        left.ok_or(Error::Query { offset: pattern.offset, problem: TOO_EXPENSIVE })?;
        captures.iter().skip(1).for_each(|span| found(span.map_or(0..0, |span| span.range())));
        Ok(())
    }

    pub fn bytes_max(&self) -> usize {
        self.pattern.bytes_max()
            + NFA_BYTES_MAX
            + self.for_short.1.memory_usage()
            + self.for_long.1.memory_usage()
    }
}
