//! A query as packages/query/src/matcher/query-program.ts encodes it. Numbers are little-endian `u32`, and a
//! string is its length and its UTF-8.
//!
//! ```text
//! program = query, pipeline (see pipe/decode.rs), optional format (see format/custom.rs)
//! query   = AND or OR, count, queries | NOT, query | EXISTS, field
//!         | TEXT, field, text, flags: 1 open start, 2 open end, 4 case matters
//!         | REGEX, field, source, flags: 1 ignores case, offset
//!         | COMPARE, field, value, flags: 1 less, 2 equal, 4 greater, 8 quoted, 16 nanoseconds
//!         | ADDRESSES, field, first block, last block | AMONG, field, count, values
//! ```
//!
//! An empty field stands for the whole record.

use crate::Error;
use crate::format::custom::CustomFormat;
use crate::pipe::Pipeline;
use crate::query::Query;
use crate::reader::Reader;

pub struct Program {
    pub query: Query,
    pub pipeline: Pipeline,
    pub format: Option<CustomFormat>,
}

impl Program {
    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let mut reader = Reader::new(bytes);
        let (query, pipeline) = (reader.query(0)?, reader.pipeline()?);
        let format = (!reader.is_empty()).then(|| CustomFormat::decode(&mut reader)).transpose()?;
        if reader.is_empty() { Ok(Self { query, pipeline, format }) } else { Err(Error::Malformed) }
    }

    pub fn adds_fields(&self) -> bool {
        self.format.as_ref().is_some_and(CustomFormat::adds_fields)
    }

    pub fn pattern_bytes_max(&self) -> usize {
        self.query.pattern_bytes_max() + self.pipeline.pattern_bytes_max()
    }
}
