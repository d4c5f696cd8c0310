//! One term of a query: a test of the whole record's text, or of the values of a field.

use crate::Error;
use crate::bound::{Bound, EQUAL, Value};
use crate::escapes::Decoded;
use crate::fields::Kind;
use crate::format::custom::visit_detected;
use crate::format::{DURATION, added_fields, is_layout_field};
use crate::json::{Cursor, Leaf};
use crate::needle::Needle;
use crate::number::Number;
use crate::occurrences::Occurrences;
use crate::pattern::Pattern;
use crate::phrase::Phrase;
use crate::readable::{may_differ, readable};
use crate::record::Record;
use crate::table::load::{is_built_in, is_derived};
use crate::table::{Selection, Table, cell};
use crate::time_source::{FALLBACK_FIELD, FALLBACK_TOKEN};
use crate::tokens::Required;
use crate::value_set::ValueSet;

/// The fixed work of testing one value, in addition to its bytes. `DECODING_COST` is the work per byte of a
/// record with escapes.
const LEAF_COST: usize = 20;
const DECODING_COST: usize = 8;
/// The work for each byte at which a phrase almost matches.
const STEP_COST: usize = 20;

pub enum Test {
    Exists,
    Phrase(Phrase),
    Pattern(Box<Pattern>),
    Compare(Bound),
    /// Unlike the others, it also tests an array as a whole.
    Among(ValueSet),
}

pub struct Term {
    /// The name of the field to test, or empty to test the whole record.
    pub field: Vec<u8>,
    pub test: Test,
    /// Substrings for the prefilter. Unless the list is empty, the stored bytes of every match contain at
    /// least one, except in records that hide ASCII text (see `Record::hides_ascii`).
    value_needles: Vec<Occurrences>,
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
        let value_needles = value_needles.into_iter().map(Occurrences::new).collect();
        Self { field: field.to_vec(), test, value_needles }
    }

    pub fn start_batch(&mut self) {
        self.value_needles.iter_mut().for_each(Occurrences::start_batch);
    }

    pub fn pattern_bytes_max(&self) -> usize {
        match &self.test {
            Test::Pattern(pattern) => pattern.bytes_max(),
            Test::Among(values) => values.bytes(),
            _ => 0,
        }
    }

    pub fn require(&self, required: &mut Required) {
        match &self.test {
            _ if self.field == FALLBACK_FIELD => required.text(FALLBACK_TOKEN, true, true),
            _ if is_derived(&self.field) || self.field == b"_raw" || self.field == DURATION => {
                required.all(0)
            }
            Test::Exists if !is_built_in(&self.field) && !is_layout_field(&self.field) => {
                required.text(&self.field, true, true);
            }
            Test::Phrase(phrase) if self.field.is_empty() || phrase.number.is_none() => {
                required.text(&phrase.text, phrase.guards_start, phrase.guards_end);
            }
            Test::Compare(Bound { value: Value::Text(text), accepts: EQUAL }) => {
                required.text(text, true, true)
            }
            _ => required.all(0),
        }
    }

    /// The rows of the selection that match.
    pub fn select(&mut self, table: &Table, selection: Selection) -> Result<Selection, Error> {
        let mut record = self.field.is_empty().then(|| Record::new(table.frames));
        let (mut selected, mut decoded) = (Vec::new(), Decoded::default());
        let work = &table.fields.work;
        self.learn_unit(table);
        self.test.take_steps();
        for row in selection {
            work.add(self.test.take_steps().saturating_mul(STEP_COST));
            work.check()?;
            let stored = table.rows[row].stored.clone();
            if let (Some(record), Some(value)) = (&mut record, &stored) {
                // Around a line with added fields, the envelope is not searched. A word also finds their values.
                let added = added_fields::split(&table.frames[value.clone()]);
                let start = value.start + added_fields::START.len();
                record.reset(added.map_or(value.clone(), |(line, _)| start..start + line.raw.len() + 2));
                work.add(value.len() * if may_differ(record.value) { DECODING_COST } else { 1 });
                let is_match = self.test.holds_for_record(record)?
                    || added.is_some_and(|(_, labels)| self.test.finds_word_in(labels, &mut decoded));
                // The result is final, unless a phrase was missed that escapes may hide, as in logfmt.
                if is_match
                    || !matches!(self.test, Test::Phrase(Phrase { number: None, .. }))
                    || !(may_differ(record.line()) || record.has_byte_message())
                {
                    selected.extend(is_match.then_some(row));
                    continue;
                }
            }
            if let Test::Among(values) = &mut self.test
                && let Some(field) = table.find(row, &self.field).filter(|field| field.kind == Kind::Json)
                && values.contains(table.value_of(field))
            {
                selected.push(row);
                continue;
            }
            let mut result = Ok(false);
            let mut visit = |leaf: Leaf| {
                work.add(LEAF_COST + leaf.raw.len());
                result = self.test.holds_for_leaf(leaf, &mut decoded);
                matches!(result, Ok(false)).then_some(())
            };
            if let Some(record) = record.as_mut().filter(|_| table.adds_fields && stored.is_some()) {
                visit_detected(record.line(), &mut visit);
            } else if self.field.is_empty() {
                let is_record = stored.is_some() || table.find(row, b"_raw").is_some();
                let is_skipped = if stored.is_some() { is_built_in } else { is_derived };
                let mut own = table.entries(row).filter(|(name, _)| !(is_record && is_skipped(name)));
                own.try_for_each(|(_, value)| value.kind.visit_leaves(value.text, &mut visit));
            } else {
                table.visit_leaves(row, &self.field, &mut visit);
            }
            selected.extend(result?.then_some(row));
        }
        work.add(self.test.take_steps().saturating_mul(STEP_COST));
        Ok(selected)
    }

    fn learn_unit(&mut self, table: &Table) {
        if let Test::Compare(Bound { value: Value::Quantity(bound, unit), .. }) = &mut self.test {
            *unit = table.units.of(&self.field, bound.dimension).or(*unit);
        }
    }

    /// A warning if the term compares amounts, and cannot compare some of the table's values.
    pub fn skipped_in(&mut self, table: &Table) -> Option<String> {
        self.learn_unit(table);
        let Test::Compare(bound) = &self.test else { return None };
        let remedy = match bound.value {
            Value::Number(_) if bound.accepts != EQUAL => "if they have a unit, add one, as in 500ms or 10MB",
            Value::Quantity(..) => "compare numbers of an unknown unit with a plain number",
            _ => return None,
        };
        let mut texts = table.column(&self.field).into_iter().map(|value| value.text);
        let example = texts.find(|text| !matches!(*text, b"" | b"-") && bound.compare(text).is_none())?;
        let [field, example] = [&self.field, &example[..example.len().min(40)]].map(String::from_utf8_lossy);
        Some(format!("a comparison skipped values of {field}, such as \"{example}\"; {remedy}"))
    }

    /// The prefilter of [`Self::select`]. It ignores the field's name, which the stored bytes may lack.
    pub fn may_select(&mut self, record: &mut Record) -> bool {
        is_derived(&self.field)
            || self.may_have_value(record)
            || self.field == DURATION
            || record.hides_ascii()
    }

    #[inline(always)]
    fn may_have_value(&mut self, record: &Record) -> bool {
        self.value_needles.is_empty() || self.value_needles.iter_mut().any(|needle| record.contains(needle))
    }
}

