//! One term of a query: a test of the whole record's text, or of the values of a field.

use std::cmp::Ordering;

use crate::Error;
use crate::escapes::Decoded;
use crate::json::{Leaf, bare_leaf, visit_field};
use crate::needle::{Needle, is_literal};
use crate::number::Number;
use crate::occurrences::Occurrences;
use crate::pattern::Pattern;
use crate::phrase::Phrase;
use crate::readable::readable;
use crate::record::Record;
use crate::time::{parse_iso, parse_time};
use crate::tokens::Required;

pub enum Test {
    Exists,
    Phrase(Phrase),
    Pattern(Box<Pattern>),
    Compare(Bound),
}

pub struct Term {
    /// Empty for the whole record.
    field: Vec<u8>,
    test: Test,
    /// If there are any, the stored bytes of every match contain one, unless they hide ASCII in escapes.
    value_needles: Vec<Occurrences>,
    /// The end of the field's name, under the same condition.
    key_needle: Option<Occurrences>,
}

impl Term {
    pub fn new(field: &[u8], test: Test) -> Self {
        let value_needles: Vec<_> = match &test {
            // A number has many spellings: 50 equals 5e1.
            Test::Phrase(phrase) if field.is_empty() || phrase.number.is_none() => {
                Vec::from_iter(Needle::unescaped_in(&phrase.text))
            }
            Test::Compare(Bound { value: Value::Text(text), accepts: EQUAL }) => {
                Vec::from_iter(Needle::unescaped_in(text))
            }
            Test::Pattern(pattern) => pattern.literals.iter().map(|literal| Needle::new(literal)).collect(),
            _ => Vec::new(),
        };
        let name = field.rsplit(|&byte| byte == b'.' || !is_literal(byte)).next().unwrap_or_default();
        let value_needles = value_needles.into_iter().map(Occurrences::new).collect();
        let key_needle = Needle::unescaped_in(name).map(Occurrences::new);
        Self { field: field.to_vec(), test, value_needles, key_needle }
    }

    pub fn start_batch(&mut self) {
        self.value_needles.iter_mut().chain(&mut self.key_needle).for_each(Occurrences::start_batch);
    }

    pub fn pattern_bytes_max(&self) -> usize {
        if let Test::Pattern(pattern) = &self.test { pattern.bytes_max() } else { 0 }
    }

    pub fn require(&self, required: &mut Required) {
        match &self.test {
            Test::Phrase(phrase) if self.field.is_empty() || phrase.number.is_none() => {
                required.text(&phrase.text, phrase.guards_start, phrase.guards_end);
            }
            Test::Compare(Bound { value: Value::Text(text), accepts: EQUAL }) => {
                required.text(text, true, true)
            }
            _ => required.all(0),
        }
    }

    pub fn matches(&mut self, record: &mut Record) -> Result<bool, Error> {
        if !self.may_match(record) && !record.hides_ascii() {
            return Ok(false);
        }
        if self.field.is_empty() {
            return Ok(self.test.holds_for_text(record.text())?
                || self.test.holds_for_any(record.readable_texts())?);
        }
        let (mut result, mut decoded) = (Ok(false), Decoded::default());
        visit_field(record.line(), &self.field, &mut |cursor, _| {
            cursor.leaves(&mut |leaf| {
                result = self.test.holds_for_leaf(leaf, &mut decoded);
                matches!(result, Ok(false)).then_some(())
            })
        });
        result
    }

    /// The prefilter, on the stored bytes.
    fn may_match(&mut self, record: &Record) -> bool {
        let needles = &mut self.value_needles;
        if !needles.is_empty() && !needles.iter_mut().any(|needle| record.contains(needle)) {
            return false;
        }
        let Some(key) = &mut self.key_needle else { return true };
        if !record.contains(key) {
            return false;
        }
        let value = record.value;
        // A number right after the name is tested on the spot, wherever in the record it is.
        key.needle.any(value, &mut |_, end| match &value[end..] {
            [b'"', b':', rest @ ..] | [b'\\', b'"', b':', rest @ ..] => bare_leaf(rest).is_none_or(|leaf| {
                !matches!(self.test.holds_for_leaf(leaf, &mut Decoded::default()), Ok(false))
            }),
            rest => matches!(rest, [b'"' | b'\\' | b'.', ..]),
        })
    }
}

