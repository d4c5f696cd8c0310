//! The pipes in a program (see program.rs). A list is a count and its items, and a float is written as a string.
//!
//! ```text
//! pipeline = wants rows, built-in fields, list of pipes
//! pipe     = 0, query | 1, list of fields | 2, source, prefix, list of (field, unquotes, suffix)
//!          | 3, list of (field, is descending), dividers, offset, limit
//!          | 4, ranked groups or 0, list of (name, field, key), list of functions
//!          | 5, source, list of fields, regular expression, offset
//!          | 6, source, is JSON, list of fields, prefix, sets level
//!          | 7, list of deleted fields | 8, list of (field, new name), copies
//!          | 9, list of (name, list of steps, nanoseconds) | 10, source, rule
//! source   = query, field, keeps
//! rule     = 0, list of (text, field, style) | sought, list of (text, group), limit
//! sought   = 1, text | 2, regular expression, offset
//! step     = 0, float | 1, field | 2, name of an operation
//! key      = 0 value | 1 pattern | 2 field name | 3, step, offset, nanoseconds
//!          | 4, step, offset, list of the zone's floats
//! function = name, list of fields, query, nanoseconds, list of labels, operation
//! operation = 0 count | 1 count_uniq | 2 sum | 3 avg | 4 min | 5 max | 6 example | 7, quantile
//!          | 8 uniq_values, limit | 9 row_any
//! ```

use super::extract::{Extract, Extraction, Keeps, Parts, Placeholder, Template};
use super::function::{Function, Operation};
use super::group_key::{GroupKey, TimeBuckets, Transform};
use super::groups::Grouping;
use super::math::{Formula, Step};
use super::rewrite::{Rewrite, Rule, Sought, Style};
use super::sort::Sort;
use super::unpack::Unpack;
use super::{Aggregate, Pipe, Pipeline};
use crate::Error;
use crate::pattern::Groups;
use crate::pattern::captures::CapturingPattern;
use crate::reader::Reader;

