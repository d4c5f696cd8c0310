//! Lists of integers, bit-packed at one width. The few wider values are exceptions, whose high bits are
//! stored separately.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::stream::{Body, Bytes};
use super::{Fault, ROWS_MAX, Result, ensure};

/// The largest bit width, other than 64, at which every packed value can be read with one eight-byte load.
const UNALIGNED_WIDTH_MAX: usize = 57;
/// Common divisors to try before packing. Timestamps often use a finer unit than their clock's resolution.
const UNITS: [u64; 2] = [1_000_000, 1000];

#[derive(Serialize, Deserialize)]
pub struct Ints<'a> {
    count: usize,
    transform: Transform,
    base: u64,
    unit: u64,
    width: usize,
    #[serde(borrow, with = "serde_bytes")]
    low_bits: Bytes<'a>,
    /// The values wider than `width`, as pairs of varints: the distance from the previous exception, and the
    /// high bits.
    #[serde(borrow, with = "serde_bytes")]
    exceptions: Bytes<'a>,
}

/// What is stored of each value.
#[derive(Clone, Copy, Serialize, Deserialize)]
enum Transform {
    Offset,
    Rise,
    /// The difference from the previous value, with its sign in the lowest bit.
    Difference,
    /// For indexes into a dictionary: 0 for the next new one, else the index plus one.
    Reference,
}

impl Transform {
    fn apply(self, values: &[u64]) -> (u64, Vec<u64>) {
        let base =
            if let Self::Offset = self { values.iter().min() } else { values.first() }.copied().unwrap_or(0);
        let (values, mut last) = (values.iter().copied(), base);
        let stored = match self {
            Self::Offset => values.map(|value| value - base).collect(),
            Self::Rise => {
                values.map(|value| value.wrapping_sub(std::mem::replace(&mut last, value))).collect()
            }
            Self::Difference => {
                let differences =
                    values.map(|value| value.wrapping_sub(std::mem::replace(&mut last, value)) as i64);
                differences.map(|difference| (difference << 1 ^ difference >> 63) as u64).collect()
            }
            Self::Reference => values
                .map(|value| {
                    if value == last {
                        last += 1;
                        0
                    } else {
                        value + 1
                    }
                })
                .collect(),
        };
        (base, stored)
    }

    fn undo(self, mut last: u64, values: &mut [u64]) {
        let values = values.iter_mut();
        match self {
            Self::Offset if last == 0 => {}
            Self::Offset => values.for_each(|value| *value = value.wrapping_add(last)),
            Self::Rise => values.for_each(|value| {
                last = last.wrapping_add(*value);
                *value = last;
            }),
            Self::Difference => values.for_each(|value| {
                last = last.wrapping_add(signed(*value));
                *value = last;
            }),
            Self::Reference => values.for_each(|value| {
                last = last.wrapping_add(u64::from(*value == 0));
                *value = if *value == 0 { last } else { *value }.wrapping_sub(1);
            }),
        }
    }
}

