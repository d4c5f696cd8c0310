//! The pattern of a message: its text with `<*>` for each number, id, address or date.

use crate::format::is_date_word;

/// Maximum length in bytes of a pattern, and of its example.
pub const LENGTH_MAX: usize = 1000;
const MASK: &[u8] = b"<*>";

/// Whether the byte can join the parts of one value, as in `10.0.0.1:80` or a UUID.
fn is_joiner(byte: &u8) -> bool {
    matches!(byte, b'-' | b'.' | b':' | b'_' | b'+' | b',')
}

pub fn write_pattern(message: &[u8], out: &mut Vec<u8>) {
    let start = out.len();
    let is_inside = |byte: &u8| byte.is_ascii_alphanumeric() || is_joiner(byte);
    for run in message.trim_ascii().chunk_by(|a, b| is_inside(a) && is_inside(b)) {
        if out.len() - start > LENGTH_MAX {
            break;
        } else if is_inside(&run[0]) {
            write_compound(run, out);
        } else if !run[0].is_ascii_whitespace() {
            out.push(run[0]);
        } else if !out.ends_with(b" ") {
            out.push(b' ');
        }
    }
    out.truncate(start + shortened(&out[start..]).len());
}

/// Truncates the text to at most `LENGTH_MAX` bytes, at a UTF-8 character boundary.
pub fn shortened(text: &[u8]) -> &[u8] {
    let is_boundary = |&at: &usize| text.get(at).is_none_or(|byte| byte & 0xc0 != 0x80);
    &text[..(0..=text.len().min(LENGTH_MAX)).rfind(is_boundary).unwrap_or(0)]
}

fn write_compound(compound: &[u8], out: &mut Vec<u8>) {
    let start = out.len();
    let parts = || compound.chunk_by(|a, b| is_joiner(a) == is_joiner(b));
    // A part of a UUID or an address may happen to have no digit.
    let is_hex_id =
        parts().filter(|part| part.len() > 1 && part.iter().all(u8::is_ascii_hexdigit)).count() >= 3;
    let mut mask_end = None;
    for part in parts() {
        // Kubernetes ends a pod's name in five random characters without vowels.
        let is_suffix =
            mask_end.is_some() && part.len() == 5 && !part.iter().any(|byte| b"aeiou".contains(byte));
        if is_joiner(&part[0]) {
            out.extend_from_slice(part);
        } else if !(is_suffix || is_variable(part) || is_hex_id && part.iter().all(u8::is_ascii_hexdigit)) {
            out.extend_from_slice(part);
            mask_end = None;
        } else if let Some(end) = mask_end {
            out.truncate(end);
        } else {
            if matches!(&out[start..], [before @ .., b'-' | b'+'] if before.last().is_none_or(is_joiner)) {
                out.pop();
            }
            out.extend_from_slice(MASK);
            mask_end = Some(out.len());
        }
    }
}

fn is_variable(word: &[u8]) -> bool {
    let capitals = || word.iter().filter(|byte| byte.is_ascii_uppercase()).count();
    let humps = || {
        word.windows(2).filter(|pair| pair[0].is_ascii_lowercase() && pair[1].is_ascii_uppercase()).count()
    };
    word.iter().any(u8::is_ascii_digit)
        || word.len() >= 6 && word.iter().all(u8::is_ascii_hexdigit)
        || word.len() >= 12 && capitals() * 3 > word.len() && humps() >= 3
        || is_date_word(word)
}
