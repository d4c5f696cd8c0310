//! The groups of `stats`, in flat lists.

use serde::{Deserialize, Serialize};

use super::function::{Function, State};
use crate::Error;
use crate::fields::Kind;
use crate::table::cell::Value;
use crate::texts::{Dictionary, Texts};

/// The keys, sizes and function states of a set of groups. Groups received in a partial result use `Texts`
/// for `Keys`, since they are only merged into others and need no lookup.
#[derive(Default, Serialize, Deserialize)]
pub struct Groups<Keys = Dictionary> {
    /// The key of each group: its values, concatenated as `push_key` writes them.
    keys: Keys,
    /// The kind of each value in each key, group by group.
    kinds: Vec<Kind>,
    pub sizes: Vec<Size>,
    /// The state of each function in each group, indexed by function and then by group.
    pub states: Vec<Vec<State>>,
    /// Upper bound on the number of rows that any group has lost by being dropped.
    pub undercount_max: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Size {
    /// The group's row count, less what the frequent-items sketch has subtracted from all groups.
    pub weight: u64,
    pub rows: u64,
}

/// Appends a value to a group key, preceded by its length in three bytes. That suffices for any group within
/// the size limit.
#[inline(always)]
pub fn push_key(key: &mut Vec<u8>, write: impl FnOnce(&mut Vec<u8>) -> Kind) -> Kind {
    let start = key.len();
    key.extend_from_slice(&[0; 3]);
    let kind = write(key);
    let length = (key.len() - start - 3).to_le_bytes();
    key[start..start + 3].copy_from_slice(&length[..3]);
    kind
}

impl<Keys> Groups<Keys> {
    pub fn len(&self) -> usize {
        self.sizes.len()
    }

    fn kinds_of(&self, group: usize) -> &[Kind] {
        let width = self.kinds.len() / self.len();
        &self.kinds[group * width..][..width]
    }
}

impl Groups {
    pub fn key_bytes(&self) -> usize {
        self.keys.texts.bytes.len()
    }

    /// Whether the serialized groups fit the size limit. Counts take at most ten bytes each, so groups with
    /// only counts usually need not be measured.
    pub fn is_small_enough(&self) -> bool {
        let are_counts = self.states.iter().all(|states| matches!(states.first(), Some(State::Count(_))));
        are_counts
            && self.key_bytes() + self.kinds.len() + 12 * (3 + self.states.len()) * self.len()
                < super::BYTES_MAX
            || super::is_small_enough(self)
    }

    pub fn key_of(&self, group: usize) -> impl Iterator<Item = Value<'_>> {
        let mut rest = self.keys.texts.get(group);
        self.kinds_of(group).iter().map_while(move |&kind| {
            let (&[a, b, c], after) = rest.split_first_chunk()?;
            let text;
            (text, rest) = after.split_at_checked(u32::from_le_bytes([a, b, c, 0]) as usize)?;
            Some(Value { text, kind })
        })
    }

    /// Adds `size` to the key's group, creating it if needed, and returns the group's index. New groups have
    /// no states until `add_states` is called.
    #[inline(always)]
    pub fn count(&mut self, key: &[u8], kinds: &[Kind], size: Size) -> usize {
        let group = self.keys.index_of(key);
        if let Some(Size { weight, rows }) = self.sizes.get_mut(group) {
            (*weight, *rows) = (*weight + size.weight, *rows + size.rows);
            self.kinds[group * kinds.len()..]
                .iter_mut()
                .zip(kinds)
                .for_each(|(own, &kind)| *own = kind.max(*own));
        } else {
            self.sizes.push(size);
            kinds.iter().for_each(|&kind| self.kinds.push(kind));
        }
        group
    }

    pub fn add_states(&mut self, functions: &[Function]) {
        self.states.resize_with(functions.len(), Vec::new);
        for (function, states) in functions.iter().zip(&mut self.states) {
            states.resize_with(self.sizes.len(), || function.empty_state());
        }
    }

    /// Merges the groups of `other` into these. `width` is the number of values in a key.
    pub fn merge(&mut self, other: Groups<Texts>, width: usize, functions: &[Function]) -> Result<(), Error> {
        if !other.keys.is_valid()
            || other.keys.len() != other.len()
            || other.kinds.len() != width * other.len()
        {
            return Err(Error::Malformed);
        }
        self.keys.reserve(other.len());
        let targets = Vec::from_iter(
            (0..other.len())
                .map(|group| self.count(other.keys.get(group), other.kinds_of(group), other.sizes[group])),
        );
        self.add_states(functions);
        self.undercount_max = self.undercount_max.saturating_add(other.undercount_max);
        for ((function, own), others) in functions.iter().zip(&mut self.states).zip(other.states) {
            targets
                .iter()
                .zip(others)
                .try_for_each(|(&group, state)| function.merge(&mut own[group], state))?;
        }
        Ok(())
    }

    pub fn keep(&mut self, kept: &[usize]) {
        let mut old = std::mem::take(self);
        self.undercount_max = old.undercount_max;
        for &group in kept {
            self.count(old.keys.texts.get(group), old.kinds_of(group), old.sizes[group]);
        }
        for states in &mut old.states {
            self.states.push(
                kept.iter().map(|&group| std::mem::replace(&mut states[group], State::Count(0))).collect(),
            );
        }
    }
}
