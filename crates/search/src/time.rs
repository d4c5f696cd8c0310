//! Times in records, in milliseconds since 1970.

use crate::number::{Number, digit_count, small_integer, value_of};
use crate::zone::DAY_MS;

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct EventTime {
    pub ms: i64,
    /// Nanoseconds within the millisecond.
    pub nanos: u32,
}

impl EventTime {
    pub fn from_ms(ms: i64) -> Self {
        Self { ms, nanos: 0 }
    }

    pub fn after(ms: i64, nanos: i64) -> Self {
        Self { ms: ms + nanos / 1_000_000, nanos: (nanos % 1_000_000) as u32 }
    }

    /// Appends the time in ISO 8601 format, in UTC, with three, six or nine decimal places.
    pub fn write_iso(self, out: &mut Vec<u8>) {
        let (year, month, day) = civil_date(self.ms.div_euclid(DAY_MS));
        let ms = self.ms.rem_euclid(DAY_MS) as u32;
        let mut text = *b"0000-00-00T00:00:00.000000000Z";
        let date = [(4, year.clamp(0, 9999) as u32), (7, month as u32), (10, day as u32)];
        let clock = [
            (13, ms / 3_600_000),
            (16, ms / 60_000 % 60),
            (19, ms / 1000 % 60),
            (23, ms % 1000),
            (29, self.nanos),
        ];
        for (mut end, mut number) in date.into_iter().chain(clock) {
            while number > 0 {
                end -= 1;
                text[end] += (number % 10) as u8;
                number /= 10;
            }
        }
        let end = 23 + 3 * (usize::from(self.nanos > 0) + usize::from(!self.nanos.is_multiple_of(1000)));
        text[end] = b'Z';
        out.extend_from_slice(&text[..=end]);
    }

    /// Returns the time rounded up to whole milliseconds, for use as the end of a range that must include it.
    pub fn ceiling_ms(self) -> i64 {
        self.ms + i64::from(self.nanos > 0)
    }
}

/// The earliest and latest of some times, rounded outwards. Without any, the earliest is after the latest.
pub struct TimeSpan([f64; 2]);

impl Default for TimeSpan {
    fn default() -> Self {
        Self([f64::INFINITY, f64::NEG_INFINITY])
    }
}

impl TimeSpan {
    pub fn include(&mut self, time: EventTime) {
        self.0 = [self.0[0].min(time.ms as f64), self.0[1].max(time.ceiling_ms() as f64)];
    }

    pub fn encode(&self) -> Vec<u8> {
        self.0.map(f64::to_le_bytes).concat()
    }
}

/// Parses a time in the formats of `parse_time`, and keeps the digits below the millisecond.
pub fn parse_event_time(text: &[u8]) -> Option<EventTime> {
    let ms = parse_time(text)?;
    let nanos = if text.len() <= 13 {
        0
    } else if let Some(number) = Number::parse(text) {
        nanos_of(number.digits().skip(ms.ilog10() as usize + 1))
    } else {
        let fraction = text.iter().skip_while(|byte| !matches!(byte, b'.' | b',')).skip(1);
        nanos_of(fraction.take_while(|byte| byte.is_ascii_digit()).skip(3).map(|digit| digit - b'0'))
    };
    Some(EventTime { ms, nanos })
}

fn nanos_of(digits: impl Iterator<Item = u8>) -> u32 {
    digits.chain(std::iter::repeat(0)).take(6).fold(0, |nanos, digit| nanos * 10 + u32::from(digit))
}

/// Parses an ISO time or a Unix time into milliseconds since 1970. A Unix time may be in seconds,
/// milliseconds, microseconds or nanoseconds: the unit is the one that puts the time between 1973 and the
/// year 5138. A small number, which is usually a duration, is therefore not a time.
pub fn parse_time(text: &[u8]) -> Option<i64> {
    // The usual form, whole milliseconds, is read in one pass.
    if let [b'1'..=b'9', ..] = text
        && text.len() == 13
        && let Some(time_ms) = text
            .iter()
            .try_fold(0, |ms, &digit| digit.is_ascii_digit().then(|| ms * 10 + i64::from(digit - b'0')))
    {
        return Some(time_ms);
    }
    let Some(number) = Number::parse(text) else { return parse_iso(text) };
    (number.sign > 0 && (9..=20).contains(&number.magnitude))
        .then(|| number.leading(12 + number.magnitude % 3))
}

