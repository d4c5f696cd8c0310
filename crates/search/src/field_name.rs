//! Recognizes a word that is only the name of a field, as in `"error":null` and `error=nil`. The text around
//! the word decides, so that a whole line and its pieces in a column block give the same answer.

/// How many bytes on each side of a word are examined.
const REACH: usize = 128;

/// Whether a word of this spelling can be in a name.
pub fn may_be_name(word: &[u8]) -> bool {
    word.first().is_some_and(|byte| !byte.is_ascii_digit())
        && word.iter().all(|&byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

/// Whether the word at `start..end` is in a name. `None` if it is, unless the text is only a piece: it is
/// followed like a name and nothing precedes it, or only `=` follows.
pub fn is_name(text: &[u8], start: usize, end: usize) -> Option<bool> {
    let belongs = |byte: &&u8| byte.is_ascii_alphanumeric() || b"_.-@".contains(byte);
    let after = &text[end..text.len().min(end + REACH)];
    let before = &text[start.saturating_sub(REACH)..start];
    let after = &after[after.iter().take_while(belongs).count()..];
    let before = &before[..before.len() - before.iter().rev().take_while(belongs).count()];
    let is_key = after.strip_prefix(b"\"").is_some_and(|rest| rest.trim_ascii_start().starts_with(b":"));
    // These are comparisons, or the padding of Base64.
    let is_value = after.starts_with(b"==")
        || before.ends_with(b"\"") && matches!(after, [b'=', b'"', b',' | b'}' | b']', ..]);
    if is_value || !is_key && !after.starts_with(b"=") {
        return Some(false);
    }
    match before.split_last() {
        None => None,
        Some((b'"', rest)) if is_key => rest.trim_ascii_end().last().map(|byte| matches!(byte, b'{' | b',')),
        Some((byte, _)) if !is_key && (*byte == b'"' || byte.is_ascii_whitespace()) => {
            (after != b"=").then_some(true)
        }
        Some(_) => Some(false),
    }
}
