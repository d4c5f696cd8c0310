//! Keyed BLAKE3 of several inputs in parallel, one per SIMD lane. Lane i of vector w holds word w of the
//! block, or of the chaining value, of input i. The algorithm and its names follow section 2 of the BLAKE3
//! paper (O'Connor, Aumasson, Neves, Wilcox-O'Hearn).

#[cfg(target_arch = "x86_64")]
use super::avx2 as vectors;
#[cfg(target_arch = "wasm32")]
use super::simd128 as vectors;
use super::{Input, TAG_BYTES, write_tag};
use vectors::{
    LANES, Vector, Words, add, lane_values, masked, rotated_7, rotated_8, rotated_12, rotated_16, splat,
    tags, transposed, where_flag, words, xor,
};

/// The cost of compressing one block in all lanes at once, measured in blocks compressed sequentially.
const STEP_BLOCKS: usize = 3;
const BLOCK_BYTES: usize = 64;
/// Size in bytes of a BLAKE3 chunk. Longer inputs are hashed as a tree of chunks, outside the lanes.
const CHUNK_BYTES: usize = 1024;

const CHUNK_START: i32 = 1 << 0;
const CHUNK_END: i32 = 1 << 1;
const ROOT: i32 = 1 << 3;
const KEYED_HASH: i32 = 1 << 4;

const IV: [u32; 4] = [0x6A09_E667, 0xBB67_AE85, 0x3C6E_F372, 0xA54F_F53A];

/// The message schedule: the order in which each of the seven rounds uses the words of a block.
const SCHEDULE: [[usize; 16]; 7] = {
    const PERMUTATION: [usize; 16] = [2, 6, 3, 10, 7, 0, 4, 13, 1, 11, 12, 5, 9, 14, 15, 8];
    let mut schedule = [[0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15]; 7];
    let mut round = 1;
    while round < 7 {
        let mut word = 0;
        while word < 16 {
            schedule[round][word] = schedule[round - 1][PERMUTATION[word]];
            word += 1;
        }
        round += 1;
    }
    schedule
};

/// Mask table for zero-padding a partial block. The 64 bytes starting at offset 64 - n form a mask that keeps
/// the first n bytes of a block and clears the rest.
const KEPT: [u8; 2 * BLOCK_BYTES] = {
    let mut kept = [0; 2 * BLOCK_BYTES];
    let mut at = 0;
    while at < BLOCK_BYTES {
        kept[at] = 0xff;
        at += 1;
    }
    kept
};

/// The state of one SIMD lane: the byte range that remains to be hashed, valid while `is_busy` is set.
#[derive(Clone, Copy, Default)]
struct Lane {
    at: usize,
    end: usize,
    /// Index of the input that this lane is hashing.
    input: usize,
    is_busy: bool,
}

/// Returns whether inputs of these lengths keep enough lanes busy for SIMD to be worthwhile. One long input
/// among a few short ones would leave most lanes idle. Inputs longer than a chunk are ignored.
pub(super) fn pays(lengths: impl Iterator<Item = usize>) -> bool {
    let (mut blocks, mut longest) = (0, 0);
    for length in lengths.filter(|&length| length <= CHUNK_BYTES) {
        let of_input = length.div_ceil(BLOCK_BYTES).max(1);
        blocks += of_input;
        longest = longest.max(of_input);
    }
    blocks >= STEP_BLOCKS * longest
}

/// Writes the tag of each input to `tags_out`, hashing up to `LANES` inputs at a time.
#[cfg_attr(target_arch = "x86_64", target_feature(enable = "avx2"))]
pub(super) fn write_tags<'a>(
    bytes: &[u8],
    inputs: impl Iterator<Item = Input<'a>>,
    tags_out: &mut [[u8; TAG_BYTES]],
) {
    let mut inputs = inputs.enumerate().fuse();
    let mut lanes = [Lane::default(); LANES];
    let mut keys = [words(&[0; 32]); LANES];
    let mut chaining = [splat(0); 8];
    loop {
        let mut lengths = [0; LANES];
        let mut flags = [0; LANES];
        let (mut low, mut high) = ([words(&[0; 32]); LANES], [words(&[0; 32]); LANES]);
        let (mut any_busy, mut any_starts, mut any_ends) = (false, false, false);
        for (i, lane) in lanes.iter_mut().enumerate() {
            if !lane.is_busy {
                let Some((input, (key, range))) = next_short(&mut inputs, bytes, tags_out) else { continue };
                *lane = Lane { at: range.start, end: range.end, input, is_busy: true };
                keys[i] = words(key);
                flags[i] = CHUNK_START;
                any_starts = true;
            }
            any_busy = true;
            let length = (lane.end - lane.at).min(BLOCK_BYTES);
            (low[i], high[i]) = block(bytes, lane.at, length);
            lane.at += length;
            lengths[i] = length as i32;
            flags[i] |= KEYED_HASH;
            if lane.at == lane.end {
                flags[i] |= CHUNK_END | ROOT;
                any_ends = true;
            }
        }
        if !any_busy {
            return;
        }
        let flags_of_lanes = lane_values(flags);
        if any_starts {
            for (word, key_word) in chaining.iter_mut().zip(transposed(keys)) {
                *word = where_flag(flags_of_lanes, CHUNK_START, key_word, *word);
            }
        }
        compress(&mut chaining, transposed(low), transposed(high), lane_values(lengths), flags_of_lanes);
        if any_ends {
            for ((tag, lane), flags) in tags(chaining).into_iter().zip(&mut lanes).zip(flags) {
                if flags & ROOT != 0 {
                    tags_out[lane.input] = tag;
                    lane.is_busy = false;
                }
            }
        }
    }
}

