//! Feeds the pipes of `query` from column blocks. The input table has only the fields that the pipes read,
//! and one weighted row for all records that are equal in those fields.

use super::probe::FieldProbe;
use super::select::{Selection, Verdict, combine};
use super::sums::add_up;
use super::view::{Cells, View};
use super::{CELL_COST, rebuild_undecided};
use crate::columns::block::{Column, Grain};
use crate::columns::combinations::Combinations;
use crate::columns::values::gather;
use crate::columns::{Form, Result};
use crate::escapes::{Decoded, unescaped};
use crate::fields::{Field, Kind};
use crate::pipe::inputs::Inputs;
use crate::pipe::{Aggregate, Partial, Pipeline};
use crate::table::{Row, Table};
use crate::term::Test;
use crate::texts::Texts;
use crate::time::EventTime;
use crate::time_source::{FALLBACK_FIELD, TimeSource};

/// The row count at which the table is run through the pipes. Until then, successive blocks append to it.
const TABLE_ROWS: usize = 1024;
/// Maximum number of columns in a projection, each of which costs memory for every row. If more are needed,
/// the records are rebuilt instead.
const PROJECTED_COLUMNS_MAX: usize = 256;

pub struct Aggregator<'a> {
    pub inputs: Inputs,
    pipeline: &'a mut Pipeline,
    partition: &'a str,
    table: Table<'static>,
    partial: Option<Partial>,
}

/// The values that the pipes read, for the selected classes or rows (the items).
struct Projection<'a> {
    items: Vec<u32>,
    /// The time of each item, in milliseconds. Empty if the pipes do not read `_time`.
    ms: Vec<i64>,
    nanos: Vec<u32>,
    /// The source of each item's time. Empty if all rows of the block have the same source.
    time_sources: Vec<TimeSource>,
    cells: Vec<(Column<'a>, Cells<'a>)>,
    rows: Combinations,
    weights: Vec<u32>,
}

impl<'a> Aggregator<'a> {
    pub fn new(pipeline: &'a mut Pipeline, partition: &'a str) -> Self {
        Self { inputs: pipeline.inputs(), pipeline, partition, table: Table::default(), partial: None }
    }

    pub fn add(&mut self, view: &View, mut selection: Selection, frames: &mut Texts) -> Result<()> {
        if self.inputs.needs_records() {
            selection.doubt_all();
            return rebuild_undecided(view, &selection, frames);
        }
        self.drop_outranked(view, &mut selection)?;
        if selection.is_empty() {
            return Ok(());
        }
        let projection = self.project(view, &mut selection)?;
        if self.inputs.is_sorted {
            return self.rebuild_first(view, selection, &projection, frames);
        }
        rebuild_undecided(view, &selection, frames)?;
        projection.load(view, &self.inputs, &mut self.table)?;
        if self.table.rows.len() >= TABLE_ROWS { self.flush() } else { Ok(()) }
    }

    pub fn finish(mut self) -> Result<Vec<u8>> {
        self.flush()?;
        match self.partial.filter(|_| !self.inputs.is_sorted) {
            Some(partial) => Ok(self.pipeline.write(partial, Vec::new())?),
            None => Ok(Vec::new()),
        }
    }

    fn flush(&mut self) -> Result<()> {
        if !self.table.rows.is_empty()
            && let Some(aggregate) = self.pipeline.run_row_pipes(&mut self.table)?
        {
            aggregate.add(&self.table, self.partition, self.partial.get_or_insert_default())?;
        }
        self.table.clear();
        Ok(())
    }

    /// Deselects the rows that cannot enter the result of a leading sort that already has enough rows. Most
    /// are ruled out by the numeric value of the first key, without decoding its text.
    fn drop_outranked(&self, view: &View, selection: &mut Selection) -> Result<()> {
        let sort = self.pipeline.leading_sort().zip(self.partial.as_ref());
        let Some((field, bound)) = sort.and_then(|(sort, partial)| sort.outranked(&partial.rows)) else {
            return Ok(());
        };
        let [(ref column, _)] = view.columns_at(field)?[..] else { return Ok(()) };
        let block = view.block;
        if column.name != field || column.stored.as_ref().is_none_or(|stored| stored.range.is_none()) {
            return Ok(());
        }
        let (mut test, none) = (Test::Compare(bound), view.uniform(Verdict::No, Grain::Class));
        let outranked = view.test_columns(none, [column], &mut FieldProbe::new(&mut test), Grain::Row)?;
        selection.refine(block, Grain::Row)?;
        combine(
            &mut selection.verdicts,
            &outranked,
            |own, is_out| if is_out == Verdict::Yes { Verdict::No } else { own },
        );
        Ok(())
    }

