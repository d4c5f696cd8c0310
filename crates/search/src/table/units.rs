//! Tracks the units of plain numbers. A field's name implies its unit, so a pipe that renames values records
//! the old name.

use super::covers;
use crate::quantity::Dimension;

/// Names that tell the unit of their numbers.
pub const MILLISECONDS: &[u8] = b"_ms";
pub const NANOSECONDS: &[u8] = b"_ns";

/// The history of field renames: for each step so far, the pairs of old and new names. Both may be prefixes
/// that end in `*`.
#[derive(Default)]
pub struct Units(Vec<Vec<[Vec<u8>; 2]>>);

impl Units {
    /// Records one step of simultaneous renames. An empty old name stands for a newly computed value.
    pub fn rename<'a>(&mut self, pairs: impl IntoIterator<Item = [&'a [u8]; 2]>) {
        self.0.push(pairs.into_iter().map(|names| names.map(<[u8]>::to_vec)).collect());
    }

    /// Returns the unit of a field's plain numbers. Works like `Dimension::unit_in`, but follows renames back
    /// to the field's earliest name that implies a unit.
    pub fn of(&self, field: &[u8], dimension: Dimension) -> Option<f64> {
        let (mut name, mut unit) = (field.to_vec(), dimension.unit_in(field));
        for step in self.0.iter().rev() {
            let Some(names) = step.iter().find(|[_, new]| covers(new, &name)) else { continue };
            let [old, new] = names.each_ref().map(|name| name.trim_suffix(b"*"));
            name = [old, &name[new.len()..]].concat();
            unit = dimension.unit_in(&name).filter(|&own| Some(own) != dimension.unit_in(b"")).or(unit);
        }
        unit
    }
}
