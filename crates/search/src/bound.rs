//! One end of a range, or the value of an equality.

use std::cmp::Ordering;
use std::net::IpAddr;
use std::ops::RangeInclusive;

use crate::address::parse_address;
use crate::format::level::{Level, Scale};
use crate::format::names::scale_of;
use crate::number::{Number, is_canonical, parse_float};
use crate::quantity::{Dimension, Quantity};
use crate::time::{EventTime, parse_event_time, parse_iso};
use crate::version::counter_of;

pub const LESS: u32 = 1;
pub const EQUAL: u32 = 2;
pub const GREATER: u32 = 4;
const QUOTED: u32 = 8;
/// A plain number of an unknown unit is comparable with a duration, as nanoseconds, and with a size, as bytes.
const NANOSECONDS: u32 = 16;

pub struct Bound {
    pub value: Value,
    /// The comparison results that satisfy the bound, as a bit mask of `LESS`, `EQUAL` and `GREATER`.
    pub accepts: u32,
}

/// The parsed value of a bound. The variant decides how field values are compared with the bound.
pub enum Value {
    Number(Number<Vec<u8>>),
    /// A number that durations and sizes are compared with too, in nanoseconds and bytes.
    Amount(Number<Vec<u8>>),
    /// A number in quotes. It equals numbers of any spelling, but only this string.
    Quoted(Number<Vec<u8>>, Vec<u8>),
    Text(Vec<u8>),
    Instant(EventTime),
    Level(Level, Scale),
    /// A duration or a size, and the unit of plain numbers in the field, if known.
    Quantity(Quantity, Option<f64>),
    /// An IP address and its original text. The text is used to compare versions such as 1.2.3 with 1.2.3.4.
    Address(IpAddr, Vec<u8>),
    /// A range of IP addresses. Every address in the range compares as equal.
    Addresses(RangeInclusive<IpAddr>),
    /// The counter and the text of a record's version.
    Version(u64, Vec<u8>),
    /// A number that the counter of a record's version is compared with.
    Counter(Number<Vec<u8>>),
}

impl Bound {
    pub fn new(text: &[u8], flags: u32) -> Self {
        let accepts = flags & (LESS | EQUAL | GREATER);
        let value = match Number::parse(text) {
            Some(number) if flags == EQUAL | QUOTED => Value::Quoted(number.to_owned(), text.to_vec()),
            Some(number) => Value::Number(number.to_owned()),
            None => Value::Text(text.to_vec()),
        };
        Self { value, accepts }
    }

    /// Parses a bound like `Bound::new`, but also recognizes levels, durations, sizes, IP addresses, versions of
    /// records, and times with nanoseconds.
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
            _ if (field == b"_time"
                || is_range && matches!(value, Value::Text(_)) && parse_iso(text).is_some())
                && let Some(time) = parse_event_time(text) =>
            {
                Value::Instant(time)
            }
            Value::Number(number) | Value::Quoted(number, _) if field == b"_version" => {
                Value::Counter(number)
            }
            Value::Number(number) if flags & NANOSECONDS != 0 => Value::Amount(number),
            Value::Text(text) if is_range && let Some(counter) = counter_of(&text) => {
                Value::Version(counter, text)
            }
            // Zeros that a number would drop show that it is a version or an id, as in 1.10 and 007.
            Value::Quoted(_, text) if !is_canonical(&text) && !text.iter().any(u8::is_ascii_alphabetic) => {
                Value::Text(text)
            }
            Value::Text(_) if is_range && let Some(level) = Level::named(text) => {
                Value::Level(level, scale_of(field))
            }
            Value::Text(_)
                if is_range && let Ok(address) = String::from_utf8_lossy(text).parse::<IpAddr>() =>
            {
                Value::Address(address.to_canonical(), text.to_vec())
            }
            Value::Text(_) if may_be_quantity && let Some(quantity) = Quantity::parse(text) => {
                let fallback = Dimension::Duration.unit_in(b"_ns").filter(|_| flags & NANOSECONDS != 0);
                Value::Quantity(quantity, quantity.dimension.unit_in(field).or(fallback))
            }
            other => other,
        };
        Self { value, accepts }
    }

    /// Compares the value `text` with the bound. Returns `None` if the text is not of the bound's kind.
    #[inline(always)]
    pub fn compare(&self, text: &[u8]) -> Option<Ordering> {
        match &self.value {
            Value::Number(bound) => Number::parse(text).map(|number| number.compare(bound)),
            Value::Amount(bound) => match Number::parse(text) {
                Some(number) => Some(number.compare(bound)),
                None => Quantity::parse(text)?.to_float(true).partial_cmp(&bound.to_float()),
            },
            Value::Text(bound) | Value::Quoted(_, bound) => Some(text.cmp(bound)),
            Value::Instant(bound) => parse_event_time(text).map(|time| time.cmp(bound)),
            Value::Level(bound, scale) => Level::parse(text, *scale).map(|level| level.cmp(bound)),
            Value::Address(bound, spelling) => match parse_address(text) {
                Some(address) => (address.is_ipv4() == bound.is_ipv4()).then(|| address.cmp(bound)),
                None => is_version(text).then(|| text.cmp(spelling)),
            },
            Value::Version(bound, spelling) => {
                Some(counter_of(text).map_or(Ordering::Equal, |own| own.cmp(bound)).then(text.cmp(spelling)))
            }
            Value::Counter(bound) => {
                Number::parse(text.split(|&byte| byte == b'-').next()?).map(|own| own.compare(bound))
            }
            Value::Addresses(range) => {
                parse_address(text).filter(|address| range.contains(address)).map(|_| Ordering::Equal)
            }
            Value::Quantity(bound, unit) => Quantity::parse(text)
                .or_else(|| Some(Quantity::new(bound.dimension, parse_float(text)? * (*unit)?)))
                .filter(|quantity| quantity.dimension == bound.dimension)
                .map(|quantity| quantity.millionths.cmp(&bound.millionths)),
        }
    }

    pub fn admits(&self, text: &[u8]) -> bool {
        let bit = match self.compare(text) {
            None => return self.admits_attempt(text),
            Some(Ordering::Less) => LESS,
            Some(Ordering::Equal) => EQUAL,
            Some(Ordering::Greater) => GREATER,
        };
        self.accepts & bit != 0
    }

    /// Whether any number in a list of upstream attempts satisfies a range bound. nginx logs one number for
    /// each upstream that it has tried, as in `502, 504 : -`.
    fn admits_attempt(&self, text: &[u8]) -> bool {
        let words = text.split(|&byte| byte == b' ');
        self.accepts != EQUAL
            && matches!(self.value, Value::Number(_) | Value::Amount(_) | Value::Quantity(..))
            && text.iter().all(|byte| byte.is_ascii_digit() || b".,: -".contains(byte))
            && text.windows(2).any(|pair| matches!(pair, b", " | b": "))
            && words.map(|word| word.trim_suffix(b",")).any(|word| self.admits(word))
    }
}

fn is_version(text: &[u8]) -> bool {
    let numbers = text.split(|byte| matches!(byte, b'-' | b'+')).next().unwrap_or(text);
    !numbers.is_empty() && numbers.iter().all(|byte| matches!(byte, b'0'..=b'9' | b'.'))
}
