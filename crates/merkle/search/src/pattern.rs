//! Regular expressions in linear time and bounded memory: a DFA that is built while it runs, as in RE2.
//!
//! The `regex-automata` crate does the same, but its smallest configuration triples the size of the module.

mod nfa;
mod syntax;

use crate::Error;
use crate::needle::is_literal;
use crate::unicode::first_character;
use nfa::{Before, Nfa};
use syntax::{Node, Set};

/// The DFA is discarded when it reaches either size.
const STATES_MAX: usize = 1024;
const MEMBERS_MAX: usize = 128 << 10;
/// Building the DFA may take this much work for each byte searched, and this much in advance. An expression that
/// needs a new large state for most bytes, such as `\d.{200}x`, exceeds that and is refused.
const WORK_PER_BYTE: usize = 32;
const CREDIT_MAX: usize = 4 << 20;

/// Seeking more literals than this takes longer than running the DFA.
const LITERALS_MAX: usize = 8;

/// A column for each ASCII character, and one for the end of the text.
const COLUMNS: usize = 129;
const END: usize = 128;
const SLOTS: usize = 4096;
/// States are the offsets of their rows. These two values are not states.
const UNKNOWN: u32 = u32::MAX;
const MATCHED: u32 = u32::MAX - 1;

pub struct Pattern {
    /// Unless this is empty, every match contains one of these, in some case.
    pub literals: Vec<Vec<u8>>,
    nfa: Nfa,
    /// What each DFA state stands for. The first is the start.
    states: Vec<(Before, Vec<u16>)>,
    members: usize,
    /// The last state with each hash.
    by_hash: Vec<u16>,
    rows: Vec<u32>,
    /// Recent transitions on other characters than ASCII.
    others: Vec<(u32, char, u32)>,
    credit: usize,
    offset: u32,
}

impl Pattern {
    /// `offset` is that of the source in the query.
    pub fn new(source: &str, ignores_case: bool, offset: u32) -> Result<Self, Error> {
        let syntax = syntax::parse(source, ignores_case).map_err(|(within, problem)| Error::Query {
            offset: offset.saturating_add(within as u32),
            problem,
        })?;
        let literals = required_literals(&syntax.root, &syntax.sets);
        let nfa = Nfa::new(syntax)
            .ok_or(Error::Query { offset, problem: "the regular expression is too large" })?;
        let (states, by_hash, rows, others) = Default::default();
        let mut pattern =
            Self { literals, nfa, states, members: 0, by_hash, rows, others, credit: CREDIT_MAX, offset };
        pattern.clear();
        Ok(pattern)
    }

    fn clear(&mut self) {
        self.states = vec![(Before::Start, Vec::new())];
        self.members = 0;
        self.by_hash = vec![0; SLOTS];
        self.rows = vec![UNKNOWN; COLUMNS];
        self.others = vec![(UNKNOWN, '\0', UNKNOWN); SLOTS];
    }

    /// Bytes that are not UTF-8 count as the U+FFFD that a decoder shows for them.
    pub fn occurs_in(&mut self, text: &[u8]) -> Result<bool, Error> {
        let (mut state, mut at, mut paid) = (0, 0, 0);
        loop {
            while let Some(&byte @ 0..0x80) = text.get(at)
                && let next @ 0..MATCHED = self.rows[state as usize + usize::from(byte)]
            {
                state = next;
                at += 1;
            }
            self.credit = CREDIT_MAX.min(self.credit + (at - paid).min(CREDIT_MAX) * WORK_PER_BYTE);
            paid = at;
            if at == text.len() {
                return Ok(self.next(state, None)? == MATCHED);
            }
            let character = first_character(&text[at..]);
            at += character.map_or_else(|| invalid_bytes(&text[at..]), char::len_utf8);
            state = self.next(state, character.or(Some(char::REPLACEMENT_CHARACTER)))?;
            if state == MATCHED {
                return Ok(true);
            }
        }
    }