impl Test {
    fn holds_for_leaf(&mut self, leaf: Leaf, decoded: &mut Decoded) -> Result<bool, Error> {
        if !leaf.is_string {
            match self {
                Self::Exists => return Ok(leaf.raw != b"null"),
                Self::Compare(Bound { accepts, .. }) if *accepts != EQUAL && leaf.raw == b"null" => {
                    return Ok(false);
                }
                // As a word, 5 would also be found in -5 and 5.25.
                Self::Phrase(Phrase { number: Some(wanted), .. }) => {
                    if let Some(number) = Number::parse(leaf.raw) {
                        return Ok(number.compare(wanted).is_eq());
                    }
                }
                _ => {}
            }
        }
        let text = leaf.text(decoded);
        match self {
            Self::Compare(Bound { value: Value::Quoted(number, _), .. }) if !leaf.is_string => {
                Ok(Number::parse(text).is_some_and(|own| own.compare(number).is_eq()))
            }
            // A value has one place in an order.
            Self::Compare(bound) if bound.accepts != EQUAL => {
                Ok(bound.admits(readable(text).as_deref().unwrap_or(text)))
            }
            _ => Ok(self.holds_for_text(text)? || self.holds_for_any(readable(text))?),
        }
    }

    fn holds_for_any(&mut self, texts: impl IntoIterator<Item = Vec<u8>>) -> Result<bool, Error> {
        texts.into_iter().try_fold(false, |holds, text| Ok(holds || self.holds_for_text(&text)?))
    }

    fn holds_for_text(&mut self, text: &[u8]) -> Result<bool, Error> {
        match self {
            Self::Exists => Ok(true),
            Self::Phrase(phrase) => Ok(phrase.occurs_in(text)),
            Self::Pattern(pattern) => pattern.occurs_in(text),
            Self::Compare(bound) => Ok(bound.admits(text)),
        }
    }
}

const LESS: u32 = 1;
const EQUAL: u32 = 2;
const GREATER: u32 = 4;
const QUOTED: u32 = 8;

pub struct Bound {
    value: Value,
    /// The orderings that pass, as bits.
    accepts: u32,
}

/// The form of the bound decides how values are compared with it.
enum Value {
    Number(Number<Vec<u8>>),
    /// A number in quotes. It equals numbers of any spelling, but only this string.
    Quoted(Number<Vec<u8>>, Vec<u8>),
    Time(i64),
    Text(Vec<u8>),
}

impl Bound {
    pub fn new(text: &[u8], flags: u32) -> Self {
        let accepts = flags & !QUOTED;
        let value = match (Number::parse(text), parse_iso(text)) {
            (Some(number), _) if flags == EQUAL | QUOTED => Value::Quoted(number.to_owned(), text.to_vec()),
            (Some(number), _) => Value::Number(number.to_owned()),
            (_, Some(time_ms)) if accepts != EQUAL => Value::Time(time_ms),
            _ => Value::Text(text.to_vec()),
        };
        Self { value, accepts }
    }

    fn admits(&self, text: &[u8]) -> bool {
        let ordering = match &self.value {
            Value::Number(bound) => Number::parse(text).map(|number| number.compare(bound)),
            Value::Time(bound) => parse_time(text).map(|time_ms| time_ms.cmp(bound)),
            Value::Text(bound) | Value::Quoted(_, bound) => Some(text.cmp(bound)),
        };
        let bit = match ordering {
            None => 0,
            Some(Ordering::Less) => LESS,
            Some(Ordering::Equal) => EQUAL,
            Some(Ordering::Greater) => GREATER,
        };
        self.accepts & bit != 0
    }
}
