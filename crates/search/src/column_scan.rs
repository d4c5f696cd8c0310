//! Runs a query on column blocks. It decides by class where it can, and else by row. The rows that their
//! columns do not decide, and those that the query returns, are rebuilt for the caller to match as frames.
//!
//! The caller supplies only the heads at first, and learns which streams each block needs. Numbers are
//! little-endian `u32`, a list starts with its count, and bytes start with their length.
//!
//! ```text
//! input   = for each block: u64 serial number (see stream_cache.rs), head,
//!           list of (first place, end) of its wanted rows, list of (offset, bytes of its body)
//! result  = sections (see lib.rs): outcomes | frames | their ends | partial result
//! outcome = list of (offset, end) in its body, which is empty if the block is done
//! ```
//!
//! There are outcomes for as many blocks as fit in a slice of time, and for at least one.

mod aggregate;
mod extents;
mod probe;
mod select;
mod sums;
mod view;
mod words;

use std::ops::RangeInclusive;

use crate::columns::block::{Block, Grain};
use crate::columns::rebuild::rebuild;
use crate::columns::stream::{Body, parse, split_head};
use crate::columns::{Fault, Result};
use crate::program::Program;
use crate::query::Query;
use crate::reader::Reader;
use crate::texts::Texts;
use crate::{Error, le_bytes, sections};
use aggregate::Aggregator;
use extents::wanted_extents;
use select::{Selection, Verdict};
use view::View;

/// The number of decoded bytes after which a call starts no further block. Decoding this much takes a few
/// milliseconds.
const SLICE_BYTES: usize = 4 << 20;
/// The work on one cell of a table, as decoded bytes.
const CELL_COST: usize = 32;
const REBUILT_BYTES_MAX: usize = 256 << 10;

pub struct ColumnScan<'a> {
    pub partition: &'a str,
    pub zone: &'a [f64],
    pub blocks: &'a [u8],
    pub window: RangeInclusive<f64>,
    /// The size of a page of records, or 0 for an aggregate.
    pub limit: usize,
    pub is_oldest_first: bool,
}

impl<'a> ColumnScan<'a> {
    /// Builds a request from `numbers`, which holds the start and end of the window, `limit`, and then the time zone.
    /// A negative `limit` asks for the oldest records.
    pub fn new(partition: &'a str, blocks: &'a [u8], numbers: &'a [f64]) -> Self {
        let (&[from_ms, to_ms, limit], zone) = numbers.split_first_chunk().unwrap_or((&[0.0; 3], &[]));
        Self {
            partition,
            zone,
            blocks,
            window: from_ms..=to_ms,
            limit: limit.abs() as usize,
            is_oldest_first: limit < 0.0,
        }
    }
}

enum Goal<'a> {
    /// Return a page of matching records. `has_filters` is set if pipes may still reject a selected row.
    Hits {
        has_filters: bool,
    },
    Aggregate(Box<Aggregator<'a>>),
}

pub fn scan(Program { query, pipeline, format }: &mut Program, request: &ColumnScan) -> Result<Vec<u8>> {
    if format.is_some() {
        return Err(Error::Malformed.into());
    }
    let mut names = query.fields();
    let mut goal = if request.limit > 0 {
        Goal::Hits { has_filters: pipeline.has_filters() }
    } else {
        let aggregator = Aggregator::new(pipeline, request.partition);
        names.extend_from_slice(&aggregator.inputs.fields);
        Goal::Aggregate(Box::new(aggregator))
    };
    let (mut input, mut outcomes, mut frames, mut work) =
        (Reader::new(request.blocks), Vec::new(), Texts::default(), 0);
    // A full page narrows the window for the remaining blocks.
    let rebuilt_max = if request.limit > 0 { request.limit } else { usize::MAX };
    while !input.is_empty()
        && work < SLICE_BYTES
        && frames.bytes.len() < REBUILT_BYTES_MAX
        && frames.len() < rebuilt_max
    {
        let serial = u64::from(input.number()?) | u64::from(input.number()?) << 32;
        let (head, _) = split_head(input.slice()?)?;
        let places = input.list(|input| Ok(input.number()? as usize..input.number()? as usize))?;
        let block = Block::open(
            parse(&head)?,
            Body::new(input.list(|input| Ok((input.number()?, input.slice()?)))?).cached_as(serial),
        )?;
        let view = View::new(&block, request, places)?;
        let wanted = match goal.add(&view, query, &mut frames) {
            Err(Fault::Missing(offset)) => wanted_extents(&view, &names, offset),
            outcome => outcome.map(|()| Vec::new())?,
        };
        outcomes.push(wanted.len() as u32);
        outcomes.extend(wanted.into_iter().flat_map(|extent| [extent.start, extent.end]));
        work += head.len() + block.body.decoded_bytes.get();
    }
    let result = match goal {
        Goal::Hits { .. } => Vec::new(),
        Goal::Aggregate(aggregator) => aggregator.finish()?,
    };
    Ok(sections(&[&le_bytes(&outcomes), &frames.bytes, &le_bytes(&frames.ends), &result]))
}

impl Goal<'_> {
    /// Runs the query on one block and adds the selected rows to the result, or to `frames` if they must be
    /// rebuilt. Adds nothing if a stream is missing.
    fn add(&mut self, view: &View, query: &mut Query, frames: &mut Texts) -> Result<()> {
        let mut selection = view.select(query)?;
        match self {
            _ if selection.is_empty() => Ok(()),
            Self::Aggregate(aggregator) => aggregator.add(view, selection, frames),
            Self::Hits { has_filters } => {
                if !*has_filters {
                    keep_first(view, &mut selection)?;
                }
                selection.doubt_all();
                rebuild_undecided(view, &selection, frames)
            }
        }
    }
}

fn rebuild_undecided(view: &View, selection: &Selection, frames: &mut Texts) -> Result<()> {
    if !selection.has(Verdict::Maybe) {
        return Ok(());
    }
    // This requests the whole block at once, rather than first the columns of the query.
    view.block.headers()?;
    let mut rows = selection.clone();
    rows.refine(view.block, Grain::Row)?;
    rebuild(view.block, &rows.items(Verdict::Maybe), frames)
}

/// Deselects the matching rows that follow the first `limit` matches in the result. Matches at the very edge of
/// the window do not count towards the limit, because they may be on the previous page.
fn keep_first(view: &View, selection: &mut Selection) -> Result<()> {
    selection.refine(view.block, Grain::Row)?;
    let (times, ColumnScan { limit, window, is_oldest_first, .. }) = (view.times.of_rows()?, view.request);
    // The higher a row's rank, the earlier it comes.
    let (sign, edge) = if *is_oldest_first { (-1, -*window.start()) } else { (1, *window.end()) };
    let rank = |&row: &u32| sign * times[row as usize];
    let matches = selection.items(Verdict::Yes);
    let mut certain = Vec::from_iter(matches.iter().map(rank).filter(|&own| (own as f64) < edge));
    let Some(excess) = certain.len().checked_sub(*limit) else { return Ok(()) };
    let lowest = *certain.select_nth_unstable(excess).1;
    for &row in matches.iter().filter(|row| rank(row) < lowest) {
        selection.verdicts[row as usize] = Verdict::No;
    }
    Ok(())
}

impl From<Fault> for Error {
    fn from(fault: Fault) -> Self {
        if let Fault::Query(error) = fault { error } else { Self::CorruptBlock }
    }
}
