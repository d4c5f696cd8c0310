//! The frame layout of packages/core/src/record/record.ts.

use std::ops::Range;

use crate::Error;

const COUNTER_AT: usize = 2;
const ORIGIN_AT: usize = 10;
const TIME_AT: usize = 18;
const HEADER_BYTES: usize = 26;
const PUT_KEY: u8 = 1;
const TOMBSTONE: u8 = PUT_KEY | 2;
const APPEND_KEY: u8 = 4;
const ERASER: u8 = APPEND_KEY | 8;
const APPEND_KEY_BYTES: usize = 17;

/// The number of `u64` words that represent a frame header. In order: the format, flags and attempt (in one
/// word), the counter, the origin, the time, and the two halves of an append key.
pub const HEADER_WORDS: usize = 6;
pub const TIME_WORD: usize = 3;

pub struct Frame<'a> {
    /// The frame's index in the batch.
    pub position: usize,
    pub written_ms: i64,
    /// The byte range of the record's value in the batch.
    pub value: Range<usize>,
    header: &'a [u8; HEADER_BYTES],
    key_bytes: usize,
}

pub fn frames<'a>(batch: &'a [u8], ends: &[u32]) -> impl Iterator<Item = Result<Frame<'a>, Error>> {
    let mut start = 0;
    ends.iter().enumerate().map(move |(position, &end)| {
        let end = end as usize;
        Frame::read(batch, std::mem::replace(&mut start, end)..end, position).ok_or(Error::Malformed)
    })
}

impl<'a> Frame<'a> {
    #[inline(always)]
    fn read(batch: &'a [u8], range: Range<usize>, position: usize) -> Option<Self> {
        let (header, rest) = batch.get(range.clone())?.split_first_chunk()?;
        let key_bytes = match header[1] {
            0 => 0,
            APPEND_KEY | ERASER => APPEND_KEY_BYTES,
            PUT_KEY | TOMBSTONE => 2 + usize::from(u16::from_be_bytes(*rest.first_chunk()?)),
            _ => return None,
        };
        let value = range.end - rest.len().checked_sub(key_bytes)?..range.end;
        Some(Self { position, written_ms: word_at(header, TIME_AT) as i64, value, header, key_bytes })
    }

    /// Whether the frame is a tombstone or an eraser, which no query returns.
    pub fn is_hidden(&self) -> bool {
        matches!(self.header[1], TOMBSTONE | ERASER)
    }

    /// Whether the frame is an append, with or without a key. Other frames are not split into columns.
    pub fn is_append(&self) -> bool {
        matches!(self.header[1], 0 | APPEND_KEY)
    }

    /// Returns the header as words (see `HEADER_WORDS`), and the byte range of the rest of the frame in the
    /// batch. The rest is the value, preceded by the key for a put, tombstone or eraser.
    pub fn split_header(&self, batch: &[u8]) -> ([u64; HEADER_WORDS], Range<usize>) {
        let (header, key_at) = (self.header, self.value.start - self.key_bytes);
        let (key, start) = if header[1] == APPEND_KEY {
            (&batch[key_at..], self.value.start)
        } else {
            (&[0; APPEND_KEY_BYTES][..], key_at)
        };
        let kind = u32::from_le_bytes([header[0], header[1], key[0], 0]).into();
        let [counter, origin, time] = [COUNTER_AT, ORIGIN_AT, TIME_AT].map(|at| word_at(header, at));
        ([kind, counter, origin, time, word_at(key, 1), word_at(key, 9)], start..self.value.end)
    }

    pub fn counter(&self) -> u64 {
        word_at(self.header, COUNTER_AT)
    }

    /// Appends the record's version as text, in the format of `formatVersion` in
    /// packages/core/src/record/version.ts.
    pub fn write_version(&self, out: &mut Vec<u8>) {
        crate::version::write_version(self.counter(), word_at(self.header, ORIGIN_AT), out);
    }
}

#[inline(always)]
pub fn write_header([kind, counter, origin, time, key @ ..]: [u64; HEADER_WORDS], out: &mut Vec<u8>) {
    let [format, flags, attempt, ..] = kind.to_le_bytes();
    out.extend_from_slice(&[format, flags]);
    out.extend_from_slice([counter, origin, time].map(u64::to_be_bytes).as_flattened());
    if flags == APPEND_KEY {
        out.push(attempt);
        out.extend_from_slice(key.map(u64::to_be_bytes).as_flattened());
    }
}

#[inline(always)]
fn word_at(header: &[u8], at: usize) -> u64 {
    u64::from_be_bytes(header[at..].first_chunk().copied().unwrap_or_default())
}
