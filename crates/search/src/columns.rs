//! The format of column blocks. A change to these types, or to their parts, needs a new encoding version.
//!
//! A record is cut at the values of its detected fields. The values go to columns, and the bytes between them
//! to a template that similar records share. Joining the pieces gives the record back, whatever it contains.
//!
//! Rows with the same template, and the same value in each of the columns that have few values, form a class.
//! The head of a block has the size, times and level of each class, and a directory by which a query finds
//! its columns.
//!
//! ```text
//! block = u32 size of the head as stored, u32 its plain size | head | streams
//! ```
//!
//! The head and each stream are in the format of `postcard`, and deflated if that pays.

pub mod block;
mod classes;
pub mod combinations;
pub mod directory;
pub mod encode;
mod ints;
mod layouts;
mod legacy;
pub mod rebuild;
mod split;
pub mod stream;
pub mod stream_cache;
pub mod template_set;
mod templates;
pub mod times;
pub mod values;

use serde::{Deserialize, Serialize};

use crate::fields::Kind;
use crate::time_source::TimeSource;
use directory::Directory;
use ints::Ints;
use stream::Stream;
use template_set::TemplateSet;
use times::{Clock, StoredTimes};

const ROWS_MAX: usize = 1 << 16;
const FRAME_BYTES_MAX: usize = 8 << 20;
/// Limits on the templates and columns of a block. A record that would exceed either is stored unsplit.
const TEMPLATES_MAX: usize = 4096;
const COLUMNS_MAX: usize = 8192;

pub enum Fault {
    Corrupt,
    /// The caller has not supplied the stream at this offset.
    Missing(u32),
    Query(crate::Error),
}

pub type Result<Value> = std::result::Result<Value, Fault>;

impl From<crate::Error> for Fault {
    fn from(error: crate::Error) -> Self {
        Self::Query(error)
    }
}

/// Returns a bit mask with one bit for each ASCII letter that occurs in the text, ignoring case.
pub fn letters_of(text: &[u8]) -> u32 {
    text.iter().fold(0, |letters, byte| letters | u32::from(byte.is_ascii_alphabetic()) << (byte % 32))
}

pub fn ensure(condition: bool) -> Result<()> {
    condition.ok_or(Fault::Corrupt)
}

#[derive(Serialize, Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
pub struct Head<'a> {
    /// Format marker, always 0. A legacy head, which has no directory, starts with its row count instead: see
    /// legacy.rs.
    marker: u8,
    pub rows: usize,
    frame_bytes: usize,
    /// The [`Traits`] of each template.
    traits: Ints<'a>,
    class_templates: Ints<'a>,
    class_sizes: Ints<'a>,
    /// The class of each row, encoded as `Ints`.
    pub classes: Stream<'a>,
    detected: StoredTimes<'a>,
    /// Only in blocks of earlier releases, and never read.
    searched: Option<StoredTimes<'a>>,
    pub directory: Directory<'a>,
    /// The layouts of the templates, encoded as `layouts::StoredLayouts`.
    layouts: Stream<'a>,
    /// The frame headers, encoded as one `Ints` for each header word (see `HEADER_WORDS` in frame.rs).
    headers: Stream<'a>,
}

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub struct Traits {
    /// The record is stored unsplit, so nothing is known about its fields.
    pub is_opaque: bool,
    /// The record may contain words that its stored pieces do not show, because of escapes or terminal
    /// colours.
    pub hides_words: bool,
    /// Only in blocks of earlier releases, and never read.
    pub hides_members: bool,
    pub clock: Clock,
    /// Where the record's event time comes from. Reliable only in blocks written under the current
    /// `SUMMARY_RULES`.
    #[serde(skip)]
    pub time_source: TimeSource,
}

impl Traits {
    const CODES: usize = 5 << 3;

    fn code(self) -> u8 {
        let Self { is_opaque, hides_words, hides_members, clock, time_source } = self;
        // A write time is absolute, so its two sources follow the three clocks.
        let time = if time_source == TimeSource::Stated { clock as u8 } else { 2 + time_source as u8 };
        u8::from(is_opaque) | u8::from(hides_words) << 1 | u8::from(hides_members) << 2 | time << 3
    }

    fn of_code(code: u32) -> Self {
        let (clock, time_source) = [
            (Clock::Absolute, TimeSource::Stated),
            (Clock::Local, TimeSource::Stated),
            (Clock::Yearless, TimeSource::Stated),
            (Clock::Absolute, TimeSource::Missing),
            (Clock::Absolute, TimeSource::Unreadable),
        ][code as usize >> 3];
        Self {
            is_opaque: code & 1 > 0,
            hides_words: code & 2 > 0,
            hides_members: code & 4 > 0,
            clock,
            time_source,
        }
    }
}

/// A column in the directory. It has one value for each row, or for each class, of its templates.
#[derive(Serialize, Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
pub struct Entry<'a> {
    pub templates: TemplateSet<'a>,
    pub form: Form,
    /// Bit mask of the letters in the column's values (see `letters_of`). A search for a word skips the
    /// columns that lack one of its letters.
    pub letters: u32,
    pub storage: Storage<'a>,
}

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub struct Form {
    pub role: Role,
    pub kind: Kind,
    /// The length of the envelope prefix in the field's name, such as `attributes.`, which a query may omit.
    pub prefix_length: u8,
    /// The values are pieces of their records, and not copies.
    pub is_piece: bool,
    /// How many times the escapes of a piece must be decoded to give the field's value.
    pub escapes: u8,
    /// The line is stored as a JSON string, which accounts for the first of the decoding passes in `escapes`.
    pub is_wrapped: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub enum Role {
    /// Text between fields that varies, such as a timestamp.
    #[default]
    Gap,
    /// A field of a line that is a JSON object.
    Member,
    /// Only in blocks of earlier releases. Such a column has no values.
    SearchOnly,
    /// A detected field that is not a member of the line's JSON object.
    Field,
    /// `_message` or `_level`.
    BuiltIn,
}

#[derive(Serialize, Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
pub enum Storage<'a> {
    /// The values are not stored as a column, so reading them requires rebuilding the rows. An example is a
    /// field inside a message.
    Hidden,
    SameAs(usize),
    PerClass(Stream<'a>),
    /// One value per row, with the minimum and maximum if all values are numbers.
    PerRow(Stream<'a>, Option<[f64; 2]>),
}
