//! `stats`, and the pipes that rank groups by size: `top`, `patterns` and `field_names`.

use std::cmp::Reverse;

use datasketches::frequencies::FrequentItemsSketch;

use super::function::{Function, State};
use super::group_key::{GroupKey, Transform};
use super::group_table::{Groups, Size, push_key};
use super::tally::Skipped;
use super::{BYTES_MAX, ROWS_MAX};
use crate::Error;
use crate::fields::Kind;
use crate::table::cell::Value;
use crate::table::{Row, Table};

/// Maximum number of cells: the number of groups times the number of keys and functions.
const CELLS_MAX: usize = 600_000;
/// Maximum number of distinct values that are counted exactly, over all groups together.
const EXACT_VALUES_MAX: usize = 250_000;
const TOO_LARGE: Error = Error::TooLarge(
    "stats has too many groups (at most 100000, in 6 MiB with their values); use top for the most frequent values, a longer interval, or a narrower filter",
);

pub struct Grouping {
    /// The number of largest groups to return, if the pipe ranks groups. Small groups may then be dropped to
    /// stay within the limits.
    pub ranked: Option<usize>,
    pub keys: Vec<GroupKey>,
    pub functions: Vec<Function>,
}

impl Grouping {
    pub fn add(
        &mut self,
        table: &Table,
        groups: &mut Groups,
        skipped: &mut Vec<Skipped>,
    ) -> Result<(), Error> {
        if let [GroupKey { transform: Transform::FieldName, .. }] = self.keys[..] {
            let names = field_names(table)?;
            self.assign(groups, names.iter().map(|_| 1), std::slice::from_ref(&names));
            groups.states = vec![groups.sizes.iter().map(|size| State::Count(size.rows)).collect()];
            return Ok(());
        }
        let columns: Vec<_> = self.keys.iter().map(|key| table.column(&key.field)).collect();
        let group_of = self.assign(groups, table.rows.iter().map(Row::weight), &columns);
        skipped.resize_with(self.functions.len(), Skipped::default);
        self.functions
            .iter_mut()
            .zip(&mut groups.states)
            .zip(skipped)
            .try_for_each(|((function, states), skipped)| function.add(table, &group_of, states, skipped))
    }

    /// Counts rows of these weights, and returns the group of each.
    fn assign(
        &self,
        groups: &mut Groups,
        weights: impl Iterator<Item = u64>,
        columns: &[Vec<Value>],
    ) -> Vec<usize> {
        let (mut key, mut kinds) = (Vec::new(), Vec::new());
        let mut count = |row: usize, rows: u64| {
            key.clear();
            kinds.clear();
            kinds.extend(
                columns
                    .iter()
                    .zip(&self.keys)
                    .map(|(column, own)| push_key(&mut key, |out| own.transform.write(column[row], out))),
            );
            groups.count(&key, &kinds, Size { rows, weight: rows })
        };
        let group_of = if columns.is_empty() {
            let (rows, sum) = weights.fold((0, 0), |(rows, sum), weight| (rows + 1, sum + weight));
            vec![count(0, sum); rows]
        } else {
            weights.enumerate().map(|(row, weight)| count(row, weight)).collect()
        };
        groups.add_states(&self.functions);
        group_of
    }

    pub fn is_overfull(&self, groups: &Groups) -> bool {
        groups.len() > ROWS_MAX
            || groups.len() * (self.keys.len() + self.functions.len()) > CELLS_MAX
            || groups.key_bytes() > BYTES_MAX
    }

    /// Compacts the states and enforces the size limits. If the groups are too large, a ranking drops the
    /// small ones, and any other grouping fails.
    pub fn compact(&self, groups: &mut Groups) -> Result<(), Error> {
        let mut compact_states = |estimates: bool| -> Result<usize, Error> {
            groups.states.iter_mut().flatten().map(|state| state.compact(estimates)).sum()
        };
        if compact_states(false)? > EXACT_VALUES_MAX {
            compact_states(true)?;
        }
        while self.is_overfull(groups) || !groups.is_small_enough() {
            self.ranked.and_then(|_| drop_small(groups)).ok_or(TOO_LARGE)?;
        }
        Ok(())
    }

