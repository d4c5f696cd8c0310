//! Reads times by a layout in the notation of strptime.

use crate::format::stated_time::{StatedTime, TimeFields};
use crate::format::zones::{abbreviation, leading_region};
use crate::format::{half_day, timestamp};
use crate::number::value_of;
use crate::time::parse_event_time;

/// How far into a line a time is sought.
const SOUGHT_BYTES: usize = 256;
const MONTHS: &str = "january february march april may june july august september october november december";

/// A time layout in `strptime` notation. An empty layout selects the built-in timestamp formats.
pub struct TimeLayout(pub Vec<u8>);

impl TimeLayout {
    pub fn parse_value(&self, text: &[u8]) -> Option<StatedTime> {
        if self.0.is_empty() {
            return timestamp::parse_value(text);
        }
        self.parse_start(text.trim_ascii()).filter(|(_, rest)| rest.is_empty()).map(|(time, _)| time)
    }

    /// The length of the time with which the text starts.
    pub fn length_in(&self, text: &[u8]) -> Option<usize> {
        let rest = if self.0.is_empty() {
            timestamp::parse_start(text, timestamp::USUAL)
                .map(|(_, rest)| rest)
                .or_else(|| Some(since_1970(text)?.1))?
        } else {
            self.parse_start(text)?.1
        };
        Some(text.len() - rest.len())
    }

    /// Returns the first time in `line` that fits the layout. If a time was already detected (`has_time`) or
    /// the layout is `%s`, the match must start no later than the first digit, so that a date or number in
    /// the message is not taken for the line's time.
    pub fn find(&self, line: &[u8], has_time: bool) -> Option<StatedTime> {
        let last =
            if has_time || self.0 == b"%s" { line.iter().position(u8::is_ascii_digit)? } else { line.len() };
        (0..=last.min(SOUGHT_BYTES))
            .filter(|&at| !line[..at].last().is_some_and(u8::is_ascii_digit))
            .find_map(|at| Some(self.parse_start(&line[at..line.len().min(2 * SOUGHT_BYTES)])?.0))
    }

    fn parse_start<'a>(&self, text: &'a [u8]) -> Option<(StatedTime, &'a [u8])> {
        if self.0 == b"%s" {
            return since_1970(text);
        }
        let (mut parts, mut layout) = (Parts { rest: text, ..Parts::default() }, &self.0[..]);
        while let Some(&byte) = layout.split_off_first() {
            match byte {
                b'%' => parts.read(*layout.split_off_first()?, layout)?,
                b' ' => parts.space()?,
                _ => parts.take(byte)?,
            }
        }
        if let Some(is_afternoon) = parts.is_afternoon {
            parts.fields.seconds = half_day::since_midnight(parts.fields.seconds, is_afternoon)?;
        } else if let Some(marked) = half_day::after_clock(parts.fields.seconds, parts.rest) {
            // A mark counts even if the layout omits it.
            (parts.fields.seconds, parts.rest) = marked;
        }
        (!parts.rest.first().is_some_and(u8::is_ascii_digit)).then_some((parts.fields.time()?, parts.rest))
    }
}

fn since_1970(text: &[u8]) -> Option<(StatedTime, &[u8])> {
    let mut parts = Parts { rest: text, ..Parts::default() };
    let number = parts.run(|byte| matches!(byte, b'0'..=b'9' | b'.'))?;
    Some((StatedTime::Zoned(parse_event_time(number)?), parts.rest))
}

#[derive(Default)]
struct Parts<'a> {
    rest: &'a [u8],
    fields: TimeFields,
    is_afternoon: Option<bool>,
}

