//! The marks of the 12-hour clock, such as `PM` and `p.m.`, as the locale data of JavaScript, Java and C
//! spell them.

const HALF_DAY_SECONDS: i64 = 43_200;

/// The spaces of locale data, and what an encoding without them leaves in their place.
const SPACES: [&str; 7] = [" ", "\u{a0}", "\u{2007}", "\u{202f}", "\u{2009}", "?", "\u{fffd}"];

/// The marks of the morning, in any ASCII case. A space stands for one of `SPACES`, or for none. Marks that
/// are also common words or abbreviations, such as the Malay `PG`, are left out.
const MORNING: [&str; 12] =
    ["am", "a. m.", "a.m", "vorm.", "p.d.", "π.μ.", "Π.Μ.", "ص", "ÖÖ", "上午", "午前", "오전"];
const AFTERNOON: [&str; 13] =
    ["pm", "p. m.", "p.m", "nachm.", "m.d.", "ptg", "μ.μ.", "Μ.Μ.", "م", "ÖS", "下午", "午後", "오후"];

pub fn after_space(text: &[u8]) -> &[u8] {
    SPACES.iter().find_map(|space| text.strip_prefix(space.as_bytes())).unwrap_or(text)
}

/// Reads the mark with which `text` starts, possibly after a space. Returns whether it is the afternoon's,
/// and the rest.
#[inline(always)]
pub fn leading(text: &[u8]) -> Option<(bool, &[u8])> {
    // Most lines are ruled out by two bytes.
    let ([b' ', first, second, ..] | [first, second, ..]) = *text else { return None };
    let may_match = matches!(
        [first | 0x20, second | 0x20],
        [b'a' | b'p' | b'm', b'm' | b'.' | b't'] | [b'v', b'o'] | [b'n', b'a'] | [b'?' | 0x80.., _]
    );
    may_match.then(|| find(after_space(text)))?
}

#[inline(never)]
fn find(text: &[u8]) -> Option<(bool, &[u8])> {
    let after = |mark: &&str| {
        mark.bytes().try_fold(text, |rest, byte| match byte {
            b' ' => Some(after_space(rest)),
            _ => rest.first()?.eq_ignore_ascii_case(&byte).then(|| &rest[1..]),
        })
    };
    AFTERNOON
        .iter()
        .find_map(after)
        .map(|rest| (true, rest))
        .or_else(|| Some((false, MORNING.iter().find_map(after)?)))
}

/// Reads the mark that follows a clock, unless it is the start of a longer name such as `pm-utils`. Returns
/// the clock's `seconds` as counted from midnight, and the rest.
#[inline(always)]
pub fn after_clock(seconds: i64, text: &[u8]) -> Option<(i64, &[u8])> {
    let (is_afternoon, rest) = leading(&text[usize::from(text.starts_with(b"  "))..])?;
    let continues = match rest {
        [b'-' | b'.' | b'_', next, ..] => next.is_ascii_lowercase(),
        [next, ..] => {
            next.is_ascii_alphanumeric() || !next.is_ascii() && after_space(rest).len() == rest.len()
        }
        [] => false,
    };
    Some((since_midnight(seconds, is_afternoon).filter(|_| !continues)?, rest))
}

/// Converts the `seconds` of a clock with a mark. Returns `None` for a contradiction, such as 14:00 AM.
pub fn since_midnight(seconds: i64, is_afternoon: bool) -> Option<i64> {
    (is_afternoon || seconds < HALF_DAY_SECONDS + 3600)
        .then_some(seconds % HALF_DAY_SECONDS + i64::from(is_afternoon) * HALF_DAY_SECONDS)
}
