//! Records with a structure of their own: batches of events, the XML of Windows, and MySQL's slow log.

use memchr::memmem::find;

use super::layout::Shape;
use super::precedence::Holder;
use super::{DEPTH_MAX, Event, FIELDS_MAX, durations, read_structured, timestamp};
use crate::fields::{Fields, Kind, Source};
use crate::json::{Cursor, visit_below};
use crate::texts::split_while;

const SLOW_QUERY_FIELDS_MAX: usize = 100;

/// The known batch formats. Each has the format's name, the field that holds the batch, the path from that
/// field to the events, and a key that must occur in the batch.
const BATCHES: [(&str, &str, &str, &str); 4] = [
    ("cloudtrail", "Records", "", "\"eventTime\""),
    ("cloudwatch", "logEvents", "", "\"timestamp\""),
    ("azure", "records", "", "\"operationName\""),
    ("otlp", "resourceLogs", "scopeLogs.logRecords", "\"logRecords\""),
];

/// Reads a record that is a batch of events, or returns `None` if it is not one. The result has the fields of
/// all events, the first time among them, and the level and message of the most severe.
pub fn read_batch(fields: &mut Fields, first: usize, depth: usize) -> Option<Event> {
    let mut arrays = fields.list[first..].iter().filter(|field| field.kind == Kind::Json);
    let (span, &(format, _, path, key)) = arrays.find_map(|field| {
        Some((field.value, BATCHES.iter().find(|batch| batch.1.as_bytes() == fields.get(field.name))?))
    })?;
    find(fields.get(span), key.as_bytes()).filter(|_| depth < DEPTH_MAX)?;
    let holder = if format == "cloudwatch" { Holder::Collector } else { Holder::Record };
    let (bytes, mut batch) = (&fields.get(span).to_vec(), None::<Event>);
    let source = Source { bytes, start: span.start };
    let mut read_array = |cursor: &mut Cursor| {
        cursor.take(b'[')?;
        while cursor.take(b']').is_none() {
            let (text, start) = (cursor.value_text()?, fields.list.len());
            let event = read_structured(source.part(text), fields, depth + 1, holder)
                .unwrap_or_else(|| Event { is_whole_line: true, ..Event::default() });
            fields.list.truncate(start.max(first + FIELDS_MAX));
            let time = batch.as_ref().and_then(|batch| batch.time).or(event.time);
            let worst = batch.take().filter(|batch| batch.level >= event.level).unwrap_or(event);
            batch = Some(Event { time, format, ..worst });
            cursor.take(b',');
        }
        Some(())
    };
    if path.is_empty() {
        read_array(&mut Cursor::new(bytes));
    } else {
        visit_below(bytes, path.as_bytes(), &mut read_array);
    }
    batch
}

/// Appends a field for each element with text in a Windows XML event. XML entities are not decoded.
pub fn read_windows_event(line: Source, fields: &mut Fields) {
    for element in line.bytes.split(|&byte| byte == b'<').take(FIELDS_MAX) {
        let Some(end) = memchr::memchr(b'>', element) else { continue };
        let (tag, text) = (&element[..end], element[end + 1..].trim_ascii());
        let (name, _) = split_while(tag, u8::is_ascii_alphanumeric);
        let (name, value) = match (name, tag.split(|byte| matches!(byte, b'"' | b'\'')).nth(1)) {
            (b"Data", Some(attribute)) => (attribute, text),
            (b"Provider" | b"TimeCreated", Some(attribute)) => (name, attribute),
            _ => (name, text),
        };
        if !name.is_empty() && !value.is_empty() {
            fields.push_inferred(line.span_of(name), line.span_of(value));
        }
    }
}

/// Reads the `Name: value` pairs of the comments before the statement.
pub fn read_slow_query(text: Source, fields: &mut Fields, event: &mut Event) {
    let fields_end = fields.list.len() + SLOW_QUERY_FIELDS_MAX;
    for line in text.bytes.split(|&byte| byte == b'\n') {
        if let Some([seconds @ .., b';']) = line.trim_ascii().strip_prefix(b"SET timestamp=") {
            event.time = event.time.or(timestamp::parse_value(seconds));
            return;
        }
        let comment = line.strip_prefix(b"# ").unwrap_or_default();
        let words = comment.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty());
        for (label, value) in words.clone().zip(words.skip(1)) {
            let Some(name) = label.strip_suffix(b":") else { continue };
            let is_name = name.contains(&b'_') || matches!(name, b"Id" | b"Schema");
            if !is_name || value.ends_with(b":") || fields.list.len() >= fields_end {
                continue;
            }
            fields.push_inferred(text.span_of(name), text.span_of(value));
            if name == b"Query_time" {
                durations::push(text.part(value), Shape::Seconds, fields);
            }
        }
    }
}
