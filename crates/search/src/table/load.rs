//! Converts a record to a table row, with its detected fields and the built-in ones.

use super::{Row, Table};
use crate::fields::Kind;
use crate::format::custom::CustomFormat;
use crate::format::detect;
use crate::frame::Frame;
use crate::time::EventTime;
use crate::time_source::{FALLBACK_FIELD, TimeSource};
use crate::zone::Zone;

pub const BUILT_IN: [&[u8]; 7] =
    [b"_time", b"_level", b"_message", b"_partition", b"_version", b"_raw", FALLBACK_FIELD];

pub fn is_built_in(name: &[u8]) -> bool {
    name.first() == Some(&b'_') && BUILT_IN.contains(&name)
}

/// Whether the field's value is not a part of the record's text.
pub fn is_derived(name: &[u8]) -> bool {
    is_built_in(name) && !matches!(name, b"_message" | b"_raw")
}

pub struct Loader<'a> {
    pub partition: &'a str,
    pub zone: Zone<'a>,
    pub format: Option<&'a CustomFormat>,
    /// A bit for each of the built-in fields that the query uses.
    pub built_in: u32,
}

impl Loader<'_> {
    /// Appends the row, and returns its time.
    pub fn load(&self, table: &mut Table, frame: &Frame, line: &[u8]) -> EventTime {
        let fields = &mut table.fields;
        let first = fields.list.len();
        let (event, raw) = match self.format {
            Some(format) => format.detect(line, fields),
            None => detect(line, fields),
        };
        let time = event
            .time
            .map_or(EventTime::from_ms(frame.written_ms), |time| time.resolve(self.zone, frame.written_ms));
        let time_source = TimeSource::of(event.time.is_some(), line);
        fields.remove_from(first, is_built_in);
        let detected = fields.list.len() - first;
        for (_, &name) in BUILT_IN.iter().enumerate().filter(|(bit, _)| self.built_in >> bit & 1 == 1) {
            let value = match (name, event.level) {
                (b"_time", _) => fields.write(|out| time.write_iso(out)),
                (b"_level", Some(level)) => fields.store(level.name().as_bytes()),
                (b"_message", _) => event.message,
                (b"_partition", _) => fields.store(self.partition.as_bytes()),
                (b"_version", _) => fields.write(|out| frame.write_version(out)),
                (b"_raw", _) => raw,
                (FALLBACK_FIELD, _) if let Some(reason) = time_source.fallback() => fields.store(reason),
                _ => continue,
            };
            fields.push_named(name, value, Kind::Text);
        }
        if self.built_in.count_ones() as usize == BUILT_IN.len() {
            // Whole rows are shown with the built-in fields first.
            fields.list[first..].rotate_left(detected);
        }
        table.rows.push(Row {
            fields: first..fields.list.len(),
            position: frame.position,
            time,
            counter: frame.counter(),
            time_source,
            stored: Some(frame.value.clone()),
            repeats: 0,
        });
        time
    }
}
