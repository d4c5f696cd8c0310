//! The format of column blocks. A change to these types, or to their parts, needs a new encoding version.
//!
//! A record is cut at the values of its detected fields. The values go to columns, and the bytes between them to a
//! template that similar records share. Joining the pieces gives the record back, whatever it contains.
//!
//! Rows with the same template, and the same value in each of the columns that have few values, form a class. The
//! head of a block has the size, times and level of each class, and a directory by which a query finds its columns.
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
/// A record that would exceed one of these stays whole.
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

/// A bit for each ASCII letter in the text, in either case.
pub fn letters_of(text: &[u8]) -> u32 {
    text.iter().fold(0, |letters, byte| letters | u32::from(byte.is_ascii_alphabetic()) << (byte % 32))
}

pub fn ensure(condition: bool) -> Result<()> {
    if condition { Ok(()) } else { Err(Fault::Corrupt) }
}

#[derive(Serialize, Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
pub struct Head<'a> {
    /// Always 0. A head without a directory starts with its rows instead: see legacy.rs.
    marker: u8,
    pub rows: usize,
    frame_bytes: usize,
    /// The [`Traits`] of each template.
    traits: Ints<'a>,
    class_templates: Ints<'a>,
    class_sizes: Ints<'a>,
    /// [`Ints`]: the class of each row.
    pub classes: Stream<'a>,
    /// The event times of `query`, and those of `search` if they differ.
    detected: StoredTimes<'a>,
    searched: Option<StoredTimes<'a>>,
    pub directory: Directory<'a>,
    /// [`layouts::StoredLayouts`].
    layouts: Stream<'a>,
    /// [`Ints`] for each of the words in frame.rs.
    headers: Stream<'a>,
}

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub struct Traits {
    /// The record is one piece, of which nothing is known.
    pub is_opaque: bool,
    /// It may have words that its pieces do not show, because of escapes or colours.
    pub hides_words: bool,
    /// `search` may see other fields than its members, as in broken JSON.
    pub hides_members: bool,
    pub clock: Clock,
    /// Only blocks of the current SUMMARY_RULES are sure to have it.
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
    /// See [`letters_of`]. A search for a word skips the columns that lack one of its letters.
    pub letters: u32,
    pub storage: Storage<'a>,
}

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub struct Form {
    pub role: Role,
    pub kind: Kind,
    /// See [`crate::fields::Field`].
    pub prefix_length: u8,
    /// The values are pieces of their records, and not copies.
    pub is_piece: bool,
    /// How often the escapes of a piece are decoded to give the field's value.
    pub escapes: u8,
    /// The first of those times is for a line that is stored as a JSON string.
    pub is_wrapped: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub enum Role {
    /// Text between fields that varies, such as a timestamp.
    #[default]
    Gap,
    /// A field of a line that is a JSON object.
    Member,
    /// Such an object's `{}`, which only `search` can group by.
    EmptyObject,
    /// Any other field, which only `query` sees.
    Field,
    /// `_message` or `_level`.
    BuiltIn,
}

#[derive(Serialize, Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
pub enum Storage<'a> {
    /// Its rows have to be rebuilt to read it, as for a field inside a message.
    Hidden,
    SameAs(usize),
    PerClass(Stream<'a>),
    /// With the minimum and maximum, if all values are numbers.
    PerRow(Stream<'a>, Option<[f64; 2]>),
}
