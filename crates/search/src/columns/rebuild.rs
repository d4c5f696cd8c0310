//! Joins the pieces of rows, which gives their frames byte for byte.

use super::block::{Block, Grain};
use super::stream::{Body, split_head};
use super::values::Values;
use super::{Fault, Result, ensure};
use crate::frame::write_header;
use crate::texts::Texts;

/// The frames that a block has at these places.
pub fn decode(encoded: &[u8], places: std::ops::Range<u32>) -> Result<Texts> {
    let (head, body) = split_head(encoded)?;
    let block = Block::open(&head, Body::new(vec![(0, body)]))?;
    let mut frames = Texts::default();
    rebuild(&block, &Vec::from_iter(places.start..places.end.min(block.head.rows as u32)), &mut frames)?;
    Ok(frames)
}

/// A column whose values are taken in the order of the rows.
struct Source<'a> {
    values: &'a Values,
    /// Set for a column by class.
    codes: Option<Vec<u32>>,
    count: usize,
}

/// Appends the frames of ascending rows, unless a stream is missing. It decodes only the columns that they have.
pub fn rebuild(block: &Block, rows: &[u32], frames: &mut Texts) -> Result<()> {
    let Some(&last) = rows.last() else { return Ok(()) };
    ensure((last as usize) < block.head.rows)?;
    let (headers, layouts, classes) = (block.headers()?, block.layouts()?, block.classes()?);
    let template_of = |row: u32| block.class_templates[classes[row as usize] as usize] as usize;
    let sources = sources_of(block, rows.iter().map(|&row| template_of(row)))?;
    // The values of each column before the current row.
    let (mut taken, mut skipped, mut next) = (vec![0; sources.len()], vec![0; layouts.len()], 0);
    let end_max = frames.bytes.len() + block.head.frame_bytes;
    frames.bytes.reserve((block.head.frame_bytes / block.head.rows + 1) * rows.len());
    for &row in rows {
        if next < row {
            skip(block, (next..row).map(template_of), &mut skipped, &mut taken);
        }
        next = row + 1;
        let (layout, out) = (&layouts[template_of(row)], &mut frames.bytes);
        block.body.charge(layout.pieces.len())?;
        write_header(std::array::from_fn(|word| headers[word][row as usize]), out);
        for (index, &column) in layout.pieces.iter().enumerate() {
            let Source { values, codes, count } = sources[column].as_ref().ok_or(Fault::Corrupt)?;
            let entry = match codes {
                Some(codes) => (codes[classes[row as usize] as usize] as usize).checked_sub(1),
                None => (taken[column] < *count).then(|| values.entry_of(taken[column])),
            };
            taken[column] += 1;
            layout.literals.write(index, out);
            values.write(entry.ok_or(Fault::Corrupt)?, out);
            ensure(out.len() <= end_max)?;
        }
        layout.literals.write(layout.pieces.len(), out);
        ensure(out.len() <= end_max)?;
        frames.end_text();
    }
    Ok(())
}

/// Passes over rows of these templates. `counts` has a zero for each template, before and after.
fn skip(block: &Block, templates: impl Iterator<Item = usize>, counts: &mut [usize], taken: &mut [usize]) {
    let distinct = Vec::from_iter(templates.filter(|&template| {
        counts[template] += 1;
        counts[template] == 1
    }));
    for template in distinct {
        let count = std::mem::take(&mut counts[template]);
        block.head.templates[template].columns.iter().for_each(|&column| taken[column] += count);
    }
}

/// The pieces of these templates, by column.
fn sources_of<'a>(
    block: &'a Block,
    templates: impl Iterator<Item = usize>,
) -> Result<Vec<Option<Source<'a>>>> {
    let layouts = block.layouts()?;
    let mut is_seen = vec![false; layouts.len()];
    let mut sources = Vec::from_iter(block.head.columns.iter().map(|_| None));
    for template in templates.filter(|&template| !std::mem::replace(&mut is_seen[template], true)) {
        for &column in &layouts[template].pieces {
            let stored = block.stored(column).ok_or(Fault::Corrupt)?;
            if sources[column].is_none() {
                let codes = (stored.grain == Grain::Class).then(|| block.codes(stored)).transpose()?;
                sources[column] =
                    Some(Source { values: block.values(stored)?, codes, count: block.value_count(stored) });
            }
        }
    }
    Ok(sources)
}
