//! Finds four rare ways in which stored bytes hide words. Every search has to rule them out, so it takes one
//! pass.

use wide::bytemuck::cast;
use wide::{u8x16, u16x8};

use crate::octal;
use crate::readable::ESCAPE;

const CHUNK_BYTES: usize = 64;

#[derive(Clone, Copy, Default)]
pub struct Disguises {
    /// The text contains terminal control sequences, such as colour codes.
    pub has_colours: bool,
    /// The text contains what may be an escape of rsyslog, such as `#012`.
    pub has_octals: bool,
    /// The text contains a `MESSAGE` field that is an array, which is how journalctl writes a message with
    /// control characters.
    pub has_byte_message: bool,
    /// The text may contain `\u0`, with which JSON can spell an ASCII character.
    pub may_escape_ascii: bool,
}

impl Disguises {
    pub fn of(text: &[u8]) -> Self {
        let (chunks, rest) = text.as_chunks::<CHUNK_BYTES>();
        let (mut found, mut escapes) = (Self::default(), u8x16::splat(0));
        for (index, chunk) in chunks.iter().enumerate() {
            let [a, b, c, d] = cast::<_, [u8x16; 4]>(*chunk);
            escapes |= unicode_escapes(a) | unicode_escapes(b) | unicode_escapes(c) | unicode_escapes(d);
            let marks = [candidates(a), candidates(b), candidates(c), candidates(d)];
            if (marks[0] | marks[1] | marks[2] | marks[3]).to_bitmask() == 0 {
                continue;
            }
            let mut bits = marks.iter().rfold(0, |bits, lanes| bits << 16 | u64::from(lanes.to_bitmask()));
            while bits != 0 {
                found.examine(text, CHUNK_BYTES * index + bits.trailing_zeros() as usize);
                bits &= bits - 1;
            }
        }
        found.may_escape_ascii = escapes.to_bitmask() != 0;
        (text.len() - rest.len()..text.len()).for_each(|at| found.examine(text, at));
        found
    }

    #[inline]
    fn examine(&mut self, text: &[u8], at: usize) {
        match &text[at..] {
            [ESCAPE, b'[' | b'(', ..] => self.has_colours = true,
            rest @ [b'#', ..] => self.has_octals |= octal::leading(rest).is_some(),
            [b'u', b'0', ..] => self.may_escape_ascii = true,
            [b'S', b'A', b'G', b'E', rest @ ..] if text[..at].ends_with(b"MES") => {
                let mut marks = rest.iter().filter(|&&byte| byte > b' ' && byte != b'\\');
                self.has_byte_message |= b"\":[".iter().all(|byte| marks.next() == Some(byte));
            }
            _ => {}
        }
    }
}

/// Marks each escape character and `#`, and the second S of each `MESSAGE`: either its `SS` or its `SA` is at an even
/// offset.
#[inline(always)]
fn candidates(bytes: u8x16) -> u8x16 {
    bytes.simd_eq(u8x16::splat(ESCAPE))
        | bytes.simd_eq(u8x16::splat(b'#'))
        | pairs(bytes, b"SS")
        | pairs(bytes, b"SA")
}

/// Marks the `u` of each `\u0`: either its `\u` or its `u0` is at an even offset.
#[inline(always)]
fn unicode_escapes(bytes: u8x16) -> u8x16 {
    pairs(bytes, b"\\u") | pairs(bytes, b"u0")
}

/// Marks both bytes of each occurrence of `pair` at an even offset.
#[inline(always)]
fn pairs(bytes: u8x16, pair: &[u8; 2]) -> u8x16 {
    cast(cast::<_, u16x8>(bytes).simd_eq(u16x8::splat(u16::from_ne_bytes(*pair))))
}
