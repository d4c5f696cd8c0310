//! The budget of one call for filters, pipes and formats. A call cannot yield, so one that exceeds it is
//! refused.

use std::cell::Cell;

use crate::Error;

/// The work budget of one call. A unit is about a nanosecond, or the reading of one byte. Other nodes
/// consider a node down after 1.5 seconds.
const UNITS_MAX: usize = 1 << 29;
/// The work of passing over one field of a row.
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
        (self.0.get() <= UNITS_MAX).ok_or(Error::TooLarge(problem))
    }

    /// Sorts `names`, and charges the budget for the sort and for one binary search per name. Fails without
    /// sorting if that exceeds the budget.
    pub fn sort(&self, names: &mut [&[u8]]) -> Result<(), Error> {
        let bytes: usize = names.iter().map(|name| FIELD_COST + name.len()).sum();
        self.add(bytes.saturating_mul(2 * names.len().max(2).ilog2() as usize));
        self.check().map(|()| names.sort_unstable())
    }
}
