//! Finds the names in a list that occur again later. Of a repeated key, only the last value counts.

use hashbrown::HashSet;

use crate::texts::{hasher, is_same};

/// How many names are compared with all later ones, before a hash table takes over. This keeps the cost linear.
const COMPARED_MAX: usize = 8;

/// Returns the ascending indexes below `count` whose key occurs again at a higher index. A key is a number for
/// its scope, such as an object, and a name.
#[inline(always)]
pub fn replaced<'a>(count: usize, key_of: impl Fn(usize) -> (u32, &'a [u8])) -> Vec<usize> {
    // Most lists repeat nothing, and a Bloom filter that fits in registers shows that.
    let (mut filter, mut compared, mut found) = ((0, 0, 0), 0, Vec::new());
    for index in (0..count).rev() {
        let (scope, name) = key_of(index);
        let hash = hash_of(scope, name);
        let with_name = (
            filter.0 | 1_u64 << (hash >> 58),
            filter.1 | 1_u64 << (hash >> 52 & 63),
            filter.2 | 1_u64 << (hash >> 46 & 63),
        );
        if std::mem::replace(&mut filter, with_name) == with_name {
            compared += 1;
            if compared > COMPARED_MAX {
                let mut seen = HashSet::with_capacity_and_hasher(count, hasher());
                found = (0..count).rev().filter(|&index| !seen.insert(key_of(index))).collect();
                break;
            }
            if (index + 1..count).map(&key_of).any(|later| later.0 == scope && is_same(later.1, name)) {
                found.push(index);
            }
        }
    }
    found.reverse();
    found
}

/// A hash of a few bytes of the name. Its highest bits are the best.
#[inline(always)]
fn hash_of(scope: u32, name: &[u8]) -> u64 {
    let (start, end) = match (name.first_chunk(), name.last_chunk()) {
        (Some(&start), Some(&end)) => (u32::from_le_bytes(start), u32::from_le_bytes(end)),
        _ => (
            0,
            name.first()
                .zip(name.last())
                .map_or(0, |(&first, &last)| u16::from_le_bytes([first, last]).into()),
        ),
    };
    (u64::from(start ^ scope ^ (name.len() as u32) << 8) << 24 ^ u64::from(end))
        .wrapping_mul(0x9e37_79b9_7f4a_7c15)
}
