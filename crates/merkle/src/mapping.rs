//! Maps an item to the sketch symbols that include it. The mapping is an infinite ascending sequence of
//! symbol indexes, which both replicas derive from the item alone.
//!
//! The sequence always includes index 0, and includes index i with probability 1 / (1 + i / 2), as in Yang et
//! al., "Practical Rateless Set Reconciliation" (SIGCOMM 2024). The paper computes the gap to the next index
//! in floating point, as (i + 1.5) * (1 / sqrt(u) - 1) for a uniform u. This module takes the second factor
//! from a table of 4,096 integers, which is cheaper and gives the same result on every machine. Decoding
//! needs no more symbols than with the paper's formula:
//!
//! ```text
//! state = state * MULTIPLIER                       (64 bits, wrapping)
//! x     = T[the 12 high bits of state]             (24 bits of fraction)
//! index = index + ((2 * index + 3) * x >> 25) + 1
//! ```

const TABLE_BITS: u32 = 12;
const TABLE_SIZE: usize = 1 << TABLE_BITS;
const FACTOR_BITS: u32 = 24;

/// A multiplier with good spectral figures for congruential generators modulo
/// 2^64 (Steele and Vigna 2021).
const MULTIPLIER: u64 = 0xda94_2042_e4dd_58b5;

const MIX: u64 = 0xd6e8_feb8_6659_fd93;
const COUNTER_MIX: u64 = 0x9e37_79b9_7f4a_7c15;

/// Fixed-point gap factors, descending from about 89.5 to almost 0. Entry k is `floor(2^24 * (1 / sqrt((k +
/// 1/2) / 4096) - 1))`.
static FACTORS: [u32; TABLE_SIZE] = factors();

const fn factors() -> [u32; TABLE_SIZE] {
    const SQUARE_BITS: u32 = 2 * FACTOR_BITS + TABLE_BITS + 1;
    let mut table = [0; TABLE_SIZE];
    let mut k = 0;
    while k < TABLE_SIZE {
        table[k] = (((1u64 << SQUARE_BITS) / (2 * k as u64 + 1)).isqrt() - (1 << FACTOR_BITS)) as u32;
        k += 1;
    }
    table
}

/// Returns the hash of an item. The high 32 bits are the item's checksum, and the whole hash seeds its
/// `Mapping`. The tag is already the output of a keyed hash, so this function only needs to mix in the
/// counter and be strongly nonlinear.
pub(crate) fn item_hash(counter: u64, tag_prefix: u64) -> u64 {
    let mut hash = tag_prefix ^ counter.wrapping_mul(COUNTER_MIX);
    hash ^= hash >> 32;
    hash = hash.wrapping_mul(MIX);
    hash ^= hash >> 32;
    hash = hash.wrapping_mul(MIX);
    hash ^ (hash >> 32)
}

/// A cursor over the ascending symbol indexes that one item is mapped to.
#[derive(Clone, Copy)]
pub(crate) struct Mapping {
    state: u64,
    index: u64,
}

impl Mapping {
    pub fn new(hash: u64) -> Self {
        // The state must be odd: multiplication keeps trailing zero bits at zero, which shortens the period.
        Self { state: hash | 1, index: 0 }
    }

    #[inline(always)]
    pub fn index(&self) -> usize {
        self.index as usize
    }

    /// Advances to the first mapped index that is greater than or equal to `index`.
    pub fn advance_to(&mut self, index: usize) {
        while self.index() < index {
            self.advance();
        }
    }

    /// Advances to the next mapped index. Cannot overflow while the current index is below
    /// `SKETCH_SYMBOLS_MAX`.
    #[inline(always)]
    pub fn advance(&mut self) {
        self.state = self.state.wrapping_mul(MULTIPLIER);
        let factor = u64::from(FACTORS[(self.state >> (64 - TABLE_BITS)) as usize]);
        self.index += (((2 * self.index + 3) * factor) >> (FACTOR_BITS + 1)) + 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_descends_from_89_to_almost_0() {
        assert_eq!(FACTORS[0] >> FACTOR_BITS, 89);
        assert!(FACTORS[1023] > 1 << FACTOR_BITS && FACTORS[1024] < 1 << FACTOR_BITS);
        assert_eq!(FACTORS[4095], 1024);
        assert!(FACTORS.is_sorted_by(|above, below| above > below));
    }

    #[test]
    fn indexes_start_at_0_and_ascend() {
        for seed in [0, 1, u64::MAX, item_hash(5, 7)] {
            let mut mapping = Mapping::new(seed);
            assert_eq!(mapping.index(), 0);
            while mapping.index() < crate::SKETCH_SYMBOLS_MAX {
                let before = mapping.index();
                mapping.advance();
                assert!(mapping.index() > before);
            }
        }
    }

    #[test]
    fn index_i_is_taken_with_probability_1_in_1_plus_half_i() {
        const ITEMS: u64 = if cfg!(miri) { 500 } else { 20_000 };
        const INDEXES: usize = 1024;
        let mut taken = [0u32; INDEXES];
        for item in 0..ITEMS {
            let mut mapping = Mapping::new(item_hash(item, item.wrapping_mul(MULTIPLIER)));
            while mapping.index() < INDEXES {
                taken[mapping.index()] += 1;
                mapping.advance();
            }
        }
        for i in [0usize, 1, 2, 5, 10, 50, 100, 500, 1000] {
            let expected = ITEMS as f64 * 2.0 / (i as f64 + 2.0);
            let deviation = (f64::from(taken[i]) - expected).abs();
            assert!(deviation <= 5.0 * expected.sqrt(), "index {i}: {} of {expected}", taken[i]);
        }
    }
}