    fn next(&mut self, mut state: u32, character: Option<char>) -> Result<u32, Error> {
        let known = *self.transition(state, character);
        if known != UNKNOWN {
            return Ok(known);
        }
        if self.states.len() >= STATES_MAX || self.members >= MEMBERS_MAX {
            let (before, members) = self.states.swap_remove(state as usize / COLUMNS);
            self.clear();
            state = self.state_of(before, members);
        }
        let (before, members) = &self.states[state as usize / COLUMNS];
        let mut work = 0;
        let next = match (self.nfa.step(members, *before, character, &mut work), character) {
            (None, _) => MATCHED,
            (Some(members), Some(character)) => self.state_of(Before::of(character), members),
            (Some(_), None) => 0,
        };
        *self.transition(state, character) = next;
        if work > self.credit {
            self.credit = CREDIT_MAX;
            let problem = "the regular expression is too expensive; avoid long repetitions such as .{200}";
            return Err(Error::Query { offset: self.offset, problem });
        }
        self.credit -= work;
        Ok(next)
    }

    #[inline]
    fn transition(&mut self, state: u32, character: Option<char>) -> &mut u32 {
        match character {
            None => &mut self.rows[state as usize + END],
            Some(ascii @ '\0'..='\x7f') => &mut self.rows[state as usize + ascii as usize],
            Some(other) => {
                let slot = &mut self.others[(state as usize + other as usize) % SLOTS];
                if (slot.0, slot.1) != (state, other) {
                    *slot = (state, other, UNKNOWN);
                }
                &mut slot.2
            }
        }
    }

    /// A collision of hashes only adds a state that exists already.
    fn state_of(&mut self, before: Before, members: Vec<u16>) -> u32 {
        let mix =
            |hash: u32, &member: &u16| (hash.rotate_left(5) ^ u32::from(member)).wrapping_mul(0x9e37_79b9);
        let hash = members.iter().fold((before as u32 + 1) << 20, mix);
        let index = &mut self.by_hash[(hash >> 20) as usize % SLOTS];
        let state = (before, members);
        if self.states[usize::from(*index)] != state {
            *index = self.states.len() as u16;
            self.members += state.1.len();
            self.states.push(state);
            self.rows.resize(self.states.len() * COLUMNS, UNKNOWN);
        }
        u32::from(*index) * COLUMNS as u32
    }
}

#[cold]
fn invalid_bytes(text: &[u8]) -> usize {
    text.utf8_chunks().next().map_or(1, |chunk| chunk.invalid().len().max(1))
}

/// Texts of which every match of `node` contains one, preferring long ones. Empty if none are known.
fn required_literals(node: &Node, sets: &[Set]) -> Vec<Vec<u8>> {
    match node {
        Node::Choice(branches) => {
            let lists: Vec<_> = branches.iter().map(|branch| required_literals(branch, sets)).collect();
            let is_known = !lists.iter().any(Vec::is_empty);
            Some(lists.concat()).filter(|all| is_known && all.len() <= LITERALS_MAX).unwrap_or_default()
        }
        Node::Sequence(parts) => {
            let byte_of = |part: &Node| match part {
                Node::Set(set) if !sets[*set].is_negated => match sets[*set].ranges[..] {
                    [(low @ 0..0x80, high)] if low == high => {
                        Some(low as u8).filter(|&byte| is_literal(byte))
                    }
                    _ => None,
                },
                _ => None,
            };
            let runs = parts.split(|part| byte_of(part).is_none()).filter(|run| !run.is_empty());
            runs.map(|run| vec![run.iter().filter_map(byte_of).collect()])
                .chain(parts.iter().map(|part| required_literals(part, sets)))
                .max_by_key(|list| list.iter().map(Vec::len).min())
                .unwrap_or_default()
        }
        Node::Repeat { node, min: 1.., .. } => required_literals(node, sets),
        _ => Vec::new(),
    }
}
