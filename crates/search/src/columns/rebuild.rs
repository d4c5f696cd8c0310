//! Rebuilds the original frames of rows, byte for byte, by joining their pieces.

use super::block::{Block, Grain};
use super::layouts::Layouts;
use super::legacy::upgrade;
use super::stream::{Body, parse, split_head};
use super::values::{Values, write_one};
use super::{Fault, Result, ensure};
use crate::frame::write_header;
use crate::texts::Texts;

/// Decodes the frames of an encoded block whose row numbers are in `places`.
pub fn decode(encoded: &[u8], places: std::ops::Range<u32>) -> Result<Texts> {
    let (head, body) = split_head(encoded)?;
    let body = Body::new(vec![(0, body)]);
    let block =
        Block::open(if head.starts_with(&[0]) { parse(&head)? } else { upgrade(&head, &body)? }, body)?;
    let mut frames = Texts::default();
    match Vec::from_iter(places.start..places.end.min(block.head.rows as u32))[..] {
        [row] => rebuild_one(&block, row as usize, &mut frames)?,
        ref rows => rebuild(&block, rows, &mut frames)?,
    }
    Ok(frames)
}

/// Like `rebuild`, for a single row. It takes one value from each column, where `rebuild` unpacks them all.
fn rebuild_one(block: &Block, row: usize, frames: &mut Texts) -> Result<()> {
    let (layouts, classes, out) = (block.layouts()?, block.classes()?, &mut frames.bytes);
    // The values of each column before the row.
    let mut taken = vec![0; block.head.directory.column_count()];
    let earlier = classes[..row].iter().map(|&class| block.template_of(class));
    skip(layouts, earlier, &mut vec![0; block.traits.len()], &mut taken);
    write_header(block.header_of(row)?, out);
    for &step in layouts.steps_of(block.template_of(classes[row])) {
        layouts.literals.write(step as usize, out);
        if let Some(column) = layouts.column_of(step) {
            let stored = block.column(column)?.stored.ok_or(Fault::Corrupt)?;
            let index = match stored.grain {
                Grain::Class => {
                    let earlier = &block.class_templates[..classes[row] as usize];
                    block.body.charge(earlier.len())?;
                    earlier.iter().filter(|&&template| stored.templates.contains(template as usize)).count()
                }
                Grain::Row => taken[column],
            };
            taken[column] += 1;
            block.body.read_prefix(&stored.stream, |prefix| write_one(prefix, index, &block.body, out))?;
        }
        ensure(out.len() <= block.head.frame_bytes)?;
    }
    frames.end_text();
    Ok(())
}

/// A column whose values are taken in the order of the rows.
struct Source<'a> {
    values: &'a Values,
    entries: Entries,
}

enum Entries {
    One,
    /// The code of each class, as `Block::codes` returns it: 0 if absent, otherwise the entry plus one.
    ByClass(Vec<u32>),
    ByRow {
        count: usize,
    },
}

/// Rebuilds the frames of `rows`, which must be ascending, and appends them to `frames`. Decodes only the
/// columns that those rows have. Appends nothing if a required stream is missing.
pub fn rebuild(block: &Block, rows: &[u32], frames: &mut Texts) -> Result<()> {
    let Some(&last) = rows.last() else { return Ok(()) };
    ensure((last as usize) < block.head.rows)?;
    let (headers, layouts, classes) = (block.headers()?, block.layouts()?, block.classes()?);
    let template_of = |row: u32| block.template_of(classes[row as usize]);
    let sources = sources_of(block, rows.iter().map(|&row| template_of(row)))?;
    // The values of each column before the current row.
    let (mut taken, mut skipped, mut next) = (vec![0; sources.len()], vec![0; block.traits.len()], 0);
    let end_max = frames.bytes.len() + block.head.frame_bytes;
    frames.bytes.reserve((block.head.frame_bytes / block.head.rows + 1) * rows.len());
    for &row in rows {
        if next < row {
            skip(layouts, (next..row).map(template_of), &mut skipped, &mut taken);
        }
        next = row + 1;
        let (steps, out) = (layouts.steps_of(template_of(row)), &mut frames.bytes);
        block.body.charge(steps.len())?;
        write_header(std::array::from_fn(|word| headers[word][row as usize]), out);
        for &step in steps {
            layouts.literals.write(step as usize, out);
            if let Some(column) = layouts.column_of(step) {
                let Source { values, entries } = sources[column].as_ref().ok_or(Fault::Corrupt)?;
                let entry = match entries {
                    Entries::One => Some(0),
                    Entries::ByClass(codes) => {
                        (codes[classes[row as usize] as usize] as usize).checked_sub(1)
                    }
                    Entries::ByRow { count } => {
                        (taken[column] < *count).then(|| values.entry_of(taken[column]))
                    }
                };
                taken[column] += 1;
                values.write(entry.ok_or(Fault::Corrupt)?, out);
            }
            ensure(out.len() <= end_max)?;
        }
        frames.end_text();
    }
    Ok(())
}

/// Skips rows, given by their templates, and adds the number of values skipped in each column to `taken`.
/// `counts` is scratch space that has a zero for each template, both before and after the call.
fn skip(
    layouts: &Layouts,
    templates: impl Iterator<Item = usize>,
    counts: &mut [usize],
    taken: &mut [usize],
) {
    let distinct = Vec::from_iter(templates.filter(|&template| {
        counts[template] += 1;
        counts[template] == 1
    }));
    for template in distinct {
        let count = std::mem::take(&mut counts[template]);
        layouts.pieces_of(template).for_each(|column| taken[column] += count);
    }
}

/// Returns a list indexed by column, with a `Source` for each column that holds pieces of `templates`.
fn sources_of<'a>(
    block: &'a Block,
    templates: impl Iterator<Item = usize>,
) -> Result<Vec<Option<Source<'a>>>> {
    let layouts = block.layouts()?;
    let mut is_seen = vec![false; block.traits.len()];
    let mut sources = Vec::from_iter((0..block.head.directory.column_count()).map(|_| None));
    for template in templates.filter(|&template| !std::mem::replace(&mut is_seen[template], true)) {
        for column in layouts.pieces_of(template) {
            if sources[column].is_none() {
                let stored = &block.column(column)?.stored.ok_or(Fault::Corrupt)?;
                let values = block.values(stored)?;
                let entries = match stored.grain {
                    _ if values.entries() == 1 => Entries::One,
                    Grain::Class => {
                        block.body.charge(size_of_val(&block.class_sizes[..]))?;
                        Entries::ByClass(block.codes(stored)?)
                    }
                    Grain::Row => Entries::ByRow { count: block.value_count(stored) },
                };
                sources[column] = Some(Source { values, entries });
            }
        }
    }
    Ok(sources)
}
