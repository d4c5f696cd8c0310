//! `sort` and `limit`, which keep only the rows that can still be in the result.

use std::cmp::Ordering;

use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use super::tally::Tally;
use super::{ROWS_MAX, is_small_enough};
use crate::Error;
use crate::bound::{Bound, GREATER, LESS};
use crate::table::cell::{Cell, Rank, Value};
use crate::table::{Selection, Table};
use crate::time_source::TimeSource;

pub struct Sort {
    /// The sort fields, each with whether it is descending. Without any, records come newest first and other
    /// rows keep their order.
    pub keys: Vec<(Vec<u8>, bool)>,
    /// How many of the first keys divide the rows into sets, to each of which `offset` and `limit` apply.
    pub dividers: usize,
    pub offset: usize,
    pub limit: usize,
}

/// A record's time and counter, which order equal rows in the direction of the first key.
type Age = (i64, u32, u64);

#[derive(Default, Serialize, Deserialize)]
pub struct SortedRow {
    keys: Vec<Cell>,
    age: Age,
    time_source: TimeSource,
    fields: Vec<(ByteBuf, Cell)>,
    #[serde(with = "serde_bytes")]
    prefix_lengths: Vec<u8>,
}

/// What tells the sets of `partition by` apart, as it does the groups of `stats`.
fn spelling(value: Value) -> Vec<u8> {
    let mut text = Vec::new();
    value.write_canonical(&mut text);
    text
}

impl Sort {
    pub fn collect(&self, table: &Table) -> Vec<SortedRow> {
        let columns: Vec<_> = self.keys.iter().map(|(field, _)| table.column(field)).collect();
        let ages: Vec<_> = table.rows.iter().map(|row| (row.time.ms, row.time.nanos, row.counter)).collect();
        let order = self.first_rows(&ages, |row, key| columns[key][row]);
        let copy = |row: usize| SortedRow {
            keys: columns.iter().map(|column| column[row].to_cell()).collect(),
            age: ages[row],
            time_source: table.rows[row].time_source,
            prefix_lengths: table.fields_of(row).iter().map(|field| field.prefix_length).collect(),
            fields: table.entries(row).map(|(name, value)| (ByteBuf::from(name), value.to_cell())).collect(),
        };
        order.into_iter().map(copy).collect()
    }

    /// The key by which a row competes with all others.
    fn leading_key(&self) -> Option<&(Vec<u8>, bool)> {
        self.keys.first().filter(|_| self.dividers == 0)
    }

    /// Returns the rows of `table` that may still be in the result, judging by the first key alone. `earlier`
    /// has the compacted rows of earlier tables.
    pub fn contenders(&self, table: &Table, earlier: &[SortedRow]) -> Selection {
        let Some((field, is_descending)) = self.leading_key() else { return table.all() };
        let Some(last) = self.offset.saturating_add(self.limit).checked_sub(1) else { return Vec::new() };
        let order = |a: &Rank, b: &Rank| if *is_descending { b.cmp(a) } else { a.cmp(b) };
        let worst = earlier.get(last).map(|row| row.keys[0].value().rank(field));
        let ranks = table.column(field).into_iter().map(|value| value.rank(field)).enumerate();
        let mut rows =
            Vec::from_iter(ranks.filter(|(_, rank)| worst.is_none_or(|worst| order(rank, &worst).is_le())));
        if last < rows.len() {
            let (_, worst) = *rows.clone().select_nth_unstable_by(last, |a, b| order(&a.1, &b.1)).1;
            rows.retain(|(_, rank)| order(rank, &worst).is_le());
        }
        rows.into_iter().map(|(row, _)| row).collect()
    }

    /// Returns the first key's field, and a bound that matches the numbers that sort after all of the
    /// compacted `rows`. `None` unless those rows fill the result and the last has a numeric key.
    pub fn outranked(&self, rows: &[SortedRow]) -> Option<(&[u8], Bound)> {
        let (field, is_descending) = self.leading_key()?;
        let last = rows.get(self.offset.saturating_add(self.limit).checked_sub(1)?)?.keys[0]
            .value()
            .to_float(false)?;
        // Numbers that round to the same float rank as equal.
        let (edge, accepts) =
            if *is_descending { (last.next_down(), LESS) } else { (last.next_up(), GREATER) };
        edge.is_finite().then(|| (&field[..], Bound::new(format!("{edge:e}").as_bytes(), accepts)))
    }

    pub fn compact(&self, rows: &mut Vec<SortedRow>) -> Result<(), Error> {
        if rows.iter().any(|row| row.keys.len() != self.keys.len()) {
            return Err(Error::Malformed);
        }
        let ages: Vec<_> = rows.iter().map(|row| row.age).collect();
        let order = self.first_rows(&ages, |row, key| rows[row].keys[key].value());
        *rows = order.into_iter().map(|row| std::mem::take(&mut rows[row])).collect();
        let problem = "sort and limit keep at most 100000 rows and 6 MiB; set a lower limit, or put | fields before them";
        (rows.len() <= ROWS_MAX && is_small_enough(rows)).ok_or(Error::TooLarge(problem))
    }

    pub fn finish(&self, rows: &[SortedRow], tally: &mut Tally) -> Table<'static> {
        let mut table = Table::default();
        let sets = rows.chunk_by(|a, b| {
            (0..self.dividers).all(|key| spelling(a.keys[key].value()) == spelling(b.keys[key].value()))
        });
        for row in sets.flat_map(|set| set.iter().skip(self.offset)) {
            let partition = row.fields.iter().find(|(name, _)| name[..] == *b"_partition");
            tally.counts_of(partition.map_or(&[], |(_, cell)| &cell.text))[row.time_source as usize] += 1;
            table.push_row(row.fields.iter().map(|(name, cell)| (&name[..], cell)));
            for (field, &length) in table.fields.list.iter_mut().rev().zip(row.prefix_lengths.iter().rev()) {
                field.prefix_length = length;
            }
        }
        table
    }

    fn first_rows<'a>(&self, ages: &[Age], value_of: impl Fn(usize, usize) -> Value<'a>) -> Vec<usize> {
        let value_of = &value_of;
        let column = |key: usize| (0..ages.len()).map(move |row| value_of(row, key));
        let ranks_of = |key: usize| column(key).map(|value| value.rank(&self.keys[key].0)).collect();
        let ranks: Vec<Vec<_>> = (0..self.keys.len()).map(ranks_of).collect();
        let sets: Vec<Vec<_>> = (0..self.dividers).map(|key| column(key).map(spelling).collect()).collect();
        let directed = |order: Ordering, key: usize| {
            if self.keys.get(key).is_none_or(|key| key.1) { order.reverse() } else { order }
        };
        let mut order: Vec<_> = (0..ages.len()).collect();
        order.sort_by(|&a, &b| {
            let by_set = |key: usize| sets.get(key).map_or(Ordering::Equal, |set| set[a].cmp(&set[b]));
            let mut by_key =
                ranks.iter().zip(0..).map(|(own, key)| directed(own[a].cmp(&own[b]).then(by_set(key)), key));
            by_key
                .find(|order| order.is_ne())
                .unwrap_or_else(|| directed(ages[a].cmp(&ages[b]), self.dividers))
        });
        let sets = order.chunk_by(|&a, &b| sets.iter().all(|set| set[a] == set[b]));
        sets.flat_map(|set| set.iter().take(self.offset.saturating_add(self.limit))).copied().collect()
    }
}
