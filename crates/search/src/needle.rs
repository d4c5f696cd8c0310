//! Substring search that ignores ASCII case, in linear time. It skips 32 positions at a time to a candidate,
//! and continues from there with the algorithm of Knuth, Morris and Pratt.

use std::cell::Cell;

use wide::u8x16;

pub const LANES: usize = 16;
const STEP: usize = 2 * LANES;
const CASE_BIT: u8 = 0x20;

/// The 16 bytes from `at`, padded with zeros past the end.
#[inline(always)]
pub fn load(bytes: &[u8], at: usize) -> u8x16 {
    let rest = bytes.get(at..).unwrap_or_default();
    match rest.first_chunk() {
        Some(chunk) => u8x16::from_array(*chunk),
        None => load_end(bytes, rest),
    }
}

/// Shifts the last 16 bytes if there are that many: in WebAssembly, a copy of unknown length is slow.
#[inline(never)]
fn load_end(bytes: &[u8], rest: &[u8]) -> u8x16 {
    if let Some(last) = bytes.last_chunk() {
        let lanes = u8x16::from_array(std::array::from_fn(|lane| lane as u8));
        return u8x16::from_array(*last).shuffle_zeroing(lanes + u8x16::splat((LANES - rest.len()) as u8));
    }
    let mut chunk = [0; LANES];
    chunk[..rest.len()].copy_from_slice(rest);
    u8x16::from_array(chunk)
}

/// Compares one byte of the needle with the haystack, shifted by that byte's offset.
struct Probe<'a> {
    wanted: u8x16,
    bytes: &'a [u8],
}

impl Probe<'_> {
    #[inline(always)]
    fn test(&self, at: usize) -> u8x16 {
        let chunk = self.bytes[at..at + LANES].first_chunk().copied().unwrap_or_default();
        (u8x16::from_array(chunk) | u8x16::splat(CASE_BIT)).simd_eq(self.wanted)
    }
}

pub struct Needle {
    /// The text to search for, in lower case. Never empty.
    bytes: Vec<u8>,
    /// The Knuth-Morris-Pratt failure table: for each length of a partial match, the length of the longest
    /// shorter match that ends at the same position.
    shorter: Vec<usize>,
    /// The number of bytes compared one at a time since this counter was last reset.
    pub steps: Cell<usize>,
}

impl Needle {
    pub fn new(bytes: &[u8]) -> Self {
        let mut needle = Self { bytes: bytes.to_ascii_lowercase(), shorter: vec![0, 0], steps: Cell::new(0) };
        for (length, &byte) in bytes.iter().enumerate().skip(1) {
            needle.shorter.push(needle.extended(needle.shorter[length], byte));
        }
        needle
    }

    /// Returns a needle for the longest part of `text` that JSON writes unchanged, unless the writer uses
    /// `\u00XX` escapes. Returns `None` if there is no such part.
    pub fn unescaped_in(text: &[u8]) -> Option<Self> {
        let longest = text.split(|&byte| !is_literal(byte)).max_by_key(|run| run.len())?;
        (!longest.is_empty()).then(|| Self::new(longest))
    }

    /// Whether `accept` holds for the start and end of any occurrence, including overlapping ones.
    pub fn any(&self, haystack: &[u8], accept: &mut dyn FnMut(usize, usize) -> bool) -> bool {
        let length = self.bytes.len();
        let Some(last_start) = haystack.len().checked_sub(length) else { return false };
        // The first, middle and last byte of the needle select the candidates.
        let [first, middle, last] = [0, length / 2, length - 1].map(|offset| Probe {
            wanted: u8x16::splat(self.bytes[offset] | CASE_BIT),
            bytes: &haystack[offset..][..last_start + 1],
        });
        let mut next = 0;
        while next <= last_start {
            if last_start >= STEP {
                // The last step overlaps the one before it instead of reading past the end.
                let at = next.min(last_start + 1 - STEP);
                let half = |at: usize| (first.test(at) & middle.test(at) & last.test(at)).to_bitmask();
                let starts = (half(at) | half(at + LANES) << LANES) >> (next - at);
                if starts == 0 {
                    next += STEP;
                    continue;
                }
                next += starts.trailing_zeros() as usize;
            }
            let (mut matched, start) = (0, next);
            while let Some(&byte) = haystack.get(next) {
                next += 1;
                matched = self.extended(matched, byte);
                if matched == length {
                    if accept(next - length, next) {
                        return true;
                    }
                    matched = self.shorter[length];
                }
                if matched == 0 {
                    break;
                }
            }
            self.steps.set(self.steps.get().saturating_add(next - start));
        }
        false
    }

    /// The length of a partial match after one more byte.
    #[inline(always)]
    fn extended(&self, mut matched: usize, byte: u8) -> usize {
        while self.bytes[matched] != byte.to_ascii_lowercase() {
            if matched == 0 {
                return 0;
            }
            matched = self.shorter[matched];
        }
        matched + 1
    }
}

/// Whether the byte is ASCII and has no short escape in JSON, or in syslog's structured data.
pub fn is_literal(byte: u8) -> bool {
    matches!(byte, b' '..=b'~') && !matches!(byte, b'"' | b'\\' | b'/' | b']')
}
