//! Finds where the detected fields of a record lie in its stored bytes, and cuts it there.
//!
//! A cut never divides a word, so a search can look at one piece at a time. A message is never cut.

use super::{Form, Role, Traits};
use crate::escapes::{Decoded, EscapeMap, has_backslash, unescaped};
use crate::fields::{Fields, Kind, Span};
use crate::format::{DURATION, Event};
use crate::json::Cursor;
use crate::record::Record;
use crate::unicode::is_separator;

/// Maximum number of fields in a record that is cut into pieces. A record with more is stored whole.
pub const FIELDS_MAX: usize = 2048;
/// Maximum length of a value that is stored as an extra copy when it is not a piece. Every level name fits.
const COPY_BYTES_MAX: usize = 5;
/// Maximum length of the text between fields that is kept as a literal of the template. Longer text, like
/// text with a digit, probably varies between records and gets a column.
const LITERAL_BYTES_MAX: usize = 64;

/// One row's name and value for one column. Both are spans in the text of the record's `Fields`.
#[derive(Clone, Copy, Default)]
pub struct Entry {
    pub name: Span,
    pub value: Span,
    pub form: Form,
    /// Where the value is in the stored bytes.
    pub place: Span,
    pub keeping: Keeping,
}

#[derive(Clone, Copy, Default, PartialEq)]
pub enum Keeping {
    #[default]
    Hidden,
    Piece,
    Copy,
    /// The value is stored as the piece of the entry with this index.
    SameAs(u16),
}

#[derive(Default)]
pub struct Split {
    pub traits: Traits,
    pub entries: Vec<Entry>,
    /// The entries that are pieces, in the order of the stored bytes.
    pub pieces: Vec<usize>,
    /// Whether the record is a JSON object whose values are all pieces, so that its literals determine the
    /// names of its members.
    pub is_regular: bool,
    located: Vec<usize>,
    map: EscapeMap,
    decoded: [Decoded; 2],
}

impl Split {
    pub fn keep_whole(&mut self, length: usize) {
        (self.traits, self.is_regular) = (Traits { is_opaque: true, ..Traits::default() }, false);
        self.entries.clear();
        self.pieces.clear();
        self.push_gap(Span::default(), Span { start: 0, end: length as u32 });
    }

    /// Cuts a record into pieces at its detected fields. `fields` must hold only this record.
    pub fn cut(&mut self, record: &mut Record, fields: &mut Fields, event: &Event) {
        let is_object = Cursor::new(record.line()).peek() == Some(b'{');
        let members = fields.trace.members.filter(|_| is_object && !fields.trace.has_colours);
        self.traits = Traits {
            hides_words: crate::readable::may_differ(record.value) && record.hides_ascii()
                || record.has_byte_message(),
            ..Traits::default()
        };
        let message = self.list(fields, event, members);
        self.locate(record, fields, message + usize::from(!event.is_whole_line));
        let own = message - fields.trace.inferred;
        if own < message {
            // An inferred field does not cut the one that it is a part of.
            let (entries, inferred) = (&self.entries, own..message);
            let is_alias =
                |index: usize| entries[..own].iter().any(|entry| entry.place == entries[index].place);
            self.located.retain(|index| !inferred.contains(index) || is_alias(*index));
        }
        self.choose_pieces(message);
        self.is_regular = members.is_some_and(|count| count + fields.trace.replaced.len() == own)
            && self.pieces.len() == own
            && self.entries[message].keeping != Keeping::Piece;
        if !self.is_regular {
            self.cut_gaps(record.value);
        }
        for entry in &mut self.entries {
            entry.form.is_piece = entry.keeping != Keeping::Hidden;
            if !entry.form.is_piece {
                (entry.form.escapes, entry.form.is_wrapped) = (0, false);
                let is_short = entry.value.range().len() <= COPY_BYTES_MAX;
                let is_duration = entry.form.kind == Kind::Literal && fields.get(entry.name) == DURATION;
                if is_short || is_duration {
                    entry.keeping = Keeping::Copy;
                }
            }
        }
    }

    /// Fills `entries` with the record's fields, message and level. Returns the index of the
    /// message, which follows the fields.
    fn list(&mut self, fields: &mut Fields, event: &Event, members: Option<usize>) -> usize {
        let entry = |name, value, form| Entry { name, value, form, ..Entry::default() };
        let form = |role| Form { role, kind: Kind::Text, ..Form::default() };
        self.entries.clear();
        self.entries.extend(fields.list.iter().enumerate().map(|(index, field)| {
            let role = if index < members.unwrap_or(0) { Role::Member } else { Role::Field };
            entry(
                field.name,
                field.value,
                Form { kind: field.kind, prefix_length: field.prefix_length, ..form(role) },
            )
        }));
        // The values that an envelope or a repeated key hides are no fields, but compress better as pieces.
        let own = fields.list.len() - fields.trace.inferred;
        if fields.trace.hidden().next().is_some() {
            let hidden = fields.trace.hidden().map(|field| entry(field.name, field.value, Form::default()));
            self.entries.splice(own..own, hidden);
        }
        let message = self.entries.len();
        self.entries.push(entry(fields.store(b"_message"), event.message, form(Role::BuiltIn)));
        if let Some(level) = event.level {
            self.entries.push(entry(
                fields.store(b"_level"),
                fields.store(level.name().as_bytes()),
                form(Role::BuiltIn),
            ));
        }
        message
    }

