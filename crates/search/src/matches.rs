//! The matches in a batch of frames. Numbers are little-endian.
//!
//! ```text
//! u32 0 | u32 matches | f64 earliest | f64 latest | of each match: f64 time | u32 nanoseconds | u32 position | rows
//! ```

use crate::time::{EventTime, TimeSpan};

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

    pub fn encode(&self, rows: &[u8]) -> Vec<u8> {
        let count = (self.positions.len() as u32 / 4).to_le_bytes();
        [&[0; 4][..], &count, &self.span.encode(), &self.times, &self.nanos, &self.positions, rows].concat()
    }
}
