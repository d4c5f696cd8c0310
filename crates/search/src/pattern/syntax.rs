//! Parses a regular expression: the syntax of JavaScript, without backreferences, look-around and `\p`.
//! `\d`, `\w`, `\s` and `\b` are ASCII.
//!
//! The parser of `regex-syntax` reads `{`, `[^]`, `[a&&b]` and `\<` differently, so it cannot take its place.

use regex_syntax::hir::Look;

use crate::unicode::fold;

const NESTING_MAX: usize = 48;
const REPEAT_MAX: u32 = 1000;

pub enum Node {
    /// An index into `Syntax::sets`.
    Set(usize),
    Assert(Look),
    Sequence(Vec<Node>),
    Choice(Vec<Node>),
    Repeat {
        node: Box<Node>,
        min: u32,
        max: Option<u32>,
        is_lazy: bool,
    },
    /// A group that captures, counted from 1.
    Capture(u32, Box<Node>),
}

/// Inclusive ranges of code points.
type Ranges = Vec<(u32, u32)>;

pub struct Set {
    pub ranges: Ranges,
    pub is_negated: bool,
}

pub struct Syntax {
    pub root: Node,
    pub sets: Vec<Set>,
    pub ignores_case: bool,
}

/// The groups that capture.
#[derive(Clone, Copy, PartialEq)]
pub enum Groups {
    None,
    Named,
    All,
}

/// A parse result. An error holds its offset in UTF-16 code units and a description of the problem.
type Parsed<T> = Result<T, (usize, &'static str)>;

/// Parses `source` into a syntax tree. If groups capture, they may have names, and a dot matches a line feed
/// as it does in LogsQL.
pub fn parse(source: &str, ignores_case: bool, captures: Groups) -> Parsed<Syntax> {
    let mut parser = Parser { source, rest: source, sets: Vec::new(), ignores_case, captures, groups: 0 };
    parser.ignores_case |= parser.take("(?i)");
    let root = parser.choice(0)?;
    if !parser.rest.is_empty() {
        return parser.fail(parser.rest, "this parenthesis was not opened");
    }
    Ok(Syntax { root, sets: parser.sets, ignores_case: parser.ignores_case })
}

struct Parser<'a> {
    source: &'a str,
    rest: &'a str,
    sets: Vec<Set>,
    ignores_case: bool,
    captures: Groups,
    groups: u32,
}

