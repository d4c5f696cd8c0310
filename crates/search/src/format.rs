//! Detects the format of a log line, and with it the line's fields, time, level and message.
//!
//! A line is a JSON object, `key=value` pairs, or text that may start with a header from layouts.rs. The message of
//! an envelope, such as Docker's or syslog's, is a line in turn. Stored block summaries depend on the result: raise
//! SUMMARY_RULES and SEARCH_RULES with any change to it.

pub mod custom;
mod header;
mod layout;
mod layouts;
pub mod level;
pub mod names;
pub mod object;
pub mod pairs;
pub mod stated_time;
mod structured_data;
mod timestamp;
mod traits;
mod words;

use crate::fields::{Fields, Source, Span};
use crate::readable::{ESCAPE, without_colours};
pub use layouts::is_layout_field;
use layouts::{Body, LAYOUTS};
use level::Level;
pub use pairs::quoted;
use stated_time::StatedTime;
pub use timestamp::is_date_word;

/// Envelopes around one line.
const DEPTH_MAX: usize = 4;
/// Fields of one object, or of one list of pairs. Later ones are not detected.
const FIELDS_MAX: usize = 10_000;

/// What a line says about itself.
#[derive(Default)]
pub struct Event {
    pub time: Option<StatedTime>,
    pub level: Option<Level>,
    pub message: Span,
    /// The line has only fields, and stands in for its message.
    pub is_whole_line: bool,
    /// The level is a label of the whole stream, or the info that syslog gives to all that a service prints.
    is_default_level: bool,
}

impl Event {
    fn around(self, inner: Self) -> Self {
        let has_zone = |event: &Self| matches!(event.time, Some(StatedTime::Zoned(_)));
        // An envelope without a level has the time at which the line was collected.
        let is_inner_time = has_zone(&inner) && !(has_zone(&self) && self.level.is_some());
        let level = self.level.filter(|_| !self.is_default_level).or(inner.level).or(self.level);
        Self { time: if is_inner_time { inner.time } else { self.time.or(inner.time) }, level, ..inner }
    }
}

/// Appends the line's fields. Returns the line's own span too.
pub fn detect(line: &[u8], fields: &mut Fields) -> (Event, Span) {
    let raw = fields.store(line);
    if memchr::memchr(ESCAPE, line).is_none() {
        return (read_line(Source { bytes: line, start: raw.start }, fields, 0), raw);
    }
    fields.trace.has_colours = true;
    let plain = without_colours(line);
    let start = fields.store(&plain).start;
    (read_line(Source { bytes: &plain, start }, fields, 0), raw)
}

fn read_line(line: Source, fields: &mut Fields, depth: usize) -> Event {
    let line = line.part(line.bytes.strip_prefix(crate::record::BOM).unwrap_or(line.bytes).trim_ascii());
    if depth > DEPTH_MAX {
        return Event { message: line.span(), ..Event::default() };
    }
    read_structured(line, fields, depth).unwrap_or_else(|| read_text(line, fields, depth))
}

fn read_structured(line: Source, fields: &mut Fields, depth: usize) -> Option<Event> {
    let first = fields.list.len();
    if line.bytes.starts_with(b"{") {
        if object::read(line, fields).is_some() && depth == 0 && line.start == 0 {
            fields.trace.members = Some(fields.list.len());
        }
    } else if pairs::starts_with_pair(line.bytes) {
        pairs::read(line, fields, first);
    }
    if fields.list.len() == first {
        return None;
    }
    let (event, is_envelope) = names::interpret(fields, first, line.span());
    if !is_envelope {
        return Some(event);
    }
    let inner = fields.get(event.message).to_vec();
    let source = Source { bytes: &inner, start: event.message.start };
    Some(event.around(read_line(source, fields, depth + 1)))
}

fn read_text(line: Source, fields: &mut Fields, depth: usize) -> Event {
    let first = fields.list.len();
    let mut reader = header::Reader::new(line);
    let traits = reader.traits();
    let found = LAYOUTS.iter().find(|layout| layout.needs & !traits == 0 && reader.matches(&layout.steps));
    let (event, rest) = reader.finish(fields);
    let message = match found.map_or(Body::Message, |layout| layout.body) {
        Body::Line => return event.around(read_line(rest, fields, depth + 1)),
        // As after the timestamp that `kubectl logs` adds.
        Body::Unknown if matches!(event.time, Some(StatedTime::Zoned(_))) => {
            return event.around(read_line(rest, fields, depth + 1));
        }
        Body::Extras => {
            pairs::read(rest, fields, first);
            return Event { message: line.span(), is_whole_line: true, ..event };
        }
        Body::Context => {
            pairs::read_context(rest, fields);
            rest.span()
        }
        Body::Message | Body::Unknown => {
            match event.level.is_none().then(|| read_structured(rest, fields, depth)).flatten() {
                Some(inner) => return event.around(inner),
                None => read_message(rest, fields, first),
            }
        }
    };
    Event { message, ..event }
}

/// Takes fields from the pairs in a message, and from an object after it.
fn read_message(message: Source, fields: &mut Fields, first: usize) -> Span {
    let text = message.bytes;
    if let Some((raw, rest)) = quoted(text)
        && (rest.is_empty() || pairs::starts_with_pair(rest.trim_ascii_start()))
    {
        pairs::read(message.part(rest), fields, first);
        return fields.unescape(message, raw);
    }
    let is_object =
        |&at: &usize| text[at..].starts_with(b"{\"") && text[..at].last().is_none_or(u8::is_ascii_whitespace);
    let (words, object) =
        text.split_at(memchr::memchr_iter(b'{', text).find(is_object).unwrap_or(text.len()));
    pairs::read(message.part(words), fields, first);
    object::read(message.part(object), fields);
    message.span_of(words.strip_suffix(b"\t").unwrap_or(text))
}
