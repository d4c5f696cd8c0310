//! The event times of a block's rows. Local times are stored as if they were UTC, so that they remain valid
//! when the partition's time zone changes.

use serde::{Deserialize, Serialize};

use super::block::{Block, Lazy};
use super::combinations::Combinations;
use super::ints::Ints;
use super::stream::{Stream, Writer, parse};
use super::{Result, ensure};
use crate::format::stated_time::{StatedTime, local_time};
use crate::frame::TIME_WORD;
use crate::time::{EventTime, civil_date};
use crate::zone::{DAY_MS, Zone};

/// The latest storable time, in about the year 6400. Rows with a later time, or one before 1970, are opaque
/// (stored whole).
const MS_MAX: i64 = (1 << MS_BITS) - 1;
/// The number of low bits of a row's stored time that hold milliseconds. The byte above them holds the
/// presumed UTC offset (see `StatedTime::Presumed`).
const MS_BITS: u32 = 47;
/// The earliest time, in about 1979, that is stored with a zone-dependent clock. The margin is needed because
/// a zone can move a time without a year into an earlier year.
const LOCAL_MS_MIN: i64 = 9 * 366 * DAY_MS;

/// How a detected time depends on the zone.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub enum Clock {
    #[default]
    Absolute,
    Local,
    Yearless,
}

impl Clock {
    /// Returns the clock of a stated time, and that time resolved in UTC. `None` if the time is out of range,
    /// or the stated time cannot be reconstructed from these two values.
    pub fn of(stated: Option<StatedTime>, written_ms: i64) -> Option<(Self, EventTime)> {
        let stated = stated.unwrap_or(StatedTime::Zoned(EventTime::from_ms(written_ms)));
        let time = stated.resolve(Zone(&[]), written_ms);
        let clock = match stated {
            StatedTime::Local(_) | StatedTime::Presumed { .. } => Self::Local,
            StatedTime::Yearless { has_zone: false, .. } => Self::Yearless,
            _ => Self::Absolute,
        };
        let is_exact = clock == Self::Absolute
            || time.ms >= LOCAL_MS_MIN && (clock == Self::Local || clock.stated(time) == stated);
        (is_exact && is_storable(time)).then_some((clock, time))
    }

    fn stated(self, time: EventTime) -> StatedTime {
        match self {
            Self::Absolute => StatedTime::Zoned(time),
            Self::Local => StatedTime::Local(time),
            Self::Yearless => {
                let (_, month, day) = civil_date(time.ms / DAY_MS);
                StatedTime::Yearless {
                    month,
                    day,
                    clock: EventTime { ms: time.ms % DAY_MS, ..time },
                    has_zone: false,
                }
            }
        }
    }
}

fn is_storable(time: EventTime) -> bool {
    (0..=MS_MAX).contains(&time.ms)
}

#[derive(Serialize, Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
pub struct StoredTimes<'a> {
    /// The earliest and the latest millisecond of each class.
    bounds: [Ints<'a>; 2],
    pub ms: Stream<'a>,
    pub nanos: Stream<'a>,
}

impl StoredTimes<'_> {
    /// Encodes the time of each row, and the time bounds of each class. `offsets` has each row's presumed UTC
    /// offset in quarter hours, or is empty.
    pub fn of(times: &[EventTime], offsets: &[i8], classes: &Combinations, writer: &mut Writer) -> Self {
        let ms = Vec::from_iter(times.iter().map(|time| time.ms));
        let offset_of =
            |row: usize| offsets.get(row).map_or(0, |&quarters| u64::from(quarters as u8) << MS_BITS);
        Self {
            bounds: bounds_of(&ms, &classes.of_item, classes.len())
                .map(|ends| Ints::of(ends.into_iter().map(i64::cast_unsigned))),
            ms: writer.write(&Ints::of(ms.iter().enumerate().map(|(row, &ms)| ms as u64 | offset_of(row)))),
            nanos: writer.write(&Ints::of(times.iter().map(|time| time.nanos.into()))),
        }
    }
}

fn bounds_of(ms: &[i64], classes: &[u32], count: usize) -> [Vec<i64>; 2] {
    let (mut earliest, mut latest) = (vec![MS_MAX; count], vec![0; count]);
    for (&ms, &class) in ms.iter().zip(classes) {
        let class = class as usize;
        (earliest[class], latest[class]) = (earliest[class].min(ms), latest[class].max(ms));
    }
    [earliest, latest]
}

/// The event times of a block's rows as one query sees them, decoded on first use.
pub struct Times<'a> {
    pub stored: &'a StoredTimes<'a>,
    block: &'a Block<'a>,
    /// The query's time zone. `None` if it cannot affect any time in this block.
    zone: Option<Zone<'a>>,
    bounds: Lazy<[Vec<i64>; 2]>,
    ms: Lazy<Vec<i64>>,
}

impl<'a> Times<'a> {
    pub fn new(block: &'a Block<'a>, zone: Zone<'a>) -> Self {
        let is_local = block.traits.iter().any(|traits| traits.clock != Clock::Absolute);
        Self {
            stored: &block.head.detected,
            block,
            zone: (is_local && !zone.0.is_empty()).then_some(zone),
            bounds: Default::default(),
            ms: Default::default(),
        }
    }

    pub fn of_classes(&self) -> Result<&[Vec<i64>; 2]> {
        let count = self.block.class_sizes.len();
        self.bounds.get(|| match (self.zone, &self.stored.bounds) {
            (None, [earliest, latest]) => {
                Ok([self.decode(earliest, count, MS_BITS)?, self.decode(latest, count, MS_BITS)?])
            }
            _ => Ok(bounds_of(self.of_rows()?, self.block.classes()?, count)),
        })
    }

    pub fn of_rows(&self) -> Result<&Vec<i64>> {
        let block = self.block;
        self.ms.get(|| {
            let mut times =
                self.decode(&parse(&block.body.read(&self.stored.ms)?)?, block.head.rows, MS_BITS + 8)?;
            let Some(zone) = self.zone else {
                times.iter_mut().for_each(|ms| *ms &= MS_MAX);
                return Ok(times);
            };
            for ((ms, &class), &written_ms) in
                times.iter_mut().zip(block.classes()?).zip(&block.headers()?[TIME_WORD])
            {
                let local = local_time(EventTime::from_ms(*ms & MS_MAX), (*ms >> MS_BITS) as i8);
                let stated = block.traits[block.template_of(class)].clock.stated(local);
                *ms = stated.resolve(zone, written_ms as i64).ms.clamp(0, 2 * MS_MAX);
            }
            Ok(times)
        })
    }

    pub fn nanos(&self) -> Result<Vec<u32>> {
        let Block { body, head, .. } = self.block;
        parse::<Ints>(&body.read(&self.stored.nanos)?)?.indexes(head.rows, 1_000_000, body)
    }

    fn decode(&self, ints: &Ints, count: usize, bits: u32) -> Result<Vec<i64>> {
        let values = ints.decode(count, &self.block.body)?;
        ensure(values.iter().fold(0, |all, value| all | value) >> bits == 0)?;
        Ok(values.into_iter().map(u64::cast_signed).collect())
    }
}
