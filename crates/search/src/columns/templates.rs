//! Collects the templates and the columns of a block's records.

use super::split::{Entry, Keeping, Split};
use super::{COLUMNS_MAX, Form, Layout, TEMPLATES_MAX, Template, Traits};
use crate::fields::Fields;
use crate::texts::{Dictionary, append, is_same};

/// Bounds the head, and the work of a query on it.
const TEMPLATE_BYTES_MAX: usize = 512 << 10;

pub struct Collected {
    pub name: Vec<u8>,
    pub form: Form,
    /// `SameAs` names a column.
    pub keeping: Keeping,
    pub entries: Dictionary,
    pub references: Vec<u32>,
}

#[derive(Default)]
pub struct Templates {
    pub list: Vec<Template>,
    pub layouts: Vec<Layout>,
    pub columns: Vec<Collected>,
    /// The template of each row.
    pub of_row: Vec<u32>,
    /// All that the rows of a template have in common, and the same for columns.
    signatures: Dictionary,
    column_signatures: Dictionary,
    signature: Vec<u8>,
}

impl Templates {
    /// `stored` starts with the record's `length` bytes.
    pub fn add(&mut self, split: &mut Split, fields: &Fields, stored: &[u8], length: usize) {
        self.write_signature(split, fields, stored, length);
        let template = match self.signatures.find(&self.signature) {
            Some(known) => known,
            None if split.traits.is_opaque || self.has_room_for(split) => {
                self.create(split, fields, &stored[..length])
            }
            None => {
                split.keep_whole(length);
                return self.add(split, fields, stored, length);
            }
        };
        self.of_row.push(template as u32);
        for (entry, &column) in split.entries.iter().zip(&self.list[template].columns) {
            let value = match entry.keeping {
                Keeping::Piece => &stored[entry.place.range()],
                Keeping::Copy => fields.get(entry.value),
                Keeping::Hidden | Keeping::SameAs(_) => continue,
            };
            let Collected { entries, references, .. } = &mut self.columns[column];
            let repeated =
                references.last().copied().filter(|&last| is_same(entries.texts.get(last as usize), value));
            references.push(repeated.unwrap_or_else(|| entries.index_of(value) as u32));
        }
    }

    /// Leaves room for the template of opaque rows.
    fn has_room_for(&self, split: &Split) -> bool {
        self.list.len() + 1 < TEMPLATES_MAX
            && self.columns.len() + split.entries.len() < COLUMNS_MAX
            && self.signatures.texts.bytes.len() + self.signature.len() <= TEMPLATE_BYTES_MAX
    }

    fn write_signature(&mut self, split: &Split, fields: &Fields, stored: &[u8], length: usize) {
        let (out, Traits { is_opaque, hides_words, hides_members, clock }) =
            (&mut self.signature, split.traits);
        out.clear();
        out.extend_from_slice(&[
            is_opaque.into(),
            hides_words.into(),
            hides_members.into(),
            split.is_regular.into(),
            clock as u8,
        ]);
        out.extend_from_slice(&(split.entries.len() as u16).to_le_bytes());
        for entry in &split.entries {
            out.extend_from_slice(&signature_of(entry.form, entry.keeping));
            if !split.is_regular {
                out.extend_from_slice(&(entry.name.end - entry.name.start).to_le_bytes());
                append(out, &fields.text, entry.name.range());
            }
        }
        let mut start = 0;
        for &piece in &split.pieces {
            let place = split.entries[piece].place;
            out.extend_from_slice(&(piece as u16).to_le_bytes());
            out.extend_from_slice(&(place.start - start).to_le_bytes());
            append(out, stored, start as usize..place.start as usize);
            start = place.end;
        }
        append(out, stored, start as usize..length);
    }

    fn create(&mut self, split: &Split, fields: &Fields, stored: &[u8]) -> usize {
        let (mut columns, mut uses) = (Vec::new(), (Dictionary::default(), vec![0_u16; split.entries.len()]));
        for &Entry { name, form, keeping, .. } in &split.entries {
            let name = fields.get(name);
            let keeping = match keeping {
                Keeping::SameAs(earlier) => Keeping::SameAs(columns[usize::from(earlier)] as u16),
                own => own,
            };
            // A name that a record repeats has a column for each time.
            let mut signature = [&signature_of(form, keeping), name].concat();
            let count = &mut uses.1[uses.0.index_of(&signature)];
            *count += 1;
            signature.extend(count.to_le_bytes());
            let column = self.column_signatures.index_of(&signature);
            if column == self.columns.len() {
                self.columns.push(Collected {
                    name: name.to_vec(),
                    form,
                    keeping,
                    entries: Dictionary::default(),
                    references: Vec::new(),
                });
            }
            columns.push(column);
        }
        let (mut layout, mut start) = (Layout::default(), 0);
        for &piece in &split.pieces {
            let place = split.entries[piece].place.range();
            layout.literals.push(&stored[std::mem::replace(&mut start, place.end)..place.start]);
            layout.pieces.push(columns[piece]);
        }
        layout.literals.push(&stored[start..]);
        self.layouts.push(layout);
        self.list.push(Template { traits: split.traits, columns });
        self.signatures.index_of(&self.signature)
    }
}

#[inline(always)]
fn signature_of(
    Form { role, kind, prefix_length, is_piece, escapes, is_wrapped }: Form,
    keeping: Keeping,
) -> [u8; 5] {
    let [low, high] = match keeping {
        Keeping::Hidden => 0,
        Keeping::Piece => 1,
        Keeping::Copy => 2,
        Keeping::SameAs(other) => 3 + other,
    }
    .to_le_bytes();
    [
        (role as u8) << 4 | (kind as u8) << 2 | u8::from(is_piece) << 1 | u8::from(is_wrapped),
        prefix_length,
        escapes,
        low,
        high,
    ]
}
