//! Decides whether a time in a record is the time of the event. A field named `time` may also hold a duration
//! or an appointment, in which case the record's other times take precedence.

use std::ops::Range;

use super::stated_time::StatedTime;
use crate::zone::{DAY_MS, Zone};

const MINUTE_MS: i64 = 60_000;
/// The range in which a number is accepted as a time: the years 2000 to 2099, in milliseconds since 1970.
const POSSIBLE_MS: Range<i64> = 946_684_800_000..4_102_444_800_000;
/// The range in which a number is probably a time: the years 2020 to 2039. Read as nanoseconds, the same
/// counts of seconds would be durations from 1.6 to 2.2 s.
const LIKELY_MS: Range<i64> = 1_577_836_800_000..2_208_988_800_000;

#[derive(Clone, Copy, Default, PartialEq)]
pub enum Doubt {
    #[default]
    None,
    Appointment,
    /// The time of an object after some words, which may only be quoted. Beside a header's time, it is [`Self::Unrelated`].
    Quoted,
    /// The value may be a duration, or the time of an object that the message quotes.
    Unrelated,
}

pub fn is_likely(time: StatedTime) -> bool {
    matches!(time, StatedTime::Zoned(time) if LIKELY_MS.contains(&time.ms))
}

impl Doubt {
    /// Classifies the value of an ambiguously named field, such as `time`, that was parsed as `time`.
    /// `message` is the name of the message field, if one precedes it. Returns `None` if the value is
    /// certainly not a time.
    pub fn about(value: &[u8], time: StatedTime, message: Option<&[u8]>) -> Option<Self> {
        let (StatedTime::Zoned(time) | StatedTime::Local(time)) = time else { return Some(Self::None) };
        if !value.iter().take(9).all(u8::is_ascii_digit) {
            // Bunyan and logrus write their own time after `msg`.
            let is_argument = message.is_some_and(|name| name != b"msg");
            let is_round = time.ms % (5 * MINUTE_MS) == 0 && (message.is_some() || !value.contains(&b'.'));
            return Some(if is_argument || is_round { Self::Appointment } else { Self::None });
        }
        let is_certain = value.len() > 12 || message.is_none() && LIKELY_MS.contains(&time.ms);
        POSSIBLE_MS.contains(&time.ms).then_some(if is_certain { Self::None } else { Self::Unrelated })
    }

    /// Whether `outer`, the time of the header or envelope, shows that `own`, the time in the line, is not
    /// the time of the event.
    pub fn is_confirmed(self, own: Option<StatedTime>, outer: Option<StatedTime>) -> bool {
        let has_zone = matches!(own, Some(StatedTime::Zoned(_)));
        let (Some(StatedTime::Zoned(own) | StatedTime::Local(own)), Some(outer)) = (own, outer) else {
            return false;
        };
        // A time without a year is taken in the nearest one.
        let ahead_ms = || own.ms - outer.resolve(Zone(&[]), own.ms + 182 * DAY_MS).ms;
        match (self, outer) {
            (Self::None, _) => false,
            // A line may be collected late, but not before it is written.
            (Self::Appointment | Self::Quoted, _) => ahead_ms() > DAY_MS,
            (Self::Unrelated, StatedTime::Zoned(_)) if has_zone => ahead_ms().abs() > MINUTE_MS,
            // Zones differ by quarters of an hour.
            (Self::Unrelated, _) => {
                ahead_ms().abs() >= DAY_MS
                    || (ahead_ms().abs() + MINUTE_MS) % (15 * MINUTE_MS) > 2 * MINUTE_MS
            }
        }
    }
}
