//! The head of encoding 3, which has no directory. Such a block is only decoded, until it is rewritten.

use serde::Deserialize;

use super::directory::DirectoryWriter;
use super::ints::Ints;
use super::layouts::LayoutCollector;
use super::stream::{Body, Stream, Writer, parse};
use super::template_set::TemplateSet;
use super::times::StoredTimes;
use super::{COLUMNS_MAX, Entry, Fault, Form, Head, Result, Storage, TEMPLATES_MAX, Traits, ensure};
use crate::texts::Texts;

/// Upper bound on the ratio of a layout's size in memory to its size in the stream.
const LAYOUT_GROWTH: usize = 24;

#[derive(Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
struct FlatHead<'a> {
    rows: usize,
    frame_bytes: usize,
    /// The traits and the column indexes of each template.
    templates: Vec<(Traits, Vec<usize>)>,
    /// The name, form, letters and storage of each column.
    columns: Vec<(&'a [u8], Form, u32, Storage<'a>)>,
    class_templates: Ints<'a>,
    class_sizes: Ints<'a>,
    classes: Stream<'a>,
    detected: StoredTimes<'a>,
    searched: Option<StoredTimes<'a>>,
    /// The literals and the columns between them, for each template.
    layouts: Stream<'a>,
    headers: Stream<'a>,
}

/// Converts a head of encoding 3 to the current form. The result refers to the existing streams in the body.
pub fn upgrade<'a>(head: &'a [u8], body: &Body) -> Result<Head<'a>> {
    let (old, mut writer) = (parse::<FlatHead>(head)?, Writer::default());
    ensure(old.templates.len() <= TEMPLATES_MAX && old.columns.len() <= COLUMNS_MAX)?;
    let mut sets = vec![TemplateSet::default(); old.columns.len()];
    for (template, (_, columns)) in old.templates.iter().enumerate() {
        for &column in columns {
            sets.get_mut(column).ok_or(Fault::Corrupt)?.add(template);
        }
    }
    let mut directory = DirectoryWriter::new(true, &writer);
    for ((name, form, letters, storage), templates) in old.columns.into_iter().zip(sets) {
        directory.add(name, 0, &mut writer, |_| Entry { templates, form, letters, storage });
    }
    let layouts = layouts_of(&body.read(&old.layouts)?, body)?.layouts;
    Ok(Head {
        marker: 0,
        rows: old.rows,
        frame_bytes: old.frame_bytes,
        traits: Ints::of(old.templates.iter().map(|(traits, _)| traits.code().into())),
        class_templates: old.class_templates,
        class_sizes: old.class_sizes,
        classes: old.classes,
        detected: old.detected,
        searched: old.searched,
        directory: directory.finish(&mut writer),
        layouts: writer.write_or_inline(&layouts.stored(|column| column), usize::MAX),
        headers: old.headers,
    })
}

fn layouts_of(bytes: &[u8], body: &Body) -> Result<LayoutCollector> {
    body.charge(bytes.len().saturating_mul(LAYOUT_GROWTH))?;
    let mut collector = LayoutCollector::default();
    for (literals, pieces) in parse::<Vec<(Texts, Vec<u16>)>>(bytes)? {
        ensure(literals.is_valid() && literals.len() == pieces.len() + 1)?;
        for (index, literal) in literals.iter().enumerate() {
            collector.push(literal, pieces.get(index).map(|&column| column.into()));
        }
    }
    Ok(collector)
}
