//! The pipes of a query.
//!
//! ```text
//! on replicas:        records --filter--> rows --row pipes--> first aggregate --> partial result
//! on the coordinator: partial results --merge--> rows --other pipes--> JSON
//! ```
//!
//! No state is kept between calls: a partial result is bytes, which the caller holds and sends.

mod decode;
mod extract;
mod function;
mod group_key;
mod group_table;
mod groups;
pub mod inputs;
mod math;
mod message_pattern;
mod names;
mod rewrite;
mod sketches;
mod sort;
mod tally;
mod unpack;

use serde::{Deserialize, Serialize};

use crate::Error;
use crate::query::Query;
use crate::table::Table;
use crate::table::output::{write_rows, write_string};
use crate::table::units::Units;
use crate::texts::{Dictionary, Texts};
use extract::Extract;
use group_table::Groups;
use groups::Grouping;
use math::Formula;
use rewrite::Rewrite;
use sort::{Sort, SortedRow};
use tally::Tally;
use unpack::Unpack;

/// Maximum number of groups or sorted rows that a query keeps. `BYTES_MAX` limits their size, both as a
/// partial result and as JSON.
const ROWS_MAX: usize = 100_000;
const BYTES_MAX: usize = 6 << 20;
/// The work of grouping or sorting, for each value of the result.
const RESULT_CELL_COST: usize = 200;

pub struct Pipeline {
    /// Requests the rows of a query without an aggregate. Otherwise only their positions are returned.
    pub wants_rows: bool,
    /// Selects the built-in fields that are added to each row (see `table::load::Loader`).
    pub built_in: u32,
    pipes: Vec<Pipe>,
}

enum Pipe {
    Filter(Query),
    Extract(Extract),
    /// Keeps only the listed fields. Each entry is a name, or a prefix that ends in `*`.
    Fields(Vec<Vec<u8>>),
    Delete(Vec<Vec<u8>>),
    Rename {
        pairs: Vec<[Vec<u8>; 2]>,
        copies: bool,
    },
    Rewrite(Rewrite),
    Unpack(Unpack),
    Math(Vec<Formula>),
    Aggregate(Aggregate),
}

/// A pipe that needs all of its input.
pub enum Aggregate {
    Groups(Grouping),
    Sort(Sort),
}

/// The partial result of an aggregate, which can be merged with others. A grouping uses `groups`, and a sort
/// uses `rows`.
#[derive(Default, Serialize, Deserialize)]
pub struct Partial<Keys = Dictionary> {
    groups: Groups<Keys>,
    pub rows: Vec<SortedRow>,
    tally: Tally,
}

impl Pipeline {
    pub fn pattern_bytes_max(&self) -> usize {
        let of_pipe = |pipe: &Pipe| match pipe {
            Pipe::Filter(query) => query.pattern_bytes_max(),
            Pipe::Extract(Extract { extraction, parts, .. }) => {
                extraction.condition.pattern_bytes_max() + parts.pattern_bytes_max()
            }
            Pipe::Rewrite(rewrite) => rewrite.pattern_bytes_max(),
            Pipe::Unpack(unpack) => unpack.extraction.condition.pattern_bytes_max(),
            Pipe::Aggregate(Aggregate::Groups(grouping)) => {
                grouping.functions.iter().map(|function| function.condition.pattern_bytes_max()).sum()
            }
            _ => 0,
        };
        self.pipes.iter().map(of_pipe).sum()
    }

    /// Runs the pipes that precede the first aggregate. Returns that aggregate, or `None` if there is none.
    pub fn run_row_pipes(&mut self, table: &mut Table) -> Result<Option<&mut Aggregate>, Error> {
        for pipe in &mut self.pipes {
            match pipe {
                Pipe::Aggregate(aggregate) => return Ok(Some(aggregate)),
                _ => pipe.run(table, &mut Vec::new())?,
            }
        }
        Ok(None)
    }

    /// Appends a partial result of the first aggregate.
    pub fn write(&self, partial: Partial, out: Vec<u8>) -> Result<Vec<u8>, Error> {
        match self.pipes.iter().find(|pipe| matches!(pipe, Pipe::Aggregate(_))) {
            Some(Pipe::Aggregate(aggregate)) => aggregate.write(partial, out),
            _ => Err(Error::Malformed),
        }
    }

