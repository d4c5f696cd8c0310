//! Matches the start of a line against layouts. It never revisits a choice, so each takes linear time.

use super::layout::{Part, Shape, Step};
use super::level::Level;
use super::pairs::Syntax;
use super::precedence::Holder;
use super::stated_time::StatedTime;
use super::words::{
    after_gap, after_origin, has_shape, later_duration, later_level, leading_level, user_length,
    value_length, without_port,
};
use super::{Event, durations, pairs, structured_data, timestamp};
use crate::fields::{Fields, Source};
use crate::number::small_integer;
use crate::time::parse_event_time;

/// Initial capacity of the list of values, enough for the fields of an access log.
const VALUES_USUAL: usize = 12;

type Timestamp<'a> = Option<(Option<StatedTime>, &'a [u8])>;

#[derive(Clone, Copy, Default)]
struct Progress<'a> {
    rest: &'a [u8],
    time: Option<StatedTime>,
    level: Option<Level>,
    structured: Option<&'a [u8]>,
    message: Option<&'a [u8]>,
}

pub struct Reader<'a> {
    line: &'a [u8],
    progress: Progress<'a>,
    values: Vec<(&'static str, Shape, &'a [u8])>,
    /// The words that [`Part::LaterLevel`] has passed. No layout fails after it.
    skipped: Option<&'a [u8]>,
    /// Cache of the last parsed timestamp, keyed by the length of the text from its start to the end of the
    /// line. Most layouts start with a time, so this avoids parsing it for each one.
    last_timestamp: (usize, Timestamp<'a>),
}

impl<'a> Reader<'a> {
    pub fn new(line: &'a [u8]) -> Self {
        let progress = Progress { rest: line, ..Progress::default() };
        Self {
            line,
            progress,
            values: Vec::new(),
            skipped: None,
            last_timestamp: (line.len(), timestamp::parse_start(line, timestamp::USUAL)),
        }
    }

