//! Decodes the escapes of JSON. An unknown escape stays as it is, and an unpaired surrogate becomes U+FFFD.

use wide::bytemuck::cast;
use wide::u8x16;

use crate::needle::{LANES, load};

/// Returns a bit mask of the quotes and backslashes among the 16 bytes that start at `at`.
#[inline(always)]
pub fn specials(bytes: &[u8], at: usize) -> u32 {
    // Branching here rather than in `load` keeps the chunk in a register.
    match bytes.get(at..at.wrapping_add(LANES)).and_then(<[u8]>::first_chunk) {
        Some(&chunk) => specials_of(u8x16::from_array(chunk)),
        None => specials_at_end(bytes, at),
    }
}

#[inline(never)]
fn specials_at_end(bytes: &[u8], at: usize) -> u32 {
    specials_of(load(bytes, at))
}

#[inline(always)]
fn specials_of(chunk: u8x16) -> u32 {
    (chunk.simd_eq(u8x16::splat(b'"')) | chunk.simd_eq(u8x16::splat(b'\\'))).to_bitmask()
}

/// A reusable buffer for decoded text.
#[derive(Default)]
pub struct Decoded {
    buffer: Vec<u8>,
    length: usize,
}

impl Decoded {
    pub fn bytes(&self) -> &[u8] {
        &self.buffer[..self.length]
    }

    /// Decodes the escapes of `source` into the buffer, replacing its contents. Returns whether `source` has
    /// an unescaped quote.
    pub fn decode(&mut self, source: &[u8]) -> bool {
        // Decoding never lengthens the text. Copies are whole chunks, and later ones overwrite the excess.
        if self.buffer.len() < source.len() + LANES {
            self.buffer.resize(source.len() + LANES, 0);
        }
        let out = &mut self.buffer[..];
        let (mut at, mut length, mut has_quote) = (0, 0, false);
        while at < source.len() {
            (at, length) = drop_quote_escapes(source, at, out, length);
            if at == source.len() {
                break;
            }
            out[length..length + LANES].copy_from_slice(&load(source, at).to_array());
            let plain =
                ((specials(source, at) | 1 << LANES).trailing_zeros() as usize).min(source.len() - at);
            at += plain;
            length += plain;
            let (read, written) = match source[at..] {
                [b'\\', b'"', ..] => {
                    out[length] = b'"';
                    (2, 1)
                }
                [b'\\', ..] => decode_escape(&source[at..], &mut out[length..]),
                [b'"', ..] => {
                    has_quote = true;
                    out[length] = b'"';
                    (1, 1)
                }
                _ => (0, 0),
            };
            at += read;
            length += written;
        }
        self.length = length;
        has_quote
    }
}

/// Shuffle table for removing bytes from a group of 8. Maps a bit mask of the bytes to drop to the indexes of
/// the remaining bytes.
static KEPT: [[u8; 8]; 256] = {
    let mut table = [[0; 8]; 256];
    let mut entry = 0;
    while entry < 256 * 8 {
        let (dropped, index) = (entry / 8, entry % 8);
        if dropped >> index & 1 == 0 {
            table[dropped][index - (dropped % (1 << index)).count_ones() as usize] = index as u8;
        }
        entry += 1;
    }
    table
};