impl Reader<'_> {
    pub fn pipeline(&mut self) -> Result<Pipeline, Error> {
        Ok(Pipeline { wants_rows: self.flag()?, built_in: self.number()?, pipes: self.list(Self::pipe)? })
    }

    fn pipe(&mut self) -> Result<Pipe, Error> {
        Ok(match self.number()? {
            0 => Pipe::Filter(self.query(0)?),
            1 => Pipe::Fields(self.list(Self::bytes)?),
            2 => Pipe::Extract(self.extract()?),
            3 => {
                let keys = self.list(|reader| Ok((reader.bytes()?, reader.flag()?)))?;
                let dividers = keys.len().min(self.number()? as usize);
                let (offset, limit) = (self.number()? as usize, self.number()? as usize);
                Pipe::Aggregate(Aggregate::Sort(Sort { keys, dividers, offset, limit }))
            }
            4 => Pipe::Aggregate(Aggregate::Groups(Grouping {
                ranked: Some(self.number()? as usize).filter(|&count| count > 0),
                keys: self.list(Self::key)?,
                functions: self.list(Self::function)?,
            })),
            5 => Pipe::Extract(Extract {
                extraction: self.extraction()?,
                names: self.list(Self::bytes)?,
                parts: Parts::Groups(self.pattern(Groups::Named)?),
            }),
            6 => Pipe::Unpack(Unpack {
                extraction: self.extraction()?,
                is_json: self.flag()?,
                wanted: self.list(Self::bytes)?,
                prefix: self.bytes()?,
                sets_level: self.flag()?,
            }),
            7 => Pipe::Delete(self.list(Self::bytes)?),
            8 => Pipe::Rename {
                pairs: self.list(|reader| Ok([reader.bytes()?, reader.bytes()?]))?,
                copies: self.flag()?,
            },
            9 => Pipe::Math(self.list(|reader| {
                Ok(Formula {
                    name: reader.bytes()?,
                    steps: reader.list(Self::step)?,
                    in_nanoseconds: reader.flag()?,
                })
            })?),
            10 => Pipe::Rewrite(Rewrite { extraction: self.extraction()?, rule: self.rule()? }),
            _ => return Err(Error::Malformed),
        })
    }

    fn pattern(&mut self, groups: Groups) -> Result<Box<CapturingPattern>, Error> {
        CapturingPattern::new(self.string()?, self.number()?, groups).map(Box::new)
    }

    fn rule(&mut self) -> Result<Rule, Error> {
        let sought = match self.number()? {
            0 => {
                let styles = [Style::Plain, Style::Quoted, Style::Upper, Style::Lower, Style::Seconds];
                let parts =
                    self.list(|reader| Ok((reader.bytes()?, reader.bytes()?, reader.one_of(&styles)?)));
                return parts.map(Rule::Format);
            }
            1 => Sought::Text(self.bytes()?),
            2 => Sought::Pattern(self.pattern(Groups::All)?),
            _ => return Err(Error::Malformed),
        };
        let replacement = self.list(|reader| Ok((reader.bytes()?, reader.number()? as usize)))?;
        Ok(Rule::Replace { sought, replacement, limit: self.number()? as usize })
    }

    fn extraction(&mut self) -> Result<Extraction, Error> {
        Ok(Extraction {
            condition: self.query(0)?,
            from: self.bytes()?,
            keeps: self.one_of(&[Keeps::Nothing, Keeps::UnlessFound, Keeps::Original])?,
        })
    }

    fn extract(&mut self) -> Result<Extract, Error> {
        let (extraction, prefix) = (self.extraction()?, self.bytes()?);
        let named = self.list(|reader| {
            Ok((reader.bytes()?, Placeholder { unquotes: reader.flag()?, suffix: reader.bytes()? }))
        })?;
        let (names, placeholders) = named.into_iter().unzip();
        Ok(Extract { extraction, names, parts: Parts::Template(Template { prefix, placeholders }) })
    }

    fn step(&mut self) -> Result<Step, Error> {
        match self.number()? {
            0 => self.float().map(Step::Number),
            1 => self.bytes().map(Step::Field),
            2 => Step::operation(self.string()?).ok_or(Error::Malformed),
            _ => Err(Error::Malformed),
        }
    }

    fn key(&mut self) -> Result<GroupKey, Error> {
        let (name, field) = (self.bytes()?, self.bytes()?);
        let transform = match self.number()? {
            0 => Transform::None,
            1 => Transform::Pattern,
            2 => Transform::FieldName,
            3 => {
                Transform::Number { step: self.float()?, offset: self.float()?, in_nanoseconds: self.flag()? }
            }
            4 => Transform::Time(TimeBuckets {
                step_ms: (self.float()? as i64).max(1),
                offset_ms: self.float()? as i64,
                zone: self.list(Self::float)?,
            }),
            _ => return Err(Error::Malformed),
        };
        Ok(GroupKey { name, field, transform })
    }

    fn function(&mut self) -> Result<Function, Error> {
        let (name, fields, condition) = (self.bytes()?, self.list(Self::bytes)?, self.query(0)?);
        let (in_nanoseconds, labels) = (self.flag()?, self.list(Self::bytes)?);
        let operation = match self.number()? {
            0 => Operation::Count,
            1 => Operation::CountUniq,
            2 => Operation::Sum,
            3 => Operation::Avg,
            4 => Operation::Min,
            5 => Operation::Max,
            6 => Operation::Example,
            7 => Operation::Quantile(self.float()?),
            8 => Operation::UniqValues(self.number()? as usize),
            9 => Operation::RowAny,
            _ => return Err(Error::Malformed),
        };
        Ok(Function { name, fields, condition, in_nanoseconds, labels, operation })
    }

    fn float(&mut self) -> Result<f64, Error> {
        self.string()?.parse().map_err(|_| Error::Malformed)
    }
}
