//! Tokens and case in text that may not be valid UTF-8.
//!
//! A token is a run of letters, digits and `_`, in any script. Bytes that are not UTF-8 separate tokens.

use std::sync::LazyLock;

fn is_token(character: char) -> bool {
    character == '_' || character.is_alphanumeric()
}

/// Whether the byte is ASCII, and no part of a token.
#[inline(always)]
pub fn is_separator(byte: u8) -> bool {
    byte.is_ascii() && !byte.is_ascii_alphanumeric() && byte != b'_'
}

pub fn starts_token(text: &[u8]) -> bool {
    first_character(text).is_some_and(is_token)
}

pub fn ends_token(text: &[u8]) -> bool {
    let is_lead = |byte: &u8| byte & 0xc0 != 0x80;
    let Some(back) = text.iter().rev().take(4).position(is_lead) else { return false };
    first_character(&text[text.len() - 1 - back..])
        .is_some_and(|last| last.len_utf8() == back + 1 && is_token(last))
}

/// Decodes the first character of the text. Returns `None` unless the text starts with valid UTF-8.
#[inline]
pub fn first_character(text: &[u8]) -> Option<char> {
    let lead = *text.first()?;
    if lead.is_ascii() {
        return Some(char::from(lead));
    }
    let width = lead.leading_ones() as usize;
    let mut code = u32::from(lead) & (0x7f >> width.min(7));
    for &byte in text.get(1..width.min(4))? {
        code = (byte & 0xc0 == 0x80).then_some(code << 6 | u32::from(byte & 0x3f))?;
    }
    char::from_u32(code).filter(|character| width > 1 && character.len_utf8() == width)
}

/// Folds the case of everything but ASCII, whose case the needle ignores.
pub fn fold_into(mut text: &[u8], out: &mut Vec<u8>) {
    /// Precomputed folding of Latin, Greek and Cyrillic. A lookup is several times faster than the standard
    /// library's search.
    static COMMON: LazyLock<Vec<char>> = LazyLock::new(|| ('\0'..'\u{530}').map(fold).collect());
    let common = &**COMMON;
    out.clear();
    while let Some(&byte) = text.first() {
        let Some(character) = first_character(text).filter(|character| !character.is_ascii()) else {
            out.push(byte);
            text = &text[1..];
            continue;
        };
        let folded = common.get(character as usize).copied().unwrap_or_else(|| fold(character));
        folded.encode_utf8(&mut [0; 4]).bytes().for_each(|byte| out.push(byte));
        text = &text[character.len_utf8()..];
    }
}

/// Folds a non-ASCII character to lower case, and leaves ASCII unchanged. No non-ASCII character folds to
/// ASCII, not even the Kelvin sign, so an ASCII word can be searched for in unfolded text.
pub fn fold(character: char) -> char {
    match character {
        'ς' => 'σ',
        _ => character.to_lowercase().next().filter(|lower| !lower.is_ascii()).unwrap_or(character),
    }
}
