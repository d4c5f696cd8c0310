//! The tokens of a block's filter: runs of at least three ASCII letters and digits, in any case.
//!
//! Every other byte separates them, so a match of a phrase always contains the phrase's inner tokens whole.

use wide::bytemuck::cast;
use wide::u8x16;

use crate::needle::{LANES, load};

/// Positions examined at once. The last two of a window's 64 bits only look ahead.
const STEP: usize = 62;

/// Calls `visit` with the start, the end and the hash of each token in `text`.
#[inline(always)]
pub fn for_each_token(text: &[u8], mut visit: impl FnMut(usize, usize, u32)) {
    let mut before = 0;
    for at in (0..text.len()).step_by(STEP) {
        let lanes = |i: usize| u64::from(alphanumerics(load(text, at + i * LANES))) << (i * LANES);
        let inside = lanes(0) | lanes(1) | lanes(2) | lanes(3);
        let mut starts = inside & inside >> 1 & inside >> 2 & !(inside << 1 | before) & ((1 << STEP) - 1);
        before = inside >> (STEP - 1) & 1;
        while starts != 0 {
            let start = at + starts.trailing_zeros() as usize;
            starts &= starts - 1;
            let (end, hash) = read_token(text, start);
            if !is_left_out(&text[start..end]) {
                visit(start, end, hash);
            }
        }
    }
}

/// Whether a token is omitted from the filter. Short numbers, the middle parts of UUIDs and times in
/// milliseconds would take up most of a filter, and rarely let a search skip a block.
#[inline(always)]
fn is_left_out(token: &[u8]) -> bool {
    match token.len() {
        ..=4 => token.iter().all(u8::is_ascii_hexdigit) && token.iter().any(u8::is_ascii_digit),
        13 => token[0] == b'1' && token.iter().all(u8::is_ascii_digit),
        _ => false,
    }
}

/// Returns a bit mask of the ASCII letters and digits in the chunk.
#[inline(always)]
fn alphanumerics(chunk: u8x16) -> u32 {
    let within = |bytes: u8x16, first: u8, last: u8| {
        bytes.max(u8x16::splat(first)).min(u8x16::splat(last)).simd_eq(bytes)
    };
    (within(chunk | u8x16::splat(0x20), b'a', b'z') | within(chunk, b'0', b'9')).to_bitmask()
}

/// The end and the hash of the token at `start`. Stored filters depend on the hash.
#[inline(always)]
fn read_token(text: &[u8], start: usize) -> (usize, u32) {
    static KEPT: [[u8; LANES]; 2] = [[0xff; LANES], [0; LANES]];
    let (mut at, mut hash) = (start, 0u64);
    loop {
        let chunk = load(text, at);
        let length = alphanumerics(chunk).trailing_ones() as usize;
        let [low, high]: [u64; 2] =
            cast((chunk | u8x16::splat(0x20)) & load(KEPT.as_flattened(), LANES - length));
        hash = (hash ^ u64::from_le(low)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        hash = (hash.rotate_left(29) ^ u64::from_le(high)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        at += length;
        if length < LANES {
            return (at, (hash >> 32) as u32);
        }
    }
}

/// The tokens that a record must contain to match a query, in prefix order:
///
/// ```text
/// condition = ALL or ANY, count, conditions | TOKEN, hash
/// ```
#[derive(Default)]
pub struct Required(pub Vec<u32>);

impl Required {
    pub fn all(&mut self, conditions: usize) {
        self.0.extend([0, conditions as u32]);
    }

    pub fn any(&mut self, conditions: usize) {
        self.0.extend([1, conditions as u32]);
    }

    /// Requires the tokens of `text`. A token at the start or end of the text is omitted unless that edge is
    /// marked as whole, because the token may continue in the record.
    pub fn text(&mut self, text: &[u8], is_whole_start: bool, is_whole_end: bool) {
        let mut hashes = Vec::new();
        for_each_token(text, |start, end, hash| {
            if (start > 0 || is_whole_start) && (end < text.len() || is_whole_end) {
                hashes.push(hash);
            }
        });
        self.all(hashes.len());
        self.0.extend(hashes.into_iter().flat_map(|hash| [2, hash]));
    }
}
