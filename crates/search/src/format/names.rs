//! The names under which structured loggers write the time, the level and the message.

use super::Event;
use super::level::{Level, Scale};
use super::stated_time::StatedTime;
use super::timestamp;
use crate::fields::{Fields, Kind, Span};
use crate::number::small_integer;
use crate::time::EventTime;

/// The objects of an OTLP record or a Loki entry that hold the sender's own fields.
pub const ENVELOPE_OBJECTS: [&[u8]; 7] =
    [b"attributes", b"resource", b"body", b"labels", b"_labels", b"metadata", b"_metadata"];

enum Role {
    Time,
    Level(Scale),
    /// The severity that a syslog daemon gives to a line. Jobs and tickets have priorities too, in other words.
    Priority,
    Message,
    /// A message that may be another logger's whole line.
    Line,
    /// Log4j 2 splits its time in two.
    Nanos,
}

/// Among the fields of a role, the first with the lowest rank and a valid value counts.
fn role_of(name: &[u8]) -> Option<(Role, u8)> {
    Some(match name {
        b"time" | b"timestamp" | b"@timestamp" | b"ts" | b"@t" | b"_time" => (Role::Time, 0),
        b"__REALTIME_TIMESTAMP" => (Role::Time, 0),
        b"timereported" | b"ISODATE" => (Role::Time, 1),
        b"t.$date" | b"datetime.date" | b"record.time.timestamp" => (Role::Time, 1),
        b"instant.epochSecond" | b"timestamp.seconds" | b"timestampSeconds" => (Role::Time, 3),
        b"Time" | b"Timestamp" | b"TimeStamp" | b"timeStamp" | b"timeMillis" | b"timeUnixNano" => {
            (Role::Time, 1)
        }
        b"asctime" | b"datetime" | b"eventTime" | b"event_time" | b"log_time" => (Role::Time, 1),
        b"time_iso8601" | b"time_local" | b"StartUTC" | b"requestReceivedTimestamp" => (Role::Time, 1),
        b"t" | b"T" | b"date" | b"start_time" | b"startTime" | b"observedTime" => (Role::Time, 2),
        b"instant.nanoOfSecond" | b"timestamp.nanos" | b"timestampNanos" => (Role::Nanos, 3),

        b"levelname" | b"level_name" | b"levelName" | b"log.level" | b"@l" | b"@level" | b"_level" => {
            (Role::Level(Scale::Common), 0)
        }
        b"severityNumber" | b"SeverityNumber" | b"severity_number" => (Role::Level(Scale::OpenTelemetry), 0),
        b"level" | b"Level" | b"LEVEL" | b"lvl" | b"record.level.name" | b"level.levelStr" => {
            (Role::Level(Scale::Common), 1)
        }
        b"loglevel" | b"logLevel" | b"LogLevel" | b"log_level" | b"error_severity" => {
            (Role::Level(Scale::Common), 1)
        }
        b"severity" | b"Severity" | b"severityText" | b"SeverityText" | b"severity_text" => {
            (Role::Level(Scale::Common), 2)
        }
        b"PRIORITY" | b"detected_level" | b"L" | b"at" => (Role::Level(Scale::Common), 3),
        b"syslogseverity" | b"syslogseverity-text" => (Role::Level(Scale::Common), 3),
        b"priority" => (Role::Priority, 3),
        b"levelno" => (Role::Level(Scale::Python), 3),
        b"s" => (Role::Level(Scale::Letter), 3),

        b"msg" | b"@m" | b"@message" | b"_msg" | b"_message" | b"RenderedMessage" => (Role::Message, 0),
        b"message" | b"MESSAGE" | b"short_message" | b"textPayload" => (Role::Line, 1),
        b"Message" | b"record.message" | b"fields.message" | b"jsonPayload.message" => (Role::Message, 1),
        b"@mt" | b"MessageTemplate" => (Role::Message, 2),
        b"log" | b"body" | b"Body" => (Role::Line, 2),
        b"event" | b"M" => (Role::Message, 3),
        _ => return None,
    })
}

pub fn scale_of(name: &[u8]) -> Scale {
    if let Some((Role::Level(scale), _)) = role_of(name) { scale } else { Scale::Common }
}

/// Added to the rank of a field in an envelope's object.
const DEMOTION: u8 = 4;

struct Best<Value> {
    rank: u8,
    value: Option<Value>,
}

impl<Value> Best<Value> {
    const NONE: Self = Self { rank: u8::MAX, value: None };

    fn offer(&mut self, rank: u8, value: Option<Value>) {
        if rank < self.rank && value.is_some() {
            *self = Self { rank, value };
        }
    }
}

/// Reads the fields from `first` on. Also returns whether the message is a line to unwrap.
pub fn interpret(fields: &mut Fields, first: usize, line: Span) -> (Event, bool) {
    let is_envelope = fields.list[first..].iter().any(|field| marks_envelope(fields.get(field.name)));
    if !is_envelope {
        fields.list[first..].iter_mut().for_each(|field| field.prefix_length = 0);
    }
    let (mut time, mut level, mut message) = (Best::NONE, Best::NONE, Best::NONE);
    let mut priority = Best::NONE;
    for field in &fields.list[first..] {
        let name = &fields.get(field.name)[usize::from(field.prefix_length)..];
        let Some((role, rank)) = role_of(name) else { continue };
        let (value, rank) = (fields.get(field.value), rank + DEMOTION * field.prefix_length.min(1));
        match role {
            Role::Time => {
                let stated = timestamp::parse_value(value);
                // A weak name with a zone, such as `start_time`, does not beat a usual one without.
                time.offer(2 * rank + u8::from(!matches!(stated, Some(StatedTime::Zoned(_)))), stated);
                // Serilog's compact format omits this level.
                level.offer(DEMOTION, (name == b"@t").then_some(Level::Info));
            }
            Role::Nanos if time.rank != 2 * rank => {}
            Role::Nanos => {
                if let (Some(StatedTime::Zoned(whole)), Some(nanos)) = (&mut time.value, small_integer(value))
                {
                    *whole = EventTime::after(whole.ms - whole.ms % 1000, nanos);
                }
            }
            Role::Level(_) if name.len() <= 2 && field.kind != Kind::Text => {}
            Role::Level(scale) => level.offer(rank, Level::parse(value, scale)),
            Role::Priority => priority.offer(rank, Level::of_syslog_keyword(value)),
            Role::Message | Role::Line if field.kind == Kind::Literal && value == b"null" => {}
            Role::Message | Role::Line => {
                message.offer(rank, Some((field.value, matches!(role, Role::Line))))
            }
        }
    }
    let is_whole_line = message.value.is_none();
    let (message, may_be_line) = message.value.unwrap_or((line, false));
    // A record with a level of its own comes from a logger, unless it is known as an envelope.
    let unwraps = may_be_line && (is_envelope || level.value.is_none());
    let level = if level.value.is_some() { level } else { priority };
    let is_default_level = level.rank >= DEMOTION || level.rank == 3 && level.value == Some(Level::Info);
    (Event { time: time.value, level: level.value, message, is_whole_line, is_default_level }, unwraps)
}

fn marks_envelope(name: &[u8]) -> bool {
    matches!(
        name,
        b"severityNumber"
            | b"observedTime"
            | b"scope.name"
            | b"resource.service.name"
            | b"PRIORITY"
            | b"syslogseverity"
            | b"syslogseverity-text"
            | b"stream"
    ) || name.starts_with(b"labels.")
        || name.starts_with(b"_labels.")
        || name.starts_with(b"attributes.")
}
