//! Gives the structured log of a request the `status`, `method` and `path` of an access log, beside its own names.

use super::words::is_method;
use crate::fields::{Fields, Source, is_within};

/// Whether a field of this name may show that its record is about a request.
#[inline(always)]
pub fn is_request_name(name: &[u8]) -> bool {
    is_status_name(name) || is_method_name(name) || name == b"req.url"
}

#[inline(always)]
fn is_method_name(name: &[u8]) -> bool {
    matches!(
        name,
        b"method"
            | b"req.method"
            | b"meta.req.method"
            | b"request.method"
            | b"request_method"
            | b"httpMethod"
            | b"http_method"
            | b"http.method"
            | b"http.request.method"
            | b"httpRequest.requestMethod"
            | b"RequestMethod"
            | b"ClientRequestMethod"
            | b"cs-method"
            | b"Method"
            | b"Properties.RequestMethod"
            | b"State.Method"
            | b"properties.httpMethod"
    )
}

#[inline(always)]
fn is_status_name(name: &[u8]) -> bool {
    matches!(
        name,
        b"status"
            | b"statusCode"
            | b"StatusCode"
            | b"status_code"
            | b"http_status"
            | b"httpStatus"
            | b"res.statusCode"
            | b"res.status"
            | b"meta.res.statusCode"
            | b"response.status"
            | b"response.statusCode"
            | b"response.status_code"
            | b"response_code"
            | b"response_status"
            | b"responseStatus.code"
            | b"http.status"
            | b"http.status_code"
            | b"http.response.status_code"
            | b"httpRequest.status"
            | b"DownstreamStatus"
            | b"EdgeResponseStatus"
            | b"elb_status_code"
            | b"sc-status"
            | b"Properties.StatusCode"
            | b"State.StatusCode"
            | b"properties.httpStatus"
    )
}

/// Appends `status`, `method` and `path` as aliases of a record's equivalent fields, if it has an HTTP
/// status or method, or pino's `req.url`. Names already in use are skipped. `first` is the index of the
/// record's first field.
pub fn add(fields: &mut Fields, first: usize) {
    let (mut status, mut method, mut path, mut is_taken) = (None, None, None, [false; 3]);
    let mut is_request = false;
    for field in &fields.list[first..] {
        let (name, value) = (fields.short_name(field), fields.get(field.value));
        let part = |text| (Source { bytes: value, start: field.value.start }.span_of(text), field.kind);
        if matches!(value, [b'1'..=b'5', b'0'..=b'9', b'0'..=b'9']) && is_status_name(name) {
            (status, is_request) = (status.or(Some((field.value, field.kind))), true);
        } else if matches!(value, [b'A'..=b'Z', ..]) && is_method_name(name) && is_method(value) {
            (method, is_request) = (method.or(Some((field.value, field.kind))), true);
        }
        match name {
            b"req.url" => (path, is_request) = (path.or_else(|| path_in(value).map(part)), true),
            b"url"
            | b"uri"
            | b"req.path"
            | b"meta.req.url"
            | b"request.uri"
            | b"request.url"
            | b"request.path"
            | b"request_uri"
            | b"request_url"
            | b"request_path"
            | b"requestURI"
            | b"resourcePath"
            | b"url.path"
            | b"url.original"
            | b"http.url"
            | b"http.path"
            | b"http.target"
            | b"httpRequest.requestUrl"
            | b"RequestPath"
            | b"ClientRequestURI"
            | b"ClientRequestPath"
            | b"cs-uri-stem"
            | b"Path"
            | b"Properties.RequestPath"
            | b"State.Path"
            | b"properties.requestUri" => path = path.or_else(|| path_in(value).map(part)),
            b"request" => {
                let mut words = value.split(|&byte| byte == b' ');
                if let Some(word) = words.next().filter(|word| is_method(word)) {
                    (method, path) = (Some(part(word)), words.next().and_then(path_in).map(part));
                }
            }
            [b's', ..] => is_taken[0] |= is_within(name, b"status"),
            [b'm', ..] => is_taken[1] |= is_within(name, b"method"),
            [b'p', ..] => is_taken[2] |= is_within(name, b"path"),
            _ => {}
        }
    }
    if is_request {
        let aliases = [("status", status), ("method", method), ("path", path)];
        for ((name, found), is_taken) in aliases.into_iter().zip(is_taken) {
            if !is_taken && let Some((value, kind)) = found {
                fields.push_named(name.as_bytes(), value, kind);
            }
        }
    }
}

fn path_in(url: &[u8]) -> Option<&[u8]> {
    let url = &url[..memchr::memchr(b'?', url).unwrap_or(url.len())];
    match url.strip_prefix(b"https://").or(url.strip_prefix(b"http://")) {
        Some(rest) => Some(&rest[memchr::memchr(b'/', rest)?..]),
        None => url.starts_with(b"/").then_some(url),
    }
}
