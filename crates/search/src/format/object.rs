//! Flattens a JSON object into fields with dotted names. What precedes a syntax error counts.
//!
//! A template, as in nginx, may leave a value without quotes that is empty, a list or an address. That is read too.

use super::FIELDS_MAX;
use super::envelopes::ENVELOPE_OBJECTS;
use crate::fields::{Field, Fields, Kind, Member, Source, Span};
use crate::json::repeated_keys::{read_value, without_replaced};
use crate::json::{Cursor, Leaf, NAME_LENGTH_MAX, bare_leaf};
use crate::repeats::replaced;

/// Appends the members of a JSON object to `fields`. Returns `None` if the object is invalid or exceeds
/// `FIELDS_MAX`; the fields that could be read are kept.
pub fn read(source: Source, fields: &mut Fields) -> Option<()> {
    let first = fields.list.len();
    let unescaped = fields.trace.unescaped.len();
    let flatten = |source: Source, fields: &mut Fields, is_lenient| {
        fields.members.clear();
        fields.list.truncate(first);
        fields.trace.unescaped.truncate(unescaped);
        let cursor = Cursor::new(source.bytes);
        Flattener { source, cursor, fields, fields_end: first + FIELDS_MAX, is_lenient }.object(None, 0)
    };
    let outcome = flatten(source, fields, false);
    if outcome.is_none() {
        // The keys beyond the limit replace earlier ones too.
        if fields.list.len() == first + FIELDS_MAX
            && let Some(bytes) = &without_replaced(source.bytes)
        {
            flatten(fields.store_source(bytes), fields, true);
        } else if source.bytes.ends_with(b"}") {
            flatten(source, fields, true);
        }
    }
    remove_replaced(fields, first);
    outcome
}

/// Removes the fields of the object that later members replace, by the rules of json/repeated_keys.rs.
#[inline(always)]
fn remove_replaced(fields: &mut Fields, first: usize) {
    let members = &fields.members;
    let name_of = |index: usize| fields.get(members[index].name);
    let mut indexes = replaced(members.len(), |index| (0, name_of(index)));
    if indexes.is_empty() {
        return;
    }
    // The usual case, as in the lines of pino's child loggers: only values of the outermost object are replaced.
    if indexes.iter().all(|&index| members[index].is_field && !name_of(index).contains(&b'.')) {
        let (mut start, mut objects) = (0, 0);
        for index in &mut indexes {
            objects += members[start..*index].iter().filter(|member| !member.is_field).count();
            (start, *index) = (*index, *index - objects);
        }
        return fields.replace(first, &indexes);
    }
    // Indexed like a scope.
    let mut is_gone = vec![false; members.len() + 1];
    for index in replaced(members.len(), |index| (members[index].scope, name_of(index))) {
        is_gone[index + 1] = true;
    }
    indexes.clear();
    let mut field = 0;
    for (index, member) in members.iter().enumerate() {
        is_gone[index + 1] |= is_gone[member.scope as usize];
        indexes.extend((member.is_field && is_gone[index + 1]).then_some(field));
        field += usize::from(member.is_field);
    }
    fields.replace(first, &indexes);
    fields.keep_last(first);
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
            return Some(());
        }
        let scope = self.fields.members.len() as u32;
        while self.fields.list.len() < self.fields_end {
            let name = self.name(parent)?;
            let length = name.range().len();
            if self.cursor.peek()? == b'{' && length <= NAME_LENGTH_MAX {
                self.fields.members.push(Member { name, scope, is_field: false });
                let is_envelope = ENVELOPE_OBJECTS.contains(&self.fields.get(name));
                self.object(Some(name), if is_envelope { length as u8 + 1 } else { prefix_length })?;
            } else {
                let (value, kind) = self.value()?;
                self.fields.members.push(Member { name, scope, is_field: true });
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
            return Some((self.container()?, Kind::Json));
        }
        if self.is_lenient
            && let Some(text) = self.unquoted()
        {
            return Some((text, Kind::Text));
        }
        let leaf = self.cursor.leaf()?;
        Some((self.span_of(leaf), if leaf.is_string { Kind::Text } else { Kind::Literal }))
    }

    /// Reads a value that is not flattened. If its objects repeat a key, returns a copy that does not.
    fn container(&mut self) -> Option<Span> {
        let rest = self.cursor.rest();
        let (is_valid, kept) = read_value(&mut self.cursor);
        is_valid.then(|| match kept {
            Some(text) => self.fields.store(&text),
            None => self.source.span_of(&rest[..rest.len() - self.cursor.rest().len()]),
        })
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