impl Parser<'_> {
    /// Returns a parse error located at the start of `rest`, which is a suffix of the source.
    fn fail<T>(&self, rest: &str, problem: &'static str) -> Parsed<T> {
        Err((self.source.encode_utf16().count() - rest.encode_utf16().count(), problem))
    }

    fn take(&mut self, prefix: &str) -> bool {
        self.rest.strip_prefix(prefix).map(|rest| self.rest = rest).is_some()
    }

    fn next(&mut self) -> Option<char> {
        let mut characters = self.rest.chars();
        characters.next().inspect(|_| self.rest = characters.as_str())
    }

    /// Reads a number of up to `width` digits. Returns `None` if there is no digit.
    fn number(&mut self, radix: u32, width: usize) -> Option<u32> {
        let digits = self.rest.chars().take(width).map_while(|digit| digit.to_digit(radix));
        digits.fold(None, |number, digit| {
            self.next();
            Some(number.unwrap_or(0u32).saturating_mul(radix).saturating_add(digit))
        })
    }

    fn choice(&mut self, depth: usize) -> Parsed<Node> {
        let mut branches = Vec::new();
        loop {
            let mut parts = Vec::new();
            while !matches!(self.rest.as_bytes(), [] | [b'|' | b')', ..]) {
                let atom = self.atom(depth)?;
                parts.push(self.repeated(atom)?);
            }
            branches.push(Node::Sequence(parts));
            if !self.take("|") {
                return Ok(Node::Choice(branches));
            }
        }
    }

    fn repeated(&mut self, node: Node) -> Parsed<Node> {
        let start = self.rest;
        let Some((min, max)) = self.repetition() else { return Ok(node) };
        if max.is_some_and(|max| max < min) || max.unwrap_or(min) > REPEAT_MAX {
            return self.fail(start, "a repetition must be {min,max} with min <= max <= 1000");
        }
        Ok(Node::Repeat { node: Box::new(node), min, max, is_lazy: self.take("?") })
    }

    /// Reads a quantifier such as `*` or `{2,5}` and returns its minimum and maximum count. Consumes nothing
    /// if there is no valid quantifier, so any other brace is a literal.
    fn repetition(&mut self) -> Option<(u32, Option<u32>)> {
        let start = self.rest;
        let counts = match self.next()? {
            '*' => Some((0, None)),
            '+' => Some((1, None)),
            '?' => Some((0, Some(1))),
            '{' => self.number(10, usize::MAX).and_then(|min| {
                let max = if self.take(",") { self.number(10, usize::MAX) } else { Some(min) };
                self.take("}").then_some((min, max))
            }),
            _ => None,
        };
        if counts.is_none() {
            self.rest = start;
        }
        counts
    }

    fn atom(&mut self, depth: usize) -> Parsed<Node> {
        let start = self.rest;
        if self.repetition().is_some() {
            return self.fail(start, "there is nothing to repeat");
        }
        let assertions =
            [("^", Look::Start), ("$", Look::End), (r"\b", Look::WordAscii), (r"\B", Look::WordAsciiNegate)];
        if let Some(&(_, assertion)) = assertions.iter().find(|(text, _)| self.take(text)) {
            return Ok(Node::Assert(assertion));
        }
        let mut set = if self.take("(") {
            return self.group(start, depth + 1);
        } else if self.take("[") {
            self.class(start)?
        } else if self.take(".") {
            Set {
                ranges: if self.captures == Groups::None { vec![(0xa, 0xa)] } else { Vec::new() },
                is_negated: true,
            }
        } else {
            Set { ranges: self.member()?, is_negated: false }
        };
        if self.ignores_case {
            add_folded(&mut set.ranges);
        }
        self.sets.push(set);
        Ok(Node::Set(self.sets.len() - 1))
    }

    fn group(&mut self, start: &str, depth: usize) -> Parsed<Node> {
        if depth > NESTING_MAX {
            return self.fail(start, "groups are nested too deeply");
        }
        let group = self.group_number();
        if group.is_none() && self.take("?") && !self.take(":") {
            let problem = if self.captures != Groups::None {
                "look-around and inline flags are not supported, and a name has only letters, digits, _ and dots"
            } else {
                "look-around, named groups and inline flags are not supported"
            };
            return self.fail(start, problem);
        }
        let node = match (group, self.choice(depth)?) {
            (Some(index), node) => Node::Capture(index, Box::new(node)),
            (None, node) => node,
        };
        if self.take(")") { Ok(node) } else { self.fail(start, "this parenthesis is not closed") }
    }

    /// Reads any `?P<name>` or `?<name>`, and returns the group's number if it captures.
    fn group_number(&mut self) -> Option<u32> {
        if self.captures != Groups::All || self.rest.starts_with('?') {
            let named = self.rest.strip_prefix("?P<").or(self.rest.strip_prefix("?<"));
            let named = named.filter(|_| self.captures != Groups::None)?;
            let after =
                named.trim_start_matches(|own: char| own.is_ascii_alphanumeric() || "_.".contains(own));
            self.rest = after.strip_prefix('>').filter(|_| after.len() < named.len())?;
        }
        self.groups += 1;
        Some(self.groups)
    }

    fn class(&mut self, start: &str) -> Parsed<Set> {
        let mut set = Set { ranges: Vec::new(), is_negated: self.take("^") };
        while !self.take("]") {
            let member_start = self.rest;
            if self.rest.is_empty() {
                return self.fail(start, "this bracket is not closed");
            }
            if self.take("[:") {
                return self
                    .fail(member_start, r"POSIX classes are not supported; use \d, \w, \s or a range");
            }
            let mut ranges = self.member()?;
            if let [(low, high)] = &mut ranges[..]
                && low == high
                && !self.rest.starts_with("-]")
                && self.take("-")
            {
                match self.member()?[..] {
                    [(first, last)] if first == last && last >= *low => *high = last,
                    _ => return self.fail(member_start, "this range is not valid"),
                }
            }
            set.ranges.append(&mut ranges);
        }
        Ok(set)
    }

    /// Reads one character, or an escape such as `\d`, and returns the code points that it matches.
    fn member(&mut self) -> Parsed<Ranges> {
        const LAST: u32 = char::MAX as u32;
        let start = self.rest;
        let is_escape = self.take("\\");
        let code = match self.next() {
            None => return self.fail(start, "expected a character"),
            Some(character) if !is_escape || !character.is_ascii_alphanumeric() => character.into(),
            Some('d') => return Ok(vec![(0x30, 0x39)]),
            Some('D') => return Ok(vec![(0, 0x2f), (0x3a, LAST)]),
            Some('w') => return Ok(vec![(0x30, 0x39), (0x41, 0x5a), (0x5f, 0x5f), (0x61, 0x7a)]),
            Some('W') => return Ok(vec![(0, 0x2f), (0x3a, 0x40), (0x5b, 0x5e), (0x60, 0x60), (0x7b, LAST)]),
            Some('s') => return Ok(vec![(0x9, 0xd), (0x20, 0x20)]),
            Some('S') => return Ok(vec![(0, 0x8), (0xe, 0x1f), (0x21, LAST)]),
            Some('t') => 0x9,
            Some('n') => 0xa,
            Some('v') => 0xb,
            Some('f') => 0xc,
            Some('r') => 0xd,
            Some(letter @ ('x' | 'u')) => {
                let (width, length) = (if letter == 'x' { 2 } else { 4 }, self.rest.len());
                match self.number(16, width) {
                    Some(code) if length - self.rest.len() == width => code,
                    _ => return self.fail(start, r"expected \xHH or \uHHHH"),
                }
            }
            Some('1'..='9' | 'k') => return self.fail(start, "backreferences are not supported"),
            Some(_) => return self.fail(start, "this escape is not supported"),
        };
        Ok(vec![(code, code)])
    }
}

/// Adds the lower case of each letter, and of each range of capitals, beyond ASCII.
fn add_folded(ranges: &mut Ranges) {
    let folded = |code: u32| char::from_u32(code).map_or(code, |character| fold(character).into());
    for index in 0..ranges.len() {
        let (low, high) = ranges[index];
        if folded(low) != low && folded(high).wrapping_sub(folded(low)) == high - low {
            ranges.push((folded(low), folded(high)));
        }
    }
}
