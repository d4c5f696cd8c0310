//! `stats`, and the pipes that rank groups by size: `top`, `patterns` and `field_names`.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use datasketches::frequencies::FrequentItemsSketch;
use serde::{Deserialize, Serialize};

use super::function::{Function, State};
use super::group_key::{GroupKey, Transform};
use super::{BYTES_MAX, is_within_limits};
use crate::Error;
use crate::fields::Kind;
use crate::table::Table;
use crate::table::cell::{Cell, Value};

/// Groups times their keys and functions.
const CELLS_MAX: usize = 600_000;
/// Distinct values that all groups together count exactly.
const EXACT_VALUES_MAX: usize = 250_000;
const TOO_LARGE: Error = Error::TooLarge(
    "stats has too many groups (at most 100000, in 6 MiB); use top for the most frequent values, a longer interval, or a narrower filter",
);

pub struct Grouping {
    /// Returns this many of the largest groups. Small ones are then dropped to make room.
    pub ranked: Option<usize>,
    pub keys: Vec<GroupKey>,
    pub functions: Vec<Function>,
}

#[derive(Default, Serialize, Deserialize)]
pub struct Groups {
    list: Vec<Group>,
    /// No group has lost more rows than this by being dropped.
    undercount_max: u64,
}

#[derive(Serialize, Deserialize)]
struct Group {
    key: Vec<Cell>,
    rows: u64,
    /// Its rows, less what the sketch has subtracted from all groups.
    weight: u64,
    states: Vec<State>,
}

impl Groups {
    pub fn append(&mut self, other: Self) {
        self.list.extend(other.list);
        self.undercount_max = self.undercount_max.saturating_add(other.undercount_max);
    }
}

impl Group {
    fn texts(&self) -> impl Iterator<Item = &[u8]> {
        self.key.iter().map(|cell| &cell.text[..])
    }

    fn merge(&mut self, other: Self, functions: &[Function]) -> Result<(), Error> {
        self.count(&other.key, other.rows, other.weight);
        let pairs = self.states.iter_mut().zip(other.states);
        functions.iter().zip(pairs).try_for_each(|(function, (state, other))| function.merge(state, other))
    }

    fn count(&mut self, key: &[Cell], rows: u64, weight: u64) {
        self.key.iter_mut().zip(key).for_each(|(own, other)| own.kind = own.kind.max(other.kind));
        self.rows += rows;
        self.weight += weight;
    }
}

impl Grouping {
    pub fn collect(&mut self, table: &Table) -> Result<Groups, Error> {
        if let [GroupKey { transform: Transform::FieldName, .. }] = self.keys[..] {
            let names = field_names(table);
            let (mut list, _) = self.assign(names.len(), &[names]);
            list.iter_mut().for_each(|group| group.states = vec![State::Count(group.rows)]);
            return Ok(Groups { list, undercount_max: 0 });
        }
        let columns: Vec<_> = self.keys.iter().map(|key| table.column(&key.field)).collect();
        let (mut list, group_of) = self.assign(table.rows.len(), &columns);
        for (index, function) in self.functions.iter_mut().enumerate() {
            let mut states: Vec<_> = list.iter_mut().map(|group| &mut group.states[index]).collect();
            function.add(table, &group_of, &mut states)?;
        }
        Ok(Groups { list, undercount_max: 0 })
    }

    /// Returns the groups, and the index of each row's group.
    fn assign(&self, rows: usize, columns: &[Vec<Value>]) -> (Vec<Group>, Vec<usize>) {
        let (mut list, mut group_of) = (Vec::new(), Vec::with_capacity(rows));
        let (mut key, mut joined) = (vec![Cell::default(); columns.len()], Vec::new());
        // A tree, because writers could choose values whose hashes collide.
        let mut known = BTreeMap::<Vec<u8>, usize>::new();
        for row in 0..rows {
            joined.clear();
            for ((cell, column), GroupKey { transform, .. }) in key.iter_mut().zip(columns).zip(&self.keys) {
                cell.text.clear();
                cell.kind = transform.write(column[row], &mut cell.text);
                joined.extend_from_slice(&cell.text);
                joined.extend((cell.text.len() as u32).to_le_bytes());
            }
            let index = known.get(&joined).copied().unwrap_or(list.len());
            if index == list.len() {
                known.insert(joined.clone(), index);
                list.push(self.empty_group(key.clone()));
            }
            list[index].count(&key, 1, 1);
            group_of.push(index);
        }
        (list, group_of)
    }