/// Parses `YYYY-MM-DD[Thh:mm[:ss[.fraction]][ ][Z|±hh[[:]mm]]]` into milliseconds since 1970, and rejects
/// earlier times. The T may be a space, and the zone defaults to UTC.
pub fn parse_iso(text: &[u8]) -> Option<i64> {
    let mut rest = Parts(text);
    let year = rest.number(b"", 4, 9999)?;
    let (month, day) = (rest.number(b"-", 2, 12)?, rest.number(b"-", 2, 31)?);
    let mut time_ms = days_since_1970(year, month, day)? * DAY_MS;
    if !rest.0.is_empty() {
        time_ms += rest.time_of_day_ms()? - rest.zone_minutes()? * 60_000;
    }
    (rest.0.is_empty() && year >= 1970 && time_ms >= 0).then_some(time_ms)
}

struct Parts<'a>(&'a [u8]);

impl Parts<'_> {
    /// Consumes any one of `bytes`.
    fn take(&mut self, bytes: &[u8]) -> bool {
        let Some((first, rest)) = self.0.split_first() else { return false };
        let is_taken = bytes.iter().any(|byte| byte == first);
        if is_taken {
            self.0 = rest;
        }
        is_taken
    }

    /// Reads a number of `width` digits that is at most `max`. Unless `separators` is empty, one of them must
    /// precede the number.
    fn number(&mut self, separators: &[u8], width: usize, max: i64) -> Option<i64> {
        if !separators.is_empty() && !self.take(separators) {
            return None;
        }
        small_integer(self.0.split_off(..width)?).filter(|&number| number <= max)
    }

    fn time_of_day_ms(&mut self) -> Option<i64> {
        let mut time_ms = (self.number(b"Tt ", 2, 23)? * 60 + self.number(b":", 2, 59)?) * 60_000;
        if self.take(b":") {
            time_ms += self.number(b"", 2, 60)? * 1000;
            if self.take(b".,") {
                let fraction = self.0.split_off(..digit_count(self.0)?)?;
                time_ms += value_of(fraction.iter().chain(b"00").take(3));
            }
        }
        Some(time_ms)
    }

    fn zone_minutes(&mut self) -> Option<i64> {
        self.take(b" ");
        if self.0.is_empty() || self.take(b"Zz") {
            return Some(0);
        }
        let sign = if self.0[0] == b'-' { -1 } else { 1 };
        let hours = self.number(b"+-", 2, 23)?;
        let minutes = if self.take(b":") || !self.0.is_empty() { self.number(b"", 2, 59)? } else { 0 };
        Some(sign * (hours * 60 + minutes))
    }
}

/// Converts days since 1970 to the year, month and day. Uses Howard Hinnant's `civil_from_days`, which counts
/// 400-year eras from March.
pub fn civil_date(days: i64) -> (i64, i64, i64) {
    let (era, day) = ((days + 719_468).div_euclid(146_097), (days + 719_468).rem_euclid(146_097));
    let year = (day - day / 1460 + day / 36_524 - day / 146_096) / 365;
    let day = day - (365 * year + year / 4 - year / 100);
    let month = (5 * day + 2) / 153;
    (400 * era + year + month / 10, (month + 2) % 12 + 1, day - (153 * month + 2) / 5 + 1)
}

pub fn days_since_1970(year: i64, month: i64, day: i64) -> Option<i64> {
    const DAYS_BEFORE: [i64; 13] = [0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334, 365];
    let leap_years = |through: i64| through / 4 - through / 100 + through / 400;
    let first_of = |month: i64| {
        let leap_days = leap_years(if month > 2 { year } else { year - 1 }) - leap_years(1969);
        Some((year - 1970) * 365 + leap_days + DAYS_BEFORE.get(usize::try_from(month - 1).ok()?)?)
    };
    let days = first_of(month)? + day - 1;
    (day > 0 && days < first_of(month + 1)?).then_some(days)
}
