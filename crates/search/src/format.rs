//! Detects the format of a log line, and with it the line's fields, time, level and message.
//!
//! A line is a JSON object, `key=value` pairs, or text that may start with a header from layouts.rs. The
//! message of an envelope, such as Docker's or syslog's, is a line in turn, and precedence.rs combines the
//! two. Stored block summaries depend on the result: raise SUMMARY_RULES and SEARCH_RULES with any change to
//! it.

pub mod added_fields;
mod aliases;
mod crashes;
pub mod custom;
mod dialects;
mod documents;
mod doubt;
mod durations;
mod envelopes;
mod half_day;
mod header;
mod layout;
mod layouts;
pub mod level;
pub mod names;
pub mod object;
pub mod pairs;
mod precedence;
mod requests;
mod spaces;
pub mod stated_time;
mod structured_data;
mod timestamp;
mod traits;
mod words;
mod zones;

use std::ops::Range;

use crate::escapes::Decoded;
use crate::fields::{Field, Fields, Source, Span, TextFields};
use crate::json::is_json;
use crate::octal::{self, Certainty};
use crate::readable::{may_have_colours, without_colours};
use crate::texts::is_same;
use doubt::Doubt;
pub use durations::DURATION;
use layouts::{Body, Layout};
use level::Level;
use pairs::Syntax;
pub use pairs::quoted;
use precedence::Holder;
use spaces::Respaced;
use stated_time::StatedTime;
pub use timestamp::is_date_word;

/// Maximum number of nested envelopes around one line.
const DEPTH_MAX: usize = 4;
/// Maximum number of fields in one object or one list of pairs. Later fields are not detected.
const FIELDS_MAX: usize = 10_000;

/// The format, time, level and message detected in a line.
#[derive(Default)]
pub struct Event {
    /// The name of the innermost format that was recognized. Empty for plain text.
    pub format: &'static str,
    pub time: Option<StatedTime>,
    doubt: Doubt,
    pub level: Option<Level>,
    pub message: Span,
    /// The line has only fields, and stands in for its message.
    pub is_whole_line: bool,
    /// How many bytes at the end of the message are within an application's structured record.
    structured_bytes: u32,
    /// The time states no zone, and its envelope's time does not reveal one.
    is_zone_unknown: bool,
}

/// Whether a line can have this field without containing its name.
pub fn is_layout_field(name: &[u8]) -> bool {
    let headers = layouts::LAYOUTS.iter().map(|layout| &layout.steps);
    let requests = requests::REQUESTS.iter().map(|(.., steps)| steps);
    headers.chain(requests).any(|steps| layout::has_field(steps, name))
}

/// Detects the format of a line and appends its fields to `fields`. Returns the detected event, and the span
/// of the raw line in `fields`.
pub fn detect(line: &[u8], fields: &mut Fields) -> (Event, Span) {
    let record = fields.store_source(line);
    let Some((text, labels)) = added_fields::split(line) else {
        return (with_inferred(fields, |fields| read_coloured(record, fields)), record.span());
    };
    let mut decoded = Decoded::default();
    let mut line = record.part(text.raw);
    if text.has_escapes {
        line = fields.store_source(text.text(&mut decoded));
        fields.trace.unescaped.push((line.span(), record.span_of(text.raw)));
    }
    let read = |fields: &mut Fields| read_coloured(line, fields);
    (with_inferred(fields, |fields| added_fields::read(record.part(labels), fields, read)), line.span())
}

/// Reads a whole line, which may have terminal colours.
#[inline(always)]
fn read_coloured(line: Source, fields: &mut Fields) -> Event {
    if !may_have_colours(line.bytes) {
        return read_line(line, fields, 0);
    }
    fields.trace.has_colours = true;
    read_line(fields.store_source(&without_colours(line.bytes)), fields, 0)
}

