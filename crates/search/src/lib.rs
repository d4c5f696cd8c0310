//! The matcher of Mendlog: filters a batch of record frames by a query.
//!
//! ```text
//! value --unwrap a JSON string--> line --decode JSON escapes--> text: words, phrases, regular expressions
//!                                   '---- detect the format --> the row: fields, time and level
//! ```
//!
//! Most records are rejected on their stored bytes, before any of these steps. The contract is the `Matcher`
//! of `packages/core`; `packages/merkle/test` compares this crate with an oracle in TypeScript.

#![forbid(unsafe_code)]

mod address;
mod bound;
mod column_scan;
mod columns;
mod decimal;
mod disguises;
mod escapes;
mod field_name;
mod fields;
mod format;
mod frame;
mod json;
mod matches;
mod needle;
mod number;
mod occurrences;
mod octal;
mod pattern;
mod phrase;
mod pipe;
mod program;
mod quantity;
mod query;
mod readable;
mod reader;
mod record;
mod repeats;
mod scan;
mod summary;
mod table;
mod term;
mod texts;
mod time;
mod time_source;
mod tokens;
mod unicode;
mod value_set;
mod version;
mod work;
mod zone;

use std::cell::RefCell;
use std::ops::{Range, RangeInclusive};

pub use column_scan::ColumnScan;
pub use columns::stream_cache::forget_streams;
use program::Program;
pub use texts::seed_hashes;
use tokens::Required;

/// Maximum number of compiled programs cached per thread. The cache spares callers a handle that they would
/// have to free.
const PROGRAMS_MAX: usize = 8;
/// Memory limit for the regular expressions of all cached programs except the most recently used.
const PATTERN_BYTES_MAX: usize = 64 << 20;

thread_local! {
    /// Cache of compiled programs, keyed by their encoded bytes. The most recently used is last.
    static PROGRAMS: RefCell<Vec<(Vec<u8>, Program)>> = const { RefCell::new(Vec::new()) };
}

enum Error {
    /// The program or the frames are not in their format: a bug of the caller.
    Malformed,
    /// A regular expression is refused. The offset is in the query, in UTF-16 code units.
    Query {
        offset: u32,
        problem: &'static str,
    },
    /// An aggregate or a result exceeds a limit.
    TooLarge(&'static str),
    CorruptBlock,
}

/// Consecutive frames of a partition.
pub struct Batch<'a> {
    pub partition: &'a str,
    /// The time zone assumed for timestamps that specify none (see zone.rs).
    pub zone: &'a [f64],
    pub frames: &'a [u8],
    /// The offset at which each frame ends.
    pub ends: &'a [u32],
    /// The range of event times to search, in milliseconds since 1970. Records outside it do not match.
    pub window: RangeInclusive<f64>,
    /// Requests the earliest and latest event time of all records.
    pub wants_span: bool,
}

/// Runs `program` (see program.rs) over a batch.
///
/// The result starts with a little-endian `u32`: 0 before the matches (see matches.rs), 1 before the `u32`
/// offset and the text of an error in the query, 2 for malformed input, 3 before the text of an exceeded
/// limit, or 4 for a corrupt block.
pub fn search(program: &[u8], batch: &Batch) -> Vec<u8> {
    encode(with_program(program, |program| scan::scan(program, batch)))
}

/// Merges the partial results of `program` (see pipe.rs), after a status as in [`search`].
pub fn merge_partials(program: &[u8], partials: &[u8], finishes: bool) -> Vec<u8> {
    encode(with_program(program, |program| program.pipeline.merge(partials, finishes)))
}

/// The tokens that every match of `program` contains (see tokens.rs), after a status as in [`search`].
pub fn required_tokens(program: &[u8]) -> Vec<u8> {
    encode(with_program(program, |program| {
        let mut required = Required::default();
        program.query.require(program.adds_fields(), &mut required);
        Ok([vec![0; 4], le_bytes(&required.0)].concat())
    }))
}

/// The tokens and event times of consecutive frames, and their column block (see summary.rs).
pub fn summarize(frames: &[u8], ends: &[u32], wants_columns: bool) -> Vec<u8> {
    encode(summary::summarize(frames, ends, wants_columns))
}

/// Rebuilds the frames of the rows `places` of a column block. The result has two sections (see `sections`):
/// the frames, and the offset at which each ends.
pub fn decode_columns(block: &[u8], places: Range<u32>) -> Vec<u8> {
    let frames = columns::rebuild::decode(block, places).map_err(Error::from);
    encode(frames.map(|frames| sections(&[&frames.bytes, &le_bytes(&frames.ends)])))
}

/// Runs `program` on column blocks (see column_scan.rs).
pub fn scan_columns(program: &[u8], request: &ColumnScan) -> Vec<u8> {
    encode(with_program(program, |program| Ok(column_scan::scan(program, request)?)))
}

/// Encodes a successful result that has several parts. Each part is preceded by the status 0 and its length,
/// both as `u32`, and starts at a multiple of 8 bytes.
fn sections(parts: &[&[u8]]) -> Vec<u8> {
    let mut out = Vec::with_capacity(parts.iter().map(|part| part.len() + 16).sum());
    for part in parts {
        out.resize(out.len().next_multiple_of(8) + 4, 0);
        out.extend((part.len() as u32).to_le_bytes());
        out.extend_from_slice(part);
    }
    out
}

fn le_bytes(numbers: &[u32]) -> Vec<u8> {
    numbers.iter().flat_map(|number| number.to_le_bytes()).collect()
}

type Outcome = Result<Vec<u8>, Error>;

fn with_program(program: &[u8], run: impl FnOnce(&mut Program) -> Outcome) -> Outcome {
    PROGRAMS.with_borrow_mut(|programs| {
        let mut entry = match programs.iter().position(|(bytes, _)| bytes == program) {
            Some(index) => programs.remove(index),
            None => (program.to_vec(), Program::decode(program)?),
        };
        let outcome = run(&mut entry.1);
        while programs.len() == PROGRAMS_MAX
            || programs.iter().map(|(_, kept)| kept.pattern_bytes_max()).sum::<usize>() > PATTERN_BYTES_MAX
        {
            programs.remove(0);
        }
        programs.push(entry);
        outcome
    })
}

fn encode(outcome: Outcome) -> Vec<u8> {
    outcome.unwrap_or_else(|error| match error {
        Error::Query { offset, problem } => {
            [&1u32.to_le_bytes(), &offset.to_le_bytes(), problem.as_bytes()].concat()
        }
        Error::TooLarge(problem) => [&3u32.to_le_bytes(), problem.as_bytes()].concat(),
        Error::CorruptBlock => 4u32.to_le_bytes().to_vec(),
        Error::Malformed => 2u32.to_le_bytes().to_vec(),
    })
}
