//! Finds the names in a list that occur again later. Of a repeated key, only the last value counts.

use std::cell::RefCell;

use hashbrown::HashSet;

use crate::texts::{hasher, is_same};

const SLOTS: usize = 4096;
/// How many other names a name may collide with on average, before a seeded hash table takes over. This keeps the
/// cost linear.
const COLLISIONS_PER_NAME: usize = 2;

/// A hash table with linear probing that all lists share, so that none has to allocate or clear one. The names
/// of all lists are numbered in turn, and a slot is free unless it has a number of the current list.
struct Seen {
    slots: [u64; SLOTS],
    last_number: u64,
}

thread_local! {
    static SEEN: RefCell<Seen> = const { RefCell::new(Seen { slots: [0; SLOTS], last_number: 0 }) };
}

/// Returns the ascending indexes below `count` whose key occurs again at a higher index. A key is a number for
/// its scope, such as an object, and a name.
#[inline(always)]
pub fn replaced<'a>(count: usize, key_of: impl Fn(usize) -> (u32, &'a [u8])) -> Vec<usize> {
    let mut found = Vec::new();
    if count > 1 && SEEN.with_borrow_mut(|seen| seen.find(count, &key_of, &mut found)).is_none() {
        let mut seen = HashSet::with_capacity_and_hasher(count, hasher());
        found = (0..count).rev().filter(|&index| !seen.insert(key_of(index))).collect();
    }
    found.reverse();
    found
}

impl Seen {
    /// Appends the replaced indexes to `found`, the highest first. Returns `None` after too many collisions.
    #[inline(always)]
    fn find<'a>(
        &mut self,
        count: usize,
        key_of: impl Fn(usize) -> (u32, &'a [u8]),
        found: &mut Vec<usize>,
    ) -> Option<()> {
        let (first_number, mut collisions_left) = (self.last_number + 1, COLLISIONS_PER_NAME * count);
        self.last_number += count as u64;
        'names: for index in (0..count).rev() {
            let (scope, name) = key_of(index);
            let mut slot = (hash_of(scope, name) >> (64 - SLOTS.ilog2())) as usize;
            while let Some(later) = self.slots[slot].checked_sub(first_number) {
                let later = key_of(later as usize);
                if later.0 == scope && is_same(later.1, name) {
                    found.push(index);
                    continue 'names;
                }
                (slot, collisions_left) = ((slot + 1) % SLOTS, collisions_left.checked_sub(1)?);
            }
            self.slots[slot] = first_number + index as u64;
        }
        Some(())
    }
}

/// A hash whose highest bits are the best. Of a long name it takes only the middle and the end, where dotted names
/// mostly differ.
#[inline(always)]
fn hash_of(scope: u32, name: &[u8]) -> u64 {
    let mix = |hash: u64, word: u64| (hash.rotate_left(23) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let seed = u64::from(scope) << 8 ^ name.len() as u64;
    if let Some(&end) = name.last_chunk() {
        let word = |at: usize| u64::from_le_bytes(name[at..].first_chunk().copied().unwrap_or_default());
        let last = name.len() - 8;
        return mix(mix(mix(seed, u64::from_le_bytes(end)), word(last / 2)), word(last.saturating_sub(8)));
    }
    let word = match (name.first_chunk(), name.last_chunk(), name) {
        (Some(&start), Some(&end), _) => {
            u64::from(u32::from_le_bytes(start)) << 32 | u64::from(u32::from_le_bytes(end))
        }
        (_, _, []) => 0,
        _ => u32::from_le_bytes([name[0], name[name.len() / 2], name[name.len() - 1], 0]).into(),
    };
    mix(seed, word)
}
