//! Recognizes the objects in which transports wrap an application's line. layouts.rs has the envelopes that are text.

use super::precedence::Holder::{self, Collector, Record, Runtime};
use crate::fields::{Field, Fields, Span, TextFields, is_within};
use crate::number::small_integer;
use crate::readable::without_colours;
use crate::record::is_time_name;

/// The objects of an OTLP record or a Loki entry that hold the sender's own fields.
pub const ENVELOPE_OBJECTS: [&[u8]; 7] =
    [b"attributes", b"resource", b"body", b"labels", b"_labels", b"metadata", b"_metadata"];

/// The members of an OTLP record. This envelope, like those of Loki and Fluent Bit, is recognized by having
/// no members outside its list.
const OTLP: &[&str] = &[
    "time",
    "body",
    "attributes",
    "resource",
    "scope",
    "observedTime",
    "traceId",
    "spanId",
    "flags",
    "eventName",
];
const LOKI: &[&str] = &["time", "message", "labels", "metadata"];
const FLUENT_BIT: &[&str] =
    &["log", "date", "timestamp", "@timestamp", "file", "path", "host", "hostname", "tag"];

/// The members that envelopes with a `message` field have in their default configurations.
const USUAL: &[&str] = &[
    "message",
    "time",
    "timestamp",
    "@timestamp",
    "@version",
    "date",
    "timereported",
    "timegenerated",
    "source_type",
    "source_ip",
    "file",
    "path",
    "host",
    "hostname",
    "fromhost",
    "port",
    "stream",
    "logtag",
    "kubernetes",
    "container_id",
    "container_name",
    "image",
    "labels",
    "metadata",
    "facility",
    "severity",
    "priority",
    "pri",
    "appname",
    "ident",
    "pid",
    "procid",
    "msgid",
    "version",
    "type",
    "process_id",
    "app_name",
    "log",
    "agent",
    "ecs",
    "input",
    "topic",
    "partition",
    "offset",
    "headers",
    "message_key",
];

/// Classifies an object as an application's record or a kind of envelope. `own` is its fields, and `carrier`
/// is the one that holds its text. `has_level` is true if it has a level under a name that
/// loggers use.
pub fn holder_of(fields: &Fields, own: &[Field], carrier: &Field, has_level: bool) -> Holder {
    let names = || own.iter().map(|field| fields.get(field.name));
    let has = |wanted: &[u8]| names().any(|name| name == wanted);
    let is_among = |name: &[u8], members: &[&str]| members.iter().any(|one| is_within(name, one.as_bytes()));
    let has_only = |members: &[&str]| names().all(|name| is_among(name, members));
    let prefix_of = |field: &Field| &fields.get(field.name)[..field.prefix_length.into()];
    let (prefix, carrier) = (prefix_of(carrier), fields.short_name(carrier));
    let is_strict = fields.text_fields == TextFields::Off;
    // A collector may have merged the members of a logger's record into its envelope.
    if carrier == b"message" && (has_level || has(b"log") || is_strict && !has_only(USUAL)) {
        return Record;
    }
    let first = names().next().unwrap_or_default();
    // Ingestion puts the time of a Loki entry before a line of text, and after the members of an object.
    let is_loki = ends_in_labels(fields, own);
    let is_loki_text = is_loki && first == b"time" && carrier == b"message" && has_only(LOKI);
    // Labels and attributes say where a line came from, and not what the message within that line is.
    let is_whole_line = is_loki_text || !is_loki && prefix.is_empty() && carrier == b"body";
    let siblings = || own.iter().filter(|field| is_whole_line || prefix_of(field) == prefix);
    let mut holder = Record;
    for field in siblings() {
        match (fields.short_name(field), fields.get(field.value)) {
            // Docker and CRI, also as a collector passes them on
            (b"stream" | b"source" | b"log.iostream", b"stdout" | b"stderr") => return Runtime,
            // journald, rsyslog and syslog-ng, and syslog as collectors parse it
            (b"__REALTIME_TIMESTAMP" | b"PRIORITY" | b"ISODATE" | b"timereported" | b"syslogtag", _)
            | (b"syslogseverity" | b"syslogseverity-text", _)
            | (b"log.syslog.priority" | b"log.syslog.severity.code", _)
            | (b"facility", b"user" | b"daemon" | [b'l', b'o', b'c', b'a', b'l', b'0'..=b'7']) => return Runtime,
            // Vector
            (b"source_type", b"syslog" | b"journald") => return Runtime,
            (b"source_type", b"file" | b"docker_logs" | b"kubernetes_logs")
            // Filebeat, Logstash, Fluent Bit, Graylog and CloudWatch
            | (b"log.offset" | b"log.file.path" | b"log.file.name" | b"kubernetes.pod_name" | b"input.type", _)
            | (b"gl2_source_input" | b"ingestionTime", _) => holder = Collector,
            // Ruby's loggers imitate Logstash, which has a severity only for syslog.
            (b"@version", _) if !has(b"severity") || has(b"severity_label") => holder = Collector,
            // Vector's other sources usually decode a sender's object.
            (b"source_type", _) if has_only(USUAL) => holder = Collector,
            _ => {}
        }
    }
    match carrier {
        _ if holder == Collector => holder,
        // GELF and Google Cloud
        b"short_message" if has(b"version") || has(b"host") => Runtime,
        b"textPayload" => Runtime,
        // pm2, and syslog as Fluent Bit parses it
        b"message" if has(b"process_id") && has(b"app_name") || has(b"pri") && has(b"ident") => Runtime,
        b"message" if is_loki_text => Collector,
        // An OTLP record with a severity comes from a logger, or has been parsed.
        b"body" if has_only(OTLP) && is_otlp(fields, own) => Collector,
        b"body.stringValue" | b"stringValue" if !has(b"severityNumber") && !has(b"severityText") => Collector,
        // Fluent Bit's record, within a Loki entry or the body of an OTLP record
        b"log" if is_loki || prefix == b"body." => {
            let is_usual = |name: &[u8]| name == b"time" || is_among(name, FLUENT_BIT);
            if siblings().all(|field| is_usual(fields.short_name(field))) { Collector } else { Record }
        }
        b"log" if has_only(FLUENT_BIT) && names().any(is_fluent_time) => Collector,
        // Fluent Bit puts its time first, and what its filters have added after the line.
        b"log"
            if !has_level
                && !is_strict
                && is_fluent_time(first)
                && names().take_while(|name| name != b"log").all(|name| is_among(name, FLUENT_BIT)) =>
        {
            Collector
        }
        _ => Record,
    }
}