    /// Returns the text after the line's leading timestamp, if it has one. Call before matching.
    pub fn after_time(&self) -> Option<&'a [u8]> {
        Some(self.last_timestamp.1?.1)
    }

    /// Matches `steps` at the current position and advances past them. On failure, restores the position and
    /// the values and returns false.
    pub fn matches(&mut self, steps: &'static [Step]) -> bool {
        let (progress, values) = (self.progress, self.values.len());
        let is_match =
            steps.iter().all(|step| self.step(step).map(|rest| self.progress.rest = rest).is_some());
        if !is_match {
            self.progress = progress;
            self.values.truncate(values);
        }
        is_match
    }

    /// Ranks the header that has matched by what it reveals.
    pub fn completeness(&self) -> impl Ord + use<> {
        let Progress { time, level, .. } = self.progress;
        (u8::from(time.is_some()) + u8::from(level.is_some()), self.values.len())
    }

    /// Appends the header's fields, and returns the rest of the line. `stored` locates a part of the line
    /// in `fields`.
    pub fn finish<'b>(
        self,
        fields: &mut Fields,
        stored: impl Fn(&'a [u8]) -> Source<'b>,
    ) -> (Event, Source<'b>) {
        let Progress { rest, time, level, structured, message } = self.progress;
        let first = fields.list.len();
        for (name, shape, value) in self.values {
            let value = match value {
                b"-" if shape == Shape::Size => fields.store(b"0"),
                b"-" | b"" => continue,
                _ if matches!(shape, Shape::Duration | Shape::Seconds | Shape::Milliseconds) => {
                    durations::push(stored(value), shape, fields);
                    continue;
                }
                _ if shape == Shape::Endpoint => stored(without_port(value)).span(),
                _ => stored(value).span(),
            };
            let name = fields.store(name.as_bytes());
            fields.push_inferred(name, value);
        }
        let header = first..fields.list.len();
        if let Some(text) = structured {
            structured_data::read(stored(text), fields);
        }
        if let Some(text) = self.skipped.filter(|_| message.is_none()) {
            pairs::read(stored(text), fields, Syntax::Prose);
        }
        Holder::Record.protect(fields, header, None);
        (Event { time, level, ..Event::default() }, stored(message.unwrap_or(rest)))
    }

    /// Matches one step and returns the text after it, or `None` if the step does not match.
    #[inline(always)]
    fn step(&mut self, step: &'static Step) -> Option<&'a [u8]> {
        let text = self.progress.rest;
        match step {
            Step::Byte(byte) => (text.first()? == byte).then(|| &text[1..]),
            Step::Space => text.first().is_none_or(u8::is_ascii_whitespace).then(|| text.trim_ascii_start()),
            Step::Optional(steps)
                if text.is_empty() || matches!(steps[0], Step::Byte(byte) if text.first() != Some(&byte)) =>
            {
                Some(text)
            }
            Step::Optional(steps) => {
                self.matches(steps);
                Some(self.progress.rest)
            }
            Step::Part(part) => self.part(*part, text),
            Step::Field { name, shape, stops } => {
                let is_name =
                    *shape == Shape::User && self.line[..self.line.len() - text.len()].ends_with(b" - ");
                let length = if is_name { user_length(text) } else { None };
                let (value, rest) =
                    text.split_at(length.unwrap_or_else(|| value_length(text, *shape, stops)));
                if !has_shape(value, *shape, rest) {
                    return None;
                }
                if *shape == Shape::Priority {
                    self.progress.level =
                        Some(Level::of_priority(small_integer(value).filter(|&number| number < 192)?));
                }
                if !name.is_empty() {
                    if self.values.is_empty() {
                        self.values.reserve(VALUES_USUAL);
                    }
                    self.values.push((name, *shape, value.trim_ascii()));
                }
                Some(rest)
            }
        }
    }

    fn part(&mut self, part: Part, text: &'a [u8]) -> Option<&'a [u8]> {
        let (level, rest) = match part {
            Part::Time | Part::SyslogTime | Part::KlogTime => return self.time(part, text),
            Part::Gap => return Some(after_gap(text)),
            Part::Epoch => {
                let (number, rest) = text.split_at(value_length(text, Shape::Word, &[]));
                self.progress.time = Some(StatedTime::Zoned(parse_event_time(number)?));
                return Some(rest);
            }
            Part::Message => return Some(*self.progress.message.insert(text)),
            Part::Origin => return Some(after_origin(text)),
            Part::LaterDuration => {
                self.values.extend(later_duration(text).map(|value| ("", Shape::Duration, value)));
                return Some(text);
            }
            Part::Structured => {
                let rest = structured_data::after(text)?;
                self.progress.structured = Some(&text[..text.len() - rest.len()]);
                return Some(rest);
            }
            Part::Level => leading_level(text)?,
            Part::CapitalLevel => leading_level(text).filter(|_| text[1].is_ascii_uppercase())?,
            Part::LaterLevel => {
                let (level, rest) = later_level(text)?;
                self.skipped = Some(&text[..text.len() - rest.len()]);
                (level, rest)
            }
            Part::RedisLevel => (Level::of_redis_mark(*text.first()?)?, &text[1..]),
            Part::Letter => (Level::of_letter(*text.first()?)?, &text[1..]),
        };
        self.progress.level = Some(level);
        Some(rest)
    }

    fn time(&mut self, part: Part, text: &'a [u8]) -> Option<&'a [u8]> {
        let (time, rest) = if let Part::KlogTime = part {
            timestamp::parse_start(text, timestamp::KLOG)?
        } else {
            if self.last_timestamp.0 != text.len() {
                self.last_timestamp = (text.len(), Some(timestamp::parse_start(text, timestamp::USUAL)?));
            }
            self.last_timestamp.1?
        };
        self.progress.time = time;
        if !matches!(part, Part::SyslogTime) {
            return Some(rest);
        }
        let stamp = &text[..text.len() - rest.len()];
        let is_syslog = match time {
            Some(StatedTime::Zoned(_)) => {
                text.get(10) == Some(&b'T') && stamp[stamp.len() - 1].is_ascii_digit()
            }
            // A locale's date, such as `Jan 5, 2027`, is followed by a message, and not by a host.
            _ => text[0].is_ascii_alphabetic() && !stamp.windows(2).any(|pair| pair == b", "),
        };
        is_syslog.then_some(rest)
    }
}
