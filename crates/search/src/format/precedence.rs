//! Decides which value wins when a record and the text inside it both state a field, a time or a level.
//!
//! ```text
//! holder of the text   fields     level      time       zone of a time that states none
//! Record               holder's   holder's   holder's   the partition's, or UTC
//! Runtime              holder's   text's     text's     from the holder's time, or the partition's, or UTC
//! Collector            holder's   text's     text's     the partition's, or from the holder's time, or UTC
//! ```
//!
//! Whatever the winner lacks comes from the other. A record's text is read only with `textFields: 'on'`.

use std::ops::{Range, RangeInclusive};

use super::Event;
use super::stated_time::StatedTime;
use crate::fields::{Field, Fields, Span};
use crate::time::EventTime;
use crate::zone::{QUARTER_HOUR_MS, Zone};

/// The kind of record or envelope that contains a text. `envelopes.rs` recognizes `Runtime` and `Collector`.
#[derive(Clone, Copy, PartialEq)]
pub enum Holder {
    /// An application's record, whose text a user may have typed.
    Record,
    /// An envelope that is stamped as the application prints the line.
    Runtime,
    /// An envelope that is stamped when the line is read, which may be much later.
    Collector,
}

/// How much later than its line an envelope may be stamped, and still reveal the line's zone.
const RUNTIME_DELAY_MS: RangeInclusive<i64> = -120_000..=120_000;
const COLLECTOR_DELAY_MS: RangeInclusive<i64> = -2_000..=15_000;
/// The UTC offsets of zones that are not a whole number of hours from UTC, in quarter-hours.
const ODD_OFFSETS: [i64; 13] = [-38, -14, -10, 14, 18, 22, 23, 26, 35, 38, 42, 51, 55];
const NAME_DEPTH_MAX: usize = 64;

impl Holder {
    /// Combines what the holder states with what its text does.
    pub fn combine(self, outer: Event, mut inner: Event) -> Event {
        let is_envelope = self != Self::Record;
        inner.level = if is_envelope { inner.level.or(outer.level) } else { outer.level.or(inner.level) };
        if inner.format.is_empty() {
            inner.format = outer.format;
        }
        let has_time = is_envelope && !inner.doubt.is_confirmed(inner.time, outer.time);
        if outer.time.is_some() {
            inner.doubt = outer.doubt;
        }
        match (outer.time, inner.time.filter(|_| has_time)) {
            (Some(time), None) => Event { time: Some(time), is_zone_unknown: outer.is_zone_unknown, ..inner },
            (Some(StatedTime::Zoned(stamp)), Some(own)) if own.lacks_zone() => {
                let settled = self.settle(own.resolve(Zone(&[]), stamp.ms), stamp);
                Event { time: settled.or(Some(own)), is_zone_unknown: settled.is_none(), ..inner }
            }
            _ => inner,
        }
    }

    /// Gives a local time the offset by which it differs from the envelope's stamp, if a zone has that offset.
    fn settle(self, local: EventTime, stamp: EventTime) -> Option<StatedTime> {
        let quarters = (local.ms - stamp.ms + QUARTER_HOUR_MS / 2).div_euclid(QUARTER_HOUR_MS);
        let time = EventTime { ms: local.ms - quarters * QUARTER_HOUR_MS, ..local };
        let is_zone = quarters % 4 == 0 && (-48..=56).contains(&quarters) || ODD_OFFSETS.contains(&quarters);
        let is_within = |delays: RangeInclusive<i64>| is_zone && delays.contains(&(stamp.ms - time.ms));
        match self {
            Self::Runtime if is_within(RUNTIME_DELAY_MS) => Some(StatedTime::Zoned(time)),
            _ if quarters == 0 => Some(StatedTime::Local(local)),
            _ => is_within(COLLECTOR_DELAY_MS)
                .then_some(StatedTime::Presumed { time, quarters: quarters as i8 }),
        }
    }

    /// Removes the fields after `own` that a filter or pipe would take for one of `own`, or for a part of one.
    /// An envelope's line may reuse the name of the field whose value it is, which is `carried`, and then
    /// replaces that field.
    #[inline]
    pub fn protect(self, fields: &mut Fields, own: Range<usize>, carried: Option<Span>) {
        if !own.is_empty() && fields.list.len() > own.end {
            self.remove_clashes(fields, own, carried.filter(|_| self != Self::Record));
        }
    }

    fn remove_clashes(
        self,
        Fields { text, list, trace, .. }: &mut Fields,
        own: Range<usize>,
        carried: Option<Span>,
    ) {
        let name_of = |field: &Field| &text[field.name.range()];
        // Most names are told apart by their first byte.
        let bit = |name: &[u8]| 1_u64 << (name.first().unwrap_or(&b'.') % 64);
        let added = list[own.end..].iter().fold(0, |bits, field| bits | bit(name_of(field)));
        let (mut taken, mut initials) = (Vec::new(), 0);
        for field in list[own.clone()].iter().filter(|field| Some(field.value) != carried) {
            let short =
                (field.prefix_length > 0).then(|| &name_of(field)[usize::from(field.prefix_length)..]);
            for name in [name_of(field)].into_iter().chain(short).filter(|name| bit(name) & added != 0) {
                // A record's text may not even add to one of its objects.
                taken.push(if self == Self::Record { paths_to(name).next().unwrap_or(name) } else { name });
                initials |= bit(name);
            }
        }
        if taken.is_empty() {
            return;
        }
        taken.sort_unstable();
        let clashes = |name: &[u8]| bit(name) & initials != 0 && overlaps(&taken, name);
        let removed = list.extract_if(own.end.., |field| clashes(name_of(field)));
        trace.displaced.extend(removed.filter(|_| self != Self::Record));
    }
}

/// Yields each dotted prefix of `name`, then `name` itself: `a`, `a.b` and `a.b.c` for `a.b.c`.
fn paths_to(name: &[u8]) -> impl Iterator<Item = &[u8]> {
    (0..name.len()).filter(|&at| name[at] == b'.').take(NAME_DEPTH_MAX).map(|at| &name[..at]).chain([name])
}

/// Whether `sorted` contains `name`, or an ancestor or descendant of it in the hierarchy of dotted names.
fn overlaps(sorted: &[&[u8]], name: &[u8]) -> bool {
    let below = |other: &&[u8]| other.iter().take(name.len() + 1).cmp(name.iter().chain(b"."));
    paths_to(name).any(|path| sorted.binary_search(&path).is_ok()) || sorted.binary_search_by(below).is_ok()
}
