//! Flattens a JSON object into fields with dotted names. What precedes a syntax error counts.
//!
//! A template, as in nginx, may leave a value without quotes that is empty, a list or an address. That is read too.

use super::FIELDS_MAX;
use super::envelopes::ENVELOPE_OBJECTS;
use crate::fields::{Field, Fields, Kind, Source, Span};
use crate::json::{Cursor, Leaf, bare_leaf};

/// Maximum length of the dotted name of a nested object that is flattened. An object with a longer name stays
/// one field, because each member would repeat the name. This also bounds the nesting depth.
const NAME_LENGTH_MAX: u32 = 200;

/// Appends the members of a JSON object to `fields`. Returns `None` if the object is invalid or exceeds
/// `FIELDS_MAX`; the fields that could be read are kept.
pub fn read(source: Source, fields: &mut Fields) -> Option<()> {
    let (first, cursor) = (fields.list.len(), Cursor::new(source.bytes));
    let (unescaped, empty_objects) = (fields.trace.unescaped.len(), fields.trace.empty_objects.len());
    let mut flattener =
        Flattener { source, cursor, fields, fields_end: first + FIELDS_MAX, is_lenient: false };
    let outcome = flattener.object(None, 0);
    if outcome.is_none() && source.bytes.ends_with(b"}") {
        flattener.fields.list.truncate(first);
        flattener.fields.trace.unescaped.truncate(unescaped);
        flattener.fields.trace.empty_objects.truncate(empty_objects);
        Flattener { cursor: Cursor::new(source.bytes), is_lenient: true, ..flattener }.object(None, 0);
    }
    outcome
}

struct Flattener<'a> {
    source: Source<'a>,
    cursor: Cursor<'a>,
    fields: &'a mut Fields,
    fields_end: usize,
    is_lenient: bool,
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
        if self.is_lenient
            && let Some(text) = self.unquoted()
        {
            return Some((text, Kind::Text));
        }
        let leaf = self.cursor.leaf()?;
        Some((self.span_of(leaf), if leaf.is_string { Kind::Text } else { Kind::Literal }))
    }

    /// Reads an unquoted value that is not valid JSON, up to the next member or the end of the object.
    /// Returns `None` and consumes nothing if the value is valid JSON or has no recognizable end.
    #[cold]
    fn unquoted(&mut self) -> Option<Span> {
        let rest = self.cursor.rest();
        let end = rest.iter().position(|byte| !byte.is_ascii_alphanumeric() && !b".,:-/_ ".contains(byte))?;
        let text = match (rest[..end].trim_ascii_end(), rest[end]) {
            ([text @ .., b','], b'"' | b'}') | (text, b'}') => text.trim_ascii_end(),
            _ => return None,
        };
        bare_leaf(text).is_none_or(|leaf| leaf.raw != text).then(|| {
            self.cursor = Cursor::new(&rest[text.len()..]);
            self.source.span_of(text)
        })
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

/// Appends a copy of `part`, a span of `text`, to `text`. A short part is copied as a fixed-size chunk and
/// then truncated, as in `texts::append`.
#[inline(always)]
fn repeat(text: &mut Vec<u8>, part: Span) {
    let (part, start) = (part.range(), text.len());
    match text[part.start..].first_chunk::<24>().copied() {
        Some(chunk) if part.len() <= chunk.len() => text.extend_from_slice(&chunk),
        _ => text.extend_from_within(part.clone()),
    }
    text.truncate(start + part.len());
}
