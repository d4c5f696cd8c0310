//! Thompson's construction, and one step of the resulting automaton from a set of states.

use std::collections::BinaryHeap;

use super::syntax::{Assertion, Node, Set, Syntax};
use crate::unicode::fold;

/// Nodes of the expression after counted repetitions are written out.
const NODES_MAX: usize = 8192;

#[derive(Clone, Copy)]
enum State {
    Match,
    Set(usize, u16),
    Assert(Assertion, u16),
    Split(u16, u16),
}

/// What precedes a position, for assertions.
#[derive(Clone, Copy, PartialEq)]
pub enum Before {
    Start,
    Word,
    Other,
}

impl Before {
    pub fn of(character: char) -> Self {
        if character == '_' || character.is_ascii_alphanumeric() { Self::Word } else { Self::Other }
    }
}

pub struct Nfa {
    states: Vec<State>,
    sets: Vec<Set>,
    start: u16,
    ignores_case: bool,
    nodes: usize,
    /// The step in which each state was last reached.
    reached: Vec<u64>,
    steps: u64,
}

impl Nfa {
    /// `None` if the expression is too large.
    pub fn new(Syntax { root, sets, ignores_case }: Syntax) -> Option<Self> {
        let mut nfa = Self {
            states: vec![State::Match],
            sets,
            start: 0,
            ignores_case,
            nodes: 0,
            reached: Vec::new(),
            steps: 0,
        };
        nfa.start = nfa.compile(&root, 0)?;
        nfa.reached.resize(nfa.states.len(), 0);
        Some(nfa)
    }

    /// Returns the state that matches `node` and continues at `next`.
    fn compile(&mut self, node: &Node, next: u16) -> Option<u16> {
        self.nodes += 1;
        if self.nodes > NODES_MAX {
            return None;
        }
        match node {
            Node::Set(set) => Some(self.push(State::Set(*set, next))),
            Node::Assert(assertion) => Some(self.push(State::Assert(*assertion, next))),
            Node::Sequence(parts) => parts.iter().rev().try_fold(next, |next, part| self.compile(part, next)),
            Node::Choice(branches) => {
                let first = self.compile(&branches[0], next)?;
                branches[1..].iter().try_fold(first, |others, branch| {
                    let branch = self.compile(branch, next)?;
                    Some(self.push(State::Split(branch, others)))
                })
            }
            Node::Repeat { node, min, max } => {
                let mut entry = next;
                if max.is_none() {
                    entry = self.push(State::Match);
                    self.states[usize::from(entry)] = State::Split(self.compile(node, entry)?, next);
                }
                for _ in *min..max.unwrap_or(0) {
                    let once = self.compile(node, entry)?;
                    entry = self.push(State::Split(once, next));
                }
                (0..*min).try_fold(entry, |next, _| self.compile(node, next))
            }
        }
    }

    /// A node adds at most two states, so their number fits.
    fn push(&mut self, state: State) -> u16 {
        self.states.push(state);
        (self.states.len() - 1) as u16
    }

    /// The states after `character`, which is `None` at the end of the text. A match may also start here.
    /// Returns `None` if a match ends here, and adds the effort to `work`.
    pub fn step(
        &mut self,
        from: &[u16],
        before: Before,
        character: Option<char>,
        work: &mut usize,
    ) -> Option<Vec<u16>> {
        self.steps += 1;
        let is_boundary = (before == Before::Word) != (character.map(Before::of) == Some(Before::Word));
        let cases = character.map(|character| match self.ignores_case {
            true if character.is_ascii() => [character.to_ascii_lowercase(), character.to_ascii_uppercase()],
            true => [character, fold(character)],
            false => [character; 2],
        });
        let (mut pending, mut next) = ([from, &[self.start]].concat(), Vec::new());
        while let Some(index) = pending.pop() {
            *work += 1;
            if std::mem::replace(&mut self.reached[usize::from(index)], self.steps) == self.steps {
                continue;
            }
            match self.states[usize::from(index)] {
                State::Match => return None,
                State::Split(left, right) => pending.extend([left, right]),
                State::Assert(assertion, target) => {
                    let holds = match assertion {
                        Assertion::Start => before == Before::Start,
                        Assertion::End => character.is_none(),
                        Assertion::Boundary => is_boundary,
                        Assertion::NoBoundary => !is_boundary,
                    };
                    pending.extend(holds.then_some(target));
                }
                State::Set(set, target) => {
                    let Set { ranges, is_negated } = &self.sets[set];
                    *work += ranges.len() / 2;
                    let has = |case: &char| {
                        ranges.iter().any(|&(low, high)| (low..=high).contains(&u32::from(*case)))
                    };
                    if cases.is_some_and(|cases| cases.iter().any(has) != *is_negated) {
                        next.push(target);
                    }
                }
            }
        }
        // In a fixed order, so that equal sets are equal lists.
        let mut next = BinaryHeap::from(next).into_sorted_vec();
        next.dedup();
        Some(next)
    }
}
