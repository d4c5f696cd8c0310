//! The readable form of a text: without terminal colours, and with the escapes of rsyslog, of JSON and of
//! `key="value"` inside it decoded. A container runtime puts an application's JSON line into a string, or
//! behind a prefix. Terms match either form.

use memchr::{memchr_iter, memchr2, memchr2_iter, memchr3};

use crate::escapes::{Decoded, has_backslash};
use crate::json::Cursor;
use crate::octal::{self, Certainty};

pub const ESCAPE: u8 = 0x1b;
/// Maximum number of levels of JSON within JSON that are decoded.
const LEVELS_MAX: usize = 3;

pub fn may_differ(text: &[u8]) -> bool {
    memchr3(ESCAPE, b'\\', b'#', text)
        .is_some_and(|at| memchr2(ESCAPE, b'\\', &text[at..]).is_some() || octal::has_escape(text))
}

/// Whether `without_colours` may change the text.
pub fn may_have_colours(text: &[u8]) -> bool {
    memchr2_iter(ESCAPE, b'#', text).any(|at| text[at] == ESCAPE || sequence_length(&text[at..]).is_some())
}

/// Returns the text with its escapes decoded and terminal colours removed, or `None` if that changes nothing.
pub fn readable(text: &[u8]) -> Option<Vec<u8>> {
    if !may_differ(text) {
        return None;
    }
    let result = without_colours(&unescaped(text, LEVELS_MAX));
    let result = octal::decoded(&result, Certainty::Possible).unwrap_or(result);
    (result.len() < text.len()).then_some(result)
}

/// Decodes up to `levels` levels of escapes. The text is decoded once from its first JSON object on, and
/// again from the first object that was itself escaped. Before each of these, quoted values are decoded too.
fn unescaped(text: &[u8], levels: usize) -> Vec<u8> {
    if levels == 0 || !has_backslash(text) {
        return text.to_vec();
    }
    let (prefix, object) = text.split_at(find_object(text, b"\"").unwrap_or(text.len()));
    let (outer, inner) = object.split_at(find_object(object, b"\\\"").unwrap_or(object.len()));
    let [outer, inner] = [outer, inner].map(|part| {
        let mut decoded = Decoded::default();
        decoded.decode(part);
        decoded
    });
    let outer = unescaped_pairs(outer.bytes(), levels - 1);
    [unescaped_pairs(prefix, levels), outer, unescaped(inner.bytes(), levels - 1)].concat()
}

/// Decodes the value of each `key="value"` pair. The last value may be truncated.
fn unescaped_pairs(mut text: &[u8], levels: usize) -> Vec<u8> {
    if levels == 0 {
        return text.to_vec();
    }
    let (mut out, mut decoded) = (Vec::with_capacity(text.len()), Decoded::default());
    while let Some(at) = memchr_iter(b'=', text).find(|at| text.get(at + 1) == Some(&b'"')) {
        let value = Cursor::new(&text[at + 1..]).leaf().map_or(&text[at + 2..], |leaf| leaf.raw);
        decoded.decode(value);
        out.extend_from_slice(&text[..at + 2]);
        out.extend(unescaped(decoded.bytes(), levels - 1));
        text = &text[at + 2 + value.len()..];
    }
    out.extend_from_slice(text);
    out
}

fn find_object(text: &[u8], quote: &[u8]) -> Option<usize> {
    memchr_iter(b'{', text).find(|at| text[at + 1..].trim_ascii_start().starts_with(quote))
}

/// Removes the control sequences of ECMA-48 (`ESC [`, parameters, and a letter), and the `ESC ( B` of
/// `tput sgr0`. Where rsyslog has written `#033` for `ESC`, removes only those that come with colours.
pub fn without_colours(mut text: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(text.len());
    while let Some(at) = memchr2(ESCAPE, b'#', text) {
        let length = sequence_length(&text[at..]);
        out.extend_from_slice(&text[..at + usize::from(length.is_none())]);
        text = &text[at + length.unwrap_or(1)..];
    }
    out.extend_from_slice(text);
    out
}

fn sequence_length(text: &[u8]) -> Option<usize> {
    let ([ESCAPE, b'[' | b'(', rest @ ..] | [b'#', b'0', b'3', b'3', b'[' | b'(', rest @ ..]) = text else {
        return None;
    };
    let parameters = rest.iter().position(|byte| !matches!(byte, b'0'..=b'?'))?;
    let is_end = match rest[parameters..] {
        [letter, ..] if text[0] == ESCAPE => letter.is_ascii_alphabetic(),
        [b'm' | b'K', ..] => text[4] == b'[',
        [b'B', b'#', ..] => true,
        _ => false,
    };
    is_end.then_some(text.len() - rest.len() + parameters + 1)
}
