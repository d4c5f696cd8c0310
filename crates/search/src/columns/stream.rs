//! The parts of a block that are read, verified and inflated separately.

use std::borrow::Cow;
use std::cell::{Cell, RefCell};
use std::ops::{Deref, Range};
use std::rc::Rc;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;
use zlib_rs::{Deflate, DeflateFlush, Inflate, InflateFlush, Status};

use super::ints::Ints;
use super::{Fault, Head, Result, ensure, stream_cache};
use crate::texts::Texts;

pub type Bytes<'a> = Cow<'a, [u8]>;

/// Maximum size of a stream that is stored inline, in the head or page that refers to it.
const INLINE_BYTES_MAX: usize = 512;
/// The head is left uncompressed if the frames are more than this many times its size, because every query
/// reads it.
const PLAIN_HEAD_SHARE: usize = 128;
const HEAD_BYTES_MAX: usize = 1 << 20;
/// Maximum number of bytes that decoding one block may allocate, whatever sizes the block declares.
const DECODED_BYTES_MAX: usize = 64 << 20;
/// The first prefix that `Body::read_prefix` inflates.
const FIRST_PREFIX_BYTES: usize = 8192;
const LEVEL: i32 = 3;
const WINDOW_BITS: u8 = 15;

thread_local! {
    static DEFLATE: RefCell<Deflate> = RefCell::new(Deflate::new(LEVEL, false, WINDOW_BITS));
    static INFLATE: RefCell<Inflate> = RefCell::new(Inflate::new(false, WINDOW_BITS));
}

#[derive(Clone, Serialize, Deserialize)]
pub enum Stream<'a> {
    Inline(#[serde(borrow, with = "serde_bytes")] Bytes<'a>),
    /// A stream stored in the block's body. `offset` counts from the end of the head. The bytes are deflated
    /// if `size` differs from `plain_size`.
    Stored {
        offset: u32,
        size: u32,
        plain_size: u32,
        checksum: [u8; 4],
    },
}

impl Stream<'_> {
    pub fn extent(&self) -> Option<Range<u32>> {
        match *self {
            Self::Inline(_) => None,
            Self::Stored { offset, size, .. } => Some(offset..offset.saturating_add(size)),
        }
    }
}

#[derive(Serialize, Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
pub struct StoredTexts<'a> {
    pub lengths: Ints<'a>,
    pub bytes: &'a serde_bytes::Bytes,
}

impl<'a> StoredTexts<'a> {
    pub fn of(texts: &'a Texts) -> Self {
        Self { lengths: Ints::of(texts.iter().map(|text| text.len() as u64)), bytes: texts.bytes[..].into() }
    }

    pub fn decode(self, body: &Body) -> Result<Texts> {
        let mut ends = self.lengths.indexes(self.lengths.len(), self.bytes.len() + 1, body)?;
        ends.iter_mut().fold(0, |start, length| {
            *length = length.saturating_add(start);
            *length
        });
        // The padding lets the last texts be copied as fast as the others.
        let texts = Texts { bytes: [&self.bytes[..], &[0; 48]].concat(), ends };
        ensure(texts.is_valid())?;
        Ok(texts)
    }
}

#[derive(Default)]
pub struct Writer {
    body: Vec<u8>,
}

impl Writer {
    pub fn write(&mut self, value: &impl Serialize) -> Stream<'static> {
        self.write_or_inline(value, INLINE_BYTES_MAX)
    }

    /// Writes a stream with a higher limit for storing it inline. Used for data that many queries need along
    /// with the head.
    pub fn write_near(&mut self, value: &impl Serialize) -> Stream<'static> {
        self.write_or_inline(value, 3 * INLINE_BYTES_MAX)
    }

    pub fn offset(&self) -> u32 {
        self.body.len() as u32
    }

    pub fn write_or_inline(&mut self, value: &impl Serialize, inline_max: usize) -> Stream<'static> {
        let plain = postcard::to_vec(value).unwrap_or_default();
        if plain.len() <= inline_max {
            return Stream::Inline(plain.into());
        }
        let (offset, stored) = (self.body.len() as u32, deflated(&plain));
        self.body.extend_from_slice(&stored);
        Stream::Stored {
            offset,
            size: stored.len() as u32,
            plain_size: plain.len() as u32,
            checksum: checksum_of(&stored),
        }
    }

    pub fn finish(self, head: &Head) -> Vec<u8> {
        let plain = postcard::to_vec(head).unwrap_or_default();
        let stored = if plain.len() * PLAIN_HEAD_SHARE < head.frame_bytes {
            plain[..].into()
        } else {
            deflated(&plain)
        };
        let sizes = [stored.len(), plain.len()].map(|size| (size as u32).to_le_bytes());
        [sizes.as_flattened(), &stored, &self.body].concat()
    }
}

/// Returns the plain head, and what follows it. The caller has verified the head.
pub fn split_head(block: &[u8]) -> Result<(Bytes<'_>, &[u8])> {
    let (sizes, rest) = block.split_first_chunk().ok_or(Fault::Corrupt)?;
    let [size, plain_size] = [0, 32].map(|shift| (u64::from_le_bytes(*sizes) >> shift) as u32 as usize);
    let (stored, body) = rest.split_at_checked(size).ok_or(Fault::Corrupt)?;
    ensure(plain_size <= HEAD_BYTES_MAX)?;
    Ok((inflated(stored, plain_size)?, body))
}

/// The inflated bytes of a stream.
pub enum Plain<'a> {
    Uncached(Bytes<'a>),
    Cached(Rc<Vec<u8>>),
}

impl Deref for Plain<'_> {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        match self {
            Self::Uncached(bytes) => bytes,
            Self::Cached(bytes) => bytes,
        }
    }
}