    /// Rebuilds the records that a sort may keep, because a sort returns whole rows. The partial result holds
    /// only their keys.
    fn rebuild_first(
        &mut self,
        view: &View,
        mut selection: Selection,
        projection: &Projection,
        frames: &mut Texts,
    ) -> Result<()> {
        let (mut table, mut verdicts) = (Table::default(), vec![Verdict::No; projection.rows.len()]);
        projection.load(view, &self.inputs, &mut table)?;
        let Some(Aggregate::Sort(sort)) = self.pipeline.run_row_pipes(&mut table)? else { return Ok(()) };
        let earlier = &mut self.partial.get_or_insert_default().rows;
        table.keep(&sort.contenders(&table, earlier));
        table.rows.iter().for_each(|row| verdicts[row.position] = Verdict::Maybe);
        for (&item, &row) in projection.items.iter().zip(&projection.rows.of_item) {
            selection.verdicts[item as usize] = verdicts[row as usize];
        }
        earlier.extend(sort.collect(&table));
        sort.compact(earlier)?;
        rebuild_undecided(view, &selection, frames)
    }

    fn project<'b>(&self, view: &View<'b>, selection: &mut Selection) -> Result<Projection<'b>> {
        let (block, inputs) = (view.block, &self.inputs);
        let columns = columns_of(view, inputs, selection)?;
        for stored in columns.iter().flat_map(|(column, _)| &column.stored) {
            selection.refine(block, stored.grain)?;
        }
        match &inputs.time_buckets {
            Some(buckets) => view.refine_for_buckets(selection, buckets.starts())?,
            None if inputs.reads(b"_time") => selection.refine(block, Grain::Row)?,
            None => {}
        }

        let (grain, items) = (selection.grain, selection.items(Verdict::Yes));
        let (mut cells, mut summed_indexes) = (Vec::new(), Vec::new());
        for (column, is_summed) in columns {
            summed_indexes.extend((is_summed && grain == Grain::Row).then_some(column.index));
            cells.extend(view.cells(&column, grain, &items)?.map(|own| (column, own)));
        }
        let mut rows = Combinations::together(items.len());
        let (mut ms, mut nanos) = (Vec::new(), Vec::new());
        if inputs.reads(b"_time") {
            ms = gather(view.time_bounds(grain)?[0], &items);
            rows = if let Some(buckets) = &inputs.time_buckets {
                Combinations::of_keys(ms.iter().copied().map(buckets.starts()))
            } else {
                nanos = gather(&view.times.nanos()?, &items);
                Combinations::of_keys(ms.iter().zip(&nanos))
            };
        }
        let time_sources = view.time_sources(grain, &items)?;
        if !time_sources.is_empty() {
            let codes = Vec::from_iter(time_sources.iter().map(|&source| source as u32));
            rows = rows.refined(&codes, TimeSource::COUNT);
        }
        // Few rows are equal in a column whose values hardly repeat.
        let is_varied = |cells: &Cells| {
            grain == Grain::Row && cells.values.references.is_none() && cells.values.numbers.is_some()
        };
        let divide = |rows: Combinations, columns: &[&mut Cells]| {
            if columns.iter().any(|cells| is_varied(cells)) {
                return Combinations::apart(items.len());
            }
            columns.iter().fold(rows, |rows, cells| rows.refined(&cells.codes, cells.limit()))
        };
        let (mut summed, mut others) = (Vec::new(), Vec::new());
        for (column, own) in &mut cells {
            let is_summed = summed_indexes.contains(&column.index) && own.values.numbers.is_some();
            if is_summed { summed.push(own) } else { others.push(own) }
        }
        let rows = divide(rows, &others);
        let rows = add_up(&rows, &mut summed).unwrap_or_else(|| divide(rows, &summed));
        Ok(Projection {
            weights: view.weights(&rows, grain, &items),
            items,
            ms,
            nanos,
            time_sources,
            cells,
            rows,
        })
    }
}

