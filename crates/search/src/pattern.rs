//! Regular expressions in linear time and bounded memory, on the lazy DFA of `regex-automata`.
//!
//! ```text
//! source --syntax.rs--> tree --translate.rs--> HIR of regex-syntax --automaton.rs--> DFA
//! ```

mod automaton;
pub mod captures;
mod syntax;
mod translate;

use crate::Error;
use crate::needle::is_literal;
use automaton::Automaton;
pub use syntax::Groups;
use syntax::{Node, Set, Syntax};

/// Maximum number of required literals. Searching for more takes longer than running the DFA.
const LITERALS_MAX: usize = 8;
const TOO_EXPENSIVE: &str = "the regular expression is too expensive; avoid long repetitions such as .{200}";

pub struct Pattern {
    /// Literals of which every match contains at least one, ignoring case. Empty if none are known.
    pub literals: Vec<Vec<u8>>,
    automaton: Automaton,
    offset: u32,
}

impl Pattern {
    /// Compiles a regular expression. `offset` is the position of `source` in the query, for error messages.
    pub fn new(source: &str, ignores_case: bool, offset: u32) -> Result<Self, Error> {
        Self::of_syntax(&syntax::parse(source, ignores_case, Groups::None).map_err(error_at(offset))?, offset)
    }

    fn of_syntax(syntax: &Syntax, offset: u32) -> Result<Self, Error> {
        let automaton = translate::to_hir(syntax)
            .and_then(Automaton::new)
            .ok_or(Error::Query { offset, problem: "the regular expression is too large" })?;
        Ok(Self { literals: required_literals(&syntax.root, &syntax.sets), automaton, offset })
    }

    /// Whether the pattern matches anywhere in `text`. Invalid UTF-8 is treated as U+FFFD, as a decoder would
    /// show it.
    pub fn occurs_in(&mut self, text: &[u8]) -> Result<bool, Error> {
        self.automaton.is_match(text).ok_or(Error::Query { offset: self.offset, problem: TOO_EXPENSIVE })
    }

    /// The maximum memory that the compiled pattern can use, in bytes.
    pub fn bytes_max(&self) -> usize {
        self.automaton.bytes_max()
    }
}

fn error_at(offset: u32) -> impl Fn((usize, &'static str)) -> Error {
    move |(within, problem)| Error::Query { offset: offset.saturating_add(within as u32), problem }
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