/// Calls `read`, then adds the inferred fields: aliases of the fields that were read, and the fields of a
/// request that the message describes.
#[inline(always)]
fn with_inferred(fields: &mut Fields, read: impl FnOnce(&mut Fields) -> Event) -> Event {
    let first = fields.list.len();
    fields.trace.may_be_request = false;
    let mut event = read(fields);
    let end = fields.list.len();
    if fields.trace.may_be_request {
        aliases::add(fields, first);
    }
    let own = first..fields.list.len();
    let skipped = if fields.text_fields == TextFields::On { 0 } else { event.structured_bytes };
    let text = Span { end: event.message.end - skipped, ..event.message };
    if !event.is_whole_line
        && fields.text_fields != TextFields::Off
        && text.start < text.end
        && let Some(format) = requests::read(text, fields, first)
    {
        event.format = format;
        Holder::Record.protect(fields, own, None);
    }
    fields.trace.inferred = fields.list.len() - end;
    event
}

fn read_line(line: Source, fields: &mut Fields, depth: usize) -> Event {
    let line = line.part(line.bytes.trim_prefix(crate::record::BOM).trim_ascii());
    if depth > DEPTH_MAX {
        return Event { message: line.span(), ..Event::default() };
    }
    read_structured(line, fields, depth, Holder::Record).unwrap_or_else(|| {
        // An array, or an object that is cut off within its first member.
        if fields.text_fields != TextFields::On && is_json(line.bytes) {
            return Event { message: line.span(), structured_bytes: line.span().len(), ..Event::default() };
        }
        read_text(line, fields, depth)
    })
}

/// Reads a line that is a JSON object, `key=value` pairs or a Windows XML event. Returns `None` if it is none
/// of these or has no fields. `presumed` is the `Holder` to assume unless the line is recognized as an
/// envelope.
fn read_structured(line: Source, fields: &mut Fields, depth: usize, presumed: Holder) -> Option<Event> {
    let first = fields.list.len();
    let format = if line.bytes.starts_with(b"{") {
        if object::read(line, fields).is_some() && depth == 0 && line.start == 0 {
            fields.trace.members = Some(fields.list.len());
        }
        "json"
    } else if pairs::starts_with_pair(line.bytes) {
        pairs::read(line, fields, Syntax::Unknown);
        "logfmt"
    } else if line.bytes.starts_with(b"<Event") {
        documents::read_windows_event(line, fields);
        fields.keep_last(first);
        "windows-xml"
    } else {
        return None;
    };
    if fields.list.len() == first {
        return None;
    }
    let own = first..fields.list.len();
    let (event, holder) = names::interpret(fields, first, line.span());
    let event = Event { format, ..event };
    if event.is_whole_line
        && event.time.is_none()
        && let Some(batch) = documents::read_batch(fields, first, depth)
    {
        let Event { message, structured_bytes, .. } = *if batch.is_whole_line { &event } else { &batch };
        Holder::Record.protect(fields, own, None);
        return Some(Event { message, structured_bytes, ..Holder::Record.combine(event, batch) });
    }
    let holder = holder.map(|holder| if holder == Holder::Record { presumed } else { holder });
    let reads_records = fields.text_fields == TextFields::On;
    let Some(holder) = holder.filter(|&holder| holder != Holder::Record || reads_records) else {
        return Some(event);
    };
    // The names that the record gets as aliases are its own too. They are added for good at the end.
    if holder == Holder::Record && fields.trace.may_be_request {
        aliases::add(fields, first);
    }
    let (reserved, displaced) = (own.end..fields.list.len(), fields.trace.displaced.len());
    let text = fields.get(event.message).to_vec();
    let inner = read_line(Source { bytes: &text, start: event.message.start }, fields, depth + 1);
    holder.protect(fields, first..reserved.end, Some(event.message));
    fields.list.drain(reserved);
    remove_carrier(fields, own, event.message, depth);
    // An envelope within a record's text is only text too.
    if holder == Holder::Record {
        fields.trace.displaced.truncate(displaced);
    }
    Some(holder.combine(event, inner))
}