/// Returns the next input that fits in one chunk, with its index. Longer inputs encountered before it are
/// hashed individually, and their tags are written to `tags_out`.
#[inline]
fn next_short<'a>(
    inputs: &mut impl Iterator<Item = (usize, Input<'a>)>,
    bytes: &[u8],
    tags_out: &mut [[u8; TAG_BYTES]],
) -> Option<(usize, Input<'a>)> {
    loop {
        let (input, (key, range)) = inputs.next()?;
        let whole = &bytes[range.clone()];
        if whole.len() <= CHUNK_BYTES {
            return Some((input, (key, range)));
        }
        write_tag(key, whole, &mut tags_out[input]);
    }
}

/// Loads `length` bytes at offset `at` as the two halves of a block, zero-padded to 64 bytes.
#[cfg_attr(target_arch = "x86_64", target_feature(enable = "avx2"))]
#[inline]
fn block(bytes: &[u8], at: usize, length: usize) -> (Words, Words) {
    let mut padded = [0; BLOCK_BYTES];
    let whole = match bytes[at..].first_chunk::<BLOCK_BYTES>() {
        Some(whole) => whole,
        // Less than a full block remains in the buffer.
        None => {
            padded[..length].copy_from_slice(&bytes[at..at + length]);
            &padded
        }
    };
    let (low, high) = halves(whole);
    if length == BLOCK_BYTES {
        return (low, high);
    }
    let (kept_low, kept_high) =
        halves(KEPT[BLOCK_BYTES - length..].first_chunk().expect("its bytes are 128"));
    (masked(low, kept_low), masked(high, kept_high))
}

#[cfg_attr(target_arch = "x86_64", target_feature(enable = "avx2"))]
#[inline]
fn halves(block: &[u8; BLOCK_BYTES]) -> (Words, Words) {
    let (halves, _) = block.as_chunks();
    (words(&halves[0]), words(&halves[1]))
}

/// The BLAKE3 quarter-round function G.
macro_rules! g {
    ($state:ident, $a:literal, $b:literal, $c:literal, $d:literal, $first:expr, $second:expr) => {
        $state[$a] = add(add($state[$a], $state[$b]), $first);
        $state[$d] = rotated_16(xor($state[$d], $state[$a]));
        $state[$c] = add($state[$c], $state[$d]);
        $state[$b] = rotated_12(xor($state[$b], $state[$c]));
        $state[$a] = add(add($state[$a], $state[$b]), $second);
        $state[$d] = rotated_8(xor($state[$d], $state[$a]));
        $state[$c] = add($state[$c], $state[$d]);
        $state[$b] = rotated_7(xor($state[$b], $state[$c]));
    };
}

/// One BLAKE3 round. Written as a macro because a function that is not inlined would keep the state in memory
/// instead of registers.
macro_rules! round {
    ($state:ident, $block:ident, $round:literal) => {{
        const WORDS: [usize; 16] = SCHEDULE[$round];
        g!($state, 0, 4, 8, 12, $block[WORDS[0]], $block[WORDS[1]]);
        g!($state, 1, 5, 9, 13, $block[WORDS[2]], $block[WORDS[3]]);
        g!($state, 2, 6, 10, 14, $block[WORDS[4]], $block[WORDS[5]]);
        g!($state, 3, 7, 11, 15, $block[WORDS[6]], $block[WORDS[7]]);
        g!($state, 0, 5, 10, 15, $block[WORDS[8]], $block[WORDS[9]]);
        g!($state, 1, 6, 11, 12, $block[WORDS[10]], $block[WORDS[11]]);
        g!($state, 2, 7, 8, 13, $block[WORDS[12]], $block[WORDS[13]]);
        g!($state, 3, 4, 9, 14, $block[WORDS[14]], $block[WORDS[15]]);
    }};
}

/// Compresses one block in each lane and updates `chaining`. The chunk counter is always 0, because every
/// input is a single chunk.
#[cfg_attr(target_arch = "x86_64", target_feature(enable = "avx2"))]
#[inline]
fn compress(chaining: &mut [Vector; 8], low: [Vector; 8], high: [Vector; 8], lengths: Vector, flags: Vector) {
    let [m0, m1, m2, m3, m4, m5, m6, m7] = low;
    let [m8, m9, m10, m11, m12, m13, m14, m15] = high;
    let block = [m0, m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15];
    let [c0, c1, c2, c3, c4, c5, c6, c7] = *chaining;
    let iv0 = splat(IV[0].cast_signed());
    let iv1 = splat(IV[1].cast_signed());
    let iv2 = splat(IV[2].cast_signed());
    let iv3 = splat(IV[3].cast_signed());
    let zero = splat(0);
    let mut state = [c0, c1, c2, c3, c4, c5, c6, c7, iv0, iv1, iv2, iv3, zero, zero, lengths, flags];
    round!(state, block, 0);
    round!(state, block, 1);
    round!(state, block, 2);
    round!(state, block, 3);
    round!(state, block, 4);
    round!(state, block, 5);
    round!(state, block, 6);
    for word in 0..8 {
        chaining[word] = xor(state[word], state[word + 8]);
    }
}
