//! Lists of byte strings in one buffer, and sets of them.

use std::hash::{BuildHasher, Hasher};
use std::ops::Range;
use std::sync::OnceLock;

use foldhash::SharedSeed;
use foldhash::fast::SeedableRandomState;
use hashbrown::HashTable;
use serde::{Deserialize, Serialize};

static SEED: OnceLock<(u64, SharedSeed)> = OnceLock::new();

/// Seeds the hash tables, so that writers cannot choose values whose hashes collide. Only the first call has
/// an effect. No query result depends on the seed.
pub fn seed_hashes(seed: u64) {
    SEED.get_or_init(|| (seed, SharedSeed::from_u64(seed)));
}

pub fn hasher() -> SeedableRandomState {
    let (own, shared) = SEED.get_or_init(|| (0, SharedSeed::from_u64(0)));
    SeedableRandomState::with_seed(*own, shared)
}

/// Appends a part of `source`. In WebAssembly, a short copy is several times faster if its length is
/// constant.
#[inline(always)]
pub fn append(out: &mut Vec<u8>, source: &[u8], part: Range<usize>) {
    match source[part.start..].first_chunk::<48>() {
        Some(chunk) if part.len() <= chunk.len() => {
            let end = out.len() + part.len();
            out.extend_from_slice(chunk);
            out.truncate(end);
        }
        _ => out.extend_from_slice(&source[part]),
    }
}

/// Appends `text` to `out`, with a fast path for up to 8 bytes. Unlike `append`, this needs no readable bytes
/// after the text.
#[inline(always)]
pub fn append_short(out: &mut Vec<u8>, text: &[u8]) {
    let end = out.len() + text.len();
    match (text.first_chunk::<4>(), text.last_chunk::<4>()) {
        (Some(first), Some(last)) if text.len() <= 8 => {
            out.extend_from_slice(first);
            out.truncate(end - 4);
            out.extend_from_slice(last);
        }
        (None, _) => text.iter().for_each(|&byte| out.push(byte)),
        _ => out.extend_from_slice(text),
    }
}

/// Whether two byte strings are equal. Faster than `==`, which compares one byte at a time in WebAssembly.
#[inline(always)]
pub fn is_same(a: &[u8], b: &[u8]) -> bool {
    let (Some(a_end), Some(b_end)) = (a.last_chunk(), b.last_chunk()) else {
        return memchr::arch::all::is_equal(a, b);
    };
    let is_equal = |(a, b): (&[u8; 8], &[u8; 8])| u64::from_ne_bytes(*a) == u64::from_ne_bytes(*b);
    a.len() == b.len()
        && is_equal((a_end, b_end))
        && a.as_chunks().0.iter().zip(b.as_chunks().0).all(is_equal)
}

/// Splits `text` into the leading bytes that `belongs` accepts, and the rest.
#[inline(always)]
pub fn split_while(text: &[u8], belongs: impl Fn(&u8) -> bool) -> (&[u8], &[u8]) {
    text.split_at(text.iter().take_while(|byte| belongs(byte)).count())
}

#[derive(Default, Serialize, Deserialize)]
pub struct Texts {
    #[serde(with = "serde_bytes")]
    pub bytes: Vec<u8>,
    pub ends: Vec<u32>,
}

impl Texts {
    pub fn len(&self) -> usize {
        self.ends.len()
    }

    /// Whether the end offsets are sorted and within `bytes`. Check this before reading a deserialized list.
    pub fn is_valid(&self) -> bool {
        self.ends.is_sorted() && self.ends.last().is_none_or(|&end| end as usize <= self.bytes.len())
    }

    #[inline(always)]
    pub fn range(&self, index: usize) -> Range<usize> {
        index.checked_sub(1).map_or(0, |before| self.ends[before] as usize)..self.ends[index] as usize
    }

    #[inline(always)]
    pub fn get(&self, index: usize) -> &[u8] {
        &self.bytes[self.range(index)]
    }

    pub fn iter(&self) -> impl Iterator<Item = &[u8]> {
        (0..self.len()).map(|index| self.get(index))
    }

    #[inline(always)]
    pub fn write(&self, index: usize, out: &mut Vec<u8>) {
        append(out, &self.bytes, self.range(index));
    }

    pub fn push(&mut self, text: &[u8]) {
        append_short(&mut self.bytes, text);
        self.end_text();
    }

    /// Ends the current entry, which consists of everything appended to `bytes` since the previous entry.
    pub fn end_text(&mut self) {
        self.ends.push(self.bytes.len() as u32);
    }
}

/// A set of distinct texts, each with an index assigned in order of first use.
#[derive(Default, Serialize)]
pub struct Dictionary {
    pub texts: Texts,
    /// The hash and the index of each text.
    #[serde(skip)]
    table: HashTable<(u32, u32)>,
}

impl Dictionary {
    pub fn find(&self, text: &[u8]) -> Option<usize> {
        self.find_hashed(text, hash_of(text))
    }

    /// Reserves hash table capacity for a total of `count` texts.
    pub fn reserve(&mut self, count: usize) {
        self.table.reserve(count.saturating_sub(self.texts.len()), |&(hash, _)| widened(hash));
    }

    /// Returns the index of the text, adding the text if it is new.
    pub fn index_of(&mut self, text: &[u8]) -> usize {
        let hash = hash_of(text);
        self.find_hashed(text, hash).unwrap_or_else(|| {
            let index = self.texts.len();
            self.texts.push(text);
            self.table.insert_unique(widened(hash), (hash, index as u32), |&(hash, _)| widened(hash));
            index
        })
    }

    #[inline(always)]
    fn find_hashed(&self, text: &[u8], hash: u32) -> Option<usize> {
        for &(own, index) in self.table.iter_hash(widened(hash)) {
            if own == hash && is_same(self.texts.get(index as usize), text) {
                return Some(index as usize);
            }
        }
        None
    }
}

#[inline(always)]
fn hash_of(text: &[u8]) -> u32 {
    let mut hasher = hasher().build_hasher();
    hasher.write(text);
    (hasher.finish().wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32) as u32
}

/// Repeats a 32-bit hash in both halves of a `u64`, because the hash table uses the highest bits as well as
/// the lowest.
fn widened(hash: u32) -> u64 {
    u64::from(hash) << 32 | u64::from(hash)
}
