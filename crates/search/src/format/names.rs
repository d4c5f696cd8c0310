//! The names under which structured loggers write the time, the level and the message.

use super::Event;
use super::aliases::is_request_name;
use super::dialects::Siblings;
use super::doubt::{Doubt, is_likely};
use super::envelopes::{has_prefixes, holder_of, journal_text, loki_time};
use super::level::{Level, Scale};
use super::precedence::Holder;
use super::stated_time::StatedTime;
use super::timestamp;
use crate::fields::{Field, Fields, Kind, Span, TextFields};
use crate::number::small_integer;
use crate::time::EventTime;

enum Role {
    Time,
    /// A time under a name that applications also use for other times and for durations.
    VagueTime,
    Level(Scale),
    /// The severity that a syslog daemon gives to a line. Jobs and tickets have priorities too, in other words.
    Priority,
    /// Syslog's number for the facility and the severity.
    PriorityNumber,
    /// A part of a request. `status` may also be Datadog's level.
    Request,
    /// The level of a Kubernetes event.
    Type,
    Message,
    /// A message that may be another logger's whole line.
    Line,
    /// The nanoseconds of a time whose seconds are in another field, as Log4j 2 writes it.
    Nanos,
}

/// Returns the role and rank of a field name. Among the fields of one role, the first with the lowest rank
/// and a valid value is used.
fn role_of(name: &[u8]) -> Option<(Role, u8)> {
    Some(match name {
        b"time" => (Role::VagueTime, 0),
        b"Time" => (Role::VagueTime, 1),
        b"t" | b"T" => (Role::VagueTime, 2),
        b"timestamp" | b"@timestamp" | b"ts" | b"@t" | b"_time" => (Role::Time, 0),
        b"__REALTIME_TIMESTAMP" => (Role::Time, 0),
        b"timereported" | b"ISODATE" => (Role::Time, 1),
        b"t.$date" | b"datetime.date" | b"record.time.timestamp" => (Role::Time, 1),
        b"instant.epochSecond" | b"timestamp.seconds" | b"timestampSeconds" => (Role::Time, 3),
        b"Timestamp" | b"TimeStamp" | b"timeStamp" | b"timeMillis" | b"timeUnixNano" => (Role::Time, 1),
        b"asctime" | b"datetime" | b"eventTime" | b"event_time" | b"log_time" => (Role::Time, 1),
        b"time_iso8601" | b"time_local" | b"StartUTC" | b"requestReceivedTimestamp" => (Role::Time, 1),
        b"date" | b"start_time" | b"startTime" | b"observedTime" => (Role::Time, 2),
        b"TimeCreated" | b"TimeGenerated" | b"EventTime" | b"UtcTime" | b"TimeCreated.value" => {
            (Role::Time, 2)
        }
        b"Event.System.TimeCreated.#attributes.SystemTime" | b"System.TimeCreated.SystemTime" => {
            (Role::Time, 2)
        }
        b"EdgeStartTimestamp" | b"Datetime" | b"EventTimestampMs" | b"lastTimestamp" => (Role::Time, 2),
        b"EdgeEndTimestamp" | b"firstTimestamp" | b"deprecatedLastTimestamp" | b"observedTimeUnixNano" => {
            (Role::Time, 3)
        }
        b"requestTime" | b"requestTimeEpoch" | b"msec" => (Role::VagueTime, 3),
        b"instant.nanoOfSecond" | b"timestamp.nanos" | b"timestampNanos" => (Role::Nanos, 3),

        b"levelname" | b"level_name" | b"levelName" | b"log.level" | b"@l" | b"@level" | b"_level" => {
            (Role::Level(Scale::Common), 0)
        }
        b"severityNumber" | b"SeverityNumber" | b"severity_number" => (Role::Level(Scale::OpenTelemetry), 0),
        b"level" | b"Level" | b"LEVEL" | b"lvl" | b"record.level.name" | b"level.levelStr"
        | b"@fields.level" => (Role::Level(Scale::Common), 1),
        b"loglevel" | b"logLevel" | b"LogLevel" | b"log_level" | b"error_severity" => {
            (Role::Level(Scale::Common), 1)
        }
        b"severity" | b"Severity" | b"severityText" | b"SeverityText" | b"severity_text" => {
            (Role::Level(Scale::Common), 2)
        }
        b"PRIORITY" | b"detected_level" | b"L" | b"at" => (Role::Level(Scale::Common), 3),
        b"syslogseverity" | b"syslogseverity-text" => (Role::Level(Scale::Common), 3),
        b"LevelDisplayName" | b"EntryType" | b"Event.System.Level" | b"System.Level" | b"severity_label" => {
            (Role::Level(Scale::Common), 2)
        }
        b"type" => (Role::Type, 0),
        b"priority" => (Role::Priority, 3),
        b"pri" | b"log.syslog.priority" => (Role::PriorityNumber, 3),
        b"log.syslog.severity.code" | b"log.syslog.severity.name" => (Role::Level(Scale::Common), 3),
        b"levelno" => (Role::Level(Scale::Python), 3),
        b"s" => (Role::Level(Scale::Letter), 3),

        b"msg" | b"@m" | b"@message" | b"_msg" | b"_message" | b"RenderedMessage" => (Role::Message, 0),
        b"message" | b"MESSAGE" | b"short_message" | b"textPayload" => (Role::Line, 1),
        b"Message" | b"record.message" | b"fields.message" | b"jsonPayload.message" => (Role::Message, 1),
        b"@mt" | b"MessageTemplate" => (Role::Message, 2),
        b"log" | b"body" | b"Body" | b"body.stringValue" => (Role::Line, 2),
        b"event" | b"M" => (Role::Message, 3),
        _ if is_request_name(name) => (Role::Request, 0),
        _ => return None,
    })
}

