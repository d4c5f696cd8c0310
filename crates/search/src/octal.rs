//! The escapes of rsyslog, which writes a control character as `#` and three octal digits, such as `#012` for
//! a line feed. It does not escape `#` itself, so only the neighbouring bytes tell an escape from a number
//! such as that of `order #012`.

use memchr::memchr_iter;

const LENGTH: usize = 4;

/// How sure it is that an escape was a control character.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub enum Certainty {
    /// Enough for a search, which also matches the text as it is written.
    Possible,
    /// Enough to change a message.
    Likely,
}

/// Returns the control character whose escape starts `text`, whatever is around it.
pub fn leading(text: &[u8]) -> Option<u8> {
    let [b'#', b'0', high @ b'0'..=b'3', low @ b'0'..=b'7', ..] = *text else { return None };
    Some((high - b'0') * 8 + (low - b'0'))
}

/// Returns the offset and the character of each escape that is at least as certain as `least`.
fn escapes(text: &[u8], least: Certainty) -> impl Iterator<Item = (usize, u8)> {
    memchr_iter(b'#', text).filter_map(move |at| {
        let control = leading(&text[at..])?;
        let starts_word = text[..at].last().is_none_or(|byte| b" ([\"'=".contains(byte));
        let certainty = match (starts_word, control, &text[at + LENGTH..]) {
            (true, b'\t' | b'\n' | b'\r', [b'A'..=b'Z' | b'a'..=b'z' | b'_' | 0x80.., ..])
            | (true, 0x1b, [b'[' | b'(', ..]) => Certainty::Possible,
            (true, ..) => return None,
            // As in `order#0123` and `order#012 is paid`.
            (_, _, [b'0'..=b'9' | b',' | b'.' | b':' | b')' | b']', ..] | [b' ', b'!'..=0xff, ..]) => {
                Certainty::Possible
            }
            (_, b'\r', _) | (_, b'\t' | b'\n', [_, ..]) => Certainty::Likely,
            _ => Certainty::Possible,
        };
        (certainty >= least).then_some((at, control))
    })
}

pub fn has_escape(text: &[u8]) -> bool {
    escapes(text, Certainty::Possible).next().is_some()
}

/// Decodes the escapes that are at least as certain as `least`. Returns `None` if there are none.
pub fn decoded(text: &[u8], least: Certainty) -> Option<Vec<u8>> {
    let (mut out, mut start) = (Vec::new(), 0);
    for (at, control) in escapes(text, least) {
        out.extend_from_slice(&text[start..at]);
        out.push(control);
        start = at + LENGTH;
    }
    (start > 0).then(|| [&out, &text[start..]].concat())
}
