//! Durations and sizes, such as `1m30s` and `1.5 MiB`.

use crate::texts::split_while;

#[derive(Clone, Copy, PartialEq)]
pub enum Dimension {
    Duration,
    Size,
}

#[derive(Clone, Copy)]
pub struct Quantity {
    pub dimension: Dimension,
    /// The amount, in millionths of a millisecond or of a byte. An integer, so that 1.1s equals 1100ms
    /// exactly.
    pub millionths: i128,
}

const LENGTH_MAX: usize = 32;

/// The endings of field names that tell the unit of a plain number, with that unit in milliseconds.
const NAME_UNITS: [(&[&str], f64); 4] = [
    (&["_ms", ".ms", "Ms", "MS", "illis", "illiseconds", "responseTime"], 1.0),
    (&["_us", "Us", "icros", "icroseconds"], 1e-3),
    (&["_ns", "Ns", "anos", "anoseconds", "event.duration"], 1e-6),
    (&["_s", "_sec", "Sec", "_secs", "econds", "request_time", "upstream_response_time"], 1e3),
];

impl Quantity {
    pub fn parse(text: &[u8]) -> Option<Self> {
        let mut rest = text.trim_prefix(b"-");
        if text.len() > LENGTH_MAX || !rest.first()?.is_ascii_digit() {
            return None;
        }
        let sign = if rest.len() < text.len() { -1.0 } else { 1.0 };
        let (mut total, mut found) = (0.0, None);
        while !rest.is_empty() {
            let (number, after) =
                rest.split_at(rest.iter().position(|byte| !matches!(byte, b'0'..=b'9' | b'.'))?);
            let (unit, after) = split_while(after, |byte| !byte.is_ascii_digit());
            let (dimension, factor) = unit_of(str::from_utf8(unit.trim_ascii()).ok()?)?;
            if *found.get_or_insert(dimension) != dimension {
                return None;
            }
            total += str::from_utf8(number).ok()?.parse::<f64>().ok()? * factor;
            rest = after;
        }
        Some(Self::new(found?, sign * total))
    }

    /// The amount in bytes, or in milliseconds or nanoseconds.
    pub fn to_float(self, in_nanoseconds: bool) -> f64 {
        self.millionths as f64
            / if in_nanoseconds && self.dimension == Dimension::Duration { 1.0 } else { 1e6 }
    }

    pub fn new(dimension: Dimension, amount: f64) -> Self {
        Self { dimension, millionths: (amount * 1e6).round() as i128 }
    }
}

impl Dimension {
    /// Returns the unit of a plain number in `field`, in milliseconds or bytes, inferred from the field's
    /// name. Sizes default to bytes; an unknown unit of duration gives `None`.
    pub fn unit_in(self, field: &[u8]) -> Option<f64> {
        if self == Self::Size {
            let ending = field.rsplit(|&byte| byte == b'_').next().filter(|ending| ending.len() > 1);
            return Some(ending.and_then(|ending| size_unit(str::from_utf8(ending).ok()?)).unwrap_or(1.0));
        }
        let has_ending = |ending: &&str| {
            field.ends_with(ending.as_bytes()) || field == ending.trim_start_matches('_').as_bytes()
        };
        NAME_UNITS.iter().find(|(endings, _)| endings.iter().any(has_ending)).map(|&(_, unit)| unit)
    }
}

fn unit_of(unit: &str) -> Option<(Dimension, f64)> {
    let ms = match unit {
        "ns" => 1e-6,
        "us" | "µs" | "μs" => 1e-3,
        "ms" | "msec" | "milliseconds" => 1.0,
        "s" | "sec" | "secs" | "second" | "seconds" => 1e3,
        "m" | "min" | "minute" | "minutes" => 6e4,
        "h" | "hour" | "hours" => 3.6e6,
        "d" | "day" | "days" => 8.64e7,
        "w" => 6.048e8,
        _ => return Some((Dimension::Size, size_unit(unit)?)),
    };
    Some((Dimension::Duration, ms))
}

fn size_unit(unit: &str) -> Option<f64> {
    let (prefix, base): (_, f64) = match unit.to_ascii_lowercase().as_bytes() {
        b"b" | b"bytes" => return Some(1.0),
        [prefix] | [prefix, b'b'] => (*prefix, 1000.0),
        [prefix, b'i'] | [prefix, b'i', b'b'] => (*prefix, 1024.0),
        _ => return None,
    };
    Some(base.powi(b"kmgt".iter().position(|&known| known == prefix)? as i32 + 1))
}
