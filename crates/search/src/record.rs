//! The forms of one record, each computed at most once and only on demand.

use std::cell::OnceCell;
use std::ops::Range;

use crate::disguises::Disguises;
use crate::escapes::{Decoded, has_backslash};
use crate::fields::{Source, Span};
use crate::json::{Cursor, Leaf, is_json};
use crate::needle::Needle;
use crate::occurrences::Occurrences;
use crate::octal;
use crate::readable::{ESCAPE, may_differ, readable};

pub const BOM: &[u8] = b"\xef\xbb\xbf";

pub struct Record<'a> {
    /// The stored bytes.
    pub value: &'a [u8],
    pub batch: &'a [u8],
    /// Where the value is in the batch.
    range: Range<usize>,
    hides_ascii: Option<bool>,
    is_wrapped: Option<bool>,
    is_escaped: Option<bool>,
    line: Decoded,
    text: Decoded,
    ascii_escapes: Occurrences,
    /// The disguises that occur anywhere in the batch.
    disguises: OnceCell<Disguises>,
}

impl<'a> Record<'a> {
    pub fn new(batch: &'a [u8]) -> Self {
        Self {
            value: &[],
            batch,
            range: 0..0,
            hides_ascii: None,
            is_wrapped: None,
            is_escaped: None,
            line: Decoded::default(),
            text: Decoded::default(),
            ascii_escapes: Occurrences::new(Needle::new(b"\\u00")),
            disguises: OnceCell::new(),
        }
    }

    /// Moves on to a later value of the batch.
    pub fn reset(&mut self, range: Range<usize>) {
        self.value = &self.batch[range.clone()];
        self.range = range;
        (self.hides_ascii, self.is_wrapped, self.is_escaped) = (None, None, None);
    }

    #[inline(always)]
    pub fn contains(&self, occurrences: &mut Occurrences) -> bool {
        occurrences.any_within(self.batch, &self.range)
    }

    #[inline(always)]
    fn disguises(&self) -> Disguises {
        *self.disguises.get_or_init(|| Disguises::of(self.batch))
    }

    /// Whether the record may be a systemd journal entry whose message is an array of bytes.
    #[inline(always)]
    pub fn has_byte_message(&self) -> bool {
        self.disguises().has_byte_message && Disguises::of(self.value).has_byte_message
    }

    /// Whether decoding, or removing colours, may produce ASCII text that the stored bytes do not show.
    #[inline]
    pub fn hides_ascii(&mut self) -> bool {
        let disguises = self.disguises();
        if disguises.has_colours && self.value.contains(&ESCAPE)
            || disguises.has_octals && octal::has_escape(self.value)
            || self.has_byte_message()
        {
            return true;
        }
        let mut hides = |_, end: usize| matches!(self.value.get(end), Some(b'1'..=b'7' | b'\\'));
        disguises.may_escape_ascii
            && self.ascii_escapes.any_within(self.batch, &self.range)
            && *self.hides_ascii.get_or_insert_with(|| self.ascii_escapes.needle.any(self.value, &mut hides))
    }

    /// Returns the record's line: the decoded contents if the record is a JSON string, otherwise the stored
    /// bytes. A byte order mark is removed.
    #[inline(always)]
    pub fn line(&mut self) -> &[u8] {
        if self.is_wrapped.is_none() {
            self.is_wrapped = Some(self.unwrap());
        }
        line_of(self.value, &self.line, self.is_wrapped)
    }

    /// Locates the line in the stored bytes. Returns the span between the quotes if the record is a JSON
    /// string, and the length of the line's byte order mark (0 if it has none).
    pub fn line_source(&mut self) -> (Option<Span>, u32) {
        let length = self.line().len();
        if self.is_wrapped != Some(true) {
            return (None, (self.value.len() - length) as u32);
        }
        let quoted = self.value.trim_ascii();
        let contents = Source { bytes: self.value, start: 0 }.span_of(&quoted[1..quoted.len() - 1]);
        (Some(contents), (self.line.bytes().len() - length) as u32)
    }

    #[inline(never)]
    fn unwrap(&mut self) -> bool {
        let [b'"', inner @ .., b'"'] = self.value.trim_ascii() else { return false };
        let backslashes = inner.iter().rev().take_while(|&&byte| byte == b'\\').count();
        backslashes % 2 == 0 && !self.line.decode(inner)
    }

    /// The line, with its escapes decoded if it is JSON.
    pub fn text(&mut self) -> &[u8] {
        self.line();
        let line = line_of(self.value, &self.line, self.is_wrapped);
        let is_escaped = *self.is_escaped.get_or_insert_with(|| {
            let is_escaped = has_backslash(line) && is_json(line);
            if is_escaped {
                self.text.decode(line);
            }
            is_escaped
        });
        if is_escaped { self.text.bytes() } else { line }
    }

    /// Returns the readable forms (see readable.rs) of each string in a JSON line, or of the whole line if it
    /// is not valid JSON. Forms that equal the original are omitted.
    pub fn readable_texts(&mut self) -> Vec<Vec<u8>> {
        let mut texts = Vec::new();
        if !may_differ(self.text()) {
            return texts;
        }
        let (line, mut decoded) = (self.line(), Decoded::default());
        let mut cursor = Cursor::new(line);
        let mut add = |leaf: Leaf| {
            texts.extend(readable(leaf.text(&mut decoded)));
            Some(())
        };
        if !is_json(line) || cursor.leaves(&mut add).is_none() || cursor.peek().is_some() {
            texts.extend(readable(line));
        }
        texts
    }
}

pub fn is_time_name(name: &[u8]) -> bool {
    matches!(name, b"time" | b"timestamp" | b"@timestamp")
}

fn line_of<'a>(value: &'a [u8], unwrapped: &'a Decoded, is_wrapped: Option<bool>) -> &'a [u8] {
    let line = if is_wrapped == Some(true) { unwrapped.bytes() } else { value };
    line.trim_prefix(BOM)
}
