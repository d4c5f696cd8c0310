//! Levels whose meaning depends on the logger, which the record's other fields reveal.

use super::level::Level::{self, Debug, Error, Fatal, Info, Trace, Warn};
use crate::fields::Fields;

/// The fields of one record: a list of fields, and the index at which the record's fields start.
#[derive(Clone, Copy)]
pub struct Siblings<'a>(pub &'a Fields, pub usize);

impl Siblings<'_> {
    /// Whether one of these is a field's name or a part of its path, in any case.
    fn has(self, names: &[&str]) -> bool {
        let Self(fields, first) = self;
        let mut parts =
            fields.list[first..].iter().flat_map(|field| fields.get(field.name).split(|&byte| byte == b'.'));
        parts.any(|part| names.iter().any(|name| part.eq_ignore_ascii_case(name.as_bytes())))
    }

    /// Converts a single-digit level, using the record's other fields to identify the logger. Some loggers
    /// count up from the least severe level, and others from the most severe.
    pub fn level_of_digit(self, name: &[u8], digit: u8) -> Option<Level> {
        const SYSLOG: &[&str] = &[
            "short_message",
            "full_message",
            "facility",
            "pri",
            "syslog",
            "syslogtag",
            "syslogfacility",
            "syslog_facility",
            "procid",
            "gl2_source_input",
            "gl2_message_id",
        ];
        let scale: &[Level] = match name {
            _ if matches!(name, b"PRIORITY" | b"syslogseverity")
                || self.has(SYSLOG)
                || name == b"severity" && self.has(&["appname"]) && self.has(&["hostname"]) =>
            {
                return Some(Level::of_priority(digit.into()));
            }
            // Windows
            b"EntryType" => &[Info, Error, Warn, Info, Info],
            _ if self.has(&["ProviderName", "TimeCreated", "EventRecordID"]) => {
                &[Info, Fatal, Error, Warn, Info, Trace]
            }
            // Nextcloud and ownCloud
            b"level" if self.has(&["reqId"]) && self.has(&["app"]) => &[Debug, Info, Warn, Error, Fatal],
            // .NET
            b"LogLevel" if self.has(&["Category"]) => &[Trace, Debug, Info, Warn, Error, Fatal],
            _ => return None,
        };
        scale.get(usize::from(digit)).copied()
    }

    /// Converts a `pri` number to a level if the record comes from syslog. Jobs and tickets have such numbers
    /// too.
    pub fn level_of_priority(self, number: i64) -> Option<Level> {
        let is_syslog = (0..192).contains(&number) && self.has(&["ident", "syslog", "appname", "syslogtag"]);
        is_syslog.then(|| Level::of_priority(number))
    }

    /// Converts a `status` value to a level if the record looks like Datadog's. Elsewhere `status` is the
    /// state of a job or an order.
    pub fn level_of_status(self, value: &[u8]) -> Option<Level> {
        Level::named(value).filter(|_| self.has(&["message"]) && self.has(&["service", "ddsource", "ddtags"]))
    }

    /// Converts a `type` value to a level if the record looks like a Kubernetes event.
    pub fn level_of_type(self, value: &[u8]) -> Option<Level> {
        let level = match value {
            b"Normal" => Info,
            b"Warning" => Warn,
            _ => return None,
        };
        self.has(&["reason"]).then_some(level)
    }
}
