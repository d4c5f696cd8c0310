//! The escapes of rsyslog, which writes a control character as `#` and three octal digits, such as `#012` for
//! a line feed. It does not escape `#` itself, so only the neighbouring bytes tell an escape from a number
//! such as that of `order #012`.

use memchr::memchr_iter;

use crate::format::level::Level;
use crate::texts::split_while;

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
    // Whether the current line has had a tab.
    let mut has_columns = false;
    memchr_iter(b'#', text).filter_map(move |at| {
        let control = leading(&text[at..])?;
        let certainty = match (starts_word(&text[..at]), control, &text[at + LENGTH..]) {
            // As winston's `format.align()` writes it.
            (true, b'\t', [b'A'..=b'Z' | b'a'..=b'z' | b'_' | b'/' | b'[' | b'{' | 0x80.., ..]) => {
                if ends_in_level(&text[..at]) {
                    Certainty::Likely
                } else {
                    Certainty::Possible
                }
            }
            (true, b'\n' | b'\r', [b'A'..=b'Z' | b'a'..=b'z' | b'_' | 0x80.., ..])
            | (true, 0x1b, [b'[' | b'(', ..]) => Certainty::Possible,
            (true, ..) => return None,
            (_, b'\t', rest @ [_, ..]) if has_columns || is_numeric_column(rest) => Certainty::Likely,
            // As in `order#0123` and `order#012 is paid`.
            (_, _, [b'0'..=b'9' | b',' | b'.' | b':' | b')' | b']', ..] | [b' ', b'!'..=0xff, ..]) => {
                Certainty::Possible
            }
            (_, b'\r', _) | (_, b'\t' | b'\n', [_, ..]) => Certainty::Likely,
            _ => Certainty::Possible,
        };
        if certainty == Certainty::Likely {
            has_columns = control == b'\t';
        }
        (certainty >= least).then_some((at, control))
    })
}

/// Whether a word starts after `before`. After a closing quote, as in `KeyError: 'id'#012`, none does.
fn starts_word(before: &[u8]) -> bool {
    match before {
        [.., previous, b'"' | b'\''] => b" ([{=:,".contains(previous),
        _ => before.last().is_none_or(|byte| b" ([\"'=".contains(byte)),
    }
}

fn ends_in_level(text: &[u8]) -> bool {
    let end = text.iter().rposition(|byte| !b" :]".contains(byte)).map_or(0, |at| at + 1);
    let length = text[..end].iter().rev().take_while(|byte| byte.is_ascii_alphabetic()).count();
    let word = &text[end - length..end];
    word == b"http" || Level::named(word).is_some()
}

/// Whether `text` starts with a date, a time of day, or a number that another tab follows.
fn is_numeric_column(text: &[u8]) -> bool {
    let (number, rest) = split_while(text, |byte| matches!(byte, b'-'..=b':'));
    matches!(
        number,
        [b'1' | b'2', _, _, _, b'-' | b'/', _, _, b'-' | b'/', ..] | [_, _, b':', _, _, b':', ..]
    ) || !number.is_empty() && leading(rest) == Some(b'\t')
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
