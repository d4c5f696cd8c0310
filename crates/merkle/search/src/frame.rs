//! The frame layout of packages/core/src/record.ts.

use std::ops::Range;

use crate::Error;

const COUNTER_AT: usize = 2;
const ORIGIN_AT: usize = 10;
const TIME_AT: usize = 18;
const HEADER_BYTES: usize = 26;
const PUT_KEY: u8 = 1;
const TOMBSTONE: u8 = PUT_KEY | 2;
const APPEND_KEY: u8 = 4;
const APPEND_KEY_BYTES: usize = 17;

pub struct Frame<'a> {
    /// Its index in the batch.
    pub position: usize,
    pub written_ms: i64,
    /// Where its value is in the batch.
    pub value: Range<usize>,
    header: &'a [u8; HEADER_BYTES],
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
            APPEND_KEY => APPEND_KEY_BYTES,
            PUT_KEY | TOMBSTONE => 2 + usize::from(u16::from_be_bytes(*rest.first_chunk()?)),
            _ => return None,
        };
        let value = range.end - rest.len().checked_sub(key_bytes)?..range.end;
        Some(Self { position, written_ms: word_at(header, TIME_AT) as i64, value, header })
    }

    pub fn is_tombstone(&self) -> bool {
        self.header[1] == TOMBSTONE
    }

    pub fn counter(&self) -> u64 {
        word_at(self.header, COUNTER_AT)
    }

    /// As `formatVersion` in packages/core/src/version.ts does.
    pub fn write_version(&self, out: &mut Vec<u8>) {
        let origin = word_at(self.header, ORIGIN_AT);
        out.extend(self.counter().to_string().bytes().chain([b'-']));
        out.extend(
            (0..13)
                .rev()
                .map(|digit| b"0123456789abcdefghjkmnpqrstvwxyz"[(origin >> (5 * digit)) as usize % 32]),
        );
    }
}

#[inline(always)]
fn word_at(header: &[u8; HEADER_BYTES], at: usize) -> u64 {
    u64::from_be_bytes(header[at..].first_chunk().copied().unwrap_or_default())
}
