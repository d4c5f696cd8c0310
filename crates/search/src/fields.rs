//! Named values, which refer to one shared buffer of text.

use serde::{Deserialize, Serialize};

use crate::escapes::{Decoded, has_backslash};
use crate::json::{Cursor, Leaf};
use crate::number::is_canonical;
use crate::readable::{ESCAPE, without_colours};
use crate::repeats::replaced;
use crate::texts::is_same;
use crate::work::Work;

#[derive(Clone, Copy, Default, PartialEq)]
pub struct Span {
    pub start: u32,
    pub end: u32,
}

impl Span {
    #[inline(always)]
    pub fn range(self) -> std::ops::Range<usize> {
        self.start as usize..self.end as usize
    }

    pub fn len(self) -> u32 {
        self.end - self.start
    }

    pub fn contains(self, other: Self) -> bool {
        self.start <= other.start && other.end <= self.end
    }

    pub fn map(self, moved: impl Fn(u32) -> u32) -> Self {
        Self { start: moved(self.start), end: moved(self.end) }
    }
}

/// The type of a field's value. If a group key occurs with the same text in several kinds, the result uses
/// the greatest kind in this order.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Kind {
    #[default]
    Text,
    /// An array, or an object that was not flattened.
    Json,
    /// A number, or a word such as `true`.
    Literal,
}

impl Kind {
    /// Visits the strings and literals in a value of this kind, until `visit` returns `None`.
    pub fn visit_leaves(self, text: &[u8], visit: &mut dyn FnMut(Leaf) -> Option<()>) -> Option<()> {
        match self {
            Self::Json => Cursor::new(text).leaves(&mut |leaf| visit(leaf)),
            kind => visit(Leaf { raw: text, is_string: kind == Self::Text, has_escapes: false }),
        }
    }
}

/// Whether `name` is `path`, or a field below it.
#[inline(always)]
pub fn is_within(name: &[u8], path: &[u8]) -> bool {
    matches!(name.get(path.len()), None | Some(b'.'))
        && name.get(..path.len()).is_some_and(|start| is_same(start, path))
}

#[derive(Clone, Copy)]
pub struct Field {
    pub name: Span,
    pub value: Span,
    pub kind: Kind,
    /// The length of an envelope's prefix, such as `attributes.`, which a query may omit.
    pub prefix_length: u8,
}

#[derive(Default)]
pub struct Fields {
    pub text: Vec<u8>,
    pub list: Vec<Field>,
    pub trace: Trace,
    pub text_fields: TextFields,
    pub work: Work,
    /// A reused buffer for the members of the JSON object that is being read.
    pub members: Vec<Member>,
    decoded: Decoded,
}

/// Which messages may give fields, a time or a level. The line in an envelope always does.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum TextFields {
    /// Those of text lines. An application that has fields of its own may have put a user's text in its message.
    #[default]
    Unstructured,
    Off,
    On,
}

/// A member of a JSON object, or of an object that is nested in it.
pub struct Member {
    pub name: Span,
    /// The object that has it: 0 for the outermost, otherwise the index of that object's member plus one.
    pub scope: u32,
    /// Whether the member is a field, and not an object that is flattened.
    pub is_field: bool,
}

/// A record of how the fields of a line were detected, used to split the line into columns.
#[derive(Default)]
pub struct Trace {
    /// Each text whose escapes were decoded, and its source.
    pub unescaped: Vec<(Span, Span)>,
    pub has_colours: bool,
    /// How many fields the line's own JSON object has, if it was read to its end.
    pub members: Option<usize>,
    /// Set if one of the fields may hold the status, method or URL of a request.
    pub may_be_request: bool,
    /// How many of the last fields were inferred from the others, or from the message.
    pub inferred: usize,
    /// The fields of an inner line that were displaced by envelope fields of the same name. A partition's
    /// custom format may still take the time or the level from them.
    pub displaced: Vec<Field>,
    /// The fields that a later one of the same name has replaced.
    pub replaced: Vec<Field>,
}

impl Trace {
    /// The values of the line that are no fields.
    pub fn hidden(&self) -> impl Iterator<Item = &Field> {
        self.displaced.iter().chain(&self.replaced)
    }
}

impl Fields {
    pub fn clear(&mut self) {
        self.text.clear();
        self.list.clear();
        self.trace = Trace::default();
    }

