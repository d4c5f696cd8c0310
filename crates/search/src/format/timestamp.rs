//! The spellings of a timestamp.

use super::half_day;
use super::spaces::Respaced;
use super::stated_time::{StatedTime, TimeFields};
use super::zones::{abbreviation, leading_region};
use crate::number::{digit_count, value_of};
use crate::texts::split_while;
use crate::time::parse_event_time;

/// The built-in timestamp formats, tried in order. `Y` is a year, `j` a year without its century, `m` a
/// month, `d` a day, `b` a month's name and `a` a weekday. `x` and `y` are a day and a month in either order,
/// and `n` is two digits of unknown meaning. `C` is a time of day, `c` one without colons, and `z` an
/// optional zone. A hyphen stands for any of `-/.`, and `_` for the separator between a date and a time.
pub const USUAL: &[&str] = &[
    "Y-m-d_Cz",
    "d-b-Y_Cz",
    "b d Cz",
    "a b d Cz Y",
    "b d Y Cz",
    "b d, Y_Cz",
    "d b Y_Cz",
    "a, d b Y_Cz",
    "a, b d, Y_Cz",
    "Y-b-d_Cz",
    "a Y-m-d Cz",
    "Ymd_Cz",
    "Ymd_cz",
    "x-y-Y_Cz",
    "n-n-n_C",
    "nnn c",
    "nnn C",
    "n-n C",
    "C",
];
pub const KLOG: &[&str] = &["md C", "jmd C", "Ymd C"];

const MONTHS: [&[u8]; 12] =
    [b"Jan", b"Feb", b"Mar", b"Apr", b"May", b"Jun", b"Jul", b"Aug", b"Sep", b"Oct", b"Nov", b"Dec"];
const WEEKDAYS: [&[u8]; 7] = [b"Mon", b"Tue", b"Wed", b"Thu", b"Fri", b"Sat", b"Sun"];

pub fn is_date_word(word: &[u8]) -> bool {
    matches!(word, [b'A'..=b'W', _, _]) && (MONTHS.contains(&word) || WEEKDAYS.contains(&word))
}

/// The timestamp with which `text` starts, and the rest. The time is `None` if the date is missing or ambiguous.
pub fn parse_start<'a>(text: &'a [u8], formats: &[&str]) -> Option<(Option<StatedTime>, &'a [u8])> {
    if !text.first()?.is_ascii_digit() && !is_date_word(text.get(..3)?) {
        return None;
    }
    let digits = text.iter().take(6).take_while(|byte| byte.is_ascii_digit()).count();
    let starts_alike = |format: &&&str| match format.as_bytes() {
        [b'a' | b'b', ..] => digits == 0,
        [b'Y', b'-', ..] => digits == 4,
        [b'Y', b'm', b'd', ..] | [b'n', b'n', b'n', ..] => digits == 6,
        [b'd' | b'x' | b'n', b'-' | b' ', ..] => matches!(digits, 1 | 2),
        _ => digits > 0,
    };
    formats.iter().filter(starts_alike).find_map(|format| {
        let mut parts = Parts { rest: text, ..Parts::default() };
        format.bytes().try_for_each(|code| parts.read(code))?;
        parts.is_at_boundary().then(|| (parts.fields.time(), parts.rest))
    })
}

/// Parses a field's value as a timestamp, either written out or as a number counted from 1970.
pub fn parse_value(text: &[u8]) -> Option<StatedTime> {
    if text.get(..9)?.iter().all(u8::is_ascii_digit) || text[1] == b'.' {
        // 20261228140102 is a date, and not milliseconds in the 27th century.
        let is_date = text.len() == 14 && text.starts_with(b"20");
        return if is_date {
            parse_start(text, &["Ymdc"])?.0
        } else {
            parse_event_time(text).map(StatedTime::Zoned)
        };
    }
    // .NET and PowerShell
    if let Some(rest) = text.strip_prefix(b"/Date(") {
        return parse_event_time(&rest[..digit_count(rest)?]).map(StatedTime::Zoned);
    }
    let respaced = Respaced::of(text);
    let text = respaced.as_ref().map_or(text, |respaced| &respaced.bytes);
    parse_start(text.trim_prefix(b"["), USUAL)?.0
}

#[derive(Clone, Copy, Default)]
struct Parts<'a> {
    rest: &'a [u8],
    fields: TimeFields,
}

