//! Gives the structured log of a request the `status`, `method` and `path` of an access log, beside its own names.

use super::words::is_method;
use crate::fields::{Field, Fields, Source};

const NAMES: [&[u8]; 3] = [b"status", b"method", b"path"];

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
    let own = &fields.list[first..];
    let is_status = |field: &&Field| {
        matches!(fields.get(field.value), [b'1'..=b'5', b'0'..=b'9', b'0'..=b'9'])
            && is_status_name(fields.short_name(field))
    };
    let is_request = |field: &Field| match fields.short_name(field) {
        b"req.url" => true,
        name => is_method_name(name) && is_method(fields.get(field.value)),
    };
    let status = own.iter().find(is_status).copied();
    if status.is_none() && !own.iter().any(is_request) {
        return;
    }
    let (mut method, mut path, mut is_taken) = (None, None, [false; 3]);
    for field in own {
        let value = fields.get(field.value);
        let part =
            |text| Field { value: Source { bytes: value, start: field.value.start }.span_of(text), ..*field };
        match fields.short_name(field) {
            b"status" | [b's', b't', b'a', b't', b'u', b's', b'.', ..] => is_taken[0] = true,
            b"method" | [b'm', b'e', b't', b'h', b'o', b'd', b'.', ..] => is_taken[1] = true,
            b"path" | [b'p', b'a', b't', b'h', b'.', ..] => is_taken[2] = true,
            b"url"
            | b"uri"
            | b"req.url"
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
            | b"properties.requestUri" => path = path.or(path_in(value).map(part)),
            b"request" => {
                let mut words = value.split(|&byte| byte == b' ');
                if let Some(word) = words.next().filter(|word| is_method(word)) {
                    (method, path) = (Some(part(word)), words.next().and_then(path_in).map(part));
                }
            }
            name if is_method_name(name) => method = method.or(is_method(value).then_some(*field)),
            _ => {}
        }
    }
    for ((name, field), is_taken) in NAMES.into_iter().zip([status, method, path]).zip(is_taken) {
        if let Some(Field { value, kind, .. }) = field.filter(|_| !is_taken) {
            let name = fields.store(name);
            fields.push(name, value, kind);
        }
    }
}

fn path_in(url: &[u8]) -> Option<&[u8]> {
    let url = url.split(|&byte| byte == b'?').next()?;
    match url.strip_prefix(b"https://").or(url.strip_prefix(b"http://")) {
        Some(rest) => Some(&rest[memchr::memchr(b'/', rest)?..]),
        None => url.starts_with(b"/").then_some(url),
    }
}