impl Test {
    fn take_steps(&self) -> usize {
        if let Self::Phrase(phrase) = self { phrase.needle.steps.take() } else { 0 }
    }

    fn holds_for_record(&mut self, record: &mut Record) -> Result<bool, Error> {
        Ok(self.holds_for_text(record.text())? || self.holds_for_any(record.readable_texts())?)
    }

    fn finds_word_in(&mut self, object: &[u8], decoded: &mut Decoded) -> bool {
        let Self::Phrase(phrase) = self else { return false };
        Cursor::new(object)
            .leaves(&mut |leaf| (!phrase.occurs_in(leaf.text(decoded))).then_some(()))
            .is_none()
    }

    pub fn holds_for_leaf(&mut self, leaf: Leaf, decoded: &mut Decoded) -> Result<bool, Error> {
        if !leaf.is_string {
            match self {
                Self::Exists => return Ok(leaf.raw != b"null"),
                Self::Compare(Bound { accepts, .. }) if *accepts != EQUAL && leaf.raw == b"null" => {
                    return Ok(false);
                }
                Self::Among(values) => {
                    return Ok(values.contains(cell::Value { text: leaf.raw, kind: Kind::Literal }));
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
            // A range comparison tests only the readable spelling, so that a value cannot be on both sides.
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
            Self::Among(values) => Ok(values.contains(cell::Value { text, kind: Kind::Text })),
        }
    }
}
