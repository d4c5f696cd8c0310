//! Tells the words of a header from those of a message.

use super::durations;
use super::layout::Shape;
use super::level::Level;
use crate::number::small_integer;
use crate::texts::split_while;
use crate::time::parse_iso;

/// Maximum number of words between a time and its level, between a status and its duration, or in a prefix.
const SKIPPED_MAX: usize = 5;
/// A word length that exceeds the name of any level, and so bounds the scan for one.
const LONG_WORD: usize = 16;

pub fn value_length(text: &[u8], shape: Shape, stops: &[u8]) -> usize {
    match shape {
        Shape::Duration => return durations::length(text),
        Shape::Status => return text.iter().take_while(|byte| byte.is_ascii_alphanumeric()).count(),
        _ => {}
    }
    let (mut at, mut brackets) = (0, 0_usize);
    while let Some(&byte) = text.get(at) {
        match byte {
            b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' => {}
            b'\\' if matches!(text.get(at + 1), Some(b'"' | b'\\')) => at += 1,
            b']' if brackets > 0 => brackets -= 1,
            _ if stops.contains(&byte) => break,
            b'[' => brackets += 1,
            b':' if shape == Shape::Source && text.get(at + 1) == Some(&b' ') => break,
            b' ' | b'\t' if shape == Shape::Text => {}
            _ if byte.is_ascii_whitespace() => break,
            _ => {}
        }
        at += 1;
    }
    at
}

/// Returns the length of the words before the time of an access log. A hyphen among them shows that they are
/// the line's own columns after some prefix, and not a name.
pub fn user_length(text: &[u8]) -> Option<usize> {
    const BYTES_MAX: usize = 256;
    let mut length = 0_usize;
    for word in text[..text.len().min(BYTES_MAX)].split(|&byte| byte == b' ') {
        match word {
            b"-" => break,
            [b'[', b'0'..=b'9', ..] | [b'0'..=b'9', b'0'..=b'9', b'/', ..] => return length.checked_sub(1),
            _ => length += word.len() + 1,
        }
    }
    None
}

pub fn has_shape(value: &[u8], shape: Shape, rest: &[u8]) -> bool {
    let (Some(first), Some(last)) = (value.first(), value.last()) else { return shape == Shape::Text };
    let consists_of =
        |others: &[u8]| value.iter().all(|byte| byte.is_ascii_alphanumeric() || others.contains(byte));
    match shape {
        Shape::Word | Shape::Text | Shape::User => true,
        Shape::Size | Shape::Code if value == b"-" => true,
        Shape::Int | Shape::Size | Shape::Code | Shape::Priority => value.iter().all(u8::is_ascii_digit),
        Shape::Capitals => value.iter().all(u8::is_ascii_uppercase),
        Shape::Thread => Level::named(value).is_none(),
        Shape::Logger => {
            let is_group = value.len() == 4 && value.iter().all(u8::is_ascii_hexdigit);
            !is_group || rest.iter().skip(1).find(|byte| !byte.is_ascii_hexdigit()) != Some(&b':')
        }
        Shape::Container => {
            let is_padded =
                matches!(rest, [b' ', b' ', ..] | [b' ', b'|', b' ', b'{' | b'[' | b'0'..=b'9', ..]);
            first.is_ascii_lowercase()
                && consists_of(b".-_@")
                && (last.is_ascii_digit() || is_padded && Level::named(value).is_none())
        }
        Shape::Address | Shape::Endpoint => {
            value.iter().any(|byte| matches!(byte, b'.' | b':')) && consists_of(b".:[]%")
        }
        Shape::Method => is_method(value),
        Shape::Path => *first == b'/',
        Shape::Status => is_status(value, rest),
        Shape::Label => !value.iter().all(u8::is_ascii_digit),
        Shape::Duration if durations::is_duration(value) => true,
        Shape::Duration | Shape::Seconds | Shape::Milliseconds => {
            value == b"-" || durations::milliseconds(value, shape).is_some()
        }
        Shape::Protocol => value.starts_with(b"HTTP/"),
        Shape::Stream => matches!(value, b"stdout" | b"stderr"),
        Shape::Host => {
            let is_level = |level: Level| last.is_ascii_uppercase() || level.name().as_bytes() == value;
            last.is_ascii_alphanumeric()
                && parse_iso(value).is_none()
                && consists_of(b".-_:")
                && !Level::named(value).is_some_and(is_level)
        }
        Shape::Source => {
            first.is_ascii_alphabetic()
                && value.iter().any(|byte| matches!(byte, b'.' | b':'))
                && consists_of(b"._-$/:")
                && !value.ends_with(b"Exception")
                && !value.ends_with(b"Error")
                && (matches!(rest, [b':' | b'\t', ..]) && !rest.starts_with(b"\t{")
                    || matches!(rest.trim_ascii_start(), [b'-' | b':' | b'|' | b'>', b' ' | b'-', ..]))
        }
    }
}

