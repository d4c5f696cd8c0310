//! Where the `_time` of a row comes from. Column blocks store it: raise SUMMARY_RULES with any change.

use serde::{Deserialize, Serialize};

/// The name of the built-in field that marks a row whose `_time` is the write time, because no time was
/// detected in its line.
pub const FALLBACK_FIELD: &[u8] = b"_time_fallback";
/// The token added to every block that has a row without a detected time, so that a filter on
/// `FALLBACK_FIELD` skips the other blocks.
pub const FALLBACK_TOKEN: &[u8] = b"untimed";
/// The number of bytes at the start of a line that are examined for text that resembles a time.
const EXAMINED_BYTES: usize = 512;

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub enum TimeSource {
    #[default]
    Stated,
    Missing,
    /// The line seems to state a time, but none was detected.
    Unreadable,
}

impl TimeSource {
    pub const COUNT: usize = 3;

    pub fn of(has_time: bool, line: &[u8]) -> Self {
        if has_time {
            Self::Stated
        } else if seems_timed(&line[..line.len().min(EXAMINED_BYTES)]) {
            Self::Unreadable
        } else {
            Self::Missing
        }
    }

    /// The value of [`FALLBACK_FIELD`].
    pub fn fallback(self) -> Option<&'static [u8]> {
        match self {
            Self::Stated => None,
            Self::Missing => Some(b"missing"),
            Self::Unreadable => Some(b"unreadable"),
        }
    }
}

fn seems_timed(line: &[u8]) -> bool {
    let mut at = 0;
    while let Some(skipped) = line[at..].iter().position(u8::is_ascii_digit) {
        let (before, rest) = line.split_at(at + skipped);
        let length = rest.iter().take_while(|byte| matches!(byte, b'0'..=b':')).count();
        if length > 3 && is_clock(before, &rest[..length]) || is_place_of_time(before) && is_stamp(rest) {
            return true;
        }
        at += skipped + length;
    }
    false
}

/// Whether digits and colons are a time of day, rather than an address, a place in a file or a duration.
fn is_clock(before: &[u8], run: &[u8]) -> bool {
    let (follows_date, clock) = match (before, run) {
        ([.., b'/' | b'-'], [b'1' | b'2', _, b'0'..=b'9', _, b':', clock @ ..]) => (true, clock),
        ([.., b'0'..=b'9', b' ' | b'T' | b'_' | b'-'] | [.., b'0'..=b'9', b',', b' '], _) => (true, run),
        ([.., b':' | b'.' | b'a'..=b'z' | b'A'..=b'Z'], _) => return false,
        ([.., b'a'..=b'z', b' ' | b'='], [b'0', b'0' | b':', ..]) => return false,
        _ => (false, run),
    };
    let parts = || clock.split(|&byte| byte == b':');
    let small = parts().take_while(|part| matches!(part, [_] | [b'0'..=b'5', _])).count();
    small >= if follows_date { 2 } else { 3 } && parts().count() <= 4
}

/// Whether a timestamp is likely to follow `before`: at the start of the line, or as the value of a field
/// that is named like a time.
fn is_place_of_time(before: &[u8]) -> bool {
    let is_mark = |byte: &&u8| matches!(byte, b' ' | b'"' | b':' | b'=' | b'[');
    let name = &before[..before.len() - before.iter().rev().take_while(is_mark).count()];
    matches!(
        name,
        [] | [.., b't' | b'T', b'i', b'm', b'e']
            | [.., b't', b'a', b'm', b'p']
            | [.., b'"' | b' ' | b'_', b't', b's']
    )
}

/// Whether the text starts like `081109 203615`, `03/04/26` or a Unix time.
fn is_stamp(text: &[u8]) -> bool {
    let mut lengths = text.split(|byte| !byte.is_ascii_digit()).map(<[u8]>::len);
    let [first, second, third] = [(); 3].map(|()| lengths.next().unwrap_or(0));
    let mark = text.get(first).filter(|&mark| text.get(first + 1 + second) == Some(mark));
    match (first, second, third) {
        (6 | 8, 6, _) => true,
        (10 | 13 | 16 | 19, ..) => matches!(text, [b'1', b'1'..=b'9', ..]),
        (14 | 17, ..) => text.starts_with(b"20"),
        (4, 1 | 2, 1 | 2) | (1 | 2, 1 | 2, 4) => matches!(mark, Some(b'/' | b'-' | b'.')),
        (2, 2, 2) => matches!(mark, Some(b'/' | b'-')),
        _ => false,
    }
}
