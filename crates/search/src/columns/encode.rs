//! Encodes frames as a column block.

use super::combinations::Combinations;
use super::ints::Ints;
use super::rebuild::decode;
use super::split::{FIELDS_MAX, Keeping, Split};
use super::stream::Writer;
use super::templates::{Collected, Templates};
use super::times::{Clock, StoredTimes, is_storable};
use super::values::{StoredValues, gather};
use super::{Column, Head, Role, Storage, letters_of};
use crate::fields::Fields;
use crate::format::Event;
use crate::frame::{Frame, HEADER_WORDS};
use crate::number::parse_float;
use crate::record::Record;
use crate::texts::{Texts, is_same};
use crate::time::EventTime;

/// A column divides the classes only while they keep this many rows on average.
const CLASS_ROWS_MIN: usize = 32;
const CLASSES_MAX: usize = 256;
/// A column with more values is stored by row.
const CLASS_VALUES_MAX: usize = 64;

#[derive(Default)]
pub struct Encoder {
    split: Split,
    templates: Templates,
    headers: [Vec<u64>; HEADER_WORDS],
    detected: Vec<EventTime>,
    searched: Vec<EventTime>,
}

impl Encoder {
    /// `searched` is the record's time for `search`.
    pub fn add(
        &mut self,
        frame: &Frame,
        record: &mut Record,
        (fields, event): (&mut Fields, &Event),
        searched: EventTime,
    ) {
        let (words, payload) = frame.split_header(record.batch);
        self.headers.iter_mut().zip(words).for_each(|(list, word)| list.push(word));
        let is_usual = !frame.has_put_key()
            && fields.list.len() + fields.trace.empty_objects.len() <= FIELDS_MAX
            && is_storable(searched);
        let times = match Clock::of(event.time, frame.written_ms).filter(|_| is_usual) {
            Some((clock, detected)) => {
                self.split.cut(record, fields, event);
                self.split.traits.clock = clock;
                (detected, searched)
            }
            None => {
                self.split.keep_whole(payload.len());
                Default::default()
            }
        };
        self.detected.push(times.0);
        self.searched.push(EventTime::from_ms(times.1.ms));
        self.templates.add(&mut self.split, fields, &record.batch[payload.start..], payload.len());
    }

    pub fn distinct_pieces(&self) -> impl Iterator<Item = &[u8]> {
        let Templates { columns, layouts, .. } = &self.templates;
        let values = columns.iter().filter(|column| column.form.is_piece).map(|column| &column.entries.texts);
        values.chain(layouts.iter().map(|layout| &layout.literals)).flat_map(Texts::iter)
    }

    /// `None` unless the block decodes to exactly these frames.
    pub fn finish(self, frames: &[u8], ends: &[u32]) -> Option<Vec<u8>> {
        let block = self.write(frames.len());
        decode(&block, 0..u32::MAX)
            .is_ok_and(|decoded| decoded.ends == ends && is_same(&decoded.bytes, frames))
            .then_some(block)
    }

    fn write(self, frame_bytes: usize) -> Vec<u8> {
        let (mut writer, templates) = (Writer::default(), self.templates);
        let (classes, is_by_class) = classify(&templates);
        let has_one_time = self.detected.iter().zip(&self.searched).all(|(a, b)| a.ms == b.ms);
        let head = Head {
            rows: templates.of_row.len(),
            frame_bytes,
            class_templates: Ints::of_indexes(&gather(&templates.of_row, &classes.first_items)),
            class_sizes: Ints::of(classes.weights(|_| 1).into_iter().map(u64::from)),
            classes: writer.write(&Ints::of_indexes(&classes.of_item)),
            detected: StoredTimes::of(&self.detected, &classes, &mut writer),
            searched: (!has_one_time).then(|| StoredTimes::of(&self.searched, &classes, &mut writer)),
            columns: Vec::from_iter(templates.columns.iter().enumerate().map(|(index, column)| Column {
                name: column.name[..].into(),
                form: column.form,
                letters: letters_of(&column.entries.texts.bytes),
                storage: store(&templates, index, is_by_class[index].then_some(&classes), &mut writer),
            })),
            layouts: writer.write_near(&templates.layouts),
            headers: writer.write(&self.headers.map(Ints::of)),
            templates: templates.list,
        };
        writer.finish(&head)
    }
}

/// Divides the rows by template, and then by the columns with the fewest values. Returns which columns those are.
fn classify(templates: &Templates) -> (Combinations, Vec<bool>) {
    let mut classes = Combinations::of(&templates.of_row, templates.list.len());
    let classes_max = (templates.of_row.len() / CLASS_ROWS_MIN).min(CLASSES_MAX).max(classes.len());
    let distinct = |column: usize| templates.columns[column].entries.texts.len();
    let mut is_by_class = Vec::from_iter((0..templates.columns.len()).map(|column| distinct(column) == 1));
    let mut candidates = Vec::from_iter(
        (0..is_by_class.len()).filter(|&column| (2..=CLASS_VALUES_MAX).contains(&distinct(column))),
    );
    candidates.sort_by_key(|&column| (templates.columns[column].name != b"_level", distinct(column)));
    for column in candidates {
        let refined = classes.refined(&codes_of(templates, column), distinct(column) + 1);
        if refined.len() <= classes_max {
            (classes, is_by_class[column]) = (refined, true);
        }
    }
    (classes, is_by_class)
}

/// For each row: 0 if it lacks the column, else its entry plus one.
fn codes_of(templates: &Templates, column: usize) -> Vec<u32> {
    let has = Vec::from_iter(templates.list.iter().map(|template| template.columns.contains(&column)));
    let mut references = templates.columns[column].references.iter();
    templates
        .of_row
        .iter()
        .map(
            |&template| {
                if has[template as usize] { references.next().map_or(0, |entry| entry + 1) } else { 0 }
            },
        )
        .collect()
}

fn store(
    templates: &Templates,
    column: usize,
    classes: Option<&Combinations>,
    writer: &mut Writer,
) -> Storage<'static> {
    let Collected { name, form, keeping, entries, references } = &templates.columns[column];
    let is_free_text = form.role == Role::BuiltIn
        || name.is_empty()
        || templates.columns.iter().any(|other| other.keeping == Keeping::SameAs(column as u16));
    let mut write =
        |references: &[u32]| writer.write(&StoredValues::of(&entries.texts, references, is_free_text));
    match (keeping, classes) {
        (Keeping::Hidden, _) => Storage::Hidden,
        (Keeping::SameAs(other), _) => Storage::SameAs(usize::from(*other)),
        (_, None) => Storage::PerRow(write(references), range_of(&entries.texts)),
        (_, Some(classes)) if entries.texts.len() == 1 => {
            let has_column = |row: &&u32| {
                templates.list[templates.of_row[**row as usize] as usize].columns.contains(&column)
            };
            Storage::PerClass(write(&vec![0; classes.first_items.iter().filter(has_column).count()]))
        }
        (_, Some(classes)) => {
            let codes = gather(&codes_of(templates, column), &classes.first_items);
            Storage::PerClass(write(&Vec::from_iter(
                codes.into_iter().filter_map(|code| code.checked_sub(1)),
            )))
        }
    }
}

fn range_of(entries: &Texts) -> Option<[f64; 2]> {
    entries.iter().try_fold([f64::MAX, f64::MIN], |[min, max], text| {
        parse_float(text).map(|number| [min.min(number), max.max(number)])
    })
}
