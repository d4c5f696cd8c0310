//! The value of a field in a row: its meaning as a number, and its place in an order.

use serde::{Deserialize, Serialize};

use crate::decimal::Decimal;
use crate::fields::Kind;
use crate::format::level::Level;
use crate::number::{Number, is_canonical, parse_float};
use crate::quantity::Quantity;
use crate::time::parse_event_time;
use crate::version::counter_of;

#[derive(Clone, Copy, Default)]
pub struct Value<'a> {
    pub text: &'a [u8],
    pub kind: Kind,
}

/// An owned copy of a `Value`, which can outlive its table.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Cell {
    #[serde(with = "serde_bytes")]
    pub text: Vec<u8>,
    pub kind: Kind,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Class {
    Missing,
    Number,
    Time,
    Text,
}

/// A sort key that orders values by meaning: by class, then as numbers, times or text. The `i128` orders long
/// integers that round to the same float, and holds the nanoseconds of a time or the counter of a version.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rank<'a>(pub Class, i64, i128, &'a [u8]);

impl<'a> Value<'a> {
    pub fn is_present(&self) -> bool {
        !(self.text.is_empty() || self.kind == Kind::Literal && self.text == b"null")
    }

    pub fn to_cell(self) -> Cell {
        Cell { text: self.text.to_vec(), kind: self.kind }
    }

    /// Parses the value as a number, a duration in milliseconds or nanoseconds, or a size in bytes.
    pub fn to_float(self, in_nanoseconds: bool) -> Option<f64> {
        parse_float(self.text).or_else(|| Some(Quantity::parse(self.text)?.to_float(in_nanoseconds)))
    }

    /// Writes one spelling for equal values, such as `1.0` and `1`.
    #[inline]
    pub fn write_canonical(self, out: &mut Vec<u8>) {
        match self.kind {
            Kind::Json => super::output::write_value(self, out),
            Kind::Literal if !is_canonical(self.text) => {
                match Number::parse(self.text).and_then(Decimal::exact) {
                    Some(number) => out.extend(number.to_string().bytes()),
                    None => out.extend_from_slice(self.text),
                }
            }
            _ => crate::texts::append_short(out, self.text),
        }
    }

    pub fn rank(self, field: &[u8]) -> Rank<'a> {
        if !self.is_present() {
            Rank(Class::Missing, 0, 0, b"")
        } else if let Some(number) = self.to_float(false) {
            let whole = (number.abs() > 1e15).then(|| str::from_utf8(self.text).ok()?.parse().ok()).flatten();
            let bits = number.abs().to_bits() as i64;
            Rank(Class::Number, if number < 0.0 { -bits } else { bits }, whole.unwrap_or(0), b"")
        } else if let Some(time) = parse_event_time(self.text) {
            Rank(Class::Time, time.ms, time.nanos.into(), b"")
        } else {
            let level = field.ends_with(b"level").then(|| Level::named(self.text)).flatten();
            let counter = counter_of(self.text).map_or(-1, i128::from);
            Rank(Class::Text, level.map_or(-1, |level| level as i64), counter, self.text)
        }
    }
}

impl Cell {
    pub fn literal(value: impl ToString) -> Self {
        Self { text: value.to_string().into_bytes(), kind: Kind::Literal }
    }

    /// Formats a float as a cell, or returns `None` if it is not finite. A large number is written with an
    /// exponent, so that it is not mistaken for an exact integer.
    pub fn float(number: f64) -> Option<Self> {
        number.is_finite().then(|| {
            if number.abs() < 1e15 {
                Self::literal(number)
            } else {
                Self::literal(format_args!("{number:e}"))
            }
        })
    }

    pub fn value(&self) -> Value<'_> {
        Value { text: &self.text, kind: self.kind }
    }
}
