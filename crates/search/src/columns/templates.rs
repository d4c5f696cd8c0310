//! Collects the templates and the columns of a block's records.

use super::layouts::LayoutCollector;
use super::split::{Entry, Keeping, Split};
use super::template_set::TemplateSet;
use super::{COLUMNS_MAX, Form, ROWS_MAX, Role, TEMPLATES_MAX, Traits};
use crate::fields::Fields;
use crate::texts::{Dictionary, append, is_same};

/// Maximum total length of a block's column names, which bounds the size of the directory.
const NAME_BYTES_MAX: usize = 512 << 10;
/// Maximum total length of the template signatures, which bounds the memory of the encoder.
const SIGNATURE_BYTES_MAX: usize = 4 << 20;

#[derive(Default)]
pub struct Collected {
    pub name: Vec<u8>,
    /// Which occurrence of the name this column holds, counted from 0. A name that a record repeats has one
    /// column per occurrence.
    pub occurrence: u16,
    pub form: Form,
    /// How the column's values are stored. Here `SameAs` holds the index of a column, not of an entry.
    pub keeping: Keeping,
    /// Whether the `_message` column shares this column's values.
    pub is_shared: bool,
    pub templates: TemplateSet<'static>,
    pub entries: Dictionary,
    /// For each value, its index in `entries`. At the same position, `rows` has the value's row.
    pub references: Vec<u32>,
    rows: Vec<u32>,
}

impl Collected {
    /// The row and the entry of each value.
    pub fn cells(&self) -> impl Iterator<Item = (usize, u32)> {
        self.rows.iter().zip(&self.references).map(|(&row, &entry)| (row as usize, entry))
    }
}

pub struct Template {
    pub traits: Traits,
    /// The column of each entry of its records.
    columns: Vec<usize>,
}

/// How often a name occurs in the latest template that has it.
#[derive(Clone, Copy, Default)]
struct Uses {
    template: usize,
    count: u16,
}

#[derive(Default)]
pub struct Templates {
    pub list: Vec<Template>,
    pub steps: LayoutCollector,
    pub columns: Vec<Collected>,
    /// The template of each row.
    pub of_row: Vec<u32>,
    /// The signature of each template: a serialization of everything that its rows have in common.
    /// `column_signatures` identifies columns in the same way.
    signatures: Dictionary,
    column_signatures: Dictionary,
    signature: Vec<u8>,
    names: Dictionary,
    uses: Vec<Uses>,
    name_bytes: usize,
}

impl Templates {
    /// Adds a record as the next row, creating its template if needed. If a new template would exceed the
    /// limits, the record is stored whole. `stored` starts with the record's `length` bytes.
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
        let row = self.of_row.len() as u32;
        self.of_row.push(template as u32);
        for (entry, &column) in split.entries.iter().zip(&self.list[template].columns) {
            let value = match entry.keeping {
                Keeping::Piece => &stored[entry.place.range()],
                Keeping::Copy => fields.get(entry.value),
                Keeping::Hidden | Keeping::SameAs(_) => continue,
            };
            let Collected { entries, references, rows, .. } = &mut self.columns[column];
            rows.push(row);
            let repeated =
                references.last().copied().filter(|&last| is_same(entries.texts.get(last as usize), value));
            references.push(repeated.unwrap_or_else(|| entries.index_of(value) as u32));
        }
    }

    /// Whether a new template for `split` fits the block's limits, with capacity reserved for the template of
    /// opaque rows.
    fn has_room_for(&self, split: &Split) -> bool {
        self.list.len() + 1 < TEMPLATES_MAX
            && self.columns.len() + split.entries.len() < COLUMNS_MAX
            && self.steps.layouts.literals.len() + split.pieces.len() + 3 < ROWS_MAX
            && self.name_bytes + split.entries.iter().map(|entry| entry.name.range().len()).sum::<usize>()
                <= NAME_BYTES_MAX
            && self.signatures.texts.bytes.len() + self.signature.len() <= SIGNATURE_BYTES_MAX
    }

    fn write_signature(&mut self, split: &Split, fields: &Fields, stored: &[u8], length: usize) {
        let out = &mut self.signature;
        out.clear();
        out.extend_from_slice(&[split.traits.code(), split.is_regular.into()]);
        out.extend_from_slice(&(split.entries.len() as u16).to_le_bytes());
        for entry in &split.entries {
            out.extend_from_slice(&signature_of(entry.form, entry.keeping));
            if !split.is_regular || entry.form.role == Role::Field {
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
        let mut columns: Vec<usize> = Vec::with_capacity(split.entries.len());
        for &Entry { name, form, mut keeping, .. } in &split.entries {
            if let Keeping::SameAs(earlier) = keeping {
                let other = columns[usize::from(earlier)];
                keeping = Keeping::SameAs(other as u16);
                self.columns[other].is_shared |= form.role == Role::BuiltIn;
            }
            columns.push(self.column_of(fields.get(name), form, keeping));
        }
        let mut start = 0;
        for &piece in &split.pieces {
            let place = split.entries[piece].place.range();
            self.steps
                .push(&stored[std::mem::replace(&mut start, place.end)..place.start], Some(columns[piece]));
        }
        self.steps.push(&stored[start..], None);
        self.list.push(Template { traits: split.traits, columns });
        self.signatures.index_of(&self.signature)
    }

    /// The column for the next entry of the template that is being created.
    fn column_of(&mut self, name: &[u8], form: Form, keeping: Keeping) -> usize {
        let (template, name_index) = (self.list.len(), self.names.index_of(name));
        self.uses.resize(self.names.texts.len(), Uses::default());
        let uses = &mut self.uses[name_index];
        let occurrence = if uses.template == template { uses.count } else { 0 };
        *uses = Uses { template, count: occurrence + 1 };
        let mut signature = [0; 9];
        signature[..5].copy_from_slice(&signature_of(form, keeping));
        signature[5..].copy_from_slice(&((name_index as u32) << 16 | u32::from(occurrence)).to_le_bytes());
        let column = self.column_signatures.index_of(&signature);
        if column == self.columns.len() {
            self.name_bytes += name.len();
            self.columns.push(Collected {
                name: name.to_vec(),
                occurrence,
                form,
                keeping,
                ..Collected::default()
            });
        }
        self.columns[column].templates.add(template);
        column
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
