//! Finds an HTTP request in a message, whatever header or envelope is around it. The notation is that of layout.rs.

use std::sync::LazyLock;

use wide::u8x16;

use super::header::Reader;
use super::layout::{Step, compile};
use super::layouts::TARGET;
use super::words::is_method;
use crate::fields::{Fields, Source, Span, is_within};
use crate::needle::{LANES, load};
use crate::texts::split_while;
use Anchor::{BeforeMethod, Method, Outcome, Start};

/// Approximate number of bytes at the start of a message that are searched for an HTTP method.
const START_MAX: usize = 160;

/// Where a layout starts.
#[derive(Clone, Copy, PartialEq)]
pub enum Anchor {
    /// The start of a message that has a method.
    Start,
    Method,
    /// The word before the method.
    BeforeMethod,
    /// The start of a message without a method, after its tags.
    Outcome,
}

const METHOD: &str = r#"{method:method}(")(]) (")"#;
const CLOSING: &str = r#"(")( ("){protocol:protocol})( 1.1 )( 1.1")(")"#;
const GIN: &str = r#"{status:status} | {duration_ms:duration} | ({client} | )(| ){method:method} (| )(")"#;

const TABLE: &[(&str, Anchor, &[&str])] = &[
    (
        "aws-cloudfront",
        Start,
        &[
            "{edge_location} {bytes:int} {client:address} {method:method} {host} {path:path} {status:int} {referer} ",
            "{user_agent} {query} {} {result} {request_id}( {} {} {} {duration_ms:seconds})",
        ],
    ),
    // Also Fiber
    ("gin", Start, &[GIN, TARGET, CLOSING]),
    (
        "iis",
        Method,
        &[
            "{method:method} {path:path} {query} {:int} {user} {client:address} ({protocol:protocol} )({user_agent:label} )",
            "({:label} )({:label} )({:label} ){status:status}( {substatus:int} {:int}( {bytes:int} {:int})( {duration_ms:ms}))",
        ],
    ),
    (
        "uwsgi",
        Method,
        &[
            METHOD,
            TARGET,
            r" => generated {bytes:int} bytes in {duration_ms:ms} msecs {:text}\({protocol:protocol} {status:status}",
        ],
    ),
    // Before version 8, it puts the type and length of the request first.
    (
        "aspnet",
        Start,
        &[
            "Request finished {protocol:protocol} ",
            METHOD,
            TARGET,
            " {} {} - {status:status}{later_duration}",
        ],
    ),
    // morgan, uvicorn, Django, Koa, Hono, Next.js, chi, Serilog and many more
    (
        "request",
        Method,
        &[
            METHOD,
            TARGET,
            CLOSING,
            r"( from {client})( for {client:address},)( responded)( returned)( completed)( with)( status)( ->)( =>){gap}([)(\(){status:status}{later_duration}",
        ],
    ),
    // Strapi
    ("request", Method, &[METHOD, TARGET, r" {gap}(\(){duration_ms:duration}(\)){gap}{status:status}"]),
    // With fewer fields, the status is the first of three numbers in a row.
    (
        "iis",
        Method,
        &[
            "{method:method} {path:path} ({:label} )({:int} {:label} )({:label} )({:label} )({:label} )({:label} )",
            "({:label} )({:label} ){status:status} {:int} {:int} ",
        ],
    ),
    // morgan, if the client has left before the response
    ("request", Method, &[METHOD, TARGET, CLOSING, " - -{later_duration} "]),
    (
        "ktor",
        Start,
        &["({:label} - ){status:status} {:text}: {method:method} - ", TARGET, "{later_duration}"],
    ),
    // Tornado, and PHP's own server
    ("request", BeforeMethod, &["([){status:status}(]:) ", METHOD, TARGET, "{later_duration}"]),
    ("rails", BeforeMethod, &["Started ", METHOD, TARGET, r#"" for {client}"#]),
    ("rails", Outcome, &["Completed {status:status}{later_duration} {:label}"]),
    ("phoenix", Outcome, &["Sent {status:status} in {duration_ms:duration}"]),
    ("postgresql", Outcome, &["duration: {duration_ms:duration}"]),
];

pub static REQUESTS: LazyLock<Vec<(&str, Anchor, Vec<Step>)>> = LazyLock::new(|| {
    TABLE.iter().map(|&(name, anchor, parts)| (name, anchor, compile(&parts.concat()))).collect()
});

/// Parses an HTTP request in `message` and appends those of its fields that the record does not have yet.
/// `first` is the index of the record's first field. Returns the name of the matching format.
pub fn read(message: Span, fields: &mut Fields, first: usize) -> Option<&'static str> {
    let text = fields.get(message);
    let (method, outcome) = (find_method(&fields.text, message), find_outcome(text));
    method.or(outcome)?;
    read_at([method, outcome], message, fields, first)
}

#[inline(never)]
fn read_at(
    [method, outcome]: [Option<usize>; 2],
    message: Span,
    fields: &mut Fields,
    first: usize,
) -> Option<&'static str> {
    let bytes = &fields.get(message).to_vec();
    let word_before = |at: usize| bytes[..at].trim_ascii_end().iter().rposition(u8::is_ascii_whitespace);
    let (name, reader) = REQUESTS.iter().find_map(|(name, anchor, steps)| {
        let start = match anchor {
            Start => method.and(Some(0))?,
            Method => method?,
            BeforeMethod => word_before(method?).map_or(0, |space| space + 1),
            Outcome => outcome?,
        };
        let mut reader = Reader::new(&bytes[start..]);
        reader.matches(steps).then_some((name, reader))
    })?;
    let own = first..fields.list.len();
    reader.finish(fields, |part| Source { bytes, start: message.start }.part(part));
    for index in (own.end..fields.list.len()).rev() {
        let name = fields.get(fields.list[index].name);
        if fields.list[own.clone()].iter().any(|field| is_within(fields.short_name(field), name)) {
            fields.list.remove(index);
        }
    }
    Some(name)
}

/// Returns the offset of the first HTTP method near the start of `message`. Only runs of three or more
/// capitals are examined. Loads may pass the message's end in `buffer`, which is faster than stopping there.
fn find_method(buffer: &[u8], message: Span) -> Option<usize> {
    let text = &buffer[message.range()];
    let (mut at, end) = (0, text.len().min(START_MAX));
    while at < end {
        let chunk = load(buffer, message.start as usize + at);
        let capitals = chunk.max(u8x16::splat(b'A')).min(u8x16::splat(b'Z')).simd_eq(chunk).to_bitmask();
        let mut starts = capitals & capitals >> 1 & capitals >> 2 & !(capitals << 1);
        while starts != 0 {
            let (before, rest) = text.split_at_checked(at + starts.trailing_zeros() as usize)?;
            starts &= starts - 1;
            if matches!(before, [] | [.., b' ' | b'\t' | b'"' | b'['])
                && is_method(split_while(rest, u8::is_ascii_alphanumeric).0)
            {
                return Some(before.len());
            }
        }
        at += LANES - 2;
    }
    None
}

fn find_outcome(text: &[u8]) -> Option<usize> {
    let mut rest = text;
    while rest.first() == Some(&b'[') {
        rest = rest[memchr::memchr(b']', rest)? + 1..].trim_ascii_start();
    }
    matches!(rest.first_chunk()?, b"Compl" | b"Sent " | b"durat").then_some(text.len() - rest.len())
}
