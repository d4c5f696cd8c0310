//! One end of a range, or the value of an equality.

use std::cmp::Ordering;

use crate::format::level::{Level, Scale};
use crate::format::names::scale_of;
use crate::number::{Number, parse_float};
use crate::quantity::Quantity;
use crate::time::{EventTime, parse_event_time, parse_iso, parse_time};

pub const LESS: u32 = 1;
pub const EQUAL: u32 = 2;
pub const GREATER: u32 = 4;
const QUOTED: u32 = 8;

pub struct Bound {
    pub value: Value,
    /// The orderings that pass, as bits.
    pub accepts: u32,
}

/// The form of the bound decides how values are compared with it.
pub enum Value {
    Number(Number<Vec<u8>>),
    /// A number in quotes. It equals numbers of any spelling, but only this string.
    Quoted(Number<Vec<u8>>, Vec<u8>),
    Time(i64),
    Text(Vec<u8>),
    Instant(EventTime),
    Level(Level, Scale),
    /// With the unit of plain numbers in the field.
    Quantity(Quantity, Option<f64>),
}

impl Bound {
    pub fn new(text: &[u8], flags: u32) -> Self {
        let accepts = flags & !QUOTED;
        let value = match (Number::parse(text), parse_iso(text)) {
            (Some(number), _) if flags == EQUAL | QUOTED => Value::Quoted(number.to_owned(), text.to_vec()),
            (Some(number), _) => Value::Number(number.to_owned()),
            (_, Some(time_ms)) if accepts != EQUAL => Value::Time(time_ms),
            _ => Value::Text(text.to_vec()),
        };
        Self { value, accepts }
    }

    /// Also understands levels, durations, sizes and nanoseconds.
    pub fn by_meaning(field: &[u8], text: &[u8], flags: u32) -> Self {
        let Self { value, accepts } = Self::new(text, flags);
        let is_range = accepts != EQUAL;
        // An id such as 12d34b must not pass for a quantity.
        let may_be_quantity = is_range || flags == EQUAL && !text.iter().all(u8::is_ascii_hexdigit);
        let value = match value {
            _ if field == b"_level"
                && let Some(level) = Level::parse(text, Scale::Common) =>
            {
                Value::Level(level, Scale::Common)
            }
            _ if (field == b"_time" || matches!(value, Value::Time(_)))
                && let Some(time) = parse_event_time(text) =>
            {
                Value::Instant(time)
            }
            Value::Text(_) if is_range && let Some(level) = Level::named(text) => {
                Value::Level(level, scale_of(field))
            }
            Value::Text(_) if may_be_quantity && let Some(quantity) = Quantity::parse(text) => {
                Value::Quantity(quantity, quantity.dimension.unit_in(field))
            }
            other => other,
        };
        Self { value, accepts }
    }

    pub fn admits(&self, text: &[u8]) -> bool {
        let ordering = match &self.value {
            Value::Number(bound) => Number::parse(text).map(|number| number.compare(bound)),
            Value::Time(bound) => parse_time(text).map(|time_ms| time_ms.cmp(bound)),
            Value::Text(bound) | Value::Quoted(_, bound) => Some(text.cmp(bound)),
            Value::Instant(bound) => parse_event_time(text).map(|time| time.cmp(bound)),
            Value::Level(bound, scale) => Level::parse(text, *scale).map(|level| level.cmp(bound)),
            Value::Quantity(bound, unit) => Quantity::parse(text)
                .or_else(|| Some(Quantity::new(bound.dimension, parse_float(text)? * (*unit)?)))
                .filter(|quantity| quantity.dimension == bound.dimension)
                .map(|quantity| quantity.millionths.cmp(&bound.millionths)),
        };
        let bit = match ordering {
            None => 0,
            Some(Ordering::Less) => LESS,
            Some(Ordering::Equal) => EQUAL,
            Some(Ordering::Greater) => GREATER,
        };
        self.accepts & bit != 0
    }
}
