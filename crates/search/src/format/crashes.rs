//! Recognizes the report of an exception or a crash, which is an error although it states no level.
//!
//! The single lines of a trace, such as `KeyError: 7` or `Traceback (most recent call last):`, do not count.
//! They often follow a line that has a level. As records of their own, they would count its error again, and
//! the shipper would not join them to it.

use memchr::{memchr, memmem};

pub fn is_report(text: &[u8]) -> bool {
    // Only an exception that nothing has caught is introduced like this.
    text.starts_with(b"Exception in thread ")
        || text.starts_with(b"Unhandled exception. ")
        || memchr(b'\n', text).is_some() && has_trace(text)
}

#[cold]
fn has_trace(text: &[u8]) -> bool {
    // The rest of a trace whose start is in another record.
    if text.starts_with(b"at ") || text.starts_with(b"Caused by") {
        return false;
    }
    let (mut names_exception, mut has_location) = (false, false);
    for (index, line) in text.split(|&byte| byte == b'\n').map(<[u8]>::trim_ascii_end).enumerate() {
        // Node.js starts with a location, the source line and carets. What was thrown may have no frames.
        let is_carets = line.ends_with(b"^") && line.iter().all(|byte| b" \t^".contains(byte));
        if index == 2 && has_location && is_carets {
            return true;
        }
        has_location |= index == 0 && !line.contains(&b' ') && has_line_number(line);
        if is_frame(line) {
            return names_exception;
        }
        names_exception |= ["Error", "Exception", "Throwable", "Traceback (", "error: "]
            .iter()
            .any(|word| memmem::find(line, word.as_bytes()).is_some());
    }
    false
}

/// Whether a line is a stack frame of JavaScript, Java, .NET, Ruby, Python or PHP.
fn is_frame(line: &[u8]) -> bool {
    let words = line.trim_ascii_start();
    if words.len() == line.len() {
        return line.starts_with(b"#0 ");
    }
    let is_call = words.starts_with(b"at ") || words.starts_with(b"from ");
    is_call && (words.ends_with(b")") || has_line_number(words)) || words.starts_with(b"File \"")
}

/// Whether a line has a colon and a digit that are not part of a time of day.
fn has_line_number(line: &[u8]) -> bool {
    line.windows(3).any(|bytes| matches!(bytes, [before, b':', b'0'..=b'9'] if !before.is_ascii_digit()))
}