    /// Finds the first `count` values in the stored bytes by mapping their positions back through each
    /// unescaping step. Lists those that can be cut out in `located`.
    fn locate(&mut self, record: &mut Record, fields: &Fields, count: usize) {
        let entries = &mut self.entries[..count];
        entries.iter_mut().for_each(|entry| entry.place = entry.value);
        for &(copy, source) in fields.trace.unescaped.iter().rev() {
            self.map.scan(fields.get(source));
            for entry in entries.iter_mut().filter(|entry| copy.contains(entry.place)) {
                entry.place = entry.place.map(|at| source.start + self.map.source_of(at - copy.start));
                entry.form.escapes += 1;
            }
        }
        let (stored, line_bytes) = (record.value, record.line().len() as u32);
        let (wrapped, skipped) = record.line_source();
        if let Some(contents) = wrapped {
            self.map.scan(&stored[contents.range()]);
        }
        self.located.clear();
        for (index, entry) in
            entries.iter_mut().enumerate().filter(|(_, entry)| entry.place.end <= line_bytes)
        {
            entry.place = entry.place.map(|at| {
                wrapped.map_or(at + skipped, |contents| contents.start + self.map.source_of(at + skipped))
            });
            let Some(piece) = stored.get(entry.place.range()) else { continue };
            entry.form.is_wrapped = wrapped.is_some();
            entry.form.escapes += u8::from(wrapped.is_some());
            if !is_between_words(stored, entry.place) {
                self.traits.hides_words |= has_backslash(stored);
            } else if entry.form.escapes == 0
                || unescaped(piece, entry.form.escapes, &mut self.decoded) == fields.get(entry.value)
            {
                self.located.push(index);
            }
        }
    }

    /// Chooses which located values become pieces. Where values overlap, the innermost wins, except that the
    /// message is never cut.
    fn choose_pieces(&mut self, message: usize) {
        let entries = &mut self.entries;
        if self.located.last() == Some(&message) {
            let whole = entries[message].place;
            self.located
                .retain(|&index| entries[index].place == whole || !whole.contains(entries[index].place));
        }
        self.located.sort_by_key(|&index| (entries[index].place.end, !entries[index].place.start));
        self.pieces.clear();
        for &index in &self.located {
            entries[index].keeping = match self.pieces.last() {
                Some(&last) if entries[last].place == entries[index].place => Keeping::SameAs(last as u16),
                Some(&last) if entries[last].place.end > entries[index].place.start => Keeping::Hidden,
                _ => {
                    self.pieces.push(index);
                    Keeping::Piece
                }
            };
        }
    }

    /// Turns the gaps between pieces into pieces of their own if they are likely to vary. A gap is named
    /// after the field that follows it.
    fn cut_gaps(&mut self, stored: &[u8]) {
        std::mem::swap(&mut self.located, &mut self.pieces);
        self.pieces.clear();
        let mut start = 0;
        for index in 0..=self.located.len() {
            let piece = self.located.get(index).copied();
            let next = piece.map(|piece| self.entries[piece]);
            let gap = Span { start, end: next.map_or(stored.len() as u32, |next| next.place.start) };
            let text = &stored[gap.range()];
            if text.len() > LITERAL_BYTES_MAX
                || self.located.is_empty()
                || text.iter().any(u8::is_ascii_digit)
            {
                self.push_gap(next.unwrap_or_default().name, gap);
            }
            self.pieces.extend(piece);
            start = next.unwrap_or_default().place.end;
        }
    }

    fn push_gap(&mut self, name: Span, place: Span) {
        self.pieces.push(self.entries.len());
        let form = Form { is_piece: true, ..Form::default() };
        self.entries.push(Entry { name, place, form, keeping: Keeping::Piece, ..Entry::default() });
    }
}

/// Whether `place` has a word boundary on each side, both as stored and with the escapes decoded.
#[inline(always)]
fn is_between_words(stored: &[u8], place: Span) -> bool {
    let is_open =
        stored[..place.start as usize].last().is_none_or(|&byte| is_separator(byte) && byte != b'\\');
    is_open
        && match &stored[place.end as usize..] {
            [b'\\', rest @ ..] => {
                matches!(rest.iter().find(|&&byte| byte != b'\\'), Some(b'"' | b'n' | b'r' | b't'))
            }
            rest => rest.first().is_none_or(|&byte| is_separator(byte)),
        }
}
