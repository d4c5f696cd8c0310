//! A time as a line states it. The partition's zone and the write time supply what it lacks.

use super::zones::offset_in;
use crate::time::{EventTime, civil_date, days_since_1970};
use crate::zone::{DAY_MS, HOUR_MS, QUARTER_HOUR_MS, Zone};

/// Leap years are at most this far apart.
const YEARS_BACK_MAX: i64 = 8;

#[derive(Clone, Copy, PartialEq)]
pub enum StatedTime {
    Zoned(EventTime),
    /// A date and time without a zone, stored as if it were UTC.
    Local(EventTime),
    /// A local time whose UTC offset, `quarters` quarter-hours, is inferred from its envelope. `time` has
    /// that offset applied, and is used unless the partition has a zone.
    Presumed {
        time: EventTime,
        quarters: i8,
    },
    /// A date and time without a year. `clock` counts from midnight, in UTC if the line has a zone.
    Yearless {
        month: i64,
        day: i64,
        clock: EventTime,
        has_zone: bool,
    },
}

/// What a parser has read of a timestamp.
#[derive(Clone, Copy, Default)]
pub struct TimeFields {
    pub year: Option<i64>,
    pub month: i64,
    pub day: i64,
    pub seconds: i64,
    pub nanos: i64,
    pub offset_minutes: Option<i64>,
    pub region: Option<&'static str>,
}

impl TimeFields {
    pub fn time(&self) -> Option<StatedTime> {
        let Self { year, month, day, offset_minutes, .. } = *self;
        let days = days_since_1970(year.unwrap_or(2000), month, day)?;
        let offset_minutes =
            offset_minutes.or_else(|| offset_in(year.and(self.region)?, days * 86_400 + self.seconds));
        let clock = EventTime::after((self.seconds - 60 * offset_minutes.unwrap_or(0)) * 1000, self.nanos);
        let time = EventTime { ms: days * DAY_MS + clock.ms, ..clock };
        match (year, offset_minutes.is_some()) {
            (None, has_zone) => Some(StatedTime::Yearless { month, day, clock, has_zone }),
            // Placeholders for "never" and "forever".
            (Some(year), _) if time.ms < 0 || year == 9999 => None,
            (_, true) => Some(StatedTime::Zoned(time)),
            (_, false) => Some(StatedTime::Local(time)),
        }
    }
}

impl StatedTime {
    pub fn lacks_zone(self) -> bool {
        matches!(self, Self::Local(_) | Self::Yearless { has_zone: false, .. })
    }

    pub fn resolve(self, zone: Zone, written_ms: i64) -> EventTime {
        match self {
            Self::Zoned(time) => time,
            Self::Presumed { time, .. } if zone.0.is_empty() => time,
            Self::Presumed { time, quarters } => {
                Self::Local(local_time(time, quarters)).resolve(zone, written_ms)
            }
            Self::Local(time) => {
                // In the hour that repeats, a line that is sent at once shows which of the two is meant.
                let [first, last] = zone.instants_of(time.ms);
                EventTime {
                    ms: if last.abs_diff(written_ms) < HOUR_MS as u64 / 2 { last } else { first },
                    ..time
                }
            }
            Self::Yearless { month, day, clock, has_zone } => {
                let latest_ms = written_ms.saturating_add(DAY_MS);
                let (year, ..) = civil_date(latest_ms / DAY_MS + 1);
                let zone = if has_zone { Zone(&[]) } else { zone };
                (0..=YEARS_BACK_MAX)
                    .filter_map(|back| days_since_1970(year.clamp(0, 9999) - back, month, day))
                    .map(|days| {
                        Self::Local(EventTime { ms: days * DAY_MS + clock.ms, ..clock })
                            .resolve(zone, written_ms)
                    })
                    .find(|time| time.ms <= latest_ms)
                    .unwrap_or(EventTime::from_ms(written_ms))
            }
        }
    }

    /// Returns the earliest and latest local time that this timestamp can mean in any zone, or `None` if the
    /// zone does not matter.
    pub fn local_bounds(self, written_ms: i64) -> Option<[EventTime; 2]> {
        match self {
            Self::Zoned(_) | Self::Yearless { has_zone: true, .. } => None,
            Self::Presumed { time, quarters } => Some([time, local_time(time, quarters)]),
            _ => Some(
                [-12, 14].map(|hours| self.resolve(Zone(&[]), written_ms.saturating_add(hours * HOUR_MS))),
            ),
        }
    }
}

pub fn local_time(time: EventTime, quarters: i8) -> EventTime {
    EventTime { ms: time.ms + i64::from(quarters) * QUARTER_HOUR_MS, ..time }
}