    fn empty_group(&self, key: Vec<Cell>) -> Group {
        Group { key, rows: 0, weight: 0, states: self.functions.iter().map(Function::empty_state).collect() }
    }

    /// Merges the groups with equal keys, and enforces the limits.
    pub fn compact(&self, groups: &mut Groups) -> Result<(), Error> {
        groups.list.sort_by(|a, b| a.texts().cmp(b.texts()));
        for group in std::mem::take(&mut groups.list) {
            match groups.list.last_mut() {
                Some(last) if last.texts().eq(group.texts()) => last.merge(group, &self.functions)?,
                _ => groups.list.push(group),
            }
        }
        let mut compact_states = |estimates: bool| -> Result<usize, Error> {
            groups
                .list
                .iter_mut()
                .flat_map(|group| &mut group.states)
                .map(|state| state.compact(estimates))
                .sum()
        };
        if compact_states(false)? > EXACT_VALUES_MAX {
            compact_states(true)?;
        }
        while groups.list.len() * (self.keys.len() + self.functions.len()) > CELLS_MAX
            || !is_within_limits(&groups.list)
        {
            self.ranked.and_then(|_| drop_small(groups)).ok_or(TOO_LARGE)?;
        }
        Ok(())
    }

    pub fn finish(&self, groups: Groups, warnings: &mut Vec<String>) -> Result<Table<'static>, Error> {
        let Groups { mut list, undercount_max } = groups;
        if list.is_empty() && self.keys.is_empty() {
            list.push(self.empty_group(Vec::new()));
        }
        let mut ordered: Vec<_> = list.iter().collect();
        match self.ranked {
            Some(count) => {
                ordered.sort_by_key(|group| Reverse(group.rows));
                ordered.truncate(count);
            }
            None => ordered.sort_by_cached_key(|&group| {
                Vec::from_iter(
                    group.key.iter().zip(&self.keys).map(|(cell, key)| cell.value().rank(&key.field)),
                )
            }),
        }
        if undercount_max > 0 {
            warnings.push(format!("the ranking is approximate, because there are too many distinct values: a count may be too low by up to {undercount_max}"));
        }
        if list.iter().flat_map(|group| &group.states).any(State::is_estimate) {
            warnings.push(format!(
                "count_uniq is approximate beyond {EXACT_VALUES_MAX} distinct values, usually to within 2%"
            ));
        }
        let mut table = Table::default();
        for group in ordered {
            let results: Vec<_> = self
                .functions
                .iter()
                .zip(&group.states)
                .map(|(function, state)| function.result(state))
                .collect::<Result<_, _>>()?;
            let names = self
                .keys
                .iter()
                .map(|key| &key.name[..])
                .chain(self.functions.iter().map(|function| &function.name[..]));
            table.push_row(
                names.zip(group.key.iter().chain(&results)).filter(|(_, cell)| !cell.text.is_empty()),
            );
            if table.fields.text.len() > 2 * BYTES_MAX {
                return Err(TOO_LARGE);
            }
        }
        Ok(table)
    }
}

/// Drops at least half of the groups. `None` if only one is left.
fn drop_small(groups: &mut Groups) -> Option<()> {
    let half = Some(groups.list.len() / 2).filter(|&half| half > 0)?;
    let mut sketch = FrequentItemsSketch::new((half / 2).next_power_of_two().max(8)).ok()?;
    groups.list.iter().zip(0_u64..).for_each(|(group, index)| sketch.update_with_weight(index, group.weight));
    groups.list.iter_mut().zip(0_u64..).for_each(|(group, index)| group.weight = sketch.lower_bound(&index));
    // If all groups are equally small, the sketch may keep none, but the result still needs rows.
    groups.list.sort_by_key(|group| Reverse((group.weight, group.rows)));
    let kept = half.min(sketch.maximum_map_capacity());
    groups.undercount_max += sketch.maximum_error() + groups.list[kept].weight;
    groups.list.truncate(kept);
    Some(())
}

/// The distinct names of each row's fields that have a value.
fn field_names<'a>(table: &'a Table) -> Vec<Value<'a>> {
    let of_row = |row| {
        let mut names: Vec<_> =
            table.entries(row).filter(|(_, value)| value.is_present()).map(|(name, _)| name).collect();
        names.sort_unstable();
        names.dedup();
        names
    };
    (0..table.rows.len()).flat_map(of_row).map(|text| Value { text, kind: Kind::Text }).collect()
}