/// Returns the columns of the pipes' fields in directory order, each with whether it is only added up. Marks as
/// `Maybe` the selected rows whose fields cannot be read from the columns alone, so that they are rebuilt.
fn columns_of<'a>(
    view: &View<'a>,
    Inputs { fields, summed, .. }: &Inputs,
    selection: &mut Selection,
) -> Result<Vec<(Column<'a>, bool)>> {
    let mut columns = Vec::new();
    for (at, path) in fields.iter().enumerate() {
        let found = view.columns_at(path)?;
        let hidden = Vec::from_iter(found.iter().filter(|(column, _)| column.stored.is_none()));
        // Of one name in two envelopes the first counts, and the directory does not keep their order.
        let enveloped = Vec::from_iter(
            found.iter().filter(|(column, omitted)| *omitted > 0 && column.name[*omitted..] == path[..]),
        );
        if !hidden.is_empty() || enveloped.len() > 1 {
            selection.doubt(view.block, |template| {
                let count = |some: &[&(Column, usize)]| {
                    some.iter().filter(|(own, _)| own.templates.contains(template)).count()
                };
                count(&hidden) > 0 || count(&enveloped) > 1
            })?;
        }
        columns.extend(found.into_iter().map(|(column, _)| (column, at + summed >= fields.len())));
    }
    columns.sort_unstable_by_key(|(column, is_summed)| (column.index, *is_summed));
    columns.dedup_by_key(|(column, _)| column.index);
    if columns.len() > PROJECTED_COLUMNS_MAX {
        columns.clear();
        selection.doubt_all();
    }
    Ok(columns)
}

impl Projection<'_> {
    /// Appends a table row for each combination of values, with the combination's index as its position.
    fn load(
        &self,
        View { block, request, .. }: &View,
        inputs: &Inputs,
        Table { fields, rows, .. }: &mut Table,
    ) -> Result<()> {
        let names = Vec::from_iter(self.cells.iter().map(|(column, _)| fields.store(column.name)));
        let time_name = fields.store(b"_time");
        let fallback_name = inputs.reads(FALLBACK_FIELD).then(|| fields.store(FALLBACK_FIELD));
        let partition = inputs
            .reads(b"_partition")
            .then(|| (fields.store(b"_partition"), fields.store(request.partition.as_bytes())));
        // Rows share the text of a repeated value.
        let mut spans = Vec::from_iter(self.cells.iter().map(|(_, cells)| vec![None; cells.limit()]));
        let (mut piece, mut decoded) = (Vec::new(), <[Decoded; 2]>::default());
        for (position, (&item, &weight)) in self.rows.first_items.iter().zip(&self.weights).enumerate() {
            let (first, text_start) = (fields.list.len(), fields.text.len());
            let present =
                self.cells.iter().enumerate().filter(|(_, (_, cells))| cells.codes[item as usize] > 0);
            for (index, (column, cells)) in present {
                let Form { kind, prefix_length, escapes, .. } = column.form;
                let value = *spans[index][cells.codes[item as usize] as usize].get_or_insert_with(|| {
                    if escapes == 0 {
                        fields.write(|out| cells.write(item, out))
                    } else {
                        piece.clear();
                        cells.write(item, &mut piece);
                        fields.store(unescaped(&piece, escapes, &mut decoded))
                    }
                });
                fields.list.push(Field { name: names[index], value, kind, prefix_length });
            }
            if let Some(&ms) = self.ms.get(item as usize) {
                let time = EventTime { ms, nanos: self.nanos.get(item as usize).copied().unwrap_or(0) };
                let value = fields.write(|out| time.write_iso(out));
                fields.push(time_name, value, Kind::Text);
            }
            let time_source = *self.time_sources.get(item as usize).unwrap_or(&block.traits[0].time_source);
            if let Some((name, reason)) = fallback_name.zip(time_source.fallback()) {
                let value = fields.store(reason);
                fields.push(name, value, Kind::Text);
            }
            partition.into_iter().for_each(|(name, value)| fields.push(name, value, Kind::Text));
            block.body.charge(CELL_COST * (fields.list.len() - first) + fields.text.len() - text_start)?;
            rows.push(Row {
                fields: first..fields.list.len(),
                position,
                time_source,
                repeats: weight - 1,
                ..Row::default()
            });
        }
        Ok(())
    }
}