pub fn scale_of(name: &[u8]) -> Scale {
    if let Some((Role::Level(scale), _)) = role_of(name) { scale } else { Scale::Common }
}

/// Penalty added to the rank of a field nested in one of an envelope's objects, such as `attributes`.
const DEMOTION: u8 = 4;

struct Best<Value> {
    rank: u8,
    value: Option<Value>,
}

impl<Value> Best<Value> {
    const NONE: Self = Self { rank: u8::MAX, value: None };

    #[inline(always)]
    fn offer(&mut self, rank: u8, value: Option<Value>) {
        if rank < self.rank && value.is_some() {
            *self = Self { rank, value };
        }
    }
}

/// Derives the time, level and message from the fields at index `first` and later. Also returns the kind of
/// holder, if the message may be another line that should be parsed in turn.
pub fn interpret(fields: &mut Fields, first: usize, line: Span) -> (Event, Option<Holder>) {
    let own = &fields.list[first..];
    let stamp = loki_time(fields, own);
    if own.iter().any(|field| field.prefix_length > 0) && !has_prefixes(fields, own) {
        fields.list[first..].iter_mut().for_each(|field| field.prefix_length = 0);
    }
    let (mut time, mut level, mut message) = (Best::NONE, Best::NONE, Best::NONE);
    let (mut priority, mut message_name, mut may_be_request) = (Best::NONE, None, false);
    let (mut digit, mut status, mut kind, mut number) = (Best::NONE, None, None, None);
    let mut has_level_word = false;
    let may_be_audit = fields.text_fields == TextFields::On
        || matches!(fields.get(line).first_chunk(), Some(b"type=" | b"node="));
    let siblings = Siblings(fields, first);
    for (index, field) in fields.list.iter().enumerate().skip(first) {
        let name = fields.short_name(field);
        let Some((role, rank)) = role_of(name) else { continue };
        let (value, rank) = (fields.get(field.value), rank + DEMOTION * field.prefix_length.min(1));
        match role {
            Role::Time | Role::VagueTime
                if stamp.is_some_and(|stamp| stamp == field.value || rank >= DEMOTION) => {}
            Role::Time | Role::VagueTime => {
                if let Some(stated) = timestamp::parse_value(value)
                    && let Some(doubt) = match role {
                        Role::Time => Some(Doubt::None),
                        _ => Doubt::about(value, stated, message_name),
                    }
                {
                    time.offer(time_rank(rank, stated, doubt), Some((stated, doubt)));
                }
                // Serilog's compact format omits this level.
                level.offer(DEMOTION, (name == b"@t").then_some(Level::Info));
            }
            Role::Nanos if time.rank != TIME_STEPS * rank => {}
            Role::Nanos => {
                if let (Some((StatedTime::Zoned(whole), _)), Some(nanos)) =
                    (&mut time.value, small_integer(value))
                {
                    *whole = EventTime::after(whole.ms - whole.ms % 1000, nanos);
                }
            }
            Role::Level(_) if name.len() <= 2 && field.kind != Kind::Text => {}
            Role::Level(Scale::Common) if matches!(value, [b'0'..=b'7']) => {
                digit.offer(rank, Some((name, value[0] - b'0')))
            }
            Role::Level(_) if is_high_pino_level(fields.get(line), name, value) => {
                level.offer(rank, Some(Level::Fatal))
            }
            Role::Request => {
                may_be_request = true;
                status = status.or((name == b"status").then_some(value));
            }
            Role::Type => kind = Some(value),
            Role::Level(scale) => {
                // Such as winston's `http`, which has no place on the common scale.
                has_level_word |=
                    rank == 1 && name == b"level" && value.first().is_some_and(u8::is_ascii_alphabetic);
                level.offer(rank, Level::parse(value, scale))
            }
            Role::Priority => priority.offer(rank, Level::of_syslog_keyword(value)),
            Role::PriorityNumber => number = small_integer(value),
            Role::Message | Role::Line if field.kind == Kind::Literal && value == b"null" => {}
            Role::Message | Role::Line => {
                message_name = Some(name);
                if may_be_audit {
                    offer_audit_time(&mut time, value);
                }
                message.offer(rank, Some((index, matches!(role, Role::Line))))
            }
        }
    }
    // auditd has its time in the first of two `msg` fields.
    for field in fields.trace.replaced.iter().rev().take_while(|field| line.contains(field.name)) {
        if may_be_audit && fields.get(field.name) == b"msg" {
            offer_audit_time(&mut time, fields.get(field.value));
        }
    }
    level.offer(digit.rank, digit.value.and_then(|(name, digit)| siblings.level_of_digit(name, digit)));
    if level.value.is_none() {
        priority.offer(0, replaced_level(fields, line));
        priority.offer(DEMOTION, number.and_then(|number| siblings.level_of_priority(number)));
        priority.offer(2 * DEMOTION, status.and_then(|value| siblings.level_of_status(value)));
        priority.offer(2 * DEMOTION, kind.and_then(|value| siblings.level_of_type(value)));
    }
    let has_level = has_level_word || level.rank <= 1 && digit.value.is_none();
    fields.trace.may_be_request |= may_be_request;
    let carrier = message.value.and_then(|(index, may_be_line)| may_be_line.then_some(index));
    // A record with a level of its own comes from a logger, whose message is no other logger's line.
    let holder = carrier.map(|index| open_carrier(fields, first, index, has_level)).filter(|&holder| {
        holder != Holder::Record
            || level.value.is_none() && !has_level_word
            || has_prefixes(fields, &fields.list[first..])
    });
    let text = message.value.map_or(line, |(index, _)| fields.list[index].value);
    let mut event = Event {
        time: time.value.map(|(time, _)| time),
        doubt: time
            .value
            .filter(|_| holder.is_none_or(|holder| holder == Holder::Record))
            .map_or(Doubt::None, |(_, doubt)| doubt),
        level: level.value.or(priority.value),
        message: text,
        structured_bytes: text.len(),
        is_whole_line: message.value.is_none(),
        ..Event::default()
    };
    if let Some(stamp) = stamp {
        let entry = Event { time: timestamp::parse_value(fields.get(stamp)), ..Event::default() };
        event = Holder::Collector.combine(entry, event);
    }
    (event, holder)
}

