//! A query as packages/merkle/src/query-program.ts encodes it. Numbers are little-endian `u32`, and a string is
//! its length and its UTF-8.
//!
//! ```text
//! program = count, fields | query
//! query   = AND or OR, count, queries | NOT, query | EXISTS, field
//!         | TEXT, field, text, flags: 1 open start, 2 open end
//!         | REGEX, field, source, flags: 1 ignores case, offset
//!         | COMPARE, field, value, flags: 1 less, 2 equal, 4 greater, 8 quoted
//! ```
//!
//! An empty field stands for the whole record.

use crate::Error;
use crate::pattern::Pattern;
use crate::phrase::Phrase;
use crate::record::Record;
use crate::term::{Bound, Term, Test};
use crate::tokens::Required;

/// Bounds the recursion. Each of the parser's 32 levels can add an OR and an AND.
const DEPTH_MAX: usize = 128;

pub struct Program {
    /// The fields whose values each match reports.
    pub fields: Vec<Vec<u8>>,
    pub query: Query,
}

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

    /// The most memory that its regular expressions can take.
    pub fn pattern_bytes_max(&self) -> usize {
        match self {
            Self::Term(term) => term.pattern_bytes_max(),
            Self::Not(operand) => operand.pattern_bytes_max(),
            Self::And(operands) | Self::Or(operands) => operands.iter().map(Self::pattern_bytes_max).sum(),
        }
    }

    pub fn require(&self, required: &mut Required) {
        let operands = match self {
            Self::Term(term) => return term.require(required),
            Self::Not(_) => return required.all(0),
            Self::And(operands) => {
                required.all(operands.len());
                operands
            }
            Self::Or(operands) => {
                required.any(operands.len());
                operands
            }
        };
        operands.iter().for_each(|operand| operand.require(required));
    }

    pub fn matches(&mut self, record: &mut Record) -> Result<bool, Error> {
        let (operands, decisive) = match self {
            Self::Term(term) => return term.matches(record),
            Self::Not(operand) => return Ok(!operand.matches(record)?),
            Self::And(operands) => (operands, false),
            Self::Or(operands) => (operands, true),
        };
        for operand in operands {
            if operand.matches(record)? == decisive {
                return Ok(decisive);
            }
        }
        Ok(!decisive)
    }
}

impl Program {
    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let mut reader = Reader(bytes);
        let mut fields = Vec::new();
        for _ in 0..reader.number()? {
            fields.push(reader.string()?.as_bytes().to_vec());
        }
        let query = reader.query(0)?;
        if reader.0.is_empty() { Ok(Self { fields, query }) } else { Err(Error::Malformed) }
    }
}

struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
    fn query(&mut self, depth: usize) -> Result<Query, Error> {
        if depth > DEPTH_MAX {
            return Err(Error::Malformed);
        }
        match self.number()? {
            0 => Ok(Query::And(self.operands(depth)?)),
            1 => Ok(Query::Or(self.operands(depth)?)),
            2 => Ok(Query::Not(Box::new(self.query(depth + 1)?))),
            kind => Ok(Query::Term(Box::new(Term::new(self.string()?.as_bytes(), self.test(kind)?)))),
        }
    }

    fn operands(&mut self, depth: usize) -> Result<Vec<Query>, Error> {
        let mut operands = Vec::new();
        for _ in 0..self.number()? {
            operands.push(self.query(depth + 1)?);
        }
        Ok(operands)
    }

    fn test(&mut self, kind: u32) -> Result<Test, Error> {
        if kind == 3 {
            return Ok(Test::Exists);
        }
        let (text, flags) = (self.string()?, self.number()?);
        match kind {
            4 if !text.is_empty() => Ok(Test::Phrase(Phrase::new(text, flags & 1 != 0, flags & 2 != 0))),
            5 => Ok(Test::Pattern(Box::new(Pattern::new(text, flags & 1 != 0, self.number()?)?))),
            6 => Ok(Test::Compare(Bound::new(text.as_bytes(), flags))),
            _ => Err(Error::Malformed),
        }
    }

    fn number(&mut self) -> Result<u32, Error> {
        let (bytes, rest) = self.0.split_first_chunk().ok_or(Error::Malformed)?;
        self.0 = rest;
        Ok(u32::from_le_bytes(*bytes))
    }

    fn string(&mut self) -> Result<&'a str, Error> {
        let length = self.number()? as usize;
        let (bytes, rest) = self.0.split_at_checked(length).ok_or(Error::Malformed)?;
        self.0 = rest;
        str::from_utf8(bytes).map_err(|_| Error::Malformed)
    }
}