impl Ints<'_> {
    pub fn of(values: impl IntoIterator<Item = u64>) -> Self {
        let mut values = Vec::from_iter(values);
        if values.iter().all(|&value| value == values[0]) {
            return Self { count: values.len(), ..Self::pack(&values[..values.len().min(1)], 1, &[]) };
        }
        let unit = UNITS.into_iter().find(|unit| values.iter().all(|value| value % unit == 0));
        if let Some(unit) = unit {
            values.iter_mut().for_each(|value| *value /= unit);
        }
        Self::pack(
            &values,
            unit.unwrap_or(1),
            &[if values.is_sorted() { Transform::Rise } else { Transform::Difference }],
        )
    }

    pub fn of_indexes(indexes: &[u32]) -> Self {
        let others: &[_] = if indexes.is_sorted() {
            &[Transform::Rise]
        } else {
            &[Transform::Difference, Transform::Reference]
        };
        Self::pack(&Vec::from_iter(indexes.iter().map(|&index| index.into())), 1, others)
    }

    /// Packs the values as offsets from their minimum, unless a transform in `others` gives a smaller result.
    fn pack(values: &[u64], unit: u64, others: &[Transform]) -> Self {
        let attempt = |transform: Transform| {
            let (base, stored) = transform.apply(values);
            (best_width(&stored), transform, base, stored)
        };
        let ((_, width), transform, base, stored) = others
            .iter()
            .map(|&other| attempt(other))
            .fold(attempt(Transform::Offset), |best, other| if other.0 < best.0 { other } else { best });
        let mut words = vec![0_u64; stored.len() * width / 64 + 2];
        let (mut exceptions, mut last) = (Vec::new(), 0);
        for (index, &value) in stored.iter().enumerate() {
            let (low, word, shift) = (value & mask_of(width), index * width / 64, index * width % 64);
            words[word] |= low << shift;
            words[word + 1] |= low >> 1 >> (63 - shift);
            if low != value {
                postcard::to_extend(&(index - last, value >> width), &mut exceptions).unwrap_or_default();
                last = index;
            }
        }
        let mut low_bits = Vec::from_iter(words.into_iter().map(u64::to_le_bytes)).into_flattened();
        low_bits.truncate((stored.len() * width).div_ceil(8));
        Self {
            count: stored.len(),
            transform,
            base,
            unit,
            width,
            low_bits: low_bits.into(),
            exceptions: exceptions.into(),
        }
    }

    pub fn len(&self) -> usize {
        self.count
    }

    pub fn decode(&self, count: usize, body: &Body) -> Result<Vec<u64>> {
        let unit = self.unit;
        let mut values = self.unpack(count, body, |bits| bits)?;
        self.for_each_exception(count, |index, high| values[index] |= high)?;
        self.transform.undo(self.base, &mut values);
        if unit != 1 {
            values.iter_mut().for_each(|value| *value = value.wrapping_mul(unit));
        }
        Ok(values)
    }

    /// Decodes the value at `index` without unpacking the list.
    pub fn get(&self, index: usize, body: &Body) -> Result<u64> {
        self.check_size(self.count)?;
        ensure(index < self.count)?;
        body.charge(index)?;
        let (all, own) = (0..index + 1, index..index + 1);
        let value = match self.transform {
            Transform::Offset => self.base.wrapping_add(self.sum(own, |stored| stored)?),
            Transform::Rise => self.base.wrapping_add(self.sum(all, |stored| stored)?),
            Transform::Difference => self.base.wrapping_add(self.sum(all, signed)?),
            Transform::Reference => match self.sum(own, |stored| stored)? {
                0 => self.base.wrapping_add(self.sum(all, |stored| u64::from(stored == 0))?),
                stored => stored,
            }
            .wrapping_sub(1),
        };
        Ok(value.wrapping_mul(self.unit))
    }

    /// Returns the wrapping sum of `term` over what is stored for the values at `indexes`.
    fn sum(&self, indexes: Range<usize>, term: impl Fn(u64) -> u64) -> Result<u64> {
        let mut sum = if self.width == 0 {
            term(0).wrapping_mul(indexes.len() as u64)
        } else {
            indexes.clone().fold(0_u64, |sum, index| sum.wrapping_add(term(self.low_bits_of(index))))
        };
        self.for_each_exception(self.count, |index, high| {
            if indexes.contains(&index) {
                let low = self.low_bits_of(index);
                sum = sum.wrapping_sub(term(low)).wrapping_add(term(low | high));
            }
        })?;
        Ok(sum)
    }

    /// Calls `visit` with the index and the shifted high bits of each exception. Fails unless each index is
    /// below `count`.
    fn for_each_exception(&self, count: usize, mut visit: impl FnMut(usize, u64)) -> Result<()> {
        let (mut rest, mut index) = (&self.exceptions[..], 0_usize);
        while !rest.is_empty() {
            let (distance, high): (usize, u64);
            ((distance, high), rest) = postcard::take_from_bytes(rest).map_err(|_| Fault::Corrupt)?;
            index = index.saturating_add(distance);
            ensure(index < count)?;
            visit(index, high.unbounded_shl(self.width as u32));
        }
        Ok(())
    }

    #[inline(always)]
    fn low_bits_of(&self, index: usize) -> u64 {
        let bit = index * self.width;
        word_at(&self.low_bits, bit / 8) >> (bit % 8) & mask_of(self.width)
    }

    fn check_size(&self, count: usize) -> Result<()> {
        ensure(
            count == self.count
                && count <= ROWS_MAX
                && self.width <= 64
                && self.low_bits.len() == (count * self.width).div_ceil(8),
        )
    }

    /// Returns the sum of the values before `index`.
    pub fn sum_before(&self, index: usize, body: &Body) -> Result<u64> {
        let values = self.decode(self.count, body)?;
        Ok(values.iter().take(index).fold(0, |sum, &value| sum.saturating_add(value)))
    }

    /// Decodes `count` values as indexes. Fails unless each is below `limit`.
    pub fn indexes(&self, count: usize, limit: usize, body: &Body) -> Result<Vec<u32>> {
        let indexes = if let (Transform::Offset, 1, []) = (self.transform, self.unit, &self.exceptions[..]) {
            let base = self.base as u32;
            self.unpack(count, body, |bits| base.wrapping_add(bits as u32))?
        } else {
            Vec::from_iter(self.decode(count, body)?.iter().map(|&value| value as u32))
        };
        ensure(count == 0 || (indexes.iter().fold(0, |max, &index| index.max(max)) as usize) < limit)?;
        Ok(indexes)
    }

    fn unpack<Value: Copy>(
        &self,
        count: usize,
        body: &Body,
        value_of: impl Fn(u64) -> Value,
    ) -> Result<Vec<Value>> {
        let (width, bits) = (self.width, &self.low_bits[..]);
        self.check_size(count)?;
        body.charge(count * size_of::<Value>())?;
        let mask = mask_of(width);
        if width > 8 {
            return Ok((0..count)
                .map(|index| value_of(word_at(bits, index * width / 8) >> (index * width % 8) & mask))
                .collect());
        }
        let eight_of = |mut word: u64| {
            [(); 8].map(|()| {
                let value = value_of(word & mask);
                word >>= width;
                value
            })
        };
        let mut values =
            Vec::from_iter((0..count.div_ceil(8)).map(|group| eight_of(word_at(bits, group * width))))
                .into_flattened();
        values.truncate(count);
        Ok(values)
    }
}