/// Whether a field is a custom level of 100 or more in a line of pino, which starts with its level and time.
/// Elsewhere, such numbers follow Monolog's scale.
#[inline(always)]
fn is_high_pino_level(line: &[u8], name: &[u8], value: &[u8]) -> bool {
    let after_level = || line.strip_prefix(b"{\"level\":")?.strip_prefix(value);
    matches!(value, [b'1'..=b'9', _, _, ..])
        && name == b"level"
        && small_integer(value).is_some()
        && after_level().is_some_and(|rest| rest.starts_with(b",\"time\":"))
}

/// How many of the latest replaced fields are examined. This bounds the work on a batch of events.
const REPLACED_MAX: usize = 64;

/// The last level in `line` that a repeated key has replaced, as pino's `log.error({ level: 'gold' })` does.
fn replaced_level(fields: &Fields, line: Span) -> Option<Level> {
    let replaced = fields.trace.replaced.iter().rev().take(REPLACED_MAX);
    replaced
        .filter(|field| line.contains(field.name) && fields.get(field.name) == b"level")
        .map(|field| fields.get(field.value))
        // A digit means different things in different loggers.
        .filter(|value| value.len() > 1)
        .find_map(|value| Level::parse(value, Scale::Common))
}

/// Offers the time with which a message of auditd starts, as the last choice.
#[inline(always)]
fn offer_audit_time(time: &mut Best<(StatedTime, Doubt)>, message: &[u8]) {
    if let Some(stamp) = message.strip_prefix(b"audit(").and_then(|rest| rest.get(..14)) {
        time.offer(u8::MAX - 1, timestamp::parse_value(stamp).map(|stated| (stated, Doubt::None)));
    }
}

/// Classifies the object whose field at `index` may carry a line. If that field is a journald array of bytes,
/// first decodes it into text.
fn open_carrier(fields: &mut Fields, first: usize, index: usize, has_level: bool) -> Holder {
    let field = fields.list[index];
    if field.kind == Kind::Json
        && fields.short_name(&field) == b"MESSAGE"
        && let Some(text) = journal_text(fields.get(field.value))
    {
        fields.list[index] = Field { value: fields.store(&text), kind: Kind::Text, ..field };
        fields.trace.has_colours = true;
    }
    holder_of(fields, &fields.list[first..], &fields.list[index], has_level)
}

/// The number of steps into which `time_rank` subdivides each rank of a field name.
const TIME_STEPS: u8 = 4;

/// Ranks a candidate time by its name's rank, its zone and its doubt; the lowest wins. A weak name with a
/// zone, such as `start_time`, does not beat a usual one without. Either beats a probable duration.
fn time_rank(rank: u8, time: StatedTime, doubt: Doubt) -> u8 {
    let penalty = match doubt {
        Doubt::None => 0,
        Doubt::Appointment | Doubt::Quoted => 1,
        Doubt::Unrelated if is_likely(time) => TIME_STEPS - 1,
        Doubt::Unrelated => DEMOTION * TIME_STEPS - 1,
    };
    TIME_STEPS * rank + 2 * u8::from(!matches!(time, StatedTime::Zoned(_))) + penalty
}
