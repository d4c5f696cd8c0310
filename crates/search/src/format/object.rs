//! Flattens a JSON object into fields with dotted names. What precedes a syntax error counts.

use super::FIELDS_MAX;
use super::names::ENVELOPE_OBJECTS;
use crate::fields::{Field, Fields, Kind, Source, Span};
use crate::json::{Cursor, Leaf};

/// An object with a longer name stays whole, because each of its fields would repeat the name. It also bounds the depth.
const NAME_LENGTH_MAX: u32 = 200;

/// `None` unless it has read the whole object.
pub fn read(source: Source, fields: &mut Fields) -> Option<()> {
    let fields_end = fields.list.len() + FIELDS_MAX;
    Flattener { source, cursor: Cursor::new(source.bytes), fields, fields_end }.object(None, 0)
}

struct Flattener<'a> {
    source: Source<'a>,
    cursor: Cursor<'a>,
    fields: &'a mut Fields,
    fields_end: usize,
}

impl Flattener<'_> {
    fn object(&mut self, parent: Option<Span>, prefix_length: u8) -> Option<()> {
        self.cursor.take(b'{')?;
        if self.cursor.take(b'}').is_some() {
            self.fields.trace.empty_objects.extend(parent);
            return Some(());
        }
        while self.fields.list.len() < self.fields_end {
            let name = self.name(parent)?;
            let length = name.end - name.start;
            if self.cursor.peek()? == b'{' && length <= NAME_LENGTH_MAX {
                let is_envelope = ENVELOPE_OBJECTS.contains(&self.fields.get(name));
                self.object(Some(name), if is_envelope { length as u8 + 1 } else { prefix_length })?;
            } else {
                let (value, kind) = self.value()?;
                self.fields.list.push(Field { name, value, kind, prefix_length });
            }
            if self.cursor.take(b',').is_none() {
                return self.cursor.take(b'}');
            }
        }
        None
    }

    #[inline(always)]
    fn name(&mut self, parent: Option<Span>) -> Option<Span> {
        let key = self.cursor.key()?;
        let key = self.span_of(key);
        let Some(parent) = parent else { return Some(key) };
        Some(self.fields.write(|text| {
            repeat(text, parent);
            text.push(b'.');
            repeat(text, key);
        }))
    }

    #[inline(always)]
    fn value(&mut self) -> Option<(Span, Kind)> {
        if self.cursor.is_at_container() {
            return Some((self.source.span_of(self.cursor.value_text()?), Kind::Json));
        }
        let leaf = self.cursor.leaf()?;
        Some((self.span_of(leaf), if leaf.is_string { Kind::Text } else { Kind::Literal }))
    }

    #[inline(always)]
    fn span_of(&mut self, leaf: Leaf) -> Span {
        if leaf.has_escapes {
            self.fields.unescape(self.source, leaf.raw)
        } else {
            self.source.span_of(leaf.raw)
        }
    }
}

/// See [`crate::texts::append`].
#[inline(always)]
fn repeat(text: &mut Vec<u8>, part: Span) {
    let (part, start) = (part.range(), text.len());
    match text[part.start..].first_chunk::<24>().copied() {
        Some(chunk) if part.len() <= chunk.len() => text.extend_from_slice(&chunk),
        _ => text.extend_from_within(part.clone()),
    }
    text.truncate(start + part.len());
}
