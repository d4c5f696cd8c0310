//! Finds the items that are equal in each of several columns.

use hashbrown::HashMap;

use crate::texts::hasher;

/// Slots per item up to which an array is faster than a hash table.
const SLOTS_PER_ITEM: usize = 16;

pub struct Combinations {
    /// The combination of each item. Combinations are numbered in the order of their first items.
    pub of_item: Vec<u32>,
    pub first_items: Vec<u32>,
}

impl Combinations {
    /// Groups the items that have equal codes. `codes` has a number below `limit` for each item.
    pub fn of(codes: &[u32], limit: usize) -> Self {
        Self::together(codes.len()).refined(codes, limit)
    }

    pub fn together(items: usize) -> Self {
        Self { of_item: vec![0; items], first_items: vec![0; items.min(1)] }
    }

    pub fn apart(items: usize) -> Self {
        Self { of_item: (0..items as u32).collect(), first_items: (0..items as u32).collect() }
    }

    /// Groups the items that have equal keys. Fastest if equal keys are consecutive.
    pub fn of_keys<Key: Copy + Eq + std::hash::Hash>(keys: impl Iterator<Item = Key>) -> Self {
        let (mut known, mut first_items, mut last) = (HashMap::with_hasher(hasher()), Vec::new(), (None, 0));
        let number = |(item, key): (usize, Key)| {
            if last.0 != Some(key) {
                last = (Some(key), *known.entry(key).or_insert(first_items.len()));
                first_items.extend((last.1 == first_items.len()).then_some(item as u32));
            }
            last.1 as u32
        };
        Self { of_item: keys.enumerate().map(number).collect(), first_items }
    }

    pub fn len(&self) -> usize {
        self.first_items.len()
    }

    /// Splits the combinations whose items differ in another column.
    pub fn refined(&self, codes: &[u32], limit: usize) -> Self {
        let mut first_items = Vec::new();
        let mut number = |slot: &mut u32, item: u32| {
            if *slot == 0 {
                first_items.push(item);
                *slot = first_items.len() as u32;
            }
            *slot - 1
        };
        let pairs = self.of_item.iter().zip(codes).enumerate();
        let of_item = if self.len().saturating_mul(limit) <= SLOTS_PER_ITEM * codes.len() {
            let mut slots = vec![0; self.len() * limit];
            pairs
                .map(|(item, (&old, &code))| {
                    number(&mut slots[old as usize * limit + code as usize], item as u32)
                })
                .collect()
        } else {
            let mut slots = HashMap::with_capacity_and_hasher(codes.len(), hasher());
            pairs
                .map(|(item, (&old, &code))| number(slots.entry((old, code)).or_default(), item as u32))
                .collect()
        };
        Self { of_item, first_items }
    }

    /// The sum of the items' weights in each combination.
    pub fn weights(&self, weight_of: impl Fn(usize) -> u32) -> Vec<u32> {
        let mut weights = vec![0; self.len()];
        self.of_item.iter().enumerate().for_each(|(item, &own)| weights[own as usize] += weight_of(item));
        weights
    }
}