    #[inline(always)]
    pub fn get(&self, span: Span) -> &[u8] {
        &self.text[span.range()]
    }

    /// Returns the field's name without its envelope prefix.
    #[inline(always)]
    pub fn short_name(&self, field: &Field) -> &[u8] {
        &self.get(field.name)[usize::from(field.prefix_length)..]
    }

    #[inline(always)]
    pub fn store(&mut self, text: &[u8]) -> Span {
        self.write(|out| crate::texts::append_short(out, text))
    }

    /// Stores a copy of a text that is about to be parsed.
    #[inline(always)]
    pub fn store_source<'a>(&mut self, bytes: &'a [u8]) -> Source<'a> {
        Source { bytes, start: self.store(bytes).start }
    }

    #[inline(always)]
    pub fn write(&mut self, write: impl FnOnce(&mut Vec<u8>)) -> Span {
        let start = self.text.len() as u32;
        write(&mut self.text);
        Span { start, end: self.text.len() as u32 }
    }

    /// Returns the span of `raw` with its escapes decoded, storing a copy if `raw` has any. Terminal colours
    /// are removed from the copy. `raw` is the contents of a quoted string, and must be a slice of `source`.
    pub fn unescape(&mut self, source: Source, raw: &[u8]) -> Span {
        if !has_backslash(raw) {
            return source.span_of(raw);
        }
        let mut decoded = std::mem::take(&mut self.decoded);
        decoded.decode(raw);
        let text = decoded.bytes();
        let span = if text.contains(&ESCAPE) {
            self.trace.has_colours = true;
            self.store(&without_colours(text))
        } else {
            let span = self.store(text);
            self.trace.unescaped.push((span, source.span_of(raw)));
            span
        };
        self.decoded = decoded;
        span
    }

    #[inline(always)]
    pub fn push(&mut self, name: Span, value: Span, kind: Kind) {
        self.list.push(Field { name, value, kind, prefix_length: 0 });
    }

    /// Adds a field whose name is not in the buffer yet.
    #[inline(always)]
    pub fn push_named(&mut self, name: &[u8], value: Span, kind: Kind) {
        let name = self.store(name);
        self.push(name, value, kind);
    }

    /// Removes fields by name, from the one at `first` on.
    pub fn remove_from(&mut self, first: usize, is_removed: impl Fn(&[u8]) -> bool) {
        let name_of = |field: &Field| &self.text[field.name.range()];
        self.list.extract_if(first.., |field| is_removed(name_of(field))).for_each(drop);
    }

    /// Of the fields from `first` on that share a name, keeps only the last.
    #[inline]
    pub fn keep_last(&mut self, first: usize) {
        let own = &self.list[first..];
        if own.len() > 1 {
            self.replace(first, &replaced(own.len(), |index| (0, self.get(own[index].name))));
        }
    }

    /// Moves the fields at the ascending `indexes`, counted from `first`, to `trace.replaced`.
    #[inline]
    pub fn replace(&mut self, first: usize, indexes: &[usize]) {
        if !indexes.is_empty() {
            let (mut left, mut counter) = (indexes.iter().peekable(), 0..);
            let is_listed = |_: &mut Field| left.next_if_eq(&&counter.next().unwrap_or(0)).is_some();
            self.trace.replaced.extend(self.list.extract_if(first.., is_listed));
        }
    }

    /// Adds a field from plain text, inferring its kind. The value is a number only if it is in canonical
    /// form, so `007` and `1.10` stay text.
    pub fn push_inferred(&mut self, name: Span, value: Span) {
        self.push(name, value, if is_canonical(self.get(value)) { Kind::Literal } else { Kind::Text });
    }
}

/// A text that is being parsed, of which the buffer has a copy.
#[derive(Clone, Copy)]
pub struct Source<'a> {
    pub bytes: &'a [u8],
    pub start: u32,
}

impl<'a> Source<'a> {
    /// Returns the span of `part` in the shared buffer. `part` must be a slice of `self.bytes`.
    #[inline(always)]
    pub fn span_of(self, part: &[u8]) -> Span {
        let start = self.start + (part.as_ptr().addr() - self.bytes.as_ptr().addr()) as u32;
        Span { start, end: start + part.len() as u32 }
    }

    pub fn part(self, bytes: &'a [u8]) -> Self {
        Self { bytes, start: self.span_of(bytes).start }
    }

    pub fn span(self) -> Span {
        self.span_of(self.bytes)
    }
}
