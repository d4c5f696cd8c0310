//! A partition's own log format. What it does not find in a line is detected as usual.
//!
//! packages/query/src/log-format checks and encodes it, in the notation of program.rs:
//!
//! ```text
//! format = reports, literal, list of (name, literal), time layout,
//!          list of time fields, list of level fields, list of (first value, last value, level),
//!          text fields: 0 by default, 1 off, 2 on
//! ```
//!
//! Column blocks and summaries hold what was detected without it.

mod line_pattern;
mod time_layout;

use super::level::{Level, Scale};
use super::precedence::Holder;
use super::spaces::Respaced;
use super::stated_time::StatedTime;
use super::{Event, added_fields, detect, read_message, read_structured, with_inferred};
use crate::Error;
use crate::escapes::Decoded;
use crate::fields::{Field, Fields, Kind, Span, TextFields, is_within};
use crate::json::Leaf;
use crate::readable::{may_have_colours, without_colours};
use crate::reader::Reader;
use line_pattern::LinePattern;
use time_layout::TimeLayout;

/// The fields in which envelopes carry a line.
const LINE_FIELDS: [&[u8]; 5] = [b"log", b"message", b"MESSAGE", b"body", b"textPayload"];
const MESSAGE_FIELDS: [&[u8]; 3] = [b"_message", b"message", b"msg"];

pub struct CustomFormat {
    /// Whether to add the diagnostic fields `_format` and `_fit`. `_fit` is a bit set: 1 if the pattern
    /// matched, 2 if the time was found, 4 if the level was found, and 8 if the zone of a time inside an
    /// envelope is unknown.
    reports: bool,
    pattern: LinePattern,
    layout: TimeLayout,
    /// Names of the fields that may hold the time, in order of preference.
    time_fields: Vec<Vec<u8>>,
    level_fields: Vec<Vec<u8>>,
    scale: Vec<Grade>,
    text_fields: TextFields,
}

struct Grade {
    text: Vec<u8>,
    numbers: Option<(i64, i64)>,
    level: Level,
}

impl CustomFormat {
    pub fn decode(reader: &mut Reader) -> Result<Self, Error> {
        Ok(Self {
            reports: reader.flag()?,
            pattern: LinePattern::decode(reader)?,
            layout: TimeLayout(reader.bytes()?),
            time_fields: reader.list(Reader::bytes)?,
            level_fields: reader.list(Reader::bytes)?,
            scale: reader.list(|reader| {
                let text = reader.bytes()?;
                let numbers = integer(&text).zip(integer(reader.slice()?));
                Ok(Grade { text, numbers, level: Level::named(reader.slice()?).ok_or(Error::Malformed)? })
            })?,
            text_fields: reader.one_of(&[TextFields::Unstructured, TextFields::Off, TextFields::On])?,
        })
    }

    /// Whether a line may have fields that built-in detection does not find, and whose words no summary lists.
    pub fn adds_fields(&self) -> bool {
        !self.pattern.is_empty() || self.text_fields == TextFields::On
    }

    /// Appends the line's fields, using this format first and built-in detection for what it does not find.
    /// Returns the event and the span of the line itself.
    pub fn detect(&self, line: &[u8], fields: &mut Fields) -> (Event, Span) {
        let Some((text, labels)) = added_fields::split(line) else { return self.detect_line(line, fields) };
        added_fields::read(fields.store_source(labels), fields, |fields| {
            self.detect_line(text.text(&mut Decoded::default()), fields)
        })
    }

    fn detect_line(&self, line: &[u8], fields: &mut Fields) -> (Event, Span) {
        let first = fields.list.len();
        fields.trace.displaced.clear();
        fields.text_fields = self.text_fields;
        let plain = may_have_colours(line).then(|| without_colours(line));
        let text = plain.as_deref().unwrap_or(line);
        let (mut event, raw, is_match) = if let Some(event) = self.read_pattern(text, fields) {
            (event, fields.store(line), true)
        } else {
            let (outer, raw) = detect(line, fields);
            match self.read_wrapped(&outer, fields, first) {
                Some(inner) => {
                    let (time, level) = (inner.time.or(outer.time), inner.level.or(outer.level));
                    (Event { time, level, ..inner }, raw, true)
                }
                None => (outer, raw, false),
            }
        };
        let time =
            self.time_of(text, &event, find(fields, first, &self.time_fields).map(|at| fields.get(at)));
        let level = find(fields, first, &self.level_fields).map(|at| self.level_of(fields.get(at)));
        event.time = time.or(event.time);
        event.level = level.unwrap_or(event.level);
        if self.reports {
            let bits = u8::from(is_match)
                + 2 * u8::from(time.is_some())
                + 4 * u8::from(level.flatten().is_some())
                + 8 * u8::from(event.is_zone_unknown);
            let (name, value) = (fields.store(b"_fit"), fields.store(bits.to_string().as_bytes()));
            fields.push(name, value, Kind::Literal);
            let format = if is_match { "pattern" } else { event.format };
            let (name, value) = (fields.store(b"_format"), fields.store(format.as_bytes()));
            fields.push(name, value, Kind::Text);
        }
        (event, raw)
    }

