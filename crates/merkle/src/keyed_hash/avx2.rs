//! Vectors of eight lanes, for x86-64. Unsafe are the call of code for AVX2, and the two places where 32 bytes are
//! taken for a vector or back.

use super::{Input, TAG_BYTES, lanes};
use std::arch::x86_64::{
    __m256i, _mm256_blendv_epi8, _mm256_cmpeq_epi32, _mm256_or_si256, _mm256_permute2x128_si256,
    _mm256_set_epi32, _mm256_setr_epi8, _mm256_shuffle_epi8, _mm256_slli_epi32, _mm256_srli_epi32,
    _mm256_unpackhi_epi32, _mm256_unpackhi_epi64, _mm256_unpacklo_epi32, _mm256_unpacklo_epi64,
};
pub(super) use std::arch::x86_64::{
    _mm256_add_epi32 as add, _mm256_and_si256 as masked, _mm256_set1_epi32 as splat, _mm256_xor_si256 as xor,
};
use std::mem::transmute;

pub(super) const LANES: usize = 8;

/// One word of each lane.
pub(super) type Vector = __m256i;
/// Eight words of one lane.
pub(super) type Words = __m256i;

/// As `super::write_tags`, where the processor has AVX2.
pub(super) fn write_tags<'a>(
    bytes: &[u8],
    inputs: impl Iterator<Item = Input<'a>>,
    tags_out: &mut [[u8; TAG_BYTES]],
) {
    assert!(is_x86_feature_detected!("avx2"));
    // SAFETY: the processor has AVX2, as was seen just now.
    unsafe { lanes::write_tags(bytes, inputs, tags_out) }
}

/// Of each lane, from the words of their hashes.
#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn tags(hashes: [Vector; 8]) -> [[u8; TAG_BYTES]; LANES] {
    // SAFETY: both are eight times 32 bytes, of which any are valid.
    let halves: [[[u8; TAG_BYTES]; 2]; LANES] = unsafe { transmute(transposed(hashes)) };
    halves.map(|[tag, _]| tag)
}

/// `then` in the lanes that have the flag.
#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn where_flag(flags: Vector, flag: i32, then: Vector, otherwise: Vector) -> Vector {
    _mm256_blendv_epi8(otherwise, then, _mm256_cmpeq_epi32(masked(flags, splat(flag)), splat(flag)))
}

#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn words(bytes: &[u8; 32]) -> Words {
    // SAFETY: both are 32 bytes, of which any are valid.
    unsafe { transmute(*bytes) }
}

/// Not by way of memory, where eight narrow stores before a wide load would be waited for.
#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn lane_values(of: [i32; LANES]) -> __m256i {
    _mm256_set_epi32(of[7], of[6], of[5], of[4], of[3], of[2], of[1], of[0])
}

/// Word i of vector j becomes word j of vector i.
#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn transposed(of: [__m256i; 8]) -> [__m256i; 8] {
    let (low01, high01) = (_mm256_unpacklo_epi32(of[0], of[1]), _mm256_unpackhi_epi32(of[0], of[1]));
    let (low23, high23) = (_mm256_unpacklo_epi32(of[2], of[3]), _mm256_unpackhi_epi32(of[2], of[3]));
    let (low45, high45) = (_mm256_unpacklo_epi32(of[4], of[5]), _mm256_unpackhi_epi32(of[4], of[5]));
    let (low67, high67) = (_mm256_unpacklo_epi32(of[6], of[7]), _mm256_unpackhi_epi32(of[6], of[7]));
    let (word0, word1) = (_mm256_unpacklo_epi64(low01, low23), _mm256_unpackhi_epi64(low01, low23));
    let (word2, word3) = (_mm256_unpacklo_epi64(high01, high23), _mm256_unpackhi_epi64(high01, high23));
    let (word4, word5) = (_mm256_unpacklo_epi64(low45, low67), _mm256_unpackhi_epi64(low45, low67));
    let (word6, word7) = (_mm256_unpacklo_epi64(high45, high67), _mm256_unpackhi_epi64(high45, high67));
    [
        _mm256_permute2x128_si256::<0x20>(word0, word4),
        _mm256_permute2x128_si256::<0x20>(word1, word5),
        _mm256_permute2x128_si256::<0x20>(word2, word6),
        _mm256_permute2x128_si256::<0x20>(word3, word7),
        _mm256_permute2x128_si256::<0x31>(word0, word4),
        _mm256_permute2x128_si256::<0x31>(word1, word5),
        _mm256_permute2x128_si256::<0x31>(word2, word6),
        _mm256_permute2x128_si256::<0x31>(word3, word7),
    ]
}

#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn rotated_16(of: __m256i) -> __m256i {
    let order = _mm256_setr_epi8(
        2, 3, 0, 1, 6, 7, 4, 5, 10, 11, 8, 9, 14, 15, 12, 13, 2, 3, 0, 1, 6, 7, 4, 5, 10, 11, 8, 9, 14, 15,
        12, 13,
    );
    _mm256_shuffle_epi8(of, order)
}

#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn rotated_12(of: __m256i) -> __m256i {
    _mm256_or_si256(_mm256_srli_epi32::<12>(of), _mm256_slli_epi32::<20>(of))
}

#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn rotated_8(of: __m256i) -> __m256i {
    let order = _mm256_setr_epi8(
        1, 2, 3, 0, 5, 6, 7, 4, 9, 10, 11, 8, 13, 14, 15, 12, 1, 2, 3, 0, 5, 6, 7, 4, 9, 10, 11, 8, 13, 14,
        15, 12,
    );
    _mm256_shuffle_epi8(of, order)
}

#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn rotated_7(of: __m256i) -> __m256i {
    _mm256_or_si256(_mm256_srli_epi32::<7>(of), _mm256_slli_epi32::<25>(of))
}