/// The parts of a block's body (its streams) that the caller has read and supplied.
pub struct Body<'a> {
    /// The supplied byte ranges, each with its offset in the body.
    extents: Vec<(u32, &'a [u8])>,
    /// A number that no other block has had. If it is set, the streams are cached.
    serial: Option<u64>,
    pub decoded_bytes: Cell<usize>,
}

impl<'a> Body<'a> {
    pub fn new(extents: Vec<(u32, &'a [u8])>) -> Self {
        Self { extents, serial: None, decoded_bytes: Cell::new(0) }
    }

    pub fn cached_as(self, serial: u64) -> Self {
        Self { serial: Some(serial), ..self }
    }

    /// Counts `bytes` against the block's decoding budget, and fails if that is exceeded. Call before
    /// allocating.
    pub fn charge(&self, bytes: usize) -> Result<()> {
        self.decoded_bytes.update(|sum| sum.saturating_add(bytes));
        ensure(self.decoded_bytes.get() <= DECODED_BYTES_MAX)
    }

    pub fn read<'b>(&'b self, stream: &'b Stream) -> Result<Plain<'b>> {
        let id = self.serial.zip(stream.extent().map(|extent| extent.start));
        if let Some(plain) = id.and_then(stream_cache::get) {
            self.charge(plain.len())?;
            return Ok(Plain::Cached(plain));
        }
        let (stored, plain_size) = self.verified(stream)?;
        let plain = inflated(stored, plain_size)?;
        let Some(id) = id else { return Ok(Plain::Uncached(plain)) };
        let plain = Rc::new(plain.into_owned());
        stream_cache::keep(id, Rc::clone(&plain));
        Ok(Plain::Cached(plain))
    }

    /// Inflates only as much of a stream as `visit` needs. That gets ever longer prefixes, until it returns
    /// `None` instead of the length that it needs next. It must not read another stream.
    pub fn read_prefix(
        &self,
        stream: &Stream,
        mut visit: impl FnMut(&[u8]) -> Result<Option<usize>>,
    ) -> Result<()> {
        let (stored, plain_size) = self.verified(stream)?;
        if stored.len() == plain_size {
            return ensure(visit(stored)?.is_none());
        }
        INFLATE.with_borrow_mut(|inflate| {
            inflate.reset(false);
            let (mut out, mut needed) = (Vec::new(), Some(FIRST_PREFIX_BYTES));
            while let Some(length) = needed.map(|length| length.min(plain_size)) {
                let (start, rest) = (out.len(), &stored[inflate.total_in() as usize..]);
                ensure(start < length)?;
                out.resize(length, 0);
                let status = inflate.decompress(rest, &mut out[start..], InflateFlush::NoFlush);
                ensure(status.is_ok() && inflate.total_out() == length as u64)?;
                needed = visit(&out)?;
            }
            Ok(())
        })
    }

    /// Returns the bytes of a stream as they are stored, and its size after inflating.
    fn verified<'b>(&'b self, stream: &'b Stream) -> Result<(&'b [u8], usize)> {
        match *stream {
            Stream::Inline(ref bytes) => Ok((bytes, bytes.len())),
            Stream::Stored { offset, size, plain_size, checksum } => {
                let within = |&(start, bytes): &(u32, &'a [u8])| {
                    bytes.get(offset.checked_sub(start)? as usize..)?.get(..size as usize)
                };
                let stored = self.extents.iter().find_map(within).ok_or(Fault::Missing(offset))?;
                ensure(checksum_of(stored) == checksum)?;
                self.charge(size.max(plain_size) as usize)?;
                Ok((stored, plain_size as usize))
            }
        }
    }
}

pub fn parse<'a, Value: Deserialize<'a>>(bytes: &'a [u8]) -> Result<Value> {
    postcard::from_bytes(bytes).map_err(|_| Fault::Corrupt)
}

fn checksum_of(bytes: &[u8]) -> [u8; 4] {
    (xxh3_64(bytes) as u32).to_le_bytes()
}

/// Deflates the bytes, or returns them unchanged unless that saves more than a fifth, because inflating takes
/// longer than all other decoding.
fn deflated(plain: &[u8]) -> Bytes<'_> {
    if looks_random(plain) {
        return plain.into();
    }
    let mut out = vec![0; 2 * plain.len() + 64];
    DEFLATE.with_borrow_mut(|deflate| {
        deflate.reset();
        let is_whole = deflate.compress(plain, &mut out, DeflateFlush::Finish) == Ok(Status::StreamEnd);
        out.truncate(deflate.total_out() as usize);
        if is_whole && 5 * out.len() < 4 * plain.len() { out.into() } else { plain.into() }
    })
}

/// Whether a sample of up to 512 bytes looks incompressible. 512 random bytes have about 221 distinct values.
fn looks_random(bytes: &[u8]) -> bool {
    let mut is_seen = [false; 256];
    bytes
        .iter()
        .step_by((bytes.len() / 512) | 1)
        .take(512)
        .for_each(|&byte| is_seen[usize::from(byte)] = true);
    is_seen.iter().filter(|&&is_seen| is_seen).count() > 200
}

fn inflated(stored: &[u8], plain_size: usize) -> Result<Bytes<'_>> {
    if stored.len() == plain_size {
        return Ok(stored.into());
    }
    let mut out = vec![0; plain_size];
    INFLATE.with_borrow_mut(|inflate| {
        inflate.reset(false);
        let status = inflate.decompress(stored, &mut out, InflateFlush::Finish);
        ensure(status == Ok(Status::StreamEnd) && inflate.total_out() == plain_size as u64)
    })?;
    Ok(out.into())
}
