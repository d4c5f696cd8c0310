//! The six levels, and how loggers spell them.

use crate::number::small_integer;
use Level::{Debug, Error, Fatal, Info, Trace, Warn};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    Trace,
    Debug,
    Info,
    Warn,
    Error,
    Fatal,
}

const LEVELS: [Level; 6] = [Trace, Debug, Info, Warn, Error, Fatal];
const NAME_LENGTH_MAX: usize = 13;

/// How a field writes a level other than by name.
#[derive(Clone, Copy)]
pub enum Scale {
    /// Syslog's 0 to 7, pino's 10 to 99, or Monolog's 100 to 600.
    Common,
    Python,
    OpenTelemetry,
    Letter,
}

impl Level {
    pub fn name(self) -> &'static str {
        ["trace", "debug", "info", "warn", "error", "fatal"][self as usize]
    }

    /// Parses a level name, in any case except that `LOG`, `CONFIG` and `SUCCESS` must be in capitals. A step
    /// within the level may follow, as in `DEBUG2` and `ERROR+4`.
    pub fn named(text: &[u8]) -> Option<Self> {
        let ([name @ .., b'+' | b'-', b'1'..=b'9'] | [name @ .., b'1'..=b'9'] | name) = text;
        let mut buffer = [0; NAME_LENGTH_MAX];
        let lower = buffer.get_mut(..name.len())?;
        lower.iter_mut().zip(name).for_each(|(lower, byte)| *lower = byte.to_ascii_lowercase());
        Some(match &*lower {
            b"trace" | b"trc" | b"trce" | b"trac" | b"verbose" | b"vrb" | b"silly" | b"finer" | b"finest" => {
                Trace
            }
            b"debug" | b"dbg" | b"dbug" | b"debu" | b"fine" => Debug,
            b"info" | b"inf" | b"information" | b"informational" | b"notice" | b"note" => Info,
            b"log" | b"config" | b"success" if name.iter().all(u8::is_ascii_uppercase) => Info,
            b"warn" | b"warning" | b"wrn" => Warn,
            b"error" | b"err" | b"erro" | b"eror" | b"severe" | b"fail" => Error,
            b"fatal" | b"fata" | b"ftl" | b"crit" | b"critical" | b"alert" | b"emerg" | b"emergency" => Fatal,
            b"panic" | b"dpanic" | b"pnc" => Fatal,
            _ => return None,
        })
    }

    pub fn of_letter(letter: u8) -> Option<Self> {
        b"TDIWEF".iter().position(|&known| known == letter).map(|index| LEVELS[index])
    }

    pub fn of_redis_mark(mark: u8) -> Option<Self> {
        b".-*#".iter().position(|&known| known == mark).map(|index| [Debug, Debug, Info, Warn][index])
    }

    pub fn of_priority(priority: i64) -> Self {
        [Fatal, Fatal, Fatal, Error, Warn, Info, Info, Debug][priority as usize % 8]
    }

    /// Parses a severity keyword of `syslog.conf`. Other level names, such as `critical`, are rejected.
    pub fn of_syslog_keyword(text: &[u8]) -> Option<Self> {
        const KEYWORDS: [&str; 11] =
            ["emerg", "panic", "alert", "crit", "err", "error", "warning", "warn", "notice", "info", "debug"];
        Self::named(text).filter(|_| KEYWORDS.iter().any(|word| text.eq_ignore_ascii_case(word.as_bytes())))
    }

    pub fn parse(text: &[u8], scale: Scale) -> Option<Self> {
        let index = match (scale, small_integer(text), text) {
            (_, None, [letter] | [letter, b'1'..=b'5']) => return Self::of_letter(*letter),
            (Scale::Letter, ..) => return None,
            (_, None, _) => return Self::named(text.trim_ascii()),
            (Scale::Common, Some(number @ 0..8), _) => return Some(Self::of_priority(number)),
            (Scale::Common, Some(number @ 10..100), _) => (number / 10 - 1).min(5),
            (Scale::Common, Some(number @ 100..=600), _) => (number / 100).min(5),
            (Scale::Python, Some(number @ 1..60), _) => number / 10,
            (Scale::OpenTelemetry, Some(number @ 1..=24), _) => (number - 1) / 4,
            _ => return None,
        };
        Some(LEVELS[index as usize])
    }
}
