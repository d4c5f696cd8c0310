//! Reads the fields of a JSON object in place, from left to right.
//!
//! Reading stops at the first syntax error, and what precedes it counts, so a truncated record keeps its
//! first fields. Strings may hold any bytes, and any bare word is a value, such as the NaN that Python
//! writes.

pub mod repeated_keys;

use crate::escapes::{Decoded, specials};
use crate::needle::LANES;

/// Maximum nesting depth that a path lookup descends to. Deeper values are skipped.
pub const DEPTH_MAX: usize = 64;
/// Maximum length of the dotted name of a nested object that is flattened. An object with a longer name stays
/// one field, because each member would repeat the name. This also bounds the nesting depth.
pub const NAME_LENGTH_MAX: usize = 200;

/// A value that is neither an object nor an array.
#[derive(Clone, Copy)]
pub struct Leaf<'a> {
    /// The value's source text, without the quotes if it is a string. Escapes are not decoded.
    pub raw: &'a [u8],
    pub is_string: bool,
    pub has_escapes: bool,
}

impl<'a> Leaf<'a> {
    #[inline]
    pub fn text<'b>(&self, decoded: &'b mut Decoded) -> &'b [u8]
    where
        'a: 'b,
    {
        if !self.has_escapes {
            return self.raw;
        }
        decoded.decode(self.raw);
        decoded.bytes()
    }
}

/// A read position in JSON text. Methods return `None` to stop reading, either at a syntax error or because a
/// visitor returned `None`.
pub struct Cursor<'a> {
    bytes: &'a [u8],
    at: usize,
}

impl<'a> Cursor<'a> {
    pub fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, at: 0 }
    }

    /// Returns the bytes that have not been read yet.
    pub fn rest(&self) -> &'a [u8] {
        &self.bytes[self.at..]
    }

    /// Skips white space, and returns the next byte without consuming it.
    #[inline(always)]
    pub fn peek(&mut self) -> Option<u8> {
        let byte = *self.bytes.get(self.at)?;
        if byte > b' ' {
            return Some(byte);
        }
        self.at = after_space(self.bytes, self.at);
        self.bytes.get(self.at).copied()
    }

    #[inline(always)]
    pub fn take(&mut self, byte: u8) -> Option<()> {
        (self.peek()? == byte).then(|| self.at += 1)
    }

    /// Reads a member's name and the colon after it, and returns the name.
    #[inline(always)]
    pub fn key(&mut self) -> Option<Leaf<'a>> {
        self.take(b'"')?;
        let key = self.rest_of_string()?;
        self.take(b':').map(|()| key)
    }

    #[inline(always)]
    fn rest_of_string(&mut self) -> Option<Leaf<'a>> {
        let (mut at, mut has_escapes) = (self.at, false);
        while at < self.bytes.len() {
            let found = specials(self.bytes, at);
            if found == 0 {
                at += LANES;
                continue;
            }
            at += found.trailing_zeros() as usize;
            if *self.bytes.get(at)? == b'"' {
                let raw = self.bytes.get(self.at..at)?;
                self.at = at + 1;
                return Some(Leaf { raw, is_string: true, has_escapes });
            }
            (at, has_escapes) = (at + 2, true);
        }
        None
    }

    #[inline(always)]
    pub fn leaf(&mut self) -> Option<Leaf<'a>> {
        if self.take(b'"').is_some() {
            return self.rest_of_string();
        }
        let leaf = bare_leaf(self.bytes.get(self.at..)?)?;
        self.at += leaf.raw.len();
        Some(leaf)
    }

    #[inline(always)]
    pub fn is_at_container(&mut self) -> bool {
        matches!(self.peek(), Some(b'{' | b'['))
    }

    #[inline(always)]
    pub fn skip(&mut self) -> Option<()> {
        if self.is_at_container() { self.leaves(&mut |_| Some(())) } else { self.leaf().map(drop) }
    }

    /// Reads one value, and returns its JSON text.
    pub fn value_text(&mut self) -> Option<&'a [u8]> {
        self.peek()?;
        let start = self.at;
        self.skip()?;
        self.bytes.get(start..self.at)
    }

    /// Reads one value of any depth and visits its leaves.
    pub fn leaves(&mut self, visit: &mut dyn FnMut(Leaf<'a>) -> Option<()>) -> Option<()> {
        // The byte that closes the innermost container, and those of the containers around it.
        let (mut closer, mut outer) = (None, Vec::new());
        loop {
            if self.is_at_container() {
                let inner = if self.peek()? == b'{' { b'}' } else { b']' };
                self.at += 1;
                if self.take(inner).is_none() {
                    outer.extend(closer.replace(inner));
                    if inner == b'}' {
                        self.key()?;
                    }
                    continue;
                }
            } else {
                visit(self.leaf()?)?;
            }
            loop {
                let Some(byte) = closer else { return Some(()) };
                if self.take(byte).is_none() {
                    break;
                }
                closer = outer.pop();
            }
            self.take(b',')?;
            if closer == Some(b'}') {
                self.key()?;
            }
        }
    }

    /// Reads one value, and visits the values at `path` within it. `path` is the part of the dotted path that
    /// remains to be matched.
    fn descend(&mut self, path: &[u8], depth: usize, visit: &mut Visit<'a, '_>) -> Option<()> {
        let closer = match self.peek()? {
            b'{' if depth < DEPTH_MAX => b'}',
            b'[' if depth < DEPTH_MAX => b']',
            _ => return self.skip(),
        };
        self.at += 1;
        if self.take(closer).is_some() {
            return Some(());
        }
        let mut decoded = Decoded::default();
        loop {
            if closer == b']' {
                self.descend(path, depth + 1, visit)?;
            } else {
                let key = self.key()?.text(&mut decoded);
                let shared = key.iter().zip(path).take_while(|(left, right)| left == right).count();
                match (key.get(shared), path.get(shared)) {
                    (None | Some(b'.'), None) => visit(self),
                    (None, Some(b'.')) => self.descend(&path[shared + 1..], depth + 1, visit),
                    _ => self.skip(),
                }?;
            }
            if self.take(b',').is_none() {
                return self.take(closer);
            }
        }
    }
}

