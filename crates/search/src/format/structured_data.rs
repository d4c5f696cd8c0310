//! The structured data of a syslog message (RFC 5424, section 6.3): `[id name="value"][id name="value"]`.

use super::FIELDS_MAX;
use super::pairs::quoted;
use crate::escapes::has_backslash;
use crate::fields::{Fields, Kind, Source};

/// What follows the structured data with which `text` starts.
pub fn after(mut text: &[u8]) -> Option<&[u8]> {
    if !text.starts_with(b"[") {
        return text.strip_prefix(b"-");
    }
    loop {
        text = &text[memchr::memchr2(b'"', b']', text)?..];
        text = match text {
            [b']', b'[', rest @ ..] => rest,
            [b']', rest @ ..] => return Some(rest),
            _ => quoted(text)?.1,
        };
    }
}

pub fn read(source: Source, fields: &mut Fields) {
    let first = fields.list.len();
    let ends_word = |byte: &u8| matches!(byte, b' ' | b']');
    let mut rest = source.bytes;
    while let Some(at) = memchr::memchr(b'=', rest).filter(|_| fields.list.len() < first + FIELDS_MAX) {
        let key = &rest[rest[..at].iter().rposition(ends_word).map_or(0, |before| before + 1)..at];
        let (name, text) = (source.span_of(key), &rest[at + 1..]);
        if let Some((raw, after)) = quoted(text) {
            let value =
                if has_backslash(raw) { fields.write(|out| unescape(raw, out)) } else { source.span_of(raw) };
            fields.push(name, value, Kind::Text);
            rest = after;
        } else {
            // Some senders omit the quotes.
            let (value, after) = text.split_at(text.iter().position(ends_word).unwrap_or(text.len()));
            fields.push_inferred(name, source.span_of(value));
            rest = after;
        }
        if key.is_empty() {
            fields.list.pop();
        }
    }
    fields.keep_last(first);
}

/// Appends `raw` to `out`, removing the backslash before a quote, a backslash or a closing bracket. Any other
/// backslash is kept.
fn unescape(mut raw: &[u8], out: &mut Vec<u8>) {
    while let [b'\\', byte @ (b'"' | b'\\' | b']'), rest @ ..] | [byte, rest @ ..] = raw {
        out.push(*byte);
        raw = rest;
    }
}