impl<'a> Parts<'a> {
    /// Reads the value for one directive, given the `code` after its `%`. `later` is the rest of the layout.
    fn read(&mut self, code: u8, later: &[u8]) -> Option<()> {
        match code {
            b'Y' => self.fields.year = Some(self.number(4, 1970, 9998)?),
            b'y' => self.fields.year = Some(1970 + (self.number(2, 0, 99)? + 30) % 100),
            b'm' => self.fields.month = self.number(2, 1, 12)?,
            b'd' => self.fields.day = self.number(2, 1, 31)?,
            b'b' => self.fields.month = self.month_name()?,
            b'a' => _ = self.run(|byte| byte.is_ascii_alphabetic() || !byte.is_ascii())?,
            b'H' => self.fields.seconds += 3600 * self.number(2, 0, 23)?,
            b'I' => self.fields.seconds += 3600 * (self.number(2, 1, 12)? % 12),
            b'p' => {
                let (is_afternoon, rest) = half_day::leading(self.rest)?;
                (self.is_afternoon, self.rest) = (Some(is_afternoon), rest);
            }
            b'M' => self.fields.seconds += 60 * self.number(2, 0, 59)?,
            b'S' => {
                self.fields.seconds += self.number(2, 0, 60)?;
                if matches!(self.rest, [b'.', b'0'..=b'9', ..]) && !later.starts_with(b".") {
                    self.take(b'.')?;
                    self.read(b'f', later)?;
                }
            }
            b'f' => {
                self.fields.nanos = value_of(self.run(u8::is_ascii_digit)?.iter().chain(&[b'0'; 9]).take(9))
            }
            b'L' => self.fields.nanos = 1_000_000 * self.number(3, 0, 999)?,
            b'z' => self.zone()?,
            b'%' => self.take(code)?,
            _ => return None,
        }
        Some(())
    }

    /// Reads white space, or one of the spaces of locale data.
    fn space(&mut self) -> Option<()> {
        let before = self.rest.len();
        self.rest = half_day::after_space(self.rest).trim_ascii_start();
        (self.rest.len() < before).then_some(())
    }

    fn month_name(&mut self) -> Option<i64> {
        let word = self.run(u8::is_ascii_alphabetic).filter(|word| word.len() >= 3)?;
        let is_named =
            |name: &str| name.as_bytes().get(..word.len()).is_some_and(|own| own.eq_ignore_ascii_case(word));
        Some(MONTHS.split(' ').position(is_named)? as i64 + 1)
    }

    /// Reads a time zone: a name, an offset, or both as in `GMT+2`. An unknown or ambiguous name sets no
    /// offset, so the partition's zone applies.
    fn zone(&mut self) -> Option<()> {
        if let Some(region) = leading_region(self.rest).filter(|region| region.contains('/')) {
            (self.fields.region, self.rest) = (Some(region), &self.rest[region.len()..]);
            return Some(());
        }
        let name = self.run(|byte| byte.is_ascii_alphabetic() || matches!(byte, b'/' | b'_'));
        let [sign @ (b'+' | b'-'), b'0'..=b'9', ..] = *self.rest else {
            let named = if matches!(name?, b"Z" | b"z") { Some(0) } else { abbreviation(name?).flatten() };
            self.fields.offset_minutes = self.fields.offset_minutes.or(named);
            return Some(());
        };
        self.take(sign)?;
        let mut minutes = 60 * self.number(2, 0, 14)?;
        if matches!(self.rest, [b':', b'0'..=b'9', ..] | [b'0'..=b'9', ..]) {
            self.take(b':');
            minutes += self.number(2, 0, 59)?;
        }
        self.fields.offset_minutes = Some(if sign == b'-' { -minutes } else { minutes });
        Some(())
    }

    fn take(&mut self, byte: u8) -> Option<()> {
        self.rest = self.rest.strip_prefix(&[byte])?;
        Some(())
    }

    fn run(&mut self, belongs: impl Fn(&u8) -> bool) -> Option<&'a [u8]> {
        let length = self.rest.iter().take_while(|byte| belongs(byte)).count();
        self.rest.split_off(..length).filter(|_| length > 0)
    }

    /// Reads a number from `min` to `max` of at most `width_max` characters, padded with a space, with zeros,
    /// or not at all.
    fn number(&mut self, width_max: usize, min: i64, max: i64) -> Option<i64> {
        let width_max = width_max - usize::from(self.take(b' ').is_some());
        let width = self.rest.iter().take(width_max).take_while(|byte| byte.is_ascii_digit()).count();
        let number = value_of(self.rest.split_off(..width)?);
        (width > 0 && (min..=max).contains(&number)).then_some(number)
    }
}
