//! Translates a parsed expression for `regex-automata`. Case is ignored in the same way as for words.

use std::sync::LazyLock;

use regex_syntax::hir::{Capture, Class, ClassUnicode, ClassUnicodeRange, Hir, Repetition};

use super::syntax::{Node, Set, Syntax};
use crate::unicode::fold;

/// Maximum number of nodes in an expression after its counted repetitions are expanded.
const NODES_MAX: usize = 8192;

/// Converts the syntax tree to the `Hir` of `regex-syntax`. Returns `None` if the expression is too large.
pub fn to_hir(syntax: &Syntax) -> Option<Hir> {
    (nodes_in(&syntax.root) <= NODES_MAX).then(|| translate(&syntax.root, syntax))
}

fn nodes_in(node: &Node) -> usize {
    let below = match node {
        Node::Set(_) | Node::Assert(_) => 0,
        Node::Sequence(parts) | Node::Choice(parts) => {
            parts.iter().map(nodes_in).fold(0, usize::saturating_add)
        }
        Node::Capture(_, node) => nodes_in(node),
        Node::Repeat { node, min, max, .. } => nodes_in(node).saturating_mul(max.unwrap_or(min + 1) as usize),
    };
    below.saturating_add(1)
}

fn translate(node: &Node, syntax: &Syntax) -> Hir {
    let all = |nodes: &[Node]| nodes.iter().map(|node| translate(node, syntax)).collect();
    match node {
        Node::Set(set) => Hir::class(Class::Unicode(class_of(&syntax.sets[*set], syntax.ignores_case))),
        Node::Assert(look) => Hir::look(*look),
        Node::Sequence(parts) => Hir::concat(all(parts)),
        Node::Choice(branches) => Hir::alternation(all(branches)),
        Node::Capture(index, node) => {
            Hir::capture(Capture { index: *index, name: None, sub: Box::new(translate(node, syntax)) })
        }
        &Node::Repeat { ref node, min, max, is_lazy } => {
            Hir::repetition(Repetition { min, max, greedy: !is_lazy, sub: Box::new(translate(node, syntax)) })
        }
    }
}

fn class_of(set: &Set, ignores_case: bool) -> ClassUnicode {
    let mut class = ClassUnicode::new(set.ranges.iter().filter_map(without_surrogates));
    if ignores_case {
        class.union(&other_cases(&class));
    }
    if !set.is_negated {
        return class;
    }
    let mut others = ClassUnicode::new([ClassUnicodeRange::new('\0', char::MAX)]);
    others.difference(&class);
    others
}

/// Converts a range of code points to a range of characters, or `None` if it has only surrogates. `\uHHHH`
/// can name a surrogate, which no text contains.
fn without_surrogates(&(low, high): &(u32, u32)) -> Option<ClassUnicodeRange> {
    let low = char::from_u32(low).unwrap_or('\u{e000}');
    let high = char::from_u32(high).unwrap_or('\u{d7ff}');
    (low <= high).then(|| ClassUnicodeRange::new(low, high))
}

/// The ASCII letters whose other case is in the class, and the other characters that fold into it.
fn other_cases(class: &ClassUnicode) -> ClassUnicode {
    /// Each non-ASCII character that folding changes, with the result. Only two planes have cases.
    static FOLDED: LazyLock<Vec<(char, char)>> = LazyLock::new(|| {
        ('\u{80}'..='\u{1ffff}').map(|from| (from, fold(from))).filter(|(from, to)| from != to).collect()
    });
    let ranges = class.ranges();
    let has = |wanted: char| {
        ranges
            .get(ranges.partition_point(|range| range.end() < wanted))
            .is_some_and(|range| range.start() <= wanted)
    };
    let ascii = ('a'..='z').zip('A'..='Z').flat_map(|(lower, upper)| [(lower, upper), (upper, lower)]);
    let beyond = if class.is_ascii() { &[][..] } else { &FOLDED };
    let added = ascii.chain(beyond.iter().copied()).filter(|&(from, to)| has(to) && !has(from));
    ClassUnicode::new(added.map(|(from, _)| ClassUnicodeRange::new(from, from)))
}