    pub fn finish(&self, mut groups: Groups, warnings: &mut Vec<String>) -> Result<Table<'static>, Error> {
        // Without keys, there is one group even without rows.
        self.assign(&mut groups, std::iter::empty(), &vec![Vec::new(); self.keys.len()]);
        let undercount_max = groups.undercount_max;
        let mut ordered = Vec::from_iter(0..groups.len());
        let texts_of = |group: usize| groups.key_of(group).map(|value| value.text);
        match self.ranked {
            Some(count) => {
                let order = |&a: &usize, &b: &usize| {
                    groups.sizes[b].rows.cmp(&groups.sizes[a].rows).then_with(|| texts_of(a).cmp(texts_of(b)))
                };
                if count < ordered.len() {
                    ordered.select_nth_unstable_by(count, order);
                    ordered.truncate(count);
                }
                ordered.sort_by(order);
            }
            None => ordered.sort_by_cached_key(|&group| {
                let ranks = groups.key_of(group).zip(&self.keys).map(|(value, key)| value.rank(&key.field));
                (Vec::from_iter(ranks), Vec::from_iter(texts_of(group)))
            }),
        }
        if undercount_max > 0 {
            warnings.push(format!("the ranking is approximate, because there are too many distinct values: a count may be too low by up to {undercount_max}"));
        }
        if groups.states.iter().flatten().any(State::is_estimate) {
            warnings.push(format!(
                "count_uniq is approximate beyond {EXACT_VALUES_MAX} distinct values, usually to within 2%"
            ));
        }
        let mut table = Table::default();
        let key_names = self.keys.iter().map(|key| &key.name[..]);
        let names = key_names.chain(self.functions.iter().map(|function| &function.name[..]));
        for group in ordered {
            let mut cells = Vec::from_iter(groups.key_of(group).map(Value::to_cell));
            for (function, states) in self.functions.iter().zip(&groups.states) {
                cells.push(function.result(&states[group])?);
            }
            table.push_row(names.clone().zip(&cells).filter(|(_, cell)| !cell.text.is_empty()));
            if table.fields.text.len() > 2 * BYTES_MAX {
                return Err(TOO_LARGE);
            }
        }
        Ok(table)
    }
}

/// Drops at least half of the groups. `None` if only one is left.
fn drop_small(groups: &mut Groups) -> Option<()> {
    let half = Some(groups.len() / 2).filter(|&half| half > 0)?;
    let mut sketch = FrequentItemsSketch::new((half / 2).next_power_of_two().max(8)).ok()?;
    for (group, index) in groups.sizes.iter().zip(0_u64..) {
        sketch.update_with_weight(index, group.weight);
    }
    groups.sizes.iter_mut().zip(0_u64..).for_each(|(group, index)| group.weight = sketch.lower_bound(&index));
    // If all groups are equally small, the sketch may keep none, but the result still needs rows.
    let mut order = Vec::from_iter(0..groups.len());
    let kept = half.min(sketch.maximum_map_capacity());
    let (larger, next, _) = order.select_nth_unstable_by_key(kept, |&group| Reverse(groups.sizes[group]));
    groups.undercount_max += sketch.maximum_error() + groups.sizes[*next].weight;
    groups.keep(larger);
    Some(())
}

/// The distinct names of each row's fields that have a value.
fn field_names<'a>(table: &'a Table) -> Result<Vec<Value<'a>>, Error> {
    let mut all = Vec::new();
    for row in 0..table.rows.len() {
        let mut names: Vec<_> =
            table.entries(row).filter(|(_, value)| value.is_present()).map(|(name, _)| name).collect();
        table.fields.work.sort(&mut names)?;
        names.dedup();
        all.extend(names.into_iter().map(|text| Value { text, kind: Kind::Text }));
    }
    Ok(all)
}
