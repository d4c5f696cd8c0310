//! The matcher of Mendlog: filters a batch of record frames by a query.
//!
//! ```text
//! value --unwrap a JSON string--> line --decode JSON escapes--> text: words, phrases, regular expressions
//!                                   '---- read as JSON -------> fields and the event time
//! ```
//!
//! Most records are rejected on their stored bytes, before any of these steps. The contract is the `Matcher`
//! of `packages/core`; `packages/merkle/test` compares this crate with an oracle in TypeScript.

#![forbid(unsafe_code)]

mod batch;
mod escapes;
mod json;
mod needle;
mod number;
mod occurrences;
mod pattern;
mod phrase;
mod program;
mod readable;
mod record;
mod summary;
mod term;
mod time;
mod tokens;
mod unicode;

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
}

/// Runs `program` (see program.rs) over consecutive frames, which end at the offsets in `ends`. Only records with
/// an event time in `window` match.
///
/// The result starts with a little-endian `u32`: 0 before the matches (see batch.rs), 1 before the `u32`
/// offset and the text of an error in the query, or 2 for malformed input.
pub fn search(
    program: &[u8],
    frames: &[u8],
    ends: &[u32],
    window: RangeInclusive<f64>,
    wants_span: bool,
) -> Vec<u8> {
    encode(with_program(program, |program| batch::filter(program, frames, ends, window, wants_span)))
}

/// The tokens that every match of `program` contains (see tokens.rs), after a status as in [`search`].
pub fn required_tokens(program: &[u8]) -> Vec<u8> {
    encode(with_program(program, |program| {
        let mut required = Required::default();
        program.query.require(&mut required);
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
            || programs.iter().map(|(_, kept)| kept.query.pattern_bytes_max()).sum::<usize>()
                > PATTERN_BYTES_MAX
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
        Error::Malformed => 2u32.to_le_bytes().to_vec(),
    })
}
