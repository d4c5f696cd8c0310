//! Statistics that an aggregate collects along with its result: the time sources of its records, and the
//! values that it skips.

use serde::{Deserialize, Serialize};

use super::function::{Function, Operation};
use crate::quantity::{Dimension, Quantity};
use crate::table::output::write_string;
use crate::time_source::TimeSource;

const EXAMPLE_BYTES_MAX: usize = 40;

/// The number of records for each `TimeSource`.
type Counts = [u64; TimeSource::COUNT];

#[derive(Default, Serialize, Deserialize)]
pub struct Tally {
    /// The name and record counts of each partition, sorted by name.
    partitions: Vec<(Vec<u8>, Counts)>,
    /// The skipped values of each `stats` function.
    pub skipped: Vec<Skipped>,
}

/// The values of one function that are not numbers.
#[derive(Default, Serialize, Deserialize)]
pub struct Skipped {
    has_numbers: bool,
    /// Whether any value had a unit of time, in which case sums and quantiles are durations.
    pub has_durations: bool,
    count: u64,
    /// An example of a skipped value: the first in byte order, so that all replicas choose the same one.
    example: Vec<u8>,
}

impl Tally {
    pub fn counts_of(&mut self, partition: &[u8]) -> &mut Counts {
        let at = self.partitions.binary_search_by(|(name, _)| name[..].cmp(partition)).unwrap_or_else(|at| {
            self.partitions.insert(at, (partition.to_vec(), Counts::default()));
            at
        });
        &mut self.partitions[at].1
    }

    pub fn merge(&mut self, other: Self) {
        for (partition, counts) in other.partitions {
            self.counts_of(&partition).iter_mut().zip(counts).for_each(|(own, more)| *own += more);
        }
        self.skipped.resize_with(self.skipped.len().max(other.skipped.len()), Skipped::default);
        for (own, more) in self.skipped.iter_mut().zip(other.skipped) {
            own.has_numbers |= more.has_numbers;
            own.has_durations |= more.has_durations;
            own.note(&more.example, false, more.count);
        }
    }

    /// Writes a line of JSON for each partition: an array of its name and its counts.
    pub fn write(&self, out: &mut Vec<u8>) {
        for (partition, [stated, missing, unreadable]) in &self.partitions {
            out.push(b'[');
            write_string(partition, out);
            out.extend(format!(",{stated},{missing},{unreadable}]\n").bytes());
        }
    }
}

impl Skipped {
    /// Records an input value, and counts it as skipped if it is not a number. An empty value or a dash,
    /// which request logs write for a missing value, is not counted.
    #[inline]
    pub fn note(&mut self, text: &[u8], is_number: bool, weight: u64) {
        self.has_numbers |= is_number;
        if is_number && !self.has_durations && text.last().is_some_and(u8::is_ascii_alphabetic) {
            self.has_durations =
                Quantity::parse(text).is_some_and(|own| own.dimension == Dimension::Duration);
        }
        if is_number || matches!(text, b"" | b"-") {
            return;
        }
        let text = &text[..text.len().min(EXAMPLE_BYTES_MAX)];
        if self.count == 0 || text < &self.example[..] {
            self.example = text.to_vec();
        }
        self.count += weight;
    }

    pub fn warning(&self, function: &Function) -> Option<String> {
        let values = match (self.count, function.operation) {
            (0, _) => return None,
            // Without numbers, these compare times or text.
            (_, Operation::Min | Operation::Max) if !self.has_numbers => return None,
            (1, _) => "1 value that is not a number".to_string(),
            (count, _) => format!("{count} values that are not numbers"),
        };
        let fields = function.fields.join(&b", "[..]);
        let [fields, example] = [&fields, &self.example].map(|text| String::from_utf8_lossy(text));
        Some(format!("stats skipped {values} in {fields}, such as \"{example}\""))
    }
}