fn is_fluent_time(name: &[u8]) -> bool {
    matches!(name, b"date" | b"timestamp" | b"@timestamp")
}

/// Whether an object has a member that only OTLP has, or starts with a time as ingestion writes it.
fn is_otlp(fields: &Fields, own: &[Field]) -> bool {
    own.iter().enumerate().any(|(index, field)| match fields.get(field.name) {
        b"time" => index == 0 && fields.get(field.value).ends_with(b"Z"),
        name => !matches!(name, b"body" | b"traceId" | b"spanId" | b"flags" | b"eventName"),
    })
}

/// Whether the object is an OTLP record or a Loki entry, in whose names a query may omit the prefixes.
pub fn has_prefixes(fields: &Fields, own: &[Field]) -> bool {
    own.iter().map(|field| fields.get(field.name)).any(|name| {
        matches!(
            name,
            b"severityNumber" | b"observedTime" | b"scope.name" | b"resource.service.name" | b"stream"
        ) || is_label(name)
            || name.starts_with(b"attributes.")
            || name == b"body"
                && own.last().is_some_and(|last| fields.get(last.name).starts_with(b"resource."))
    })
}

fn is_label(name: &[u8]) -> bool {
    name.starts_with(b"labels.") || name.starts_with(b"_labels.")
}

fn ends_in_labels(fields: &Fields, own: &[Field]) -> bool {
    own.last().is_some_and(|field| is_label(fields.get(field.name)))
}

/// The time of a Loki entry. If the line is an object, ingestion has put that time just after or before its members.
pub fn loki_time(fields: &Fields, own: &[Field]) -> Option<Span> {
    if !ends_in_labels(fields, own) {
        return None;
    }
    let is_time = |field: &&Field| is_time_name(fields.get(field.name));
    let is_utc = |field: &&Field| fields.get(field.value).ends_with(b"Z");
    let last = own.iter().rfind(|field| field.prefix_length == 0);
    let first = own.first().filter(|_| own.iter().filter(is_time).any(|field| !is_utc(&field)));
    last.into_iter().chain(first).filter(is_time).find(is_utc).map(|field| field.value)
}

/// Decodes a JSON array of bytes into text, without colour codes. `journalctl` writes a message in this form
/// if it has control characters.
pub fn journal_text(array: &[u8]) -> Option<Vec<u8>> {
    let numbers = array.strip_circumfix(b"[", b"]")?.split(|&byte| byte == b',');
    let bytes = numbers.map(|number| u8::try_from(small_integer(number.trim_ascii())?).ok());
    Some(without_colours(&bytes.collect::<Option<Vec<_>>>()?))
}
