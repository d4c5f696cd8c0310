//! The matcher of Mendlog: filters a batch of record frames by a query.
//!
//! ```text
//! value --unwrap a JSON string--> line --decode JSON escapes--> text: words, phrases, regular expressions
//!                                   |---- read as JSON -------> the fields and time of `search`
//!                                   '---- detect the format --> the row of `query`, for its pipes
//! ```
//!
//! Most records are rejected on their stored bytes, before any of these steps. The contract is the `Matcher`
//! of `packages/core`; `packages/merkle/test` compares this crate with an oracle in TypeScript.

#![forbid(unsafe_code)]

mod batch;
mod bound;
mod decimal;
mod escapes;
mod fields;
mod format;
mod frame;
mod json;
mod needle;
mod number;
mod occurrences;
mod pattern;
mod phrase;
mod pipe;
mod program;
mod quantity;
mod readable;
mod record;
mod scan;
mod summary;
mod table;
mod term;
mod time;
mod tokens;
mod unicode;
mod zone;

use std::cell::RefCell;
use std::ops::RangeInclusive;

use program::Program;
use tokens::Required;

/// Compiled programs kept per thread, so that callers hold no handle that they would have to free.
const PROGRAMS_MAX: usize = 8;
/// What the regular expressions of all but the latest may take.
const PATTERN_BYTES_MAX: usize = 64 << 20;

thread_local! {
    /// The most recently used is last.
    static PROGRAMS: RefCell<Vec<(Vec<u8>, Program)>> = const { RefCell::new(Vec::new()) };
}

enum Error {
    /// The program or the frames are not in their format: a bug of the caller.
    Malformed,
    /// A regular expression is refused. The offset is in the query, in UTF-16 code units.
    Query { offset: u32, problem: &'static str },
    /// An aggregate or a result exceeds a limit.
    TooLarge(&'static str),
}

/// Consecutive frames of a partition.
pub struct Batch<'a> {
    pub partition: &'a str,
    /// The zone of the times that state none (see zone.rs).
    pub zone: &'a [f64],
    pub frames: &'a [u8],
    /// The offset at which each frame ends.
    pub ends: &'a [u32],
    /// Only records with an event time in it match.
    pub window: RangeInclusive<f64>,
    /// Requests the earliest and latest event time of all records.
    pub wants_span: bool,
}

/// Runs `program` (see program.rs) over a batch.
///
/// The result starts with a little-endian `u32`: 0 before the matches (see batch.rs), 1 before the `u32`
/// offset and the text of an error in the query, 2 for malformed input, or 3 before the text of an exceeded limit.
pub fn search(program: &[u8], batch: &Batch) -> Vec<u8> {
    encode(with_program(program, |program| match &mut program.pipeline {
        Some(pipeline) => scan::scan(&mut program.query, pipeline, batch),
        None => batch::filter(program, batch),
    }))
}

/// Merges the partial results of `program` (see pipe.rs), after a status as in [`search`].
pub fn merge_partials(program: &[u8], partials: &[u8], finishes: bool) -> Vec<u8> {
    encode(with_program(program, |program| {
        program.pipeline.as_mut().ok_or(Error::Malformed)?.merge(partials, finishes)
    }))
}

/// The tokens that every match of `program` contains (see tokens.rs), after a status as in [`search`].
pub fn required_tokens(program: &[u8]) -> Vec<u8> {
    encode(with_program(program, |program| {
        let mut required = Required::default();
        program.query.require(&mut required, program.pipeline.is_some());
        Ok([0].iter().chain(&required.0).flat_map(|number| number.to_le_bytes()).collect())
    }))
}

/// The tokens and event times of consecutive frames (see summary.rs). The result does not depend on `seed`.
pub fn summarize(frames: &[u8], ends: &[u32], finds_rare: bool, seed: u32) -> Vec<u8> {
    encode(summary::summarize(frames, ends, finds_rare, seed))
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
        Error::Malformed => 2u32.to_le_bytes().to_vec(),
    })
}