/// Removes the field of `own` whose value is the line `carried`, if that line has a field of the same name.
fn remove_carrier(fields: &mut Fields, own: Range<usize>, carried: Span, depth: usize) {
    let inner = &fields.list[own.end..];
    let is_replaced = |field: &Field| {
        field.value == carried
            && inner.iter().any(|later| is_same(fields.get(later.name), fields.get(field.name)))
    };
    let Some(index) = fields.list[own.clone()].iter().position(is_replaced) else { return };
    fields.list.remove(own.start + index);
    if depth == 0 && fields.trace.members == Some(own.end) {
        fields.trace.members = Some(own.end - 1);
    }
}

/// Appends the fields of a line's header, and returns the rest of the line. No-break spaces count as spaces,
/// unless the header is more complete with them as parts of its values.
#[inline(always)]
fn read_header<'a>(line: Source<'a>, fields: &mut Fields) -> (Option<&'static Layout>, Event, Source<'a>) {
    let mut reader = header::Reader::new(line.bytes);
    let found = layouts::find(line.bytes, &mut reader);
    if let Some(respaced) = Respaced::of(line.bytes) {
        let text = respaced.bytes.trim_ascii_start();
        let mut other = header::Reader::new(text);
        let found = layouts::find(text, &mut other);
        if found.is_some() && other.completeness() >= reader.completeness() {
            let (event, rest) =
                other.finish(fields, |part| line.part(respaced.original_of(part, line.bytes)));
            return (found, event, rest);
        }
    }
    let (event, rest) = reader.finish(fields, |part| line.part(part));
    (found, event, rest)
}

fn read_text(line: Source, fields: &mut Fields, depth: usize) -> Event {
    let first = fields.list.len();
    let (found, mut event, rest) = read_header(line, fields);
    event.format = found.map_or("", |layout| layout.name);
    let body = found.map(|layout| layout.body);
    if matches!(body, Some(Body::SlowQuery)) {
        documents::read_slow_query(line, fields, &mut event);
        fields.keep_last(first);
    }
    let decoded = (event.format == "syslog").then(|| octal::decoded(rest.bytes, Certainty::Likely)).flatten();
    let rest = decoded.as_deref().map_or(rest, |bytes| fields.store_source(bytes));
    let header = first..fields.list.len();
    let mut event = read_body(event, body, [line, rest], fields, depth);
    if event.level.is_none() && !matches!(body, Some(Body::Line)) && crashes::is_report(rest.bytes) {
        event.level = Some(Level::Error);
    }
    Holder::Record.protect(fields, header, None);
    event
}

/// Reads the `rest` of a line after its header. `found` is `None` if it has no header.
#[inline(always)]
fn read_body(
    event: Event,
    found: Option<Body>,
    [line, rest]: [Source; 2],
    fields: &mut Fields,
    depth: usize,
) -> Event {
    let message = match found.unwrap_or(Body::Message) {
        Body::Line => return Holder::Runtime.combine(event, read_line(rest, fields, depth + 1)),
        // As after the timestamp that `kubectl logs` adds.
        Body::Unknown if matches!(event.time, Some(StatedTime::Zoned(_))) => {
            let inner = read_line(rest, fields, depth + 1);
            let doubt = if inner.doubt == Doubt::Quoted { Doubt::Unrelated } else { inner.doubt };
            return Holder::Runtime.combine(event, Event { doubt, ..inner });
        }
        body @ (Body::Extras | Body::Fields) => {
            pairs::read(rest, fields, Syntax::Unknown);
            let message = if matches!(body, Body::Extras) { line } else { rest };
            return Event { message: message.span(), is_whole_line: true, ..event };
        }
        Body::Context => {
            pairs::read_context(rest, fields);
            rest.span()
        }
        Body::Cell => rest.span_of(words::leading_cell(rest.bytes)),
        Body::SlowQuery => {
            read_message(line, fields);
            line.span()
        }
        Body::Message | Body::Unknown => {
            if found.is_some()
                && event.level.is_none()
                && let Some(inner) = read_structured(rest, fields, depth, Holder::Record)
            {
                return Holder::Runtime.combine(event, inner);
            }
            let (message, object) = read_words_and_object(rest, fields);
            let event = Event { message, ..event };
            let Some((words, start)) = object else { return event };
            let event =
                Event { structured_bytes: message.end.saturating_sub(rest.span_of(words).end), ..event };
            let is_prefix = words.is_empty()
                || event.level.is_none() && words::is_prefix(words, depth == 0 && found.is_none());
            return with_object(event, is_prefix, fields, start);
        }
    };
    Event { message, ..event }
}

