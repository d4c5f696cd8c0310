//! A block as one query sees it: `search` has the members of JSON objects, and `query` has all detected fields.

use std::ops::Range;

use super::ColumnScan;
use super::select::{Selection, Verdict};
use crate::columns::block::{Block, Grain, Stored};
use crate::columns::combinations::Combinations;
use crate::columns::times::Times;
use crate::columns::values::{Values, gather};
use crate::columns::{Column, Result, Role, ensure};
use crate::fields::Kind;
use crate::table::is_within;
use crate::table::load::is_built_in;
use crate::zone::Zone;

pub struct View<'a> {
    pub block: &'a Block<'a>,
    pub request: &'a ColumnScan<'a>,
    /// The rows to search.
    pub places: Vec<Range<usize>>,
    pub times: Times<'a>,
    pub detects: bool,
}

/// The values of a column for some classes or rows.
pub struct Cells<'a> {
    pub values: &'a Values,
    /// 0 where the column is absent, else the entry plus one.
    pub codes: Vec<u32>,
}

impl<'a> View<'a> {
    /// `query` has a zone, and `search` has none.
    pub fn new(
        block: &'a Block<'a>,
        request: &'a ColumnScan,
        places: Vec<Range<usize>>,
        zone: Option<Zone<'a>>,
    ) -> Result<Self> {
        ensure(
            places.iter().flat_map(|range| [range.start, range.end]).chain([block.head.rows]).is_sorted(),
        )?;
        Ok(Self { block, request, places, times: Times::new(block, zone), detects: zone.is_some() })
    }

    /// The columns at a dotted path, below it, or with arrays that may contain it. Each comes with the length of the
    /// prefix that its name has to omit for that.
    pub fn columns_at(&self, path: &[u8]) -> Vec<(usize, usize)> {
        let omitted = |column: &Column| {
            let is_on_path = |name: &[u8]| {
                is_within(name, path) || column.form.kind == Kind::Json && is_within(path, name)
            };
            let prefix = if self.detects { usize::from(column.form.prefix_length) } else { 0 };
            [0, prefix]
                .into_iter()
                .find(|&length| column.name.get(length..).is_some_and(is_on_path))
                .filter(|_| self.sees(column))
        };
        self.block
            .head
            .columns
            .iter()
            .enumerate()
            .filter_map(|(index, column)| Some((index, omitted(column)?)))
            .collect()
    }

    pub fn sees(&self, Column { name, form, .. }: &Column) -> bool {
        match form.role {
            Role::Member | Role::Field if self.detects => !is_built_in(name),
            Role::Member | Role::EmptyObject => !self.detects,
            Role::BuiltIn => self.detects,
            Role::Field | Role::Gap => false,
        }
    }

    /// `grain` is that of the items, and at least as fine as the column's.
    pub fn cells(&self, column: Stored, grain: Grain, items: &[u32]) -> Result<Cells<'a>> {
        let codes = self.block.codes(column)?;
        let codes = if column.grain == grain {
            gather(&codes, items)
        } else {
            gather(&codes, &self.classes_of(grain, items)?)
        };
        Ok(Cells { values: self.block.values(column)?, codes })
    }

    pub fn classes_of(&self, grain: Grain, items: &[u32]) -> Result<Vec<u32>> {
        Ok(if grain == Grain::Class { items.to_vec() } else { gather(self.block.classes()?, items) })
    }

    /// The earliest and the latest time of each class or row.
    pub fn time_bounds(&self, grain: Grain) -> Result<[&Vec<i64>; 2]> {
        Ok(if grain == Grain::Class {
            self.times.of_classes()?.each_ref()
        } else {
            [self.times.of_rows()?; 2]
        })
    }

    /// The number of rows in each combination of the items.
    pub fn weights(&self, combinations: &Combinations, grain: Grain, items: &[u32]) -> Vec<u32> {
        match grain {
            Grain::Class => combinations.weights(|item| self.block.class_sizes[items[item] as usize]),
            Grain::Row => combinations.weights(|_| 1),
        }
    }

    /// Turns a selection by class into one by row, if a selected class spans two time buckets.
    pub fn refine_for_buckets(
        &self,
        selection: &mut Selection,
        mut bucket_of: impl FnMut(i64) -> i64,
    ) -> Result<()> {
        let [earliest, latest] = self.times.of_classes()?;
        let is_divided =
            |class: u32| bucket_of(earliest[class as usize]) != bucket_of(latest[class as usize]);
        if selection.grain == Grain::Class && selection.items(Verdict::Yes).into_iter().any(is_divided) {
            selection.refine(self.block, Grain::Row)?;
        }
        Ok(())
    }
}

impl Cells<'_> {
    pub fn divide(&self, combinations: &Combinations) -> Combinations {
        combinations.refined(&self.codes, self.values.entries() + 1)
    }

    #[inline(always)]
    pub fn write(&self, item: u32, out: &mut Vec<u8>) {
        if let Some(entry) = self.codes[item as usize].checked_sub(1) {
            self.values.write(entry as usize, out);
        }
    }
}