pub fn is_method(word: &[u8]) -> bool {
    matches!(
        word,
        b"GET" | b"POST" | b"PUT" | b"DELETE" | b"PATCH" | b"HEAD" | b"OPTIONS" | b"CONNECT" | b"PROPFIND"
    )
}

/// Whether `value`, followed by `rest`, is an HTTP status. A count, as in "500 ms" or "500 rows", is not.
fn is_status(value: &[u8], rest: &[u8]) -> bool {
    let (word, after) = split_while(rest.trim_ascii_start(), u8::is_ascii_alphabetic);
    let is_unit = match word {
        b"in" | b"took" | b"after" | b"from" | b"ok" | b"error" | b"Success" | b"NaNms" | b"NaNs" => false,
        _ => matches!(word, [b'a'..=b'z', ..] | [.., b's'] | [b'K' | b'M' | b'G', .., b'B']),
    };
    let is_count = is_unit && !matches!(after, [b'=' | b'/' | b':' | b'_' | b'0'..=b'9', ..]);
    matches!(
        small_integer(value),
        Some(100..=103 | 200..=208 | 300..=308 | 400..=431 | 444 | 451 | 460..=530 | 561 | 598 | 599)
    ) && !is_count
        && !matches!(rest, [b'%' | b'/', ..] | [b'.' | b',', b'0'..=b'9', ..])
}

/// Finds a duration among the next few words of `text`. A waiting time, as in "retrying in 5s", is ignored.
pub fn later_duration(text: &[u8]) -> Option<&[u8]> {
    const WAITS: [&[u8]; 7] = [b"retr", b"slee", b"wait", b"agai", b"next", b"expi", b"ttl "];
    let is_wait = |at: usize| {
        let ([b'(' | b'[', word @ ..] | word) = &text[at..];
        word.get(..4).is_some_and(|start| WAITS.iter().any(|wait| start.eq_ignore_ascii_case(wait)))
    };
    let is_blank = |at: usize| matches!(text[at], b' ' | b'\t');
    let starts = (1..text.len()).filter(|&at| is_blank(at - 1) && !is_blank(at));
    starts.take(SKIPPED_MAX + 1).take_while(|&at| !is_wait(at)).find_map(|at| {
        let ([b'(' | b'[' | b'+', rest @ ..] | rest) = &text[at..];
        let value = &rest[..durations::length(rest)];
        ((value.ends_with(b"s") || value.ends_with(b"min")) && durations::is_duration(value)).then_some(value)
    })
}

/// Whether the words before an object are labels, such as the name of a pod, rather than a sentence about it.
pub fn is_prefix(text: &[u8], starts_line: bool) -> bool {
    let (mut plain, mut labels) = (0, 0);
    for word in text.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty()).take(SKIPPED_MAX + 1) {
        let is_plain = word.trim_suffix(b":").iter().all(u8::is_ascii_alphabetic);
        *if is_plain { &mut plain } else { &mut labels } += 1;
    }
    // A word after a thread or a tag is the message, as in "[worker-1] received".
    let may_have_name = (labels > 0 || starts_line) && !text.starts_with(b"[");
    plain + labels <= SKIPPED_MAX && plain <= usize::from(may_have_name)
}

/// The contents of the quoted CSV cell with which `text` starts, or else all of it. Doubled quotes stay.
pub fn leading_cell(text: &[u8]) -> &[u8] {
    let Some(cell) = text.strip_prefix(b"\"") else { return text };
    let end = memchr::memchr_iter(b'"', cell).step_by(2).find(|&at| cell.get(at + 1) != Some(&b'"'));
    &cell[..end.unwrap_or(cell.len())]
}