    fn read_wrapped(&self, outer: &Event, fields: &mut Fields, first: usize) -> Option<Event> {
        let span =
            (!self.pattern.is_empty()).then(|| find(fields, first, &LINE_FIELDS).unwrap_or(outer.message))?;
        let (line, end) = (fields.get(span).to_vec(), fields.list.len());
        let event = self.read_pattern(&line, fields)?;
        // Only the names in the pattern replace other fields. Those that come from its message do not.
        let is_named = |field: &Field| self.pattern.has_name(fields.get(field.name));
        let count = fields.list[end..].iter().take_while(|field| is_named(field)).count();
        let named = Vec::from_iter(fields.list.drain(end..end + count));
        Holder::Record.protect(fields, first..end, None);
        fields.trace.displaced.clear();
        let names = Vec::from_iter(named.iter().map(|field| fields.get(field.name).to_vec()));
        fields.remove_from(first, |name| names.iter().any(|own| own == name));
        fields.list.extend(named);
        Some(event)
    }

    /// Matches `line` against the pattern and appends its fields. Returns `None` and adds nothing if it does
    /// not match.
    fn read_pattern(&self, line: &[u8], fields: &mut Fields) -> Option<Event> {
        let time_name = self.time_fields.first().map(Vec::as_slice);
        let read = |text| self.pattern.read(text, time_name, &self.layout, &fields.work);
        let respaced = if self.pattern.is_empty() { None } else { Respaced::of(line) };
        let values = respaced
            .as_ref()
            .and_then(|respaced| {
                let values = read(&respaced.bytes)?.into_iter();
                Some(values.map(|(name, value)| (name, respaced.original_of(value, line))).collect())
            })
            .or_else(|| read(line))?;
        let (source, first) = (fields.store_source(line), fields.list.len());
        let mut event = Event { message: source.span(), is_whole_line: true, ..Event::default() };
        if let Some((_, text)) = values.iter().find(|(name, _)| MESSAGE_FIELDS.contains(name)) {
            let text = source.part(text);
            event = with_inferred(fields, |fields| {
                (self.text_fields != TextFields::Off)
                    .then(|| read_structured(text, fields, 1, Holder::Record))
                    .flatten()
                    .unwrap_or_else(|| Event { message: read_message(text, fields), ..Event::default() })
            });
            fields.remove_from(first, |own| {
                values.iter().any(|(name, _)| is_within(own, name) || is_within(name, own))
            });
        }
        let in_message = fields.list.len() - first;
        for (name, value) in values.into_iter().filter(|(name, value)| *name != b"_" && !value.is_empty()) {
            let name = fields.store(name);
            fields.push_inferred(name, source.span_of(value));
        }
        fields.list[first..].rotate_left(in_message);
        let has = |names: &[Vec<u8>]| find(fields, first, names).is_some();
        if event.time.is_none() && !has(&self.time_fields)
            || event.level.is_none() && !has(&self.level_fields)
        {
            let end = fields.list.len();
            let (usual, _) = detect(line, fields);
            fields.list.truncate(end);
            fields.trace.displaced.clear();
            (event.time, event.level) = (event.time.or(usual.time), event.level.or(usual.level));
        }
        Some(event)
    }

    fn time_of(&self, line: &[u8], detected: &Event, field: Option<&[u8]>) -> Option<StatedTime> {
        // A single field is one that the format names, and the time is nowhere else.
        let is_anywhere = self.time_fields.len() > 1;
        field
            .and_then(|value| self.layout.parse_value(value))
            .or_else(|| is_anywhere.then(|| self.layout.find(line, detected.time.is_some()))?)
    }

    fn level_of(&self, value: &[u8]) -> Option<Level> {
        if self.scale.is_empty() {
            return Level::parse(value, Scale::Common);
        }
        let (value, number) = (value.trim_ascii(), integer(value.trim_ascii()));
        let grade = self.scale.iter().find(|grade| match grade.numbers.zip(number) {
            Some(((low, high), number)) => (low..=high).contains(&number),
            None => grade.text.eq_ignore_ascii_case(value),
        });
        grade.map(|grade| grade.level).or_else(|| Level::named(value))
    }
}

/// Visits the field values that built-in detection finds in `line`, ignoring any custom format. A block's
/// summary lists the words of these values.
pub fn visit_detected(line: &[u8], visit: &mut impl FnMut(Leaf) -> Option<()>) {
    let mut fields = Fields::default();
    detect(line, &mut fields);
    fields.list.iter().try_for_each(|field| field.kind.visit_leaves(fields.get(field.value), visit));
}

/// The value under the first of the names that the line has. An inner line's field beats its envelope's.
fn find(fields: &Fields, first: usize, names: &[impl AsRef<[u8]>]) -> Option<Span> {
    let found = names.iter().map(AsRef::as_ref).find_map(|wanted| {
        let is_wanted =
            |field: &&Field| fields.get(field.name) == wanted || fields.short_name(field) == wanted;
        fields.trace.displaced.iter().find(is_wanted).or_else(|| fields.list[first..].iter().rfind(is_wanted))
    });
    found.map(|field| field.value)
}

fn integer(text: &[u8]) -> Option<i64> {
    str::from_utf8(text).ok()?.parse().ok()
}
