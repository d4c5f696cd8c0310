//! A filter: terms combined with AND, OR and NOT. program.rs describes its encoding.

use crate::Error;
use crate::address::parse_range;
use crate::bound::{Bound, EQUAL, Value};
use crate::field_name::may_be_name;
use crate::pattern::Pattern;
use crate::phrase::Phrase;
use crate::reader::Reader;
use crate::record::Record;
use crate::table::{Selection, Table, without};
use crate::term::{Term, Test};
use crate::tokens::Required;
use crate::value_set::ValueSet;

/// Maximum nesting depth of a query, which bounds the recursion. Each of the parser's 32 levels can add an OR
/// and an AND.
const DEPTH_MAX: usize = 128;

pub enum Query {
    And(Vec<Query>),
    Or(Vec<Query>),
    Not(Box<Query>),
    Term(Box<Term>),
}

impl Query {
    pub fn start_batch(&mut self) {
        match self {
            Self::Term(term) => term.start_batch(),
            Self::Not(operand) => operand.start_batch(),
            Self::And(operands) | Self::Or(operands) => operands.iter_mut().for_each(Self::start_batch),
        }
    }

    /// Returns a warning for the first term that compares amounts and cannot compare some of the table's
    /// values.
    pub fn skipped_in(&mut self, table: &Table) -> Option<String> {
        match self {
            Self::Term(term) => term.skipped_in(table),
            Self::Not(operand) => operand.skipped_in(table),
            Self::And(operands) | Self::Or(operands) => {
                operands.iter_mut().find_map(|one| one.skipped_in(table))
            }
        }
    }

    /// The field of each term.
    pub fn fields(&self) -> Vec<Vec<u8>> {
        match self {
            Self::Term(term) => vec![term.field.clone()],
            Self::Not(operand) => operand.fields(),
            Self::And(operands) | Self::Or(operands) => operands.iter().flat_map(Self::fields).collect(),
        }
    }

    /// The maximum memory that the query's regular expressions can use, in bytes.
    pub fn pattern_bytes_max(&self) -> usize {
        match self {
            Self::Term(term) => term.pattern_bytes_max(),
            Self::Not(operand) => operand.pattern_bytes_max(),
            Self::And(operands) | Self::Or(operands) => operands.iter().map(Self::pattern_bytes_max).sum(),
        }
    }

    /// Appends the tokens that every match must contain. With `adds_fields`, only terms that name no field
    /// count: the fields of a custom format may be parts of tokens, and need not be named in the line.
    pub fn require(&self, adds_fields: bool, required: &mut Required) {
        let operands = match self {
            Self::Term(term) if term.field.is_empty() || !adds_fields => return term.require(required),
            Self::Term(_) | Self::Not(_) => return required.all(0),
            Self::And(operands) => {
                required.all(operands.len());
                operands
            }
            Self::Or(operands) => {
                required.any(operands.len());
                operands
            }
        };
        operands.iter().for_each(|operand| operand.require(adds_fields, required));
    }

    /// Prefilter for `select`: returns false if the stored bytes show that the record's row would not be
    /// selected.
    pub fn may_match(&mut self, record: &mut Record) -> bool {
        match self {
            Self::Term(term) => term.may_select(record),
            Self::Not(_) => true,
            Self::And(operands) => operands.iter_mut().all(|operand| operand.may_match(record)),
            Self::Or(operands) => operands.iter_mut().any(|operand| operand.may_match(record)),
        }
    }

    /// Returns the subset of `rows` that matches the query, evaluating one term at a time.
    pub fn select(&mut self, table: &Table, rows: Selection) -> Result<Selection, Error> {
        let reject = |rows: Selection, operand: &mut Self| {
            Ok::<_, Error>(without(rows.clone(), &operand.select(table, rows)?))
        };
        match self {
            _ if rows.is_empty() => Ok(rows),
            Self::Term(term) => term.select(table, rows),
            Self::Not(operand) => reject(rows, operand),
            Self::And(operands) => {
                operands.iter_mut().try_fold(rows, |rows, operand| operand.select(table, rows))
            }
            Self::Or(operands) => Ok(without(rows.clone(), &operands.iter_mut().try_fold(rows, reject)?)),
        }
    }
}

impl Reader<'_> {
    pub fn query(&mut self, depth: usize) -> Result<Query, Error> {
        if depth > DEPTH_MAX {
            return Err(Error::Malformed);
        }
        match self.number()? {
            0 => Ok(Query::And(self.list(|reader| reader.query(depth + 1))?)),
            1 => Ok(Query::Or(self.list(|reader| reader.query(depth + 1))?)),
            2 => Ok(Query::Not(Box::new(self.query(depth + 1)?))),
            kind => {
                let field = self.string()?.as_bytes();
                Ok(Query::Term(Box::new(Term::new(field, self.test(kind, field)?))))
            }
        }
    }

    fn test(&mut self, kind: u32, field: &[u8]) -> Result<Test, Error> {
        if kind == 3 {
            return Ok(Test::Exists);
        }
        if kind == 7 {
            let range = parse_range(self.string()?, self.string()?).ok_or(Error::Malformed)?;
            return Ok(Test::Compare(Bound { value: Value::Addresses(range), accepts: EQUAL }));
        }
        if kind == 8 {
            return Ok(Test::Among(ValueSet::of(&self.list(Self::string)?)));
        }
        let (text, flags) = (self.string()?, self.number()?);
        match kind {
            4 if field == b"_level" && flags == 0 => {
                Ok(Test::Compare(Bound::by_meaning(field, text.as_bytes(), EQUAL)))
            }
            4 if !text.is_empty() => {
                let mut phrase = Phrase::new(text, flags & 1 != 0, flags & 2 != 0 || field == b"_time");
                phrase.spelling = (flags & 4 != 0).then(|| text.into());
                // In LogsQL a word tests the message, which is the whole line if a JSON object has none.
                phrase.skips_only_in_objects = field == b"_message" && phrase.spelling.is_some();
                if (field.is_empty() || phrase.skips_only_in_objects)
                    && phrase.guards_start
                    && may_be_name(&phrase.text)
                {
                    phrase.skips_names = Some(true);
                }
                Ok(Test::Phrase(phrase))
            }
            5 => Ok(Test::Pattern(Box::new(Pattern::new(text, flags & 1 != 0, self.number()?)?))),
            6 => Ok(Test::Compare(Bound::by_meaning(field, text.as_bytes(), flags))),
            _ => Err(Error::Malformed),
        }
    }
}
