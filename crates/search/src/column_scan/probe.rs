//! Tests the entries of a column. Masks and numbers decide most of them without their text.

use super::select::Verdict::{self, Maybe, No};
use super::select::are_all;
use crate::bound::{Bound, GREATER, LESS, Value};
use crate::columns::values::{Values, gather};
use crate::columns::{Form, Result};
use crate::escapes::{Decoded, unescaped};
use crate::fields::Kind;
use crate::number::Number;
use crate::phrase::Phrase;
use crate::term::Test;

pub trait Probe {
    fn holds(&mut self, piece: &[u8], form: Form) -> Result<bool>;

    /// Returns the verdict for all values that share `mask`. Masked values contain no escapes.
    fn on_mask(&mut self, mask: &[u8], is_hex: bool, form: Form) -> Result<Verdict>;

    /// Returns a `Pivot` if numeric values can be tested by magnitude, without their text.
    fn pivot(&self, form: Form, are_integers: bool) -> Option<Pivot>;
}

/// A test that compares numbers with a threshold. Numbers from `low` to `high` are too close to the threshold
/// for a float comparison to decide.
#[derive(Clone, Copy)]
pub struct Pivot {
    low: f64,
    high: f64,
    /// The verdicts for numbers below `low`, from `low` to `high`, and above `high`.
    verdicts: [Verdict; 3],
}

impl Pivot {
    fn around(value: f64, margin: f64, accepts: u32) -> Option<Self> {
        let margin = margin + value.abs() * 1e-13 + 1e-290;
        let verdicts = [Verdict::of(accepts & LESS != 0), Maybe, Verdict::of(accepts & GREATER != 0)];
        (value.abs() < 1e25).then_some(Self { low: value - margin, high: value + margin, verdicts })
    }

    pub fn of_phrase(phrase: &Phrase) -> Option<Self> {
        Self::around(phrase.number.as_ref()?.to_float(), 0.0, 0)
    }

    #[inline(always)]
    pub fn verdict(&self, min: f64, max: f64) -> Verdict {
        self.verdicts[usize::from(max >= self.low) + usize::from(min > self.high)]
    }
}

/// Tests a column's entries and returns a verdict per code: `No` for code 0 (an absent value), followed by
/// one verdict for each entry.
pub fn test_entries(values: &Values, form: Form, probe: &mut dyn Probe) -> Result<Vec<Verdict>> {
    let mut verdicts = vec![No];
    let Some(numbers) = &values.numbers else {
        for text in values.texts.iter() {
            verdicts.push(Verdict::of(probe.holds(text, form)?));
        }
        return Ok(verdicts);
    };
    let factors: Option<Vec<_>> = values.texts.iter().map(factor_of).collect();
    let pivot =
        factors.as_ref().and_then(|factors| probe.pivot(form, factors.iter().all(|&factor| factor == 1.0)));
    if let (Some(factors), Some(pivot), [Some(words), None, ..], false) =
        (factors, pivot, &numbers.words, numbers.is_hex)
    {
        let sizes =
            words.iter().zip(&numbers.masks).map(|(&word, &mask)| word as f64 * factors[mask as usize]);
        verdicts.extend(sizes.map(|size| pivot.verdict(size, size)));
    } else {
        let by_mask: Vec<_> = values
            .texts
            .iter()
            .map(|mask| probe.on_mask(mask, numbers.is_hex, form))
            .collect::<Result<_>>()?;
        verdicts.extend(gather(&by_mask, &numbers.masks));
    }
    if are_all(&verdicts, No) {
        return Ok(verdicts);
    }
    let mut text = Vec::new();
    for (entry, verdict) in verdicts[1..].iter_mut().enumerate().filter(|(_, verdict)| **verdict == Maybe) {
        text.clear();
        values.write(entry, &mut text);
        *verdict = Verdict::of(probe.holds(&text, form)?);
    }
    Ok(verdicts)
}

/// Returns the number of digits after the point, if the mask is that of a number without an exponent.
pub fn decimals_of(mask: &[u8]) -> Option<usize> {
    Number::parse(mask).filter(|_| !mask.iter().any(u8::is_ascii_alphabetic))?;
    Some(mask.iter().rev().position(|&byte| byte == b'.').unwrap_or(0))
}

