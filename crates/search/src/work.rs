//! The budget of one call for filters, pipes and formats. A call cannot yield, so one that exceeds it is refused.

use std::cell::Cell;

use crate::Error;

/// A unit is about a nanosecond, or the reading of one byte. Peers take a node for down after 1.5 seconds.
const UNITS_MAX: usize = 1 << 29;
/// Passing over a field in a row.
pub const FIELD_COST: usize = 3;

#[derive(Clone, Default)]
pub struct Work(Cell<usize>);

impl Work {
    #[inline(always)]
    pub fn add(&self, units: usize) {
        self.0.set(self.0.get().saturating_add(units));
    }

    pub fn check(&self) -> Result<(), Error> {
        let problem = "the query takes too much work on these records; use fewer pipes and terms, put | fields before them, or simplify the partition's pattern";
        (self.0.get() <= UNITS_MAX).then_some(()).ok_or(Error::TooLarge(problem))
    }

    /// Sorts names, and counts that and as many binary searches, unless the budget does not allow it.
    pub fn sort(&self, names: &mut [&[u8]]) -> Result<(), Error> {
        let bytes: usize = names.iter().map(|name| FIELD_COST + name.len()).sum();
        self.add(bytes.saturating_mul(2 * names.len().max(2).ilog2() as usize));
        self.check().map(|()| names.sort_unstable())
    }
}
