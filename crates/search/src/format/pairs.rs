//! Pairs in text: logfmt's `key=value`, and the `, key: value` that ends an nginx error.

use super::FIELDS_MAX;
use super::aliases::is_status_name;
use crate::fields::{Fields, Kind, Source};
use crate::json::Cursor;

/// The contents of the quoted string with which `text` starts, and what follows it.
pub fn quoted(text: &[u8]) -> Option<(&[u8], &[u8])> {
    let raw = text.starts_with(b"\"").then(|| Cursor::new(text).leaf())??.raw;
    Some((raw, &text[raw.len() + 2..]))
}

pub fn starts_with_pair(text: &[u8]) -> bool {
    split_key(text, b"=").is_some()
}

fn split_key<'a>(text: &'a [u8], sign: &[u8]) -> Option<(&'a [u8], &'a [u8])> {
    let (key, rest) = split_before(
        text,
        |byte| !matches!(byte, b'0'..=b'9' | b'@'..=b'Z' | b'a'..=b'z' | b'_' | b'.' | b'-' | b'#' | 0x80..),
    );
    (*key.first()? >= b'@').then_some((key, rest.strip_prefix(sign)?))
}

fn split_before(text: &[u8], is_end: impl Fn(u8) -> bool) -> (&[u8], &[u8]) {
    text.split_at(text.iter().position(|&byte| is_end(byte)).unwrap_or(text.len()))
}

/// Skips other words. A pair does not replace a field of the header, whose fields start at `first`.
pub fn read(source: Source, fields: &mut Fields, first: usize) {
    let header = first..fields.list.len();
    let mut rest = source.bytes;
    if memchr::memchr(b'=', rest).is_none() {
        return;
    }
    while !rest.is_empty() && fields.list.len() < header.end + FIELDS_MAX {
        if let Some((key, value)) = split_key(rest, b"=") {
            rest = push_pair(source, fields, key, value);
            if fields.list[header.clone()].iter().any(|field| fields.get(field.name) == key) {
                fields.list.pop();
            }
        }
        rest = split_before(rest, |byte| byte.is_ascii_whitespace()).1.trim_ascii_start();
    }
}

pub fn read_context(source: Source, fields: &mut Fields) {
    let fields_end = fields.list.len() + FIELDS_MAX;
    let mut rest = source.bytes;
    while let Some(at) = memchr::memchr(b',', rest).filter(|_| fields.list.len() < fields_end) {
        rest = rest[at + 1..].trim_ascii_start();
        if let Some((key, value)) = split_key(rest, b": ") {
            rest = push_pair(source, fields, key, value);
        }
    }
}

/// Returns what follows the value with which `text` starts.
fn push_pair<'a>(source: Source, fields: &mut Fields, key: &[u8], text: &'a [u8]) -> &'a [u8] {
    let name = source.span_of(key);
    fields.trace.may_have_status |= is_status_name(key);
    if text.starts_with(b"\"") {
        let (raw, rest) = quoted(text).unwrap_or((&text[1..], &text[text.len()..]));
        let value = fields.unescape(source, raw);
        fields.push(name, value, Kind::Text);
        return rest;
    }
    let ([value @ .., b',' | b';'] | value) = split_before(text, |byte| byte.is_ascii_whitespace()).0;
    fields.push_inferred(name, source.span_of(value));
    &text[value.len()..]
}
