//! The envelope in which `mendlog ship --field` stores a line: `{"textPayload":"the line","_labels":{"host":"web1"}}`.
//! Unlike other envelopes it leaves no trace: the row is that of the line, plus the labels under their own names.

use super::object;
use super::precedence::Holder;
use crate::fields::{Fields, Source};
use crate::json::{Cursor, Leaf};

pub const START: &[u8] = br#"{"textPayload":"#;

/// Returns the line and the object of labels, if `record` has exactly this shape.
#[inline]
pub fn split(record: &[u8]) -> Option<(Leaf<'_>, &[u8])> {
    let mut cursor = Cursor::new(record.strip_prefix(START)?);
    let line = cursor.leaf().filter(|leaf| leaf.is_string)?;
    let labels = cursor.rest().strip_circumfix(br#","_labels":"#, b"}")?;
    (labels.starts_with(b"{") && Cursor::new(labels).value_text()? == labels).then_some((line, labels))
}

/// Appends the labels, and then those of the fields that `read_line` finds which have other names.
pub fn read<Found>(
    labels: Source,
    fields: &mut Fields,
    read_line: impl FnOnce(&mut Fields) -> Found,
) -> Found {
    let first = fields.list.len();
    object::read(labels, fields);
    let own = first..fields.list.len();
    let found = read_line(fields);
    Holder::Collector.protect(fields, own, None);
    found
}
