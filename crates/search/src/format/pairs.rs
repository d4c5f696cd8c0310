//! Pairs in text: logfmt's `key=value`, and the `, key: value` that ends an nginx error.

use std::cell::LazyCell;

use super::FIELDS_MAX;
use super::aliases::is_request_name;
use super::precedence::Holder;
use crate::address::parse_address;
use crate::fields::{Fields, Kind, Source};
use crate::json::Cursor;
use crate::texts::split_while;

/// What punctuation means in a value without double quotes.
#[derive(Clone, Copy, PartialEq)]
pub enum Syntax {
    /// Punctuation is part of the value, which ends only at white space.
    Logfmt,
    /// Punctuation may belong to the sentence around the pair, and then ends the value.
    Prose,
    /// Treated as `Logfmt` if the first two words of the text are pairs, and as `Prose` otherwise.
    Unknown,
}

/// The contents of the quoted string with which `text` starts, and what follows it.
pub fn quoted(text: &[u8]) -> Option<(&[u8], &[u8])> {
    let raw = text.starts_with(b"\"").then(|| Cursor::new(text).leaf())??.raw;
    Some((raw, &text[raw.len() + 2..]))
}

pub fn starts_with_pair(text: &[u8]) -> bool {
    split_key(text, b"=").is_some()
}

fn split_key<'a>(text: &'a [u8], sign: &[u8]) -> Option<(&'a [u8], &'a [u8])> {
    let (key, rest) = split_while(text, |&byte| is_key_byte(byte));
    (*key.first()? >= b'@').then_some((key, rest.strip_prefix(sign)?))
}

/// Splits `text` at its first white space.
fn split_word(text: &[u8]) -> (&[u8], &[u8]) {
    split_while(text, |byte| !byte.is_ascii_whitespace())
}

fn is_key_byte(byte: u8) -> bool {
    matches!(byte, b'0'..=b'9' | b'@'..=b'Z' | b'a'..=b'z' | b'_' | b'.' | b'-' | b'#' | 0x80..)
}

/// Appends the `key=value` pairs in `source` to `fields`, skipping other words. The last pair of a key counts,
/// but a pair inside a word, as in `Order(id=7,user=ann)`, does not replace one that starts a word.
pub fn read(source: Source, fields: &mut Fields, syntax: Syntax) {
    let (text, first) = (source.bytes, fields.list.len());
    let is_prose = LazyCell::new(|| syntax == Syntax::Prose || syntax == Syntax::Unknown && !is_logfmt(text));
    let (mut rest, mut inner) = (text, Vec::new());
    while let Some(at) =
        memchr::memchr(b'=', rest).filter(|_| fields.list.len() + inner.len() < first + FIELDS_MAX)
    {
        let start = rest[..at].iter().rposition(|&byte| !is_key_byte(byte)).map_or(0, |before| before + 1);
        let (before, key, value) = (&rest[..start], &rest[start..at], &rest[at + 1..]);
        let starts_word = before.last().map_or(rest.len() == text.len(), u8::is_ascii_whitespace);
        if key.first().is_none_or(|&byte| byte < b'@') || !(starts_word || opens_pair(before) && *is_prose) {
            rest = split_word(value).1;
            continue;
        }
        rest = push_pair(source, fields, [key, value], || *is_prose);
        if !starts_word {
            inner.extend(fields.list.pop());
        }
    }
    fields.keep_last(first);
    if !inner.is_empty() {
        let own = first..fields.list.len();
        fields.list.append(&mut inner);
        fields.keep_last(own.end);
        Holder::Record.protect(fields, own, None);
    }
}

/// Whether the text starts with two words that are pairs.
fn is_logfmt(text: &[u8]) -> bool {
    split_key(text, b"=").is_some_and(|(_, value)| {
        let rest = quoted(value).unwrap_or_else(|| split_word(value)).1;
        starts_with_pair(rest.trim_ascii_start())
    })
}

