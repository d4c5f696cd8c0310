//! Distinct counts and quantiles. They are exact for few values, and use Apache DataSketches for many.

use datasketches::ddsketch::{DdSketch, DdSketchBuilder, StoreKind};
use datasketches::hll::{HllSketch, HllType, HllUnion};
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use super::group_key::rounded;
use crate::Error;

/// The number of values up to which results are always exact, because a sketch would save little.
const ALWAYS_EXACT_MAX: usize = 128;
/// Base-2 logarithm of the number of HyperLogLog registers, which gives a standard error of 0.8%.
const REGISTER_BITS: u8 = 14;
/// Relative accuracy of the quantile sketch. The margin keeps the rounded result within the promised 1%.
const RELATIVE_ACCURACY: f64 = 0.008;

/// A collection of exact values and serialized sketches. Once compacted, it has either values or one sketch.
#[derive(Default, Serialize, Deserialize)]
pub struct Sketched<Item> {
    pub values: Vec<Item>,
    pub sketches: Vec<ByteBuf>,
}

/// The state of a distinct count, which holds the hashes of the values.
pub type Distinct = Sketched<u64>;
/// The state of a quantile, which holds values and how often each occurs.
pub type Distribution = Sketched<(f64, u64)>;

impl From<datasketches::error::Error> for Error {
    fn from(_: datasketches::error::Error) -> Self {
        Self::Malformed
    }
}

impl<Item> Sketched<Item> {
    pub fn append(&mut self, other: Self) {
        self.values.extend(other.values);
        self.sketches.extend(other.sketches);
    }

    fn needs_sketching(&self, is_large: bool) -> bool {
        if self.sketches.is_empty() { is_large } else { self.sketches.len() + self.values.len() > 1 }
    }
}

impl Distinct {
    /// Removes duplicates, and folds the values into one sketch if a sketch already exists, or if `estimates`
    /// is set and there are many values. Returns how many exact values remain.
    pub fn compact(&mut self, estimates: bool) -> Result<usize, Error> {
        self.values.sort();
        self.values.dedup();
        if self.needs_sketching(estimates && self.values.len() > ALWAYS_EXACT_MAX) {
            let mut union = HllUnion::new(REGISTER_BITS)?;
            for bytes in self.sketches.drain(..) {
                union.update(&HllSketch::deserialize(&bytes)?);
            }
            self.values.drain(..).for_each(|hash| union.update_value(hash));
            self.sketches.push(union.serialize(HllType::Hll4).into());
        }
        Ok(self.values.len())
    }

    pub fn count(&self) -> Result<u64, Error> {
        let Some(bytes) = self.sketches.first() else { return Ok(self.values.len() as u64) };
        Ok(HllSketch::deserialize(bytes)?.composite_estimate().round() as u64)
    }
}

impl Distribution {
    pub fn compact(&mut self) -> Result<(), Error> {
        if self.needs_sketching(
            self.values.iter().fold(0, |sum, value| value.1.saturating_add(sum)) > ALWAYS_EXACT_MAX as u64,
        ) {
            let mut sketch: DdSketch =
                DdSketchBuilder::new(RELATIVE_ACCURACY).store(StoreKind::Sparse).build()?;
            for bytes in self.sketches.drain(..) {
                sketch.merge(&DdSketch::deserialize(&bytes)?)?;
            }
            self.values.drain(..).for_each(|(value, count)| sketch.update_with_weight(value, count));
            self.sketches.push(sketch.serialize().into());
        }
        self.values.sort_by(|a, b| a.0.total_cmp(&b.0));
        Ok(())
    }

    /// Returns the quantile: the value that has `share` of all values before it, as in LogsQL.
    pub fn quantile(&self, share: f64) -> Result<Option<f64>, Error> {
        let Some(bytes) = self.sketches.first() else {
            let values =
                Vec::from_iter(self.values.iter().flat_map(|&(value, count)| (0..count).map(move |_| value)));
            return Ok(values.get((share * values.len() as f64) as usize).or(values.last()).copied());
        };
        let sketch: DdSketch = DdSketch::deserialize(bytes)?;
        let count = sketch.total_weight() as f64;
        let index = (share * count).floor();
        // The sketch rounds `rank × (count − 1)` down.
        let rank = if index == 0.0 { 0.0 } else { ((index + 0.5) / (count - 1.0)).min(1.0) };
        let is_exact = |value: f64| [sketch.min_value(), sketch.max_value()].contains(&Some(value));
        Ok(sketch.quantile(rank)?.map(|value| if is_exact(value) { value } else { rounded(value, 4) }))
    }
}
