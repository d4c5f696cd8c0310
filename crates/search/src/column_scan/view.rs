//! A block as one query sees it.

use std::ops::Range;

use super::ColumnScan;
use super::select::{Selection, Verdict};
use crate::columns::block::{Block, Column, Grain, Lazy};
use crate::columns::combinations::Combinations;
use crate::columns::times::Times;
use crate::columns::values::{Values, gather};
use crate::columns::{Result, Role, ensure};
use crate::fields::{Kind, is_within};
use crate::table::load::is_built_in;
use crate::texts::Texts;
use crate::time_source::TimeSource;
use crate::zone::Zone;

pub struct View<'a> {
    pub block: &'a Block<'a>,
    pub request: &'a ColumnScan<'a>,
    /// The rows to search.
    pub places: Vec<Range<usize>>,
    pub times: Times<'a>,
    pieces: Lazy<Vec<Column<'a>>>,
}

/// The values of a column for some rows, or for some classes (groups of rows with equal values).
pub struct Cells<'a> {
    pub values: &'a Values,
    /// A code for each class or row: 0 where the column is absent, otherwise the entry index plus one.
    pub codes: Vec<u32>,
    /// The entries that replace those of `values` once they are added up (see sums.rs).
    pub totals: Option<Texts>,
}

impl<'a> View<'a> {
    pub fn new(block: &'a Block<'a>, request: &'a ColumnScan, places: Vec<Range<usize>>) -> Result<Self> {
        ensure(
            places.iter().flat_map(|range| [range.start, range.end]).chain([block.head.rows]).is_sorted(),
        )?;
        Ok(Self {
            block,
            request,
            places,
            times: Times::new(block, Zone(request.zone)),
            pieces: Lazy::default(),
        })
    }

    /// Returns the columns at a dotted path, below it, or with arrays that may contain it. Each comes with
    /// the length of the envelope prefix in its name, such as `attributes.`, if the path omits that prefix.
    pub fn columns_at(&self, path: &[u8]) -> Result<Vec<(Column<'a>, usize)>> {
        let (block, mut found) = (self.block, Vec::new());
        let directory = &block.head.directory;
        let is_related = |name: &[u8]| is_within(name, path) || is_within(path, name);
        for page in directory.pages_at(path) {
            let (page, first) = block.page(page)?;
            for (name, index) in page.names.iter().zip(first..) {
                if is_related(name) || directory.short_names(name).any(is_related) {
                    let column = block.column(index)?;
                    found.extend(self.omitted(&column, path).map(|length| (column, length)));
                }
            }
        }
        Ok(found)
    }

    /// Returns the columns that store pieces of the records' bytes.
    pub fn pieces(&self) -> Result<&Vec<Column<'a>>> {
        let columns = (0..self.block.head.directory.column_count()).map(|index| self.block.column(index));
        self.pieces
            .get(|| columns.filter(|column| column.as_ref().map_or(true, Column::has_pieces)).collect())
    }

    fn omitted(&self, column: &Column, path: &[u8]) -> Option<usize> {
        let is_on_path =
            |name: &[u8]| is_within(name, path) || column.form.kind == Kind::Json && is_within(path, name);
        [0, column.form.prefix_length.into()]
            .into_iter()
            .find(|&length| is_on_path(&column.name[length..]))
            .filter(|_| self.sees(column))
    }

    fn sees(&self, Column { name, form, .. }: &Column) -> bool {
        match form.role {
            Role::Member | Role::Field => !is_built_in(name),
            Role::BuiltIn => true,
            Role::SearchOnly | Role::Gap => false,
        }
    }

    /// Returns a column's values for `items`, or `None` if the column is hidden. `grain` says whether the
    /// items are classes or rows, and must be at least as fine as the column's grain.
    pub fn cells(&self, column: &Column, grain: Grain, items: &[u32]) -> Result<Option<Cells<'a>>> {
        let (block, Some(stored)) = (self.block, &column.stored) else { return Ok(None) };
        let mut codes = block.codes(stored)?;
        if column.templates != stored.templates {
            let has = block.spread(block.has(&column.templates), stored.grain)?;
            codes.iter_mut().zip(has).for_each(|(code, has)| *code *= u32::from(has));
        }
        let codes = if stored.grain == grain {
            gather(&codes, items)
        } else {
            gather(&codes, &gather(block.classes()?, items))
        };
        Ok(Some(Cells { values: block.values(stored)?, codes, totals: None }))
    }

    /// The earliest and the latest time of each class or row.
    pub fn time_bounds(&self, grain: Grain) -> Result<[&Vec<i64>; 2]> {
        Ok(if grain == Grain::Class {
            self.times.of_classes()?.each_ref()
        } else {
            [self.times.of_rows()?; 2]
        })
    }

    /// The source of each item's time. Empty if the whole block has the same.
    pub fn time_sources(&self, grain: Grain, items: &[u32]) -> Result<Vec<TimeSource>> {
        let block = self.block;
        if block.traits.windows(2).all(|pair| pair[0].time_source == pair[1].time_source) {
            return Ok(Vec::new());
        }
        let by_class = block.by_class(|template| block.traits[template].time_source);
        Ok(gather(&block.spread(by_class, grain)?, items))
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
    /// The number of possible codes.
    pub fn limit(&self) -> usize {
        self.totals.as_ref().map_or(self.values.entries(), Texts::len) + 1
    }

    #[inline(always)]
    pub fn write(&self, item: u32, out: &mut Vec<u8>) {
        match (self.codes[item as usize].checked_sub(1), &self.totals) {
            (Some(entry), Some(totals)) => totals.write(entry as usize, out),
            (Some(entry), None) => self.values.write(entry as usize, out),
            (None, _) => {}
        }
    }
}
