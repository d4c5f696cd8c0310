//! The functions of `stats`, and their state in one group. They skip missing values.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::message_pattern::shortened;
use super::sketches::{Distinct, Distribution};
use super::tally::Skipped;
use crate::Error;
use crate::decimal::Decimal;
use crate::fields::Kind;
use crate::query::Query;
use crate::table::Table;
use crate::table::cell::{Cell, Class, Value};
use crate::table::output::write_string;
use crate::table::units::{MILLISECONDS, NANOSECONDS};

/// The work of keeping one value of `uniq_values` or `row_any`, in addition to its bytes.
const KEEPING_COST: usize = 200;

pub struct Function {
    /// The name in the result.
    pub name: Vec<u8>,
    pub fields: Vec<Vec<u8>>,
    pub condition: Query,
    /// Whether sums and quantiles count durations in nanoseconds instead of milliseconds.
    pub in_nanoseconds: bool,
    /// The names of the fields in the result of `row_any`.
    pub labels: Vec<Vec<u8>>,
    pub operation: Operation,
}

#[derive(Clone, Copy, PartialEq)]
pub enum Operation {
    Count,
    CountUniq,
    Sum,
    Avg,
    Min,
    Max,
    /// The first text in byte order, so that all replicas choose the same.
    Example,
    Quantile(f64),
    /// At most this many distinct values: the first in byte order.
    UniqValues(usize),
    /// The fields of one row as a JSON object, chosen like an example.
    RowAny,
}

#[derive(Serialize, Deserialize)]
pub enum State {
    Count(u64),
    Sum(Box<Decimal>, u64),
    Best(Box<Cell>),
    Distinct(Box<Distinct>),
    Distribution(Box<Distribution>),
    Texts(BTreeSet<ByteBuf>),
}

impl State {
    /// Compacts a distinct count or a distribution. Returns the number of distinct values still counted
    /// exactly, which is 0 for other states.
    #[inline]
    pub fn compact(&mut self, estimates: bool) -> Result<usize, Error> {
        match self {
            Self::Distinct(distinct) => distinct.compact(estimates),
            Self::Distribution(distribution) => distribution.compact().map(|()| 0),
            _ => Ok(0),
        }
    }

    pub fn is_estimate(&self) -> bool {
        matches!(self, Self::Distinct(distinct) if !distinct.sketches.is_empty())
    }
}

impl Function {
    pub fn empty_state(&self) -> State {
        match self.operation {
            Operation::Count => State::Count(0),
            Operation::CountUniq => State::Distinct(Box::default()),
            Operation::Sum | Operation::Avg => State::Sum(Box::default(), 0),
            Operation::Min | Operation::Max | Operation::Example => State::Best(Box::default()),
            Operation::Quantile(_) => State::Distribution(Box::default()),
            Operation::UniqValues(_) | Operation::RowAny => State::Texts(BTreeSet::new()),
        }
    }

    /// Returns a field name that implies the unit of the result, or an empty name if there is none.
    pub fn unit_name(&self, seen: &Skipped) -> &[u8] {
        match (self.operation, &self.fields[..]) {
            (Operation::Count | Operation::CountUniq | Operation::Example, _) => b"",
            (Operation::Sum | Operation::Avg | Operation::Quantile(_), _) if seen.has_durations => {
                if self.in_nanoseconds { NANOSECONDS } else { MILLISECONDS }
            }
            (_, [field]) => field,
            _ => b"",
        }
    }

    /// Adds the table's rows that satisfy the condition to their groups' states. `group_of` has each row's
    /// index in `states`.
    pub fn add(
        &mut self,
        table: &Table,
        group_of: &[usize],
        states: &mut [State],
        skipped: &mut Skipped,
    ) -> Result<(), Error> {
        let columns: Vec<_> = self.fields.iter().map(|field| table.column(field)).collect();
        table.check_limits()?;
        let mut text = Vec::new();
        for row in self.condition.select(table, table.all())? {
            let values = columns.iter().map(|column| column[row]);
            if !columns.is_empty() && values.clone().all(|value| value.text.is_empty()) {
                continue;
            }
            let weight = table.rows[row].weight();
            match &mut states[group_of[row]] {
                State::Count(count) => *count += weight,
                State::Sum(sum, count) => values.for_each(|value| {
                    let term = Decimal::parse(value.text, self.in_nanoseconds);
                    skipped.note(value.text, term.is_some(), weight);
                    if let Some(term) = term {
                        sum.add(term.times(weight));
                        *count += weight;
                    }
                }),
                State::Best(best) => values.for_each(|value| {
                    if let Some(class) = self.offer(best, value) {
                        skipped.note(value.text, class == Class::Number, weight);
                    }
                }),
                State::Distribution(distribution) => distribution.values.extend(values.filter_map(|value| {
                    let number = value.to_float(self.in_nanoseconds);
                    skipped.note(value.text, number.is_some(), weight);
                    Some((number?, weight))
                })),
                State::Distinct(distinct) => distinct.values.push(values.fold(0, |hash, value| {
                    text.clear();
                    value.write_canonical(&mut text);
                    xxh3_64_with_seed(&text, hash)
                })),
                State::Texts(texts) => {
                    text.clear();
                    for (index, value) in values.enumerate().filter(|(_, value)| !value.text.is_empty()) {
                        let mut own = Vec::new();
                        value.write_canonical(&mut own);
                        table.fields.work.add(KEEPING_COST + own.len());
                        if let Some(label) = self.labels.get(index) {
                            text.push(if text.is_empty() { b'{' } else { b',' });
                            write_string(label, &mut text);
                            text.push(b':');
                            write_string(&own, &mut text);
                        } else {
                            self.keep(texts, own.into());
                        }
                    }
                    if !text.is_empty() {
                        self.keep(texts, [&text[..], b"}"].concat().into());
                    }
                    table.fields.work.check()?;
                }
            }
        }
        Ok(())
    }

