//! Runs a lazy DFA within a budget. The library's own limit counts new states whatever their size, so it would
//! either refuse cheap expressions or let an expensive one block the thread for seconds.

use std::collections::HashMap;

use regex_automata::hybrid::LazyStateID;
use regex_automata::hybrid::dfa::{Cache, DFA};
use regex_automata::nfa::thompson::{self, WhichCaptures};
use regex_automata::util::start;
use regex_automata::{Anchored, MatchKind};
use regex_syntax::hir::{Dot, Hir, Repetition};

use crate::unicode::first_character;

const NFA_BYTES_MAX: usize = 16 << 20;
/// Cache capacity for DFA states, above the library's minimum. The cache is cleared when it is full.
const STATES_BYTES_MAX: usize = 2 << 20;
/// Work credit earned for each byte searched. A new transition costs the size of its state, and the search
/// starts with `CREDIT_MAX`. An expression that needs a new large state for most bytes, such as `\d.{200}x`,
/// runs out of credit.
pub const WORK_PER_BYTE: usize = 64;
pub const CREDIT_MAX: usize = 8 << 20;
/// What the cache takes for a state besides its transitions and its NFA states: two pointers, an id and a header.
const STATE_OVERHEAD_BYTES: usize = 2 * size_of::<&[u8]>() + 13;

pub struct Automaton {
    dfa: DFA,
    cache: Cache,
    /// The estimated size of each cached DFA state: about one byte for each NFA state that it represents.
    sizes: HashMap<LazyStateID, usize>,
    largest_size: usize,
    credit: usize,
}

impl Automaton {
    /// Compiles the expression. Returns `None` if it is too large.
    pub fn new(expression: Hir) -> Option<Self> {
        // An unanchored search would skip bytes, and find `\B` inside a character.
        let skipped = Repetition { min: 0, max: None, greedy: false, sub: Box::new(Hir::dot(Dot::AnyChar)) };
        let nfa = thompson::Compiler::new()
            .configure(
                thompson::Config::new()
                    .which_captures(WhichCaptures::None)
                    .nfa_size_limit(Some(NFA_BYTES_MAX)),
            )
            .build_from_hir(&Hir::concat(vec![Hir::repetition(skipped), expression]))
            .ok()?;
        let config = DFA::config().match_kind(MatchKind::All);
        let capacity = config.get_minimum_cache_capacity(&nfa).ok()? + STATES_BYTES_MAX;
        let dfa = DFA::builder().configure(config.cache_capacity(capacity)).build_from_nfa(nfa).ok()?;
        Some(Self {
            cache: dfa.create_cache(),
            dfa,
            sizes: HashMap::new(),
            largest_size: 0,
            credit: CREDIT_MAX,
        })
    }

    pub fn bytes_max(&self) -> usize {
        self.dfa.get_nfa().memory_usage() + self.dfa.get_config().get_cache_capacity()
    }

    /// Returns whether the expression matches anywhere in `text`, or `None` if the budget is exhausted.
    pub fn is_match(&mut self, text: &[u8]) -> Option<bool> {
        let start = start::Config::new().anchored(Anchored::Yes);
        let mut state = self.dfa.start_state(&mut self.cache, &start).ok()?;
        let (mut at, mut paid) = (0, 0);
        while !state.is_tagged() {
            while let Some(&byte @ 0..0x80) = text.get(at)
                && let Some(next) = self.known(state, byte)
            {
                state = next;
                at += 1;
            }
            self.credit = CREDIT_MAX.min(self.credit + (at - paid).min(CREDIT_MAX) * WORK_PER_BYTE);
            paid = at;
            if at == text.len() {
                return Some(self.dfa.next_eoi_state(&mut self.cache, state).ok()?.is_match());
            }
            let (character, length) = decode_lossy(&text[at..]);
            at += length;
            state = match character.iter().try_fold(state, |state, &byte| self.known(state, byte)) {
                Some(next) => next,
                None => self.compute(state, character)?,
            };
        }
        Some(state.is_match())
    }

    /// Estimates the steps that an NFA takes on a text that the DFA has already searched. Returns 0 as long
    /// as all DFA states built so far are small.
    pub fn nfa_work(&mut self, text: &[u8]) -> Option<usize> {
        if self.largest_size <= WORK_PER_BYTE {
            return Some(0);
        }
        let start = start::Config::new().anchored(Anchored::Yes);
        let mut state = self.dfa.start_state(&mut self.cache, &start).ok()?;
        text.iter().try_fold(0_usize, |total, &byte| {
            let mut work = 0;
            state = self.build(state, byte, &mut work)?;
            total.checked_add(work)
        })
    }

    /// A cached transition to a state that does not end the search.
    #[inline(always)]
    fn known(&self, state: LazyStateID, byte: u8) -> Option<LazyStateID> {
        Some(self.dfa.next_state_untagged(&self.cache, state, byte)).filter(|next| !next.is_tagged())
    }

    /// Returns the state after one character, building missing states and charging them to the credit.
    /// Returns `None` if the credit is exhausted.
    fn compute(&mut self, mut state: LazyStateID, character: &[u8]) -> Option<LazyStateID> {
        let mut work = 0;
        for &byte in character {
            let next = self.dfa.next_state_untagged(&self.cache, state, byte);
            state = if next.is_unknown() { self.build(state, byte, &mut work)? } else { next };
            if state.is_tagged() {
                break;
            }
        }
        let left = self.credit.checked_sub(work);
        self.credit = left.unwrap_or(CREDIT_MAX);
        left.map(|_| state)
    }

    /// Returns the state after `byte`, building it if needed, and raises `work` to at least the sizes of the
    /// old and the new state. The size of a new state is measured by the growth of the cache.
    fn build(&mut self, state: LazyStateID, byte: u8, work: &mut usize) -> Option<LazyStateID> {
        let size = self.sizes.get(&state).copied().unwrap_or(0);
        let row_bytes = size_of::<LazyStateID>() << self.dfa.byte_classes().stride2();
        let (clears, before) = (self.cache.clear_count(), self.cache.memory_usage());
        let next = self.dfa.next_state(&mut self.cache, state, byte).ok()?;
        if self.cache.clear_count() != clears {
            self.sizes.clear();
        }
        let growth = self.cache.memory_usage().saturating_sub(before + row_bytes + STATE_OVERHEAD_BYTES);
        *work = size.max(*work).max(*self.sizes.entry(next).or_insert(growth));
        self.largest_size = self.largest_size.max(*work);
        Some(next)
    }
}

/// The UTF-8 of the first character, or of U+FFFD if that is invalid, and the number of bytes that it stands for.
#[inline]
fn decode_lossy(text: &[u8]) -> (&[u8], usize) {
    match first_character(text).map(char::len_utf8) {
        Some(length) => (&text[..length], length),
        None => {
            ("\u{fffd}".as_bytes(), text.utf8_chunks().next().map_or(1, |chunk| chunk.invalid().len().max(1)))
        }
    }
}
