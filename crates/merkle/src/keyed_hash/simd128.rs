//! Four-lane vector operations for WebAssembly SIMD, with the same interface as `avx2.rs`.

use super::TAG_BYTES;
use std::arch::wasm32::{
    i32x4, i32x4_eq, u32x4_shl, u32x4_shr, u32x4_shuffle, u64x2, u64x2_extract_lane, u64x2_shuffle, v128,
    v128_and, v128_bitselect, v128_or,
};
pub(super) use std::arch::wasm32::{i32x4_add as add, i32x4_splat as splat, v128_xor as xor};

pub(super) const LANES: usize = 4;

/// A vector that holds one 32-bit word from each lane.
pub(super) type Vector = v128;
/// Eight consecutive 32-bit words that belong to a single lane.
pub(super) type Words = [v128; 2];

#[inline]
pub(super) fn words(bytes: &[u8; 32]) -> Words {
    let pair = |i: usize| u64::from_le_bytes(bytes.as_chunks().0[i]);
    [u64x2(pair(0), pair(1)), u64x2(pair(2), pair(3))]
}

#[inline]
pub(super) fn masked(of: Words, mask: Words) -> Words {
    [v128_and(of[0], mask[0]), v128_and(of[1], mask[1])]
}

/// Returns the tag (the first 16 hash bytes) of each lane. Input vector w holds word w of every lane's hash.
#[inline]
pub(super) fn tags([a, b, c, d, ..]: [Vector; 8]) -> [[u8; TAG_BYTES]; LANES] {
    transposed_square([a, b, c, d]).map(|tag| {
        (u128::from(u64x2_extract_lane::<1>(tag)) << 64 | u128::from(u64x2_extract_lane::<0>(tag)))
            .to_le_bytes()
    })
}

/// Selects `then` in the lanes where `flags` has `flag` set, and `otherwise` in the other lanes.
#[inline]
pub(super) fn where_flag(flags: Vector, flag: i32, then: Vector, otherwise: Vector) -> Vector {
    v128_bitselect(then, otherwise, i32x4_eq(v128_and(flags, splat(flag)), splat(flag)))
}

#[inline]
pub(super) fn lane_values([a, b, c, d]: [i32; LANES]) -> Vector {
    i32x4(a, b, c, d)
}

/// Transposes per-lane words into vectors: word i of lane j becomes word j of vector i.
#[inline]
pub(super) fn transposed(of: [Words; LANES]) -> [Vector; 8] {
    let [a, b, c, d] = transposed_square(of.map(|[low, _]| low));
    let [e, f, g, h] = transposed_square(of.map(|[_, high]| high));
    [a, b, c, d, e, f, g, h]
}

#[inline]
fn transposed_square([a, b, c, d]: [v128; 4]) -> [v128; 4] {
    let (low_ab, high_ab) = (u32x4_shuffle::<0, 4, 1, 5>(a, b), u32x4_shuffle::<2, 6, 3, 7>(a, b));
    let (low_cd, high_cd) = (u32x4_shuffle::<0, 4, 1, 5>(c, d), u32x4_shuffle::<2, 6, 3, 7>(c, d));
    [
        u64x2_shuffle::<0, 2>(low_ab, low_cd),
        u64x2_shuffle::<1, 3>(low_ab, low_cd),
        u64x2_shuffle::<0, 2>(high_ab, high_cd),
        u64x2_shuffle::<1, 3>(high_ab, high_cd),
    ]
}

#[inline]
pub(super) fn rotated_16(of: Vector) -> Vector {
    v128_or(u32x4_shr(of, 16), u32x4_shl(of, 16))
}

#[inline]
pub(super) fn rotated_12(of: Vector) -> Vector {
    v128_or(u32x4_shr(of, 12), u32x4_shl(of, 20))
}

#[inline]
pub(super) fn rotated_8(of: Vector) -> Vector {
    v128_or(u32x4_shr(of, 8), u32x4_shl(of, 24))
}

#[inline]
pub(super) fn rotated_7(of: Vector) -> Vector {
    v128_or(u32x4_shr(of, 7), u32x4_shl(of, 25))
}
