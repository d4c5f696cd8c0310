//! Decimal numbers of any length, compared exactly. Ids and nanosecond times do not fit a float.

use std::cmp::Ordering;

/// Maximum number of digits in an exponent. Text with a longer exponent is not treated as a number.
const EXPONENT_DIGITS_MAX: usize = 9;

/// A decimal number whose value is `sign` × 0.`digits` × 10^`magnitude`.
pub struct Number<Digits> {
    pub sign: i8,
    pub magnitude: i64,
    /// The ASCII digits from the first to the last that is not 0. May include the decimal point.
    digits: Digits,
}

impl<'a> Number<&'a [u8]> {
    /// Parses a number in JSON syntax. Leading zeros are also accepted.
    pub fn parse(text: &'a [u8]) -> Option<Self> {
        let unsigned = text.trim_prefix(b"-");
        let whole = digit_count(unsigned)?;
        let length = match &unsigned[whole..] {
            [b'.', fraction @ ..] => whole + 1 + digit_count(fraction)?,
            _ => whole,
        };
        let exponent = match &unsigned[length..] {
            [] => 0,
            [b'e' | b'E', b'-', digits @ ..] => -small_integer(digits)?,
            [b'e' | b'E', b'+', digits @ ..] | [b'e' | b'E', digits @ ..] => small_integer(digits)?,
            _ => return None,
        };
        let (digits, is_nonzero) = (&unsigned[..length], |digit: &u8| matches!(digit, b'1'..=b'9'));
        let (Some(first), Some(last)) =
            (digits.iter().position(is_nonzero), digits.iter().rposition(is_nonzero))
        else {
            return Some(Self { sign: 0, magnitude: 0, digits: &[] });
        };
        let magnitude = whole as i64 - first as i64 + i64::from(first > whole) + exponent;
        Some(Self {
            sign: if unsigned.len() < text.len() { -1 } else { 1 },
            magnitude,
            digits: &digits[first..=last],
        })
    }

    pub fn to_owned(&self) -> Number<Vec<u8>> {
        Number { sign: self.sign, magnitude: self.magnitude, digits: self.digits.to_vec() }
    }
}

impl<Digits: AsRef<[u8]>> Number<Digits> {
    /// Returns the first `count` significant digits as an integer, padded with trailing zeros. `count` must
    /// be at most 18.
    pub fn leading(&self, count: i64) -> i64 {
        let mut digits = self.digits();
        (0..count).fold(0, |value, _| value * 10 + i64::from(digits.next().unwrap_or(0)))
    }

    pub fn digits(&self) -> impl Iterator<Item = u8> {
        self.digits.as_ref().iter().filter(|&&digit| digit != b'.').map(|digit| digit - b'0')
    }

    pub fn compare(&self, other: &Number<Vec<u8>>) -> Ordering {
        let absolute = self.magnitude.cmp(&other.magnitude).then_with(|| self.digits().cmp(other.digits()));
        self.sign.cmp(&other.sign).then(if self.sign < 0 { absolute.reverse() } else { absolute })
    }

    /// Returns the approximate value as a float.
    pub fn to_float(&self) -> f64 {
        let leading = self.leading(18);
        f64::from(self.sign) * (leading as f64 / 1e18) * 10_f64.powi(self.magnitude.clamp(-400, 400) as i32)
    }
}

/// The number of leading digits, if there are any.
pub fn digit_count(text: &[u8]) -> Option<usize> {
    Some(text.iter().take_while(|byte| byte.is_ascii_digit()).count()).filter(|&count| count > 0)
}

pub fn small_integer(digits: &[u8]) -> Option<i64> {
    (digit_count(digits)? == digits.len() && digits.len() <= EXPONENT_DIGITS_MAX).then(|| value_of(digits))
}

/// The value of at most 18 ASCII digits.
#[inline(always)]
pub fn value_of<'a>(digits: impl IntoIterator<Item = &'a u8>) -> i64 {
    digits.into_iter().fold(0, |value, digit| value * 10 + i64::from(digit - b'0'))
}

pub const POWERS_OF_TEN: [i64; 16] = {
    let (mut powers, mut exponent) = ([1; 16], 1);
    while exponent < powers.len() {
        powers[exponent] = 10 * powers[exponent - 1];
        exponent += 1;
    }
    powers
};

/// Parses the common form of a number: at most 15 characters, without a sign or an exponent. Returns its
/// digits as an integer, and how many of them follow the decimal point.
#[inline]
pub fn short_decimal(text: &[u8]) -> Option<(i64, usize)> {
    let (mut digits, mut decimals) = (0, 0);
    for (at, &byte) in (1..POWERS_OF_TEN.len()).contains(&text.len()).then_some(text)?.iter().enumerate() {
        match byte {
            b'0'..=b'9' => digits = digits * 10 + i64::from(byte - b'0'),
            b'.' if decimals == 0 && at > 0 && at + 1 < text.len() => decimals = text.len() - at - 1,
            _ => return None,
        }
    }
    Some((digits, decimals))
}

/// Parses a number as a float. Returns `None` if the text is not a number or the float is not finite.
pub fn parse_float(text: &[u8]) -> Option<f64> {
    if let Some((digits, decimals)) = short_decimal(text) {
        // Both are exact as floats, so the quotient is correctly rounded.
        return Some(digits as f64 / POWERS_OF_TEN[decimals] as f64);
    }
    Number::parse(text)?;
    str::from_utf8(text).ok()?.parse().ok().filter(|number: &f64| number.is_finite())
}

/// Whether the text is a number without an exponent or needless zeros.
#[inline]
pub fn is_canonical(text: &[u8]) -> bool {
    let unsigned = text.trim_prefix(b"-");
    match digit_count(unsigned).map(|count| unsigned.split_at(count)) {
        None | Some(([b'0', _, ..], _)) => false,
        Some((_, [b'.', digits @ .., b'1'..=b'9'])) => digits.iter().all(u8::is_ascii_digit),
        Some((_, rest)) => rest.is_empty() && text != b"-0",
    }
}