pub fn after_gap(mut text: &[u8]) -> &[u8] {
    while let [b' ' | b'\t' | b'|' | b',' | b':', rest @ ..]
    | [b'-' | b'>', b' ', rest @ ..]
    | [b'-', b'-', b' ', rest @ ..] = text
    {
        text = rest;
    }
    text
}

/// The level with which `text` starts, and the rest.
pub fn leading_level(text: &[u8]) -> Option<(Level, &[u8])> {
    let length = text.iter().take(LONG_WORD).take_while(|byte| byte.is_ascii_alphanumeric()).count();
    let (word, rest) = text.split_at(length);
    let continues = matches!(rest, [b'_' | b'=' | b'.' | b'-' | b'@' | 0x80.., ..]);
    Some((Level::named(word).filter(|_| !continues)?, rest))
}

/// Whether `text` starts with the canonical name of `level`, in any case (`trace` only in lower case). Other
/// level names are also common as the first word of a sentence, as in "Alert sent".
fn is_plain_name(level: Level, text: &[u8]) -> bool {
    let name = level.name().as_bytes();
    text.starts_with(name)
        || level != Level::Trace
            && text.get(..name.len()).is_some_and(|start| start.eq_ignore_ascii_case(name))
}

/// Finds a level near the start of `text`, and returns it with the remaining text. Skips what looks like a
/// header: ids, dotted names, brackets, and one plain word. After those, a level has to be in capitals or
/// brackets, so that "connection error" has none. Directly after a bracket, a colon is enough.
pub fn later_level(mut text: &[u8]) -> Option<(Level, &[u8])> {
    let (mut has_plain_word, mut follows_bracket) = (false, false);
    for skipped in 0..=SKIPPED_MAX {
        let is_bracket = matches!(text.first()?, b'[' | b'<' | b'(');
        let inner = text[usize::from(is_bracket)..].trim_ascii_start();
        if let Some((level, rest)) = leading_level(inner) {
            let is_marked = inner[1].is_ascii_uppercase();
            match rest.trim_ascii_start() {
                [b']' | b'>' | b')', rest @ ..] => return Some((level, rest)),
                _ if is_bracket => {}
                _ if !is_marked
                    && matches!(rest, [b' ', b'a'..=b'z', ..])
                    && !is_plain_name(level, inner) => {}
                // "Error reading file" has a level, which is also part of its message.
                [b'a'..=b'z', ..] if skipped == 0 && !is_marked && inner[0].is_ascii_uppercase() => {
                    return Some((level, text));
                }
                [b':', ..] if follows_bracket && !has_plain_word && is_plain_name(level, inner) => {
                    return Some((
                        level,
                        if inner[0].is_ascii_uppercase() && !is_marked { text } else { rest },
                    ));
                }
                _ if skipped == 0 || is_marked => return Some((level, rest)),
                _ => {}
            }
        }
        let length = match text[0] {
            b'[' => value_length(&text[1..], Shape::Text, b"]") + 2,
            _ => value_length(text, Shape::Word, b"|:"),
        };
        let (word, rest) = text.split_at_checked(length)?;
        let is_plain = word.iter().all(u8::is_ascii_alphabetic);
        if is_plain && has_plain_word || word.contains(&b'"') {
            return None;
        }
        has_plain_word |= is_plain;
        follows_bracket = is_bracket;
        text = after_gap(rest);
    }
    None
}

/// Skips the scheme and host of a URL, or the host and port that are the target of `CONNECT`.
pub fn after_origin(target: &[u8]) -> &[u8] {
    if target.starts_with(b"/") {
        return target;
    }
    let url = split_while(target, u8::is_ascii_alphabetic).1.strip_prefix(b"://");
    let text = url.unwrap_or(target);
    let (host, rest) = text.split_at(value_length(text, Shape::Word, b"/?\""));
    let has_port = memchr::memrchr(b':', host).is_some_and(|at| small_integer(&host[at + 1..]).is_some());
    if url.is_some() || has_port && !rest.starts_with(b"/") { rest } else { target }
}

pub fn without_port(endpoint: &[u8]) -> &[u8] {
    let address = &endpoint[..memchr::memrchr(b':', endpoint).unwrap_or(endpoint.len())];
    address.strip_circumfix(b"[", b"]").unwrap_or(address)
}
