//! The units of plain numbers. A field's name tells its unit, so a pipe that gives values a new name notes the old one.

use super::covers;
use crate::quantity::Dimension;

/// A name that says that its numbers are milliseconds.
pub const MILLISECONDS: &[u8] = b"_ms";

/// For each step so far, the old and the new names. Both may be prefixes that end in `*`.
#[derive(Default)]
pub struct Units(Vec<Vec<[Vec<u8>; 2]>>);

impl Units {
    /// Notes names that change at once. An empty old name stands for a new value.
    pub fn rename<'a>(&mut self, pairs: impl IntoIterator<Item = [&'a [u8]; 2]>) {
        self.0.push(pairs.into_iter().map(|names| names.map(<[u8]>::to_vec)).collect());
    }

    /// Like [`Dimension::unit_in`], by the earliest name of the field that tells a unit.
    pub fn of(&self, field: &[u8], dimension: Dimension) -> Option<f64> {
        let (mut name, mut unit) = (field.to_vec(), dimension.unit_in(field));
        for step in self.0.iter().rev() {
            let Some(names) = step.iter().find(|[_, new]| covers(new, &name)) else { continue };
            let [old, new] = names.each_ref().map(|name| name.strip_suffix(b"*").unwrap_or(name));
            name = [old, &name[new.len()..]].concat();
            unit = dimension.unit_in(&name).filter(|&own| Some(own) != dimension.unit_in(b"")).or(unit);
        }
        unit
    }
}
