//! A time zone, as packages/query/src/search/time-zone.ts lists it.

pub const QUARTER_HOUR_MS: i64 = HOUR_MS / 4;
pub const HOUR_MS: i64 = 3_600_000;
pub const DAY_MS: i64 = 24 * HOUR_MS;

/// A time zone, as ascending pairs of an instant and the UTC offset from then on, in milliseconds. Empty if
/// no zone is set, which means UTC.
#[derive(Clone, Copy)]
pub struct Zone<'a>(pub &'a [f64]);

impl Zone<'_> {
    pub fn offset_at(self, utc_ms: i64) -> i64 {
        let (changes, _) = self.0.as_chunks();
        let passed = changes.partition_point(|&[from, _]| from <= utc_ms as f64);
        changes.get(passed.saturating_sub(1)).map_or(0, |&[_, offset]| offset as i64)
    }

    /// The first and last instant at which the clocks show this time. They differ when the clocks are set
    /// back.
    pub fn instants_of(self, local_ms: i64) -> [i64; 2] {
        let [early, late] = [-DAY_MS, DAY_MS].map(|shift| local_ms - self.offset_at(local_ms + shift));
        let is_valid = |utc_ms: i64| utc_ms + self.offset_at(utc_ms) == local_ms;
        if early == late || !is_valid(late) {
            [early; 2]
        } else if is_valid(early) {
            [early, late]
        } else {
            [late; 2]
        }
    }
}
