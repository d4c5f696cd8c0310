//! Sums that do not depend on the order of their terms: exact for numbers of up to 27 digits on each side of
//! the point.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::number::{Number, POWERS_OF_TEN, parse_float, short_decimal};
use crate::quantity::{Dimension, Quantity};

/// The number of digits kept exactly on each side of the decimal point. With 27, an `i128` can hold the sum
/// of 10¹¹ terms.
const DIGITS: u32 = 27;
const ONE: i128 = 10_i128.pow(DIGITS);

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub struct Decimal {
    whole: i128,
    /// The fractional part, in units of 1 / `ONE`. Sums are not normalized, so the value may exceed `ONE` or
    /// differ in sign from `whole`.
    fraction: i128,
    /// The floating-point sum of the terms that have too many digits to be kept exactly.
    rounded: f64,
}

impl Decimal {
    /// Parses a number, a duration (converted to milliseconds or nanoseconds) or a size (converted to bytes).
    pub fn parse(text: &[u8], in_nanoseconds: bool) -> Option<Self> {
        if let Some((digits, decimals)) = short_decimal(text) {
            let (whole, rest) = (digits / POWERS_OF_TEN[decimals], digits % POWERS_OF_TEN[decimals]);
            let fraction = i128::from(rest * POWERS_OF_TEN[15 - decimals]) * const { ONE / 10_i128.pow(15) };
            return Some(Self { whole: whole.into(), fraction, rounded: 0.0 });
        }
        if let Some(number) = Number::parse(text) {
            return Self::exact(number)
                .or_else(|| Some(Self { rounded: parse_float(text)?, ..Self::default() }));
        }
        let Quantity { millionths, dimension } = Quantity::parse(text)?;
        if in_nanoseconds && dimension == Dimension::Duration {
            return Some(Self { whole: millionths, ..Self::default() });
        }
        Some(Self {
            whole: millionths / 1_000_000,
            fraction: millionths % 1_000_000 * (ONE / 1_000_000),
            rounded: 0.0,
        })
    }

    pub fn exact(number: Number<&[u8]>) -> Option<Self> {
        let (mut parts, mut places) = ([0_i128; 2], -number.magnitude);
        for digit in number.digits() {
            places += 1;
            if places > DIGITS.into() || number.magnitude > DIGITS.into() {
                return None;
            }
            let part = &mut parts[usize::from(places > 0)];
            *part = *part * 10 + i128::from(number.sign) * i128::from(digit);
        }
        let whole = parts[0] * 10_i128.pow((-places).max(0) as u32);
        Some(Self { whole, fraction: parts[1] * 10_i128.pow(DIGITS - places.max(0) as u32), rounded: 0.0 })
    }

    pub fn times(self, count: u64) -> Self {
        if count == 1 {
            return self;
        }
        let [whole, fraction] = [self.whole, self.fraction].map(|part| part.saturating_mul(count.into()));
        Self { whole, fraction, rounded: self.rounded * count as f64 }
    }

    pub fn add(&mut self, other: Self) {
        self.whole = self.whole.saturating_add(other.whole);
        self.fraction = self.fraction.saturating_add(other.fraction);
        self.rounded += other.rounded;
    }

    pub fn to_float(self) -> f64 {
        self.to_string().parse().unwrap_or(f64::NAN)
    }
}

impl fmt::Display for Decimal {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let (mut whole, mut fraction) = (self.whole.saturating_add(self.fraction / ONE), self.fraction % ONE);
        if self.rounded != 0.0 {
            return write!(out, "{:e}", whole as f64 + fraction as f64 / ONE as f64 + self.rounded);
        }
        if whole.signum() * fraction.signum() < 0 {
            (whole, fraction) = (whole - whole.signum(), fraction + whole.signum() * ONE);
        }
        let sign = if whole < 0 || fraction < 0 { "-" } else { "" };
        let places = format!(".{:01$}", fraction.abs(), DIGITS as usize);
        write!(out, "{sign}{}{}", whole.unsigned_abs(), places.trim_end_matches('0').trim_end_matches('.'))
    }
}
