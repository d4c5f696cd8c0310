//! Eight-lane vector operations for x86-64 with AVX2. Unsafe code is limited to the call into AVX2 code and
//! two transmutes between bytes and vectors.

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

/// A vector that holds one 32-bit word from each lane.
pub(super) type Vector = __m256i;
/// Eight consecutive 32-bit words that belong to a single lane.
pub(super) type Words = __m256i;

/// Writes the tag of each input to `tags_out`, hashing eight inputs at a time. Panics if the processor does
/// not support AVX2.
pub(super) fn write_tags<'a>(
    bytes: &[u8],
    inputs: impl Iterator<Item = Input<'a>>,
    tags_out: &mut [[u8; TAG_BYTES]],
) {
    assert!(is_x86_feature_detected!("avx2"));
    // SAFETY: the assertion above checked that the processor supports AVX2.
    unsafe { lanes::write_tags(bytes, inputs, tags_out) }
}

/// Returns the tag (the first 16 hash bytes) of each lane. Vector w of `hashes` holds word w of every lane's
/// hash.
#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn tags(hashes: [Vector; 8]) -> [[u8; TAG_BYTES]; LANES] {
    // SAFETY: both types are 8 * 32 bytes long, and every bit pattern is valid for both.
    let halves: [[[u8; TAG_BYTES]; 2]; LANES] = unsafe { transmute(transposed(hashes)) };
    halves.map(|[tag, _]| tag)
}

/// Selects `then` in the lanes where `flags` has `flag` set, and `otherwise` in the other lanes.
#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn where_flag(flags: Vector, flag: i32, then: Vector, otherwise: Vector) -> Vector {
    _mm256_blendv_epi8(otherwise, then, _mm256_cmpeq_epi32(masked(flags, splat(flag)), splat(flag)))
}

#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn words(bytes: &[u8; 32]) -> Words {
    // SAFETY: both types are 32 bytes long, and every bit pattern is valid for both.
    unsafe { transmute(*bytes) }
}

/// Builds a vector from one value per lane. Avoids going through memory, where a wide load would stall on the
/// eight narrow stores before it.
#[target_feature(enable = "avx2")]
#[inline]
pub(super) fn lane_values(of: [i32; LANES]) -> __m256i {
    _mm256_set_epi32(of[7], of[6], of[5], of[4], of[3], of[2], of[1], of[0])
}

/// Transposes an 8 by 8 matrix of words: word i of vector j becomes word j of vector i.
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