/// Whether the text ends in a bracket or a separator, and not within a URL or quotes.
fn opens_pair(before: &[u8]) -> bool {
    let mut word = before.iter().rev().take_while(|byte| !byte.is_ascii_whitespace());
    matches!(word.next(), Some(b'(' | b'[' | b'{' | b',' | b';'))
        && !word.any(|byte| matches!(byte, b'/' | b'?' | b'"'))
}

pub fn read_context(source: Source, fields: &mut Fields) {
    let first = fields.list.len();
    let mut rest = source.bytes;
    while let Some(at) = memchr::memchr(b',', rest).filter(|_| fields.list.len() < first + FIELDS_MAX) {
        rest = rest[at + 1..].trim_ascii_start();
        if let Some((key, value)) = split_key(rest, b": ") {
            rest = push_pair(source, fields, [key, value], || false);
        }
    }
    fields.keep_last(first);
}

/// Appends a field named `key` with the value at the start of `text`. Returns the text after the value.
fn push_pair<'a>(
    source: Source,
    fields: &mut Fields,
    [key, text]: [&'a [u8]; 2],
    is_prose: impl Fn() -> bool,
) -> &'a [u8] {
    let name = source.span_of(key);
    fields.trace.may_be_request |= is_request_name(key);
    if text.starts_with(b"\"") {
        let (raw, rest) = quoted(text).unwrap_or((&text[1..], &text[text.len()..]));
        let value = fields.unescape(source, raw);
        fields.push(name, value, Kind::Text);
        return rest;
    }
    if let Some((value, rest)) = single_quoted(text).filter(|_| is_prose()) {
        fields.push(name, source.span_of(value), Kind::Text);
        return rest;
    }
    let mut length = length_in_prose(text);
    if text.get(length).is_some_and(|byte| !byte.is_ascii_whitespace()) && !is_prose() {
        length = split_word(text).0.len();
    }
    let ([value @ .., b',' | b';'] | value) = &text[..length];
    fields.push_inferred(name, source.span_of(without_port(value).filter(|_| is_prose()).unwrap_or(value)));
    &text[value.len()..]
}

/// Returns the address part of a value such as `10.0.0.1(5432)`, or `None` for any other value.
fn without_port(value: &[u8]) -> Option<&[u8]> {
    (value.ends_with(b")") && parse_address(value).is_some())
        .then(|| split_while(value, |&byte| byte != b'(').0)
}

/// Splits a leading single-quoted value from the rest of `text`. The value may not contain `=` or a line
/// feed: loggers do not escape single quotes, so two stray ones must not enclose the pairs between them.
fn single_quoted(text: &[u8]) -> Option<(&[u8], &[u8])> {
    let (value, rest) = split_while(text.strip_prefix(b"'")?, |byte| !matches!(byte, b'\'' | b'\n' | b'='));
    let rest = rest.strip_prefix(b"'")?;
    (!rest.first().is_some_and(u8::is_ascii_alphanumeric)).then_some((value, rest))
}

/// Returns the length of the unquoted value at the start of `text`. The value ends at white space, at a
/// closing bracket that it did not open, before the next pair, or at the end of a clause.
fn length_in_prose(text: &[u8]) -> usize {
    // A URL or a name such as `cn=ann,ou=shop` has pairs of its own.
    let (mut depth, mut has_pairs) = (0_usize, text.starts_with(b"/"));
    let ends_word = |at: usize| text.get(at + 1).is_none_or(u8::is_ascii_whitespace);
    for (at, &byte) in text.iter().enumerate() {
        match byte {
            b'(' | b'[' | b'{' => depth += 1,
            b')' | b']' | b'}' if depth > 0 => depth -= 1,
            b')' | b']' | b'}' => return at,
            b'=' | b'?' => has_pairs |= depth == 0,
            b':' if text[at..].starts_with(b"://") => has_pairs = true,
            b',' | b';' if depth == 0 && !has_pairs && starts_with_pair(&text[at + 1..]) => return at,
            b'.' | b':' if at > 0 && ends_word(at) && text[at - 1].is_ascii_digit() => return at,
            _ if byte.is_ascii_whitespace() => return at,
            _ => {}
        }
    }
    text.len()
}