/// Decodes whole chunks while their only escapes are quotes, as in a line of JSON that is stored as a string.
/// Returns the new `at` and `length`.
#[inline(always)]
fn drop_quote_escapes(source: &[u8], mut at: usize, out: &mut [u8], mut length: usize) -> (usize, usize) {
    // 1 if the previous chunk ended with a backslash, which was dropped.
    let mut carry = 0;
    while at < source.len() {
        let chunk = load(source, at);
        let backslashes = chunk.simd_eq(u8x16::splat(b'\\')).to_bitmask();
        if chunk.simd_eq(u8x16::splat(b'"')).to_bitmask() != (backslashes << 1 | carry) & 0xffff {
            break;
        }
        let (low, high) = (backslashes as u8, (backslashes >> 8) as u8);
        let indexes = [low, high].map(|dropped| u64::from_le_bytes(KEPT[usize::from(dropped)]));
        let kept: [u64; 2] = cast(chunk.shuffle(cast([indexes[0], indexes[1] | 0x0808_0808_0808_0808])));
        let (out, middle) = (&mut out[length..length + LANES], low.count_zeros() as usize);
        out[..8].copy_from_slice(&kept[0].to_le_bytes());
        out[middle..middle + 8].copy_from_slice(&kept[1].to_le_bytes());
        length += middle + high.count_zeros() as usize;
        at += LANES;
        carry = backslashes >> (LANES - 1);
    }
    let padding = at.saturating_sub(source.len());
    (at - padding - carry as usize, length - padding)
}

/// Decodes the escape at the start of `source` into `out`. Returns the number of bytes read and written.
fn decode_escape(source: &[u8], out: &mut [u8]) -> (usize, usize) {
    let (character, read) = match source.get(1) {
        Some(&byte @ (b'"' | b'\\' | b'/')) => (char::from(byte), 2),
        Some(b'b') => ('\u{8}', 2),
        Some(b'f') => ('\u{c}', 2),
        Some(b'n') => ('\n', 2),
        Some(b'r') => ('\r', 2),
        Some(b't') => ('\t', 2),
        _ => unicode_escape(source).unwrap_or(('\\', 1)),
    };
    (read, character.encode_utf8(out).len())
}

fn unicode_escape(source: &[u8]) -> Option<(char, usize)> {
    let first = code_unit(source)?;
    let (code, read) = match (first, code_unit(&source[6..])) {
        (0xd800..0xdc00, Some(second @ 0xdc00..0xe000)) => {
            (0x10000 + ((first & 0x3ff) << 10) + (second & 0x3ff), 12)
        }
        _ => (first, 6),
    };
    Some((char::from_u32(code).unwrap_or(char::REPLACEMENT_CHARACTER), read))
}

fn code_unit(source: &[u8]) -> Option<u32> {
    let digits = source.strip_prefix(b"\\u")?.get(..4)?;
    digits.iter().try_fold(0, |code, &digit| Some(code * 16 + char::from(digit).to_digit(16)?))
}

pub fn has_backslash(bytes: &[u8]) -> bool {
    memchr::memchr(b'\\', bytes).is_some()
}

/// Decodes the escapes of `text` repeatedly, `times` times in all, using the two buffers as scratch space.
#[inline(always)]
pub fn unescaped<'a>(text: &'a [u8], times: u8, [result, spare]: &'a mut [Decoded; 2]) -> &'a [u8] {
    if times == 0 || !has_backslash(text) {
        return text;
    }
    result.decode(text);
    for _ in 1..times {
        spare.decode(result.bytes());
        std::mem::swap(result, spare);
    }
    result.bytes()
}

/// Maps an offset in a decoded text to the corresponding offset in the escaped source.
#[derive(Default)]
pub struct EscapeMap {
    /// For each escape: its end once decoded, and by how much the text has shrunk up to there.
    escapes: Vec<(u32, u32)>,
}

impl EscapeMap {
    pub fn scan(&mut self, source: &[u8]) {
        self.escapes.clear();
        let (mut at, mut shrunk) = (0, 0);
        while let Some(plain) = memchr::memchr(b'\\', &source[at..]) {
            let (read, written) = decode_escape(&source[at + plain..], &mut [0; 4]);
            (at, shrunk) = (at + plain + read, shrunk + read - written);
            self.escapes.push(((at - shrunk) as u32, shrunk as u32));
        }
    }

    pub fn source_of(&self, offset: u32) -> u32 {
        let passed = &self.escapes[..self.escapes.partition_point(|&(end, _)| end <= offset)];
        offset + passed.last().map_or(0, |&(_, shrunk)| shrunk)
    }
}
