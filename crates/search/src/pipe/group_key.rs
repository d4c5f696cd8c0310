//! What rows are grouped by: a field's value, its bucket or its pattern.

use super::message_pattern::write_pattern;
use crate::fields::Kind;
use crate::table::cell::{Cell, Value};
use crate::time::{EventTime, parse_time};
use crate::zone::{DAY_MS, HOUR_MS, Zone};

/// The shift that aligns weekly buckets to Monday, since 1970 began on a Thursday.
const WEEK_SHIFT_MS: i64 = 3 * DAY_MS;

pub struct GroupKey {
    /// The name in the result.
    pub name: Vec<u8>,
    pub field: Vec<u8>,
    pub transform: Transform,
}

pub enum Transform {
    None,
    Pattern,
    /// Groups by field name: a row counts once for each of its fields that has a value.
    FieldName,
    Number {
        step: f64,
        offset: f64,
        in_nanoseconds: bool,
    },
    Time(TimeBuckets),
}

#[derive(Clone)]
pub struct TimeBuckets {
    pub step_ms: i64,
    pub offset_ms: i64,
    pub zone: Vec<f64>,
}

impl TimeBuckets {
    /// Returns a function that maps a time to the start of its bucket. Equivalent to `start_of`, but faster
    /// for consecutive times in one bucket.
    pub fn starts(&self) -> impl FnMut(i64) -> i64 {
        let (mut start, mut known) = (0, 0..0);
        move |time_ms| {
            if !known.contains(&time_ms) {
                start = self.start_of(time_ms);
                known = if self.zone.is_empty() { start..start + self.step_ms } else { time_ms..time_ms + 1 };
            }
            start
        }
    }

    pub fn start_of(&self, time_ms: i64) -> i64 {
        bucket_start(time_ms + self.offset_ms, self.step_ms, Zone(&self.zone)) - self.offset_ms
    }
}

impl Transform {
    /// Writes the text of a value's group. A value that fits no bucket is a group of its own.
    pub fn write(&self, value: Value, out: &mut Vec<u8>) -> Kind {
        match self {
            Self::Pattern => write_pattern(value.text, out),
            Self::Time(buckets) if let Some(time_ms) = parse_time(value.text) => {
                EventTime::from_ms(buckets.start_of(time_ms)).write_iso(out);
            }
            Self::Number { step, offset, in_nanoseconds }
                if let Some(number) = value.to_float(*in_nanoseconds) =>
            {
                let integer = str::from_utf8(value.text).ok().and_then(|text| text.parse::<i128>().ok());
                let start = match integer.filter(|_| {
                    *step >= 1.0 && step.fract() == 0.0 && offset.fract() == 0.0 && number.abs() < 1e30
                }) {
                    Some(exact) => {
                        Some(Cell::literal(exact - (exact + *offset as i128).rem_euclid(*step as i128)))
                    }
                    // Without the rounding, 0.3 would fall into the bucket before it.
                    None => Cell::float(
                        rounded(rounded((number + offset) / step, 15).floor() * step - offset, 15) + 0.0,
                    ),
                };
                out.extend(start.unwrap_or_default().text);
                return Kind::Literal;
            }
            _ => {
                value.write_canonical(out);
                return value.kind;
            }
        }
        Kind::Text
    }
}

/// Rounds a fraction to this many significant digits.
pub fn rounded(number: f64, digits: usize) -> f64 {
    if number.fract() == 0.0 {
        number
    } else {
        format!("{number:.0$e}", digits - 1).parse().unwrap_or(number)
    }
}

fn bucket_start(time_ms: i64, step_ms: i64, zone: Zone) -> i64 {
    let local_ms = time_ms + zone.offset_at(time_ms);
    let shift_ms = if step_ms % (7 * DAY_MS) == 0 { WEEK_SHIFT_MS } else { 0 };
    let elapsed_ms = (local_ms + shift_ms).rem_euclid(step_ms);
    // A long bucket may contain a change of the clocks. Short ones repeat with the hour.
    if step_ms > HOUR_MS { zone.instants_of(local_ms - elapsed_ms)[0] } else { time_ms - elapsed_ms }
}