    /// Merges consecutive partial results into one. With `finishes`, returns lines of tallies, rows and
    /// warnings.
    pub fn merge(&mut self, mut partials: &[u8], finishes: bool) -> Result<Vec<u8>, Error> {
        let first = self.pipes.iter().take_while(|pipe| !matches!(pipe, Pipe::Aggregate(_))).count();
        let (earlier, [Pipe::Aggregate(aggregate), later @ ..]) = self.pipes.split_at_mut(first) else {
            return Err(Error::Malformed);
        };
        let mut merged = Partial::default();
        while !partials.is_empty() {
            let partial: Partial<Texts>;
            (partial, partials) = postcard::take_from_bytes(partials).map_err(|_| Error::Malformed)?;
            if let Aggregate::Groups(Grouping { keys, functions, .. }) = aggregate {
                merged.groups.merge(partial.groups, keys.len(), functions)?;
            }
            merged.rows.extend(partial.rows);
            merged.tally.merge(partial.tally);
        }

        let (mut out, mut warnings) = (vec![0; 4], Vec::new());
        if !finishes {
            return aggregate.write(merged, out);
        }
        let mut table = Table::default();
        earlier.iter().for_each(|pipe| pipe.pass_units(&mut table.units));
        aggregate.finish(&mut merged, &mut table, &mut warnings)?;
        // Comparisons of records are checked by the caller, on a sample.
        let mut has_groups = matches!(aggregate, Aggregate::Groups(_));
        for pipe in later {
            if has_groups {
                warnings.extend(pipe.skipped_in(&table));
            }
            has_groups |= matches!(pipe, Pipe::Aggregate(Aggregate::Groups(_)));
            pipe.run(&mut table, &mut warnings)?;
        }
        write_rows(&table, BYTES_MAX, &mut out)?;
        merged.tally.write(&mut out);
        for warning in warnings {
            write_string(warning.as_bytes(), &mut out);
            out.push(b'\n');
        }
        Ok(out)
    }
}

fn is_small_enough(part: &impl Serialize) -> bool {
    postcard::serialized_size(part).is_ok_and(|bytes| bytes <= BYTES_MAX)
}

impl Pipe {
    fn run(&mut self, table: &mut Table, warnings: &mut Vec<String>) -> Result<(), Error> {
        match self {
            Self::Filter(query) => table.keep(&query.select(table, table.all())?),
            Self::Extract(extract) => extract.run(table)?,
            Self::Fields(names) => names::keep_fields(table, names)?,
            Self::Delete(names) => names::delete_fields(table, names)?,
            Self::Rename { pairs, copies } => {
                pairs.iter().try_for_each(|[from, to]| names::rename_fields(table, from, to, *copies))?
            }
            Self::Rewrite(rewrite) => rewrite.run(table)?,
            Self::Unpack(unpack) => unpack.run(table)?,
            Self::Math(formulas) => math::compute(table, formulas)?,
            Self::Aggregate(aggregate) => {
                let mut partial = Partial::default();
                aggregate.add(table, "", &mut partial)?;
                aggregate.finish(&mut partial, table, warnings)?;
            }
        }
        self.pass_units(&mut table.units);
        table.check_limits()
    }

    fn pass_units(&self, units: &mut Units) {
        match self {
            Self::Rename { pairs, .. } => pairs.iter().for_each(|[from, to]| units.rename([[&from[..], to]])),
            Self::Math(formulas) => units.rename(formulas.iter().map(|formula| [b"", &formula.name[..]])),
            Self::Extract(extract) => units.rename(extract.names.iter().map(|name| [b"", &name[..]])),
            _ => {}
        }
    }

    fn skipped_in(&mut self, table: &Table) -> Option<String> {
        match self {
            Self::Filter(query) => query.skipped_in(table),
            Self::Aggregate(Aggregate::Groups(grouping)) => {
                grouping.functions.iter_mut().find_map(|function| function.condition.skipped_in(table))
            }
            _ => None,
        }
    }
}

impl Aggregate {
    pub fn add(&mut self, table: &Table, partition: &str, partial: &mut Partial) -> Result<(), Error> {
        match self {
            Self::Groups(grouping) => {
                grouping.add(table, &mut partial.groups, &mut partial.tally.skipped)?;
                if !table.rows.is_empty() {
                    let counts = partial.tally.counts_of(partition.as_bytes());
                    table.rows.iter().for_each(|row| counts[row.time_source as usize] += row.weight());
                }
                if !grouping.is_overfull(&partial.groups) {
                    return Ok(());
                }
            }
            Self::Sort(sort) => partial.rows.extend(sort.collect(table)),
        }
        self.compact(partial)
    }

    fn compact(&self, partial: &mut Partial) -> Result<(), Error> {
        match self {
            Self::Groups(grouping) => grouping.compact(&mut partial.groups),
            Self::Sort(sort) => sort.compact(&mut partial.rows),
        }
    }

    fn write(&self, mut partial: Partial, mut out: Vec<u8>) -> Result<Vec<u8>, Error> {
        self.compact(&mut partial)?;
        postcard::to_extend(&partial, &mut out).map_err(|_| Error::Malformed)?;
        Ok(out)
    }

    /// Replaces the table's rows with the result.
    fn finish(
        &self,
        partial: &mut Partial,
        table: &mut Table,
        warnings: &mut Vec<String>,
    ) -> Result<(), Error> {
        self.compact(partial)?;
        let (mut units, work) = (std::mem::take(&mut table.units), table.fields.work.clone());
        *table = match self {
            Self::Groups(grouping) => {
                let seen = partial.tally.skipped.iter().zip(&grouping.functions);
                warnings.extend(seen.clone().filter_map(|(skipped, function)| skipped.warning(function)));
                units.rename(seen.map(|(skipped, function)| [function.unit_name(skipped), &function.name]));
                grouping.finish(std::mem::take(&mut partial.groups), warnings)?
            }
            Self::Sort(sort) => sort.finish(&partial.rows, &mut partial.tally),
        };
        work.add(RESULT_CELL_COST * table.fields.list.len());
        (table.units, table.fields.work) = (units, work);
        Ok(())
    }
}
