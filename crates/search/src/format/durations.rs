//! The duration in a text line, which has the same name and unit in every format.

use super::layout::Shape;
use crate::fields::{Fields, Kind, Source};
use crate::number::{is_canonical, parse_float};
use crate::quantity::{Dimension, Quantity};

/// The name of the duration field. The value may be computed, and so need not occur in the line.
pub const DURATION: &[u8] = b"duration_ms";

/// The length of what could be a duration, such as `1m2s`, `0.5 ms` or `1,501ms`.
pub fn length(text: &[u8]) -> usize {
    let is_part = |byte: &&u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | 0x80..);
    let word = |from: usize| from + text[from..].iter().take_while(is_part).count();
    let is_in_number =
        |at: &usize| matches!(text[*at..], [b'0'..=b'9' | b'.', ..] | [b',' | b'\'' | b'_', b'0'..=b'9', ..]);
    let end = word((0..text.len()).take_while(is_in_number).count());
    let has_unit_apart = text[..end].last().is_some_and(u8::is_ascii_digit) && text.get(end) == Some(&b' ');
    let end = if has_unit_apart { word(end + 1) } else { end };
    end - usize::from(text[..end].ends_with(b"."))
}

/// Whether `text` has a number and then a unit of time, even if the number cannot be read, as in `12,5 ms` and
/// `NaNms`.
pub fn is_duration(text: &[u8]) -> bool {
    let last_digit = text.iter().rposition(u8::is_ascii_digit).filter(|_| text[0].is_ascii_digit());
    matches!(text, b"NaNms" | b"NaNs")
        || last_digit.is_some_and(|at| {
            let is_number = !text[..at].iter().any(u8::is_ascii_alphabetic);
            milliseconds(if is_number { &text[at..] } else { text }, Shape::Duration).is_some()
        })
}

/// Removes the commas between thousands. Returns `None` if there are none, or if the comma may be a decimal
/// one, as in `1,501s` and `1,501 ms`. `1,501ms` is how Koa and Hono write a second and a half.
fn ungrouped(text: &[u8]) -> Option<Vec<u8>> {
    let (whole, rest) = text.split_at(text.iter().position(|byte| !matches!(byte, b'0'..=b'9' | b','))?);
    let groups = Vec::from_iter(whole.split(|&byte| byte == b','));
    let [first @ [b'1'..=b'9', ..], later @ ..] = &groups[..] else { return None };
    let is_grouped = first.len() <= 3 && later.iter().all(|group| group.len() == 3);
    let is_ambiguous = later.len() == 1 && rest != b"ms" && rest[0] != b'.';
    (is_grouped && !later.is_empty() && !is_ambiguous).then(|| [&groups.concat(), rest].concat())
}

pub fn milliseconds(text: &[u8], shape: Shape) -> Option<f64> {
    let quantity = match shape {
        Shape::Seconds => Quantity::new(Dimension::Duration, parse_float(text)? * 1e3),
        Shape::Milliseconds => Quantity::new(Dimension::Duration, parse_float(text)?),
        _ => Quantity::parse(text)
            .or_else(|| Quantity::parse(&ungrouped(text)?))
            .filter(|quantity| quantity.dimension == Dimension::Duration)?,
    };
    Some(quantity.millionths as f64 / 1e6)
}

/// Appends the field `duration_ms` with the duration in `text`. Skips negative values: proxies write -1 for a
/// missing duration. A number that cannot be read stays text, about which a query that needs numbers warns.
pub fn push(text: Source, shape: Shape, fields: &mut Fields) {
    let (value, kind) = match milliseconds(text.bytes, shape) {
        None => (text.span(), Kind::Text),
        Some(ms) if !(0.0..1e15).contains(&ms) => return,
        Some(_) if shape == Shape::Milliseconds && is_canonical(text.bytes) => (text.span(), Kind::Literal),
        Some(ms) => (fields.store(ms.to_string().as_bytes()), Kind::Literal),
    };
    fields.push_named(DURATION, value, kind);
}