/// Returns the first offset from `at` on that has no white space.
#[inline(never)]
fn after_space(bytes: &[u8], mut at: usize) -> usize {
    while matches!(bytes.get(at), Some(b' ' | b'\t' | b'\n' | b'\r')) {
        at += 1;
    }
    at
}

/// Callback for a value found at a path, which must consume the value at the cursor.
type Visit<'a, 'b> = dyn FnMut(&mut Cursor<'a>) -> Option<()> + 'b;

/// Visits each value at a dotted path. A dot may stand for a level or be part of a key, and a path passes
/// through arrays.
/// Returns `None` at a syntax error or if the visitor stopped the reading.
pub fn visit_below<'a>(value: &'a [u8], path: &[u8], visit: &mut Visit<'a, '_>) -> Option<()> {
    Cursor::new(value).descend(path, 0, visit)
}

/// The number or bare word with which `bytes` starts.
#[inline(always)]
pub fn bare_leaf(bytes: &[u8]) -> Option<Leaf<'_>> {
    static IS_BARE: [bool; 256] = {
        let (mut table, mut byte) = ([false; 256], 0u8);
        while byte.is_ascii() {
            table[byte as usize] = byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'-' | b'.');
            byte += 1;
        }
        table
    };
    let length = bytes.iter().position(|&byte| !IS_BARE[usize::from(byte)]).unwrap_or(bytes.len());
    (length > 0).then(|| Leaf { raw: &bytes[..length], is_string: false, has_escapes: false })
}

/// Whether the backslashes in `line` are JSON escapes: it starts like an object, or is a whole array. Plain
/// lines often start with a bracket, and may hold Windows paths.
pub fn is_json(line: &[u8]) -> bool {
    let mut cursor = Cursor::new(line);
    match cursor.peek() {
        Some(b'{') => cursor.take(b'{').and_then(|()| cursor.take(b'"')).is_some(),
        Some(b'[') => cursor.skip().is_some() && cursor.peek().is_none(),
        _ => false,
    }
}