/// Reads the eight bytes at an offset as a little-endian word. Bytes beyond the end count as zero.
#[inline(always)]
fn word_at(bytes: &[u8], offset: usize) -> u64 {
    match bytes[offset..].first_chunk() {
        Some(word) => u64::from_le_bytes(*word),
        None => bytes[offset..].iter().rfold(0, |word, &byte| word << 8 | u64::from(byte)),
    }
}

/// Converts a stored difference, which has its sign in the lowest bit, to two's complement.
fn signed(stored: u64) -> u64 {
    stored >> 1 ^ (stored & 1).wrapping_neg()
}

fn mask_of(width: usize) -> u64 {
    u64::MAX.unbounded_shr(64 - width as u32)
}

/// Returns the smallest estimated size of the packed values, in bits, and the width that achieves it.
fn best_width(values: &[u64]) -> (usize, usize) {
    /// The cost of an exception in addition to its high bits: two bytes, plus a penalty for slow decoding.
    const EXCEPTION_BITS: usize = 24;
    let mut counts = [0; 65];
    values.iter().for_each(|value| counts[64 - value.leading_zeros() as usize] += 1);
    let (mut best, mut wider, mut high_bits) = ((64 * values.len(), 64), 0, 0);
    for width in (0..64).rev() {
        wider += counts[width + 1];
        high_bits += wider;
        if width <= UNALIGNED_WIDTH_MAX {
            best = best.min((width * values.len() + EXCEPTION_BITS * wider + high_bits, width));
        }
    }
    best
}
