//! Counts the matches of `search` by time bucket and field value. Each group is reported like a match in batch.rs.

use super::rebuild_undecided;
use super::select::{Selection, Verdict};
use super::view::View;
use crate::batch::{Matches, Values};
use crate::columns::Result;
use crate::columns::block::Column;
use crate::columns::combinations::Combinations;
use crate::columns::values::gather;
use crate::escapes::{Decoded, unescaped};
use crate::fields::Kind;
use crate::texts::{Dictionary, Texts};
use crate::time::EventTime;

pub struct Counter<'a> {
    by: Option<&'a [u8]>,
    every_ms: i64,
    /// The value and the bucket of each group.
    keys: Dictionary,
    counts: Vec<u32>,
    matches: Matches,
    values: Values,
}

impl<'a> Counter<'a> {
    pub fn new(by: Option<&'a [u8]>, every_ms: i64) -> Self {
        Self {
            by,
            every_ms,
            keys: Dictionary::default(),
            counts: Vec::new(),
            matches: Matches::default(),
            values: Values::new(),
        }
    }

    pub fn add(&mut self, view: &View, mut selection: Selection, frames: &mut Texts) -> Result<()> {
        let (block, every_ms) = (view.block, self.every_ms);
        let bucket_of = |ms: i64| ms.checked_div(every_ms).unwrap_or(0) * every_ms;
        let columns = self.by.map_or(Ok(Vec::new()), |path| plain_columns(view, path, &mut selection))?;
        columns
            .iter()
            .flat_map(|column| &column.stored)
            .try_for_each(|column| selection.refine(block, column.grain))?;
        view.refine_for_buckets(&mut selection, bucket_of)?;

        let (grain, items) = (selection.grain, selection.items(Verdict::Yes));
        let [earliest, latest] = view.time_bounds(grain)?.map(|times| gather(times, &items));
        let mut cells = Vec::new();
        for column in &columns {
            cells.extend(view.cells(column, grain, &items)?.map(|own| (column.form, own)));
        }
        rebuild_undecided(view, &selection, frames)?;

        let buckets = Combinations::of_keys(earliest.iter().map(|&ms| bucket_of(ms)));
        let groups = cells.iter().fold(buckets, |groups, (_, cells)| cells.divide(&groups));
        let (mut key, mut piece, mut decoded) = (Vec::new(), Vec::new(), <[Decoded; 2]>::default());
        for (&item, count) in groups.first_items.iter().zip(view.weights(&groups, grain, &items)) {
            key.clear();
            if let Some((form, cells)) = cells.iter().find(|(_, cells)| cells.codes[item as usize] > 0) {
                let quote = (form.kind == Kind::Text).then_some(b'"');
                piece.clear();
                cells.write(item, &mut piece);
                block.body.charge(piece.len() + super::CELL_COST)?;
                key.extend(quote);
                key.extend_from_slice(unescaped(&piece, form.is_wrapped.into(), &mut decoded));
                key.extend(quote);
            }
            self.count(&mut key, bucket_of(earliest[item as usize]), count);
        }
        for &ms in earliest.iter().min().into_iter().chain(latest.iter().max()) {
            self.matches.span.include(EventTime::from_ms(ms));
        }
        Ok(())
    }

    fn count(&mut self, value: &mut Vec<u8>, bucket_ms: i64, count: u32) {
        let length = value.len();
        value.extend(bucket_ms.to_le_bytes());
        let group = self.keys.index_of(value);
        if group == self.counts.len() {
            self.counts.push(0);
            self.matches.push(0, EventTime::from_ms(bucket_ms));
            if self.by.is_some() {
                self.values.push(&value[..length]);
            }
        }
        self.counts[group] += count;
    }

    pub fn finish(self) -> (Vec<u8>, Vec<u32>) {
        (self.matches.encode(&[&self.values.spans, &self.values.texts]), self.counts)
    }
}

/// Returns the columns whose pieces are the JSON text at `path`. Marks as `Maybe` the selected rows that have
/// an object or several values there, so that they are rebuilt.
fn plain_columns<'a>(view: &View<'a>, path: &[u8], selection: &mut Selection) -> Result<Vec<Column<'a>>> {
    let mut found = Vec::from_iter(view.columns_at(path)?.into_iter().map(|(column, _)| column));
    let is_plain = |column: &Column| column.name == path && column.has_pieces();
    let misses_members = view.misses_members(path);
    selection.doubt(view.block, |template| {
        let mut own = found.iter().filter(|column| column.templates.contains(template));
        misses_members(template) || !own.next().is_none_or(is_plain) || own.next().is_some()
    })?;
    found.retain(is_plain);
    Ok(found)
}