impl Parts<'_> {
    fn read(&mut self, code: u8) -> Option<()> {
        match code {
            b'Y' => self.fields.year = Some(self.number(4, 4)?),
            b'j' => self.fields.year = Some(2000 + self.number(2, 2)?),
            b'm' | b'x' => self.fields.month = self.number(1, 2)?,
            b'd' => self.fields.day = self.number(1, 2)?,
            b'y' => {
                let other = self.number(1, 2)?;
                (self.fields.month, self.fields.day) =
                    (other.min(self.fields.month), other.max(self.fields.month));
                if self.fields.day <= 12 && self.fields.day != self.fields.month {
                    self.fields.day = 0;
                }
            }
            b'n' => _ = self.number(2, 2)?,
            b'b' => {
                self.fields.month = self.name(&MONTHS)? + 1;
                // British English has `Sept`.
                if self.fields.month == 9 {
                    self.take(b"t");
                }
            }
            b'a' => _ = self.name(&WEEKDAYS)?,
            b'C' | b'c' => self.clock(code == b'C')?,
            b'z' => {
                let before = self.rest;
                if matches!(self.ahead(), [b'Z' | b'z' | b'+' | b'-' | b'G' | b'U', ..]) {
                    self.attempt(Self::numeric_zone);
                }
                if matches!(self.ahead(), [b'A'..=b'[', ..]) {
                    self.attempt(Self::named_zone);
                }
                // After a zone that is attached, as in ISO 8601, the next word may be a host such as `pm`.
                if matches!((before, self.rest), ([b' ', ..], [b' ', b'A' | b'P', b'M' | b'.', ..])) {
                    self.half_day();
                }
            }
            b'-' => _ = self.take(b"-/.")?,
            b'_' | b' ' => {
                self.take(if code == b' ' { b" " } else { b"Tt :_-,\t" })?;
                let ([b'-', b' ', rest @ ..] | [b' ', rest @ ..] | rest) = self.rest;
                self.rest = rest;
            }
            _ => _ = self.take(&[code])?,
        }
        Some(())
    }

    fn clock(&mut self, has_colons: bool) -> Option<()> {
        for (index, max) in [23, 59, 60].into_iter().enumerate() {
            if has_colons && index > 0 && self.take(b":").is_none() {
                self.fields.seconds *= 60;
                return (index == 2 && self.fields.year.is_some()).then(|| self.half_day());
            }
            let number = self.number(if has_colons { 1 } else { 2 }, 2).filter(|&number| number <= max)?;
            self.fields.seconds = self.fields.seconds * 60 + number;
        }
        self.attempt(Self::fraction);
        self.half_day();
        Some(())
    }

    /// Reads the fraction of a second after `.` or `,`, or a number of milliseconds after `:`.
    fn fraction(&mut self) -> Option<()> {
        let is_count = self.take(b".,:")? == b':';
        let before = self.rest.len();
        let number = self.number(1, if is_count { 3 } else { 9 })?;
        self.fields.nanos =
            number * 10_i64.pow(if is_count { 6 } else { 9 - (before - self.rest.len()) as u32 });
        while self.number(1, 9).is_some() {}
        Some(())
    }

    fn half_day(&mut self) {
        if let Some(marked) = half_day::after_clock(self.fields.seconds, self.rest) {
            (self.fields.seconds, self.rest) = marked;
        }
    }

    fn numeric_zone(&mut self) -> Option<()> {
        let is_apart = self.take(b" ").is_some();
        let has_name = self.name(&[b"GMT", b"UTC"]).is_some();
        let (sign, mut minutes) = (self.take(b"Zz+-")?, 0);
        if !sign.is_ascii_alphabetic() {
            minutes = 60 * self.number(if has_name { 1 } else { 2 }, 2).filter(|&hours| hours <= 14)?;
            if matches!(self.rest, [b':', b'0'..=b'5', ..] | [b'0'..=b'5', ..]) {
                self.take(b":");
                minutes += self.number(2, 2).filter(|minutes| minutes % 15 == 0)?;
            } else if is_apart
                && !has_name
                && !matches!(self.rest, [] | [b' ', b'[', ..] | [b':' | b',' | b']', ..])
            {
                // The message starts with a number.
                return None;
            }
        }
        self.fields.offset_minutes = Some(if sign == b'-' { -minutes } else { minutes });
        self.is_at_boundary().then_some(())
    }

    fn named_zone(&mut self) -> Option<()> {
        let is_bracketed = self.take(b" [") == Some(b'[');
        self.rest.first().filter(|byte| byte.is_ascii_uppercase())?;
        let (name, rest) = split_while(self.rest, u8::is_ascii_alphabetic);
        if rest.first() == Some(&b'/')
            && let Some(region) = leading_region(self.rest)
        {
            (self.fields.region, self.rest) = (Some(region), &self.rest[region.len()..]);
        } else {
            (self.fields.offset_minutes, self.rest) =
                (self.fields.offset_minutes.or(abbreviation(name)?), rest);
        }
        if is_bracketed {
            self.take(b"]")?;
        }
        (self.is_at_boundary() && !self.rest.starts_with(b"-")).then_some(())
    }

    /// Returns the unread text without one leading space. Checking it first avoids most calls to `attempt`.
    #[inline(always)]
    fn ahead(&self) -> &[u8] {
        let ([b' ', rest @ ..] | rest) = self.rest;
        rest
    }

    /// Reads an optional part.
    fn attempt(&mut self, read: impl FnOnce(&mut Self) -> Option<()>) {
        let before = *self;
        if read(self).is_none() {
            *self = before;
        }
    }

    fn is_at_boundary(&self) -> bool {
        !self.rest.first().is_some_and(u8::is_ascii_alphanumeric)
    }

    #[inline(always)]
    fn take(&mut self, bytes: &[u8]) -> Option<u8> {
        let (&first, rest) = self.rest.split_first().filter(|(first, _)| bytes.contains(first))?;
        self.rest = rest;
        Some(first)
    }

    #[inline(always)]
    fn number(&mut self, width_min: usize, width_max: usize) -> Option<i64> {
        let width = self.rest.iter().take(width_max).take_while(|byte| byte.is_ascii_digit()).count();
        let digits = self.rest.split_off(..width)?;
        (width >= width_min).then(|| value_of(digits))
    }

    fn name(&mut self, names: &[&[u8]]) -> Option<i64> {
        let index =
            names.iter().position(|name| self.rest.first() == name.first() && self.rest.starts_with(name))?;
        self.rest = &self.rest[names[index].len()..];
        Some(index as i64)
    }
}
