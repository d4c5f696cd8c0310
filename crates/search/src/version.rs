//! The text of a record's version, such as `1042-0k3v9x2m7q1ab`: a counter, and an origin of 13 digits in base 32.
//! Versions are ordered by their counters, and then by the bytes of their origins.

/// The digits of an origin, as in packages/core/src/record/version.ts.
const DIGITS: &[u8; 32] = b"0123456789abcdefghjkmnpqrstvwxyz";
const ORIGIN_LENGTH: usize = 13;

pub fn write_version(counter: u64, origin: u64, out: &mut Vec<u8>) {
    out.extend(counter.to_string().bytes().chain(*b"-"));
    out.extend((0..ORIGIN_LENGTH).rev().map(|digit| DIGITS[(origin >> (5 * digit)) as usize % 32]));
}

/// Returns the counter of a version, or `None` for any other text.
pub fn counter_of(text: &[u8]) -> Option<u64> {
    let (counter, origin) = text.split_last_chunk::<ORIGIN_LENGTH>()?;
    let counter = counter.strip_suffix(b"-").filter(|digits| matches!(digits, [b'0'] | [b'1'..=b'9', ..]))?;
    let is_origin = origin[0] <= b'f' && origin.iter().all(|byte| DIGITS.contains(byte));
    is_origin.then(|| str::from_utf8(counter).ok()?.parse().ok())?
}
