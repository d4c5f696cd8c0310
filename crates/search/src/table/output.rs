//! Writes rows as JSON, one per line. An integer that a float cannot hold becomes a string, so that no parser rounds it.

use super::Table;
use super::cell::Value;
use crate::Error;
use crate::escapes::Decoded;
use crate::fields::Kind;
use crate::json::Cursor;
use crate::number::parse_float;

const SAFE_INTEGER_MAX: f64 = 9_007_199_254_740_991.0;
/// Maximum nesting depth of a JSON value in the output. A deeper value becomes a string, because the callers'
/// serializers are recursive.
const DEPTH_MAX: usize = 32;

pub fn write_rows(table: &Table, bytes_max: usize, out: &mut Vec<u8>) -> Result<(), Error> {
    for row in 0..table.rows.len() {
        out.push(b'{');
        for (index, (name, value)) in table.entries(row).enumerate() {
            out.extend((index > 0).then_some(b','));
            write_string(name, out);
            out.push(b':');
            write_value(value, out);
            if out.len() > bytes_max {
                return Err(Error::TooLarge(
                    "the result is too large; lower its | limit, or select fewer fields with | fields",
                ));
            }
        }
        out.extend(b"}\n");
    }
    Ok(())
}

pub fn write_value(Value { text, kind }: Value, out: &mut Vec<u8>) {
    let start = out.len();
    let written = match kind {
        Kind::Text => None,
        Kind::Literal => write_literal(text, out),
        Kind::Json => write_container(text, out, write_value),
    };
    if written.is_none() {
        out.truncate(start);
        write_string(text, out);
    }
}

fn write_literal(text: &[u8], out: &mut Vec<u8>) -> Option<()> {
    if !matches!(text, b"true" | b"false" | b"null") {
        let digits = text.trim_prefix(b"-");
        let is_long =
            parse_float(text)?.abs() > SAFE_INTEGER_MAX && !digits.iter().any(u8::is_ascii_alphabetic);
        if is_long || matches!(digits, [b'0', b'0'..=b'9', ..]) {
            return None;
        }
    }
    out.extend_from_slice(text);
    Some(())
}

/// Writes a JSON array or object, or returns `None` if it is nested too deeply or cannot be read. The
/// structure is known to be valid, but its strings and literals may not be, so each is rewritten.
pub fn write_container(text: &[u8], out: &mut Vec<u8>, write_leaf: fn(Value, &mut Vec<u8>)) -> Option<()> {
    let (mut cursor, mut decoded, mut depth) = (Cursor::new(text), Decoded::default(), 0_usize);
    while let Some(byte) = cursor.peek() {
        match byte {
            b'[' | b'{' => depth = Some(depth + 1).filter(|&depth| depth <= DEPTH_MAX)?,
            b']' | b'}' => depth = depth.checked_sub(1)?,
            b',' | b':' => {}
            _ => {
                let leaf = cursor.leaf()?;
                let kind = if leaf.is_string { Kind::Text } else { Kind::Literal };
                write_leaf(Value { text: leaf.text(&mut decoded), kind }, out);
                continue;
            }
        }
        cursor.take(byte)?;
        out.push(byte);
    }
    Some(())
}

/// Writes the text as a JSON string. Bytes that are not valid UTF-8 are passed through to the caller's
/// decoder.
pub fn write_string(text: &[u8], out: &mut Vec<u8>) {
    out.push(b'"');
    for &byte in text {
        match byte {
            b'"' | b'\\' => out.extend([b'\\', byte]),
            b'\n' => out.extend(b"\\n"),
            ..b' ' => {
                out.extend(b"\\u00");
                out.extend([byte / 16, byte % 16].map(|digit| b"0123456789abcdef"[usize::from(digit)]));
            }
            _ => out.push(byte),
        }
    }
    out.push(b'"');
}
