//! The duration in a text line, which has the same name and unit in every format.

use super::layout::Shape;
use crate::fields::{Fields, Kind, Source};
use crate::number::{is_canonical, parse_float};
use crate::quantity::{Dimension, Quantity};

/// The name of the duration field. The value may be computed, and so need not occur in the line.
pub const DURATION: &[u8] = b"duration_ms";

/// The length of what could be a duration, such as `1m2s` or `0.5 ms`.
pub fn length(text: &[u8]) -> usize {
    let is_part = |byte: &&u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | 0x80..);
    let word = |from: usize| from + text[from..].iter().take_while(is_part).count();
    let end = word(0);
    let has_unit_apart = text[..end].last().is_some_and(u8::is_ascii_digit) && text.get(end) == Some(&b' ');
    let end = if has_unit_apart { word(end + 1) } else { end };
    end - usize::from(text[..end].ends_with(b"."))
}

pub fn milliseconds(text: &[u8], shape: Shape) -> Option<f64> {
    let quantity = match shape {
        Shape::Seconds => Quantity::new(Dimension::Duration, parse_float(text)? * 1e3),
        Shape::Milliseconds => Quantity::new(Dimension::Duration, parse_float(text)?),
        _ => Quantity::parse(text).filter(|quantity| quantity.dimension == Dimension::Duration)?,
    };
    Some(quantity.millionths as f64 / 1e6)
}

/// Appends the field `duration_ms` with the duration in `text`. Skips invalid values, including negative
/// ones: proxies write -1 for a missing duration.
pub fn push(text: Source, shape: Shape, fields: &mut Fields) {
    let Some(ms) = milliseconds(text.bytes, shape).filter(|ms| (0.0..1e15).contains(ms)) else { return };
    let is_as_written = shape == Shape::Milliseconds && is_canonical(text.bytes);
    let value = if is_as_written { text.span() } else { fields.store(ms.to_string().as_bytes()) };
    let name = fields.store(DURATION);
    fields.push(name, value, Kind::Literal);
}