    fn keep(&self, texts: &mut BTreeSet<ByteBuf>, text: ByteBuf) {
        texts.insert(text);
        if texts.len() > if let Operation::UniqValues(limit) = self.operation { limit } else { 1 } {
            texts.pop_last();
        }
    }

    /// Replaces `best` with `value` if that is a better minimum, maximum or example. Returns the class of the
    /// value, or `None` for an example, which is compared as bytes.
    fn offer(&self, best: &mut Cell, mut value: Value) -> Option<Class> {
        let mut class = None;
        let order = if self.operation == Operation::Example {
            value = Value { text: shortened(value.text), kind: Kind::Text };
            value.text.cmp(&best.text)
        } else {
            let field = self.fields.first().map_or(&[][..], Vec::as_slice);
            let (new, old) = (value.rank(field), best.value().rank(field));
            class = Some(new.0);
            let by_value = if self.operation == Operation::Max { old.cmp(&new) } else { new.cmp(&old) };
            // Any number beats a placeholder such as "-".
            new.0
                .cmp(&old.0)
                .then(by_value)
                .then_with(|| (best.kind, value.text).cmp(&(value.kind, &best.text)))
        };
        if !value.text.is_empty() && (best.text.is_empty() || order.is_lt()) {
            *best = value.to_cell();
        }
        class
    }

    #[inline]
    pub fn merge(&self, state: &mut State, other: State) -> Result<(), Error> {
        match (state, other) {
            (State::Count(count), State::Count(more)) => *count += more,
            (State::Sum(sum, count), State::Sum(term, more)) => {
                sum.add(*term);
                *count += more;
            }
            (State::Best(best), State::Best(cell)) => {
                self.offer(best, cell.value());
            }
            (State::Distinct(own), State::Distinct(other)) => own.append(*other),
            (State::Distribution(own), State::Distribution(other)) => own.append(*other),
            (State::Texts(own), State::Texts(other)) => {
                other.into_iter().for_each(|text| self.keep(own, text))
            }
            _ => return Err(Error::Malformed),
        }
        Ok(())
    }

    /// Returns the function's result for one group. The result is null if there were no input values, or on
    /// overflow.
    pub fn result(&self, state: &State) -> Result<Cell, Error> {
        let cell = match (state, self.operation) {
            (State::Count(count), _) => Some(Cell::literal(count)),
            (State::Sum(_, 0), _) => None,
            (State::Sum(sum, count), Operation::Avg) => Cell::float(sum.to_float() / *count as f64),
            (State::Sum(sum, _), _) => sum.to_float().is_finite().then(|| Cell::literal(sum)),
            (State::Best(best), _) => (!best.text.is_empty()).then(|| Cell::clone(best)),
            (State::Distinct(distinct), _) => Some(Cell::literal(distinct.count()?)),
            (State::Distribution(distribution), Operation::Quantile(share)) => {
                distribution.quantile(share)?.and_then(Cell::float)
            }
            (State::Distribution(_), _) => return Err(Error::Malformed),
            (State::Texts(texts), Operation::RowAny) => Some(Cell {
                text: texts.first().map_or(b"{}".to_vec(), |text| text.to_vec()),
                kind: Kind::Json,
            }),
            (State::Texts(texts), _) => Some(array_of(texts)),
        };
        Ok(cell.unwrap_or_else(|| Cell::literal("null")))
    }
}

/// A JSON array of strings, in the order of `sort`.
fn array_of(texts: &BTreeSet<ByteBuf>) -> Cell {
    let mut ordered = Vec::from_iter(texts);
    ordered.sort_by_cached_key(|&text| Value { text, kind: Kind::Text }.rank(b""));
    let mut array = vec![b'['];
    for (index, text) in ordered.into_iter().enumerate() {
        array.extend((index > 0).then_some(b','));
        write_string(text, &mut array);
    }
    array.push(b']');
    Cell { text: array, kind: Kind::Json }
}
