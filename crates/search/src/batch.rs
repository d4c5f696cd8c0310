//! The loop over a batch of frames, and its result. Numbers are little-endian.
//!
//! ```text
//! u32 0 | u32 matches | f64 earliest | f64 latest | of each match: f64 time | u32 nanoseconds | u32 position
//!       | per match and field: u32 start, u32 end of its text, which is empty if absent | texts
//! ```

use crate::frame::frames;
use crate::json::field_place;
use crate::program::Program;
use crate::record::Record;
use crate::time::{EventTime, TimeSpan};
use crate::{Batch, Error};

pub fn filter(program: &mut Program, batch: &Batch) -> Result<Vec<u8>, Error> {
    let (mut matches, mut values) = (Matches::default(), Values::new());
    let mut record = Record::new(batch.frames);
    program.query.start_batch();
    for frame in frames(batch.frames, batch.ends) {
        let frame = frame?;
        if frame.is_hidden() {
            continue;
        }
        record.reset(frame.value);
        let read_time = |record: &mut Record| record.time().unwrap_or(EventTime::from_ms(frame.written_ms));
        let is_outside = |time: EventTime| !batch.window.contains(&(time.ms as f64));
        let known = batch.wants_span.then(|| read_time(&mut record));
        if let Some(time) = known {
            matches.span.include(time);
        }
        if known.is_some_and(is_outside) || !program.query.matches(&mut record)? {
            continue;
        }
        let time = known.unwrap_or_else(|| read_time(&mut record));
        if is_outside(time) {
            continue;
        }
        matches.push(frame.position, time);
        for field in &program.fields {
            let place = field_place(record.line(), field);
            match place.as_ref().and_then(|place| record.corrected(field, place.start)) {
                Some(line) => values.push(&line[field_place(&line, field).unwrap_or_default()]),
                None => values.push(&record.line()[place.unwrap_or_default()]),
            }
        }
    }
    Ok(matches.encode(&[&values.spans, &values.texts]))
}

#[derive(Default)]
pub struct Matches {
    pub span: TimeSpan,
    times: Vec<u8>,
    nanos: Vec<u8>,
    positions: Vec<u8>,
}

impl Matches {
    pub fn push(&mut self, position: usize, time: EventTime) {
        self.times.extend((time.ms as f64).to_le_bytes());
        self.nanos.extend(time.nanos.to_le_bytes());
        self.positions.extend((position as u32).to_le_bytes());
    }

    pub fn encode(&self, rest: &[&[u8]]) -> Vec<u8> {
        let count = (self.positions.len() as u32 / 4).to_le_bytes();
        [&[&[0; 4][..], &count, &self.span.encode(), &self.times, &self.nanos, &self.positions], rest]
            .concat()
            .concat()
    }
}

/// The values of the requested fields. A repeated value usually shares one text, which the caller decodes
/// once.
pub struct Values {
    pub spans: Vec<u8>,
    pub texts: Vec<u8>,
    /// The span in `texts` of the most recent value with each 8-bit hash, used to detect repeated values.
    recent: [(u32, u32); 256],
}

impl Values {
    pub fn new() -> Self {
        Self { spans: Vec::new(), texts: Vec::new(), recent: [(0, 0); 256] }
    }

    pub fn push(&mut self, text: &[u8]) {
        // Values such as host names differ at their end.
        let hash =
            text.iter().rev().take(8).fold(0u8, |hash, &byte| hash.wrapping_mul(31).wrapping_add(byte));
        let (start, end) = &mut self.recent[usize::from(hash)];
        if self.texts[*start as usize..*end as usize] != *text {
            *start = self.texts.len() as u32;
            self.texts.extend_from_slice(text);
            *end = self.texts.len() as u32;
        }
        self.spans.extend(start.to_le_bytes());
        self.spans.extend(end.to_le_bytes());
    }
}