/// Combines `event` with the JSON object at the end of its line, whose fields start at index `first`. The
/// object may be a logger's entire record behind a prefix. Otherwise it is data, and only winston's
/// `timestamp` field is used for the event.
fn with_object(event: Event, is_prefix: bool, fields: &mut Fields, first: usize) -> Event {
    if is_prefix {
        let (inner, _) = names::interpret(fields, first, event.message);
        let parts = [inner.time.is_some(), inner.level.is_some(), !inner.is_whole_line];
        if parts.into_iter().filter(|&has| has).count() >= 2 + usize::from(event.level.is_some()) {
            // Lambda and Fly.io put info before all that a program prints.
            let is_envelope = event.level.is_none()
                || event.level == Some(Level::Info) && !Doubt::Unrelated.is_confirmed(inner.time, event.time);
            let holder = if is_envelope { Holder::Runtime } else { Holder::Record };
            let doubt = if event.time.is_some() { Doubt::Unrelated } else { Doubt::Quoted };
            return holder.combine(event, Event { format: "json", doubt, ..inner });
        }
    }
    if event.time.is_some() || event.level.is_none() {
        return event;
    }
    let stamp = fields.list[first..].iter().find(|field| fields.get(field.name) == b"timestamp");
    let time = stamp.and_then(|field| timestamp::parse_start(fields.get(field.value), timestamp::USUAL)?.0);
    Event { time, doubt: Doubt::Quoted, ..event }
}

/// Takes fields from the pairs in a message, and from an object after it, which is the logger's own.
fn read_message(message: Source, fields: &mut Fields) -> Span {
    read_words_and_object(message, fields).0
}

/// Reads the fields in a message, from `key=value` pairs and a trailing JSON object, and returns the span of
/// the message text. If there is an object, also returns the words before it and the index of its first
/// field.
fn read_words_and_object<'a>(message: Source<'a>, fields: &mut Fields) -> (Span, Option<(&'a [u8], usize)>) {
    let text = message.bytes;
    if let Some((raw, rest)) = quoted(text)
        && (rest.is_empty() || pairs::starts_with_pair(rest.trim_ascii_start()))
    {
        pairs::read(message.part(rest), fields, Syntax::Logfmt);
        return (fields.unescape(message, raw), None);
    }
    let is_object = |&at: &usize| {
        text[at..].starts_with(b"{\"")
            && text[..at].last().is_none_or(|&byte| byte.is_ascii_whitespace() || byte == b']')
    };
    let mut starts = memchr::memchr_iter(b'{', text).filter(is_object).peekable();
    let reads_text = fields.text_fields != TextFields::Off;
    let earliest = starts.peek().copied().filter(|_| reads_text);
    // zap puts a tab before its object, which tells it from one in the message.
    let last_column = starts.rfind(|&at| text[..at].ends_with(b"\t"));
    let (words, object) = text.split_at(last_column.or(earliest).unwrap_or(text.len()));
    let first = fields.list.len();
    if !object.is_empty() {
        object::read(message.part(object), fields);
    }
    let own = first..fields.list.len();
    if reads_text {
        pairs::read(message.part(words), fields, Syntax::Prose);
    }
    Holder::Record.protect(fields, own.clone(), None);
    fields.list[first..].rotate_left(own.len());
    let start = fields.list.len() - own.len();
    let has_object = fields.list.len() > start;
    fields.trace.may_be_request |= has_object;
    (message.span_of(words.strip_suffix(b"\t").unwrap_or(text)), has_object.then_some((words, start)))
}
