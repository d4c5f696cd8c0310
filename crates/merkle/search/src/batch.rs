//! The loop over a batch of frames, and its result. Numbers are little-endian.
//!
//! ```text
//! u32 0 | u32 matches | f64 earliest | f64 latest | of each match: f64 time | u32 nanoseconds | u32 position
//!       | per match and field: u32 start, u32 end of its text, which is empty if absent | texts
//! ```

use std::ops::RangeInclusive;

use crate::Error;
use crate::json::field_text;
use crate::program::Program;
use crate::record::Record;
use crate::time::EventTime;

/// The frame layout of packages/core/src/record.ts.
const TIME_AT: usize = 18;
const HEADER_BYTES: usize = 26;
const PUT_KEY: u8 = 1;
const TOMBSTONE: u8 = PUT_KEY | 2;
const APPEND_KEY: u8 = 4;
const APPEND_KEY_BYTES: usize = 17;

pub fn filter(
    program: &mut Program,
    frames: &[u8],
    ends: &[u32],
    window: RangeInclusive<f64>,
    wants_span: bool,
) -> Result<Vec<u8>, Error> {
    let (mut times, mut nanos, mut positions, mut values) =
        (Vec::new(), Vec::new(), Vec::new(), Values::new());
    let (mut earliest, mut latest) = (f64::INFINITY, f64::NEG_INFINITY);
    let mut record = Record::new(frames);
    program.query.start_batch();
    let mut start = 0;
    for (position, &end) in ends.iter().enumerate() {
        let end = end as usize;
        let frame = frames.get(start..end).ok_or(Error::Malformed)?;
        start = end;
        let (arrival_ms, value) = split(frame).ok_or(Error::Malformed)?;
        if frame[1] == TOMBSTONE {
            continue;
        }
        record.reset(end - value.len()..end);
        let read_time = |record: &mut Record| record.time().unwrap_or(EventTime::from_ms(arrival_ms));
        let is_outside = |time: EventTime| !window.contains(&(time.ms as f64));
        let known = wants_span.then(|| read_time(&mut record));
        if let Some(time) = known {
            earliest = earliest.min(time.ms as f64);
            latest = latest.max(time.ceiling_ms() as f64);
        }
        if known.is_some_and(is_outside) || !program.query.matches(&mut record)? {
            continue;
        }
        let time = known.unwrap_or_else(|| read_time(&mut record));
        if is_outside(time) {
            continue;
        }
        times.extend((time.ms as f64).to_le_bytes());
        nanos.extend(time.nanos.to_le_bytes());
        positions.extend((position as u32).to_le_bytes());
        for field in &program.fields {
            values.push(field_text(record.line(), field).unwrap_or_default());
        }
    }
    let count = (positions.len() as u32 / 4).to_le_bytes();
    let (earliest, latest) = (earliest.to_le_bytes(), latest.to_le_bytes());
    Ok([&[0; 4][..], &count, &earliest, &latest, &times, &nanos, &positions, &values.spans, &values.texts]
        .concat())
}

/// The arrival time and the value of a frame.
pub fn split(frame: &[u8]) -> Option<(i64, &[u8])> {
    let (header, rest) = frame.split_at_checked(HEADER_BYTES)?;
    let key_bytes = match header[1] {
        0 => 0,
        APPEND_KEY => APPEND_KEY_BYTES,
        PUT_KEY | TOMBSTONE => 2 + usize::from(u16::from_be_bytes(*rest.first_chunk()?)),
        _ => return None,
    };
    Some((i64::from_be_bytes(*header[TIME_AT..].first_chunk()?), rest.get(key_bytes..)?))
}

/// The values of the requested fields. A repeated value usually shares one text, which the caller decodes once.
struct Values {
    spans: Vec<u8>,
    texts: Vec<u8>,
    /// The last span of each hash.
    recent: [(u32, u32); 256],
}

impl Values {
    fn new() -> Self {
        Self { spans: Vec::new(), texts: Vec::new(), recent: [(0, 0); 256] }
    }

    fn push(&mut self, text: &[u8]) {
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
