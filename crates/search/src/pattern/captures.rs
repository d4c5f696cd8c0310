//! Finds the groups of a regular expression. That takes time in proportion to the text times the expression, so
//! the DFA first rules out the texts without a match.

use std::ops::Range;

use regex_automata::Input;
use regex_automata::hybrid::dfa::{self, DFA};
use regex_automata::nfa::thompson::backtrack::{self, BoundedBacktracker};
use regex_automata::nfa::thompson::pikevm::{self, PikeVM};
use regex_automata::nfa::thompson::{Compiler, Config};
use regex_automata::util::captures::Captures;

use super::automaton::{CREDIT_MAX, WORK_PER_BYTE};
use super::{Groups, Pattern, TOO_EXPENSIVE, error_at, syntax, translate};
use crate::Error;
use crate::work::Work;

const STATES_MAX: usize = 2000;
/// Limit on the length of one text multiplied by the number of NFA states.
const WORK_MAX: usize = 1 << 27;
/// The units of [`Work`] for one state at one byte.
const STEP_COST: usize = 16;
const NFA_BYTES_MAX: usize = 1 << 20;
const ENDS_BYTES_MAX: usize = 1 << 20;
/// The work of the DFA for one byte, and for one byte of the states that it builds.
const SCAN_COST: usize = 4;
const BUILD_COST: usize = 32;

pub struct CapturingPattern {
    pattern: Pattern,
    for_short: (BoundedBacktracker, backtrack::Cache),
    for_long: (PikeVM, pikevm::Cache),
    /// Finds where a match ends, if all matches are wanted. It may read far beyond that end for each of them.
    ends: Option<(DFA, dfa::Cache)>,
    captures: Captures,
    /// Remaining work credit, carried from one text to the next to bound the total work, as in `Automaton`.
    credit: usize,
}

impl CapturingPattern {
    pub fn new(source: &str, offset: u32, groups: Groups) -> Result<Self, Error> {
        let syntax = syntax::parse(source, false, groups).map_err(error_at(offset))?;
        let pattern = Pattern::of_syntax(&syntax, offset)?;
        let build = || {
            let nfa = Compiler::new()
                .configure(Config::new().nfa_size_limit(Some(NFA_BYTES_MAX)))
                .build_from_hir(&translate::to_hir(&syntax)?)
                .ok()
                .filter(|nfa| nfa.states().len() <= STATES_MAX)?;
            let mut ends = None;
            if groups == Groups::All {
                let config = DFA::config()
                    .cache_capacity(ENDS_BYTES_MAX)
                    .minimum_cache_clear_count(Some(1))
                    .minimum_bytes_per_state(Some(10));
                let dfa = DFA::builder().configure(config).build_from_nfa(nfa.clone()).ok()?;
                let cache = dfa.create_cache();
                ends = Some((dfa, cache));
            }
            let (short, long) =
                (BoundedBacktracker::new_from_nfa(nfa.clone()).ok()?, PikeVM::new_from_nfa(nfa).ok()?);
            let (short_cache, long_cache, captures) =
                (short.create_cache(), long.create_cache(), long.create_captures());
            Some(Self {
                pattern,
                for_short: (short, short_cache),
                for_long: (long, long_cache),
                ends,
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
        if self.pattern.occurs_in(text.as_bytes())? {
            self.capture(text, 0..text.len(), work)?;
            self.groups().skip(1).for_each(&mut found);
        }
        Ok(())
    }

    /// Calls `found` for each of the first `limit` matches, with the byte ranges of the match and its groups. An
    /// empty match directly after another does not count.
    pub fn find_all(
        &mut self,
        text: &str,
        mut limit: usize,
        work: &Work,
        mut found: impl FnMut(&[Range<usize>]) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let (mut at, mut last_end, mut groups) = (0, None, Vec::new());
        while limit > 0
            && at <= text.len()
            && let Some(end) = self.match_end(text, at, work)?
        {
            // This sizes the states by which `capture` counts its work.
            self.pattern.occurs_in(&text.as_bytes()[at..end])?;
            self.capture(text, at..end, work)?;
            groups.clear();
            groups.extend(self.groups());
            let is_empty = groups.first().ok_or(Error::Malformed)?.is_empty();
            if !is_empty || last_end != Some(end) {
                found(&groups)?;
                limit -= 1;
            }
            last_end = Some(end);
            at = end + if is_empty { text[end..].chars().next().map_or(1, char::len_utf8) } else { 0 };
        }
        Ok(())
    }

    fn match_end(&mut self, text: &str, at: usize, work: &Work) -> Result<Option<usize>, Error> {
        let too_expensive = Error::Query { offset: self.pattern.offset, problem: TOO_EXPENSIVE };
        let (dfa, cache) = self.ends.as_mut().ok_or(Error::Malformed)?;
        let (read, clears) = (cache.search_total_len(), cache.clear_count());
        let found = dfa.try_search_fwd(cache, &Input::new(text).span(at..text.len()));
        // Clearing the cache resets its count of bytes.
        work.add(match cache.clear_count() - clears {
            0 => SCAN_COST.saturating_mul(cache.search_total_len().wrapping_sub(read)),
            count => count.saturating_mul(BUILD_COST * ENDS_BYTES_MAX),
        });
        let found = found.inspect_err(|_| cache.reset(dfa)).or(Err(too_expensive))?;
        work.check().map(|()| found.map(|end| end.offset()))
    }

    fn groups(&self) -> impl Iterator<Item = Range<usize>> {
        self.captures.iter().map(|span| span.map_or(0..0, |span| span.range()))
    }

    /// Finds the groups of the first match within `span`.
    fn capture(&mut self, text: &str, span: Range<usize>, work: &Work) -> Result<(), Error> {
        let Self {
            pattern,
            for_short: (short, short_cache),
            for_long: (long, long_cache),
            captures,
            credit,
            ..
        } = self;
        if span.len().saturating_mul(long.get_nfa().states().len()) > WORK_MAX {
            let problem =
                "the regular expression is too expensive for a value this long; simplify it, or use extract";
            return Err(Error::Query { offset: pattern.offset, problem });
        }
        let input = Input::new(text).span(span.clone());
        if short.try_captures(short_cache, input.clone(), captures).is_err() {
            long.captures(long_cache, input, captures);
        }
        let searched =
            &text.as_bytes()[span.start..captures.get_match().map_or(span.start, |whole| whole.end())];
        let budget = credit.saturating_add(span.len().saturating_mul(WORK_PER_BYTE));
        let steps =
            pattern.automaton.nfa_work(searched).inspect(|steps| work.add(steps.saturating_mul(STEP_COST)));
        let left = steps.and_then(|steps| budget.checked_sub(steps));
        *credit = left.unwrap_or(CREDIT_MAX).min(CREDIT_MAX);
        left.map(drop).ok_or(Error::Query { offset: pattern.offset, problem: TOO_EXPENSIVE })
    }

    pub fn bytes_max(&self) -> usize {
        self.pattern.bytes_max()
            + NFA_BYTES_MAX
            + self.ends.as_ref().map_or(0, |_| ENDS_BYTES_MAX)
            + self.for_short.1.memory_usage()
            + self.for_long.1.memory_usage()
    }
}