/// Returns the factor that turns an entry's digits into its numeric value.
fn factor_of(mask: &[u8]) -> Option<f64> {
    let decimals = decimals_of(mask)?;
    Some(if mask[0] == b'-' { -1.0 } else { 1.0 } / 10_f64.powi(decimals as i32))
}

/// Whether some value of the mask could contain the text, ignoring case. `guards` says whether the start and
/// the end of the text must be token boundaries.
pub fn fits_mask(text: &[u8], guards: [bool; 2], mask: &[u8], is_hex: bool) -> bool {
    let fits = |(own, &place): (&u8, &u8)| {
        own.eq_ignore_ascii_case(&place)
            || place == b'0' && (own.is_ascii_digit() || is_hex && own.is_ascii_hexdigit())
    };
    let continues =
        |edge: usize, at: usize| guards[edge] && mask.get(at).is_some_and(u8::is_ascii_alphanumeric);
    let fits_at = |at: usize| {
        text.iter().zip(&mask[at..]).all(fits)
            && !continues(0, at.wrapping_sub(1))
            && !continues(1, at + text.len())
    };
    !mask.is_ascii() || (0..(mask.len() + 1).saturating_sub(text.len())).any(fits_at)
}

/// Returns the verdict on whether `phrase` occurs in the values that share `mask`.
pub fn phrase_on_mask(phrase: &mut Phrase, mask: &[u8], is_hex: bool) -> Verdict {
    let has_digits = phrase.text.iter().any(if is_hex { u8::is_ascii_hexdigit } else { u8::is_ascii_digit });
    if has_digits {
        Verdict::unless_no(fits_mask(&phrase.text, [phrase.guards_start, phrase.guards_end], mask, is_hex))
    } else {
        Verdict::of(phrase.occurs_in(mask))
    }
}

/// A probe that applies the test of a term with a field name to that field's values.
pub struct FieldProbe<'a> {
    test: &'a mut Test,
    value: [Decoded; 2],
    leaf: Decoded,
}

impl<'a> FieldProbe<'a> {
    pub fn new(test: &'a mut Test) -> Self {
        Self { test, value: Default::default(), leaf: Decoded::default() }
    }

    /// Returns a pivot in milliseconds, if the term compares the field with a time.
    pub fn time_pivot(&self) -> Option<Pivot> {
        let Test::Compare(Bound { value: Value::Instant(time), accepts }) = &self.test else {
            return None;
        };
        Pivot::around(time.ms as f64, 0.0, *accepts)
    }
}

impl Probe for FieldProbe<'_> {
    fn holds(&mut self, piece: &[u8], Form { escapes, kind, .. }: Form) -> Result<bool> {
        let mut result = Ok(false);
        kind.visit_leaves(unescaped(piece, escapes, &mut self.value), &mut |leaf| {
            result = self.test.holds_for_leaf(leaf, &mut self.leaf);
            matches!(result, Ok(false)).then_some(())
        });
        Ok(result?)
    }

    fn on_mask(&mut self, mask: &[u8], is_hex: bool, form: Form) -> Result<Verdict> {
        let fits = |text: &Vec<u8>| fits_mask(text, [false; 2], mask, is_hex);
        Ok(match self.test {
            Test::Exists => Verdict::of(self.holds(mask, form)?),
            Test::Phrase(phrase) if form.kind == Kind::Text => phrase_on_mask(phrase, mask, is_hex),
            Test::Pattern(pattern) => {
                Verdict::unless_no(pattern.literals.is_empty() || pattern.literals.iter().any(fits))
            }
            Test::Compare(Bound { value: Value::Text(text), accepts: crate::bound::EQUAL }) => {
                Verdict::unless_no(fits(text))
            }
            _ => Maybe,
        })
    }

    fn pivot(&self, form: Form, are_integers: bool) -> Option<Pivot> {
        match &self.test {
            // In a string, 5 is also a word of 5.25.
            Test::Phrase(phrase) if form.kind == Kind::Literal || are_integers => Pivot::of_phrase(phrase),
            Test::Compare(Bound {
                value: Value::Number(number) | Value::Amount(number) | Value::Quoted(number, _),
                accepts,
            }) => Pivot::around(number.to_float(), 0.0, *accepts),
            Test::Compare(Bound { value: Value::Quantity(bound, Some(unit)), accepts }) => {
                Pivot::around(bound.millionths as f64 / 1e6 / unit, 1e-6 / unit, *accepts)
            }
            _ => None,
        }
    }
}
