//! Encodes frames as a column block.

use super::classes::{classify, entries_by_class};
use super::combinations::Combinations;
use super::directory::{Directory, DirectoryWriter};
use super::ints::Ints;
use super::rebuild::decode;
use super::split::{FIELDS_MAX, Keeping, Split};
use super::stream::Writer;
use super::templates::{Collected, Templates};
use super::times::{Clock, StoredTimes};
use super::values::{StoredValues, gather};
use super::{Entry, Head, Role, Storage, letters_of};
use crate::fields::Fields;
use crate::format::Event;
use crate::format::stated_time::StatedTime;
use crate::frame::{Frame, HEADER_WORDS};
use crate::number::parse_float;
use crate::record::Record;
use crate::texts::{Texts, is_same};
use crate::time::EventTime;
use crate::time_source::TimeSource;

/// The directory is stored in the head if the block has at most this many columns, or at most
/// `INLINE_FRAME_BYTES_MAX` bytes of frames.
const INLINE_COLUMNS_MAX: usize = 48;
const INLINE_FRAME_BYTES_MAX: usize = 16 << 10;

#[derive(Default)]
pub struct Encoder {
    split: Split,
    templates: Templates,
    headers: [Vec<u64>; HEADER_WORDS],
    detected: Vec<EventTime>,
    offsets: Vec<i8>,
}

impl Encoder {
    /// Adds a record as the next row of the block.
    pub fn add(&mut self, frame: &Frame, record: &mut Record, fields: &mut Fields, event: &Event) {
        let (words, payload) = frame.split_header(record.batch);
        self.headers.iter_mut().zip(words).for_each(|(list, word)| list.push(word));
        let is_usual = frame.is_append() && fields.list.len() + fields.trace.hidden().count() <= FIELDS_MAX;
        let time = match Clock::of(event.time, frame.written_ms).filter(|_| is_usual) {
            Some((clock, detected)) => {
                self.split.cut(record, fields, event);
                self.split.traits.clock = clock;
                self.split.traits.time_source = TimeSource::of(event.time.is_some(), record.line());
                detected
            }
            None => {
                self.split.keep_whole(payload.len());
                Default::default()
            }
        };
        self.detected.push(time);
        self.offsets.push(if let Some(StatedTime::Presumed { quarters, .. }) = event.time {
            quarters
        } else {
            0
        });
        self.templates.add(&mut self.split, fields, &record.batch[payload.start..], payload.len());
    }

    pub fn distinct_pieces(&self) -> impl Iterator<Item = &[u8]> {
        let Templates { columns, steps, .. } = &self.templates;
        let values = columns.iter().filter(|column| column.form.is_piece).map(|column| &column.entries.texts);
        values.chain([&steps.layouts.literals]).flat_map(Texts::iter)
    }

    /// Returns the encoded block, or `None` if it does not decode to exactly the given frames.
    pub fn finish(self, frames: &[u8], ends: &[u32]) -> Option<Vec<u8>> {
        let block = self.write(frames.len());
        decode(&block, 0..u32::MAX)
            .is_ok_and(|decoded| decoded.ends == ends && is_same(&decoded.bytes, frames))
            .then_some(block)
    }

    fn write(self, frame_bytes: usize) -> Vec<u8> {
        let (mut writer, templates) = (Writer::default(), self.templates);
        let (classes, is_by_class) = classify(&templates);
        let is_inline =
            templates.columns.len() <= INLINE_COLUMNS_MAX || frame_bytes <= INLINE_FRAME_BYTES_MAX;
        let columns = Sorted::of(&templates.columns);
        let classes_of = |column: usize| is_by_class[column].then_some(&classes);
        let head = Head {
            marker: 0,
            rows: templates.of_row.len(),
            frame_bytes,
            traits: Ints::of(templates.list.iter().map(|template| template.traits.code().into())),
            class_templates: Ints::of_indexes(&gather(&templates.of_row, &classes.first_items)),
            class_sizes: Ints::of(classes.weights(|_| 1).into_iter().map(u64::from)),
            classes: writer.write(&Ints::of_indexes(&classes.of_item)),
            detected: StoredTimes::of(&self.detected, &self.offsets, &classes, &mut writer),
            searched: None,
            directory: columns.write(DirectoryWriter::new(is_inline, &writer), classes_of, &mut writer),
            layouts: writer.write_near(&templates.steps.layouts.stored(|column| columns.places[column])),
            headers: writer.write(&self.headers.map(Ints::of)),
        };
        writer.finish(&head)
    }
}

/// The columns in directory order. Columns with the same name keep the order of their fields in the record,
/// because the last such field takes precedence.
struct Sorted<'a> {
    columns: Vec<(usize, &'a Collected)>,
    /// The position in the directory of each column, indexed by its original position.
    places: Vec<usize>,
}

impl<'a> Sorted<'a> {
    fn of(columns: &'a [Collected]) -> Self {
        let (mut places, mut columns) = (vec![0; columns.len()], Vec::from_iter(columns.iter().enumerate()));
        columns.sort_by_key(|&(_, column)| (&column.name, column.occurrence));
        columns.iter().enumerate().for_each(|(place, &(index, _))| places[index] = place);
        Self { columns, places }
    }

    /// Writes the columns' streams and returns their directory. A column has a value for each row, or for each
    /// class (a group of rows with equal values). `classes_of` returns a column's classes, if it has any.
    fn write(
        &self,
        mut directory: DirectoryWriter,
        classes_of: impl Fn(usize) -> Option<&'a Combinations>,
        writer: &mut Writer,
    ) -> Directory<'static> {
        for &(index, column) in &self.columns {
            directory.add(&column.name, column.entries.texts.bytes.len(), writer, |writer| Entry {
                templates: column.templates.clone(),
                form: column.form,
                letters: letters_of(&column.entries.texts.bytes),
                storage: self.store(column, classes_of(index), writer),
            });
        }
        directory.finish(writer)
    }

    fn store(
        &self,
        column: &Collected,
        classes: Option<&Combinations>,
        writer: &mut Writer,
    ) -> Storage<'static> {
        let texts = &column.entries.texts;
        let is_free_text = column.form.role == Role::BuiltIn || column.name.is_empty() || column.is_shared;
        let mut write = |references: &[u32]| writer.write(&StoredValues::of(texts, references, is_free_text));
        match (column.keeping, classes) {
            (Keeping::Hidden, _) => Storage::Hidden,
            (Keeping::SameAs(other), _) => Storage::SameAs(self.places[usize::from(other)]),
            (_, None) => Storage::PerRow(write(&column.references), range_of(texts)),
            (_, Some(classes)) => Storage::PerClass(write(&entries_by_class(column, classes))),
        }
    }
}

fn range_of(entries: &Texts) -> Option<[f64; 2]> {
    entries.iter().try_fold([f64::MAX, f64::MIN], |[min, max], text| {
        parse_float(text).map(|number| [min.min(number), max.max(number)])
    })
}
