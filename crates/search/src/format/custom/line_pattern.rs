//! Cuts a line at the literal parts of a pattern. A value ends at the first place where it can, without backtracking.

use super::time_layout::TimeLayout;
use crate::Error;
use crate::format::quoted;
use crate::reader::Reader;
use crate::work::Work;

/// The work of comparing a byte with a literal.
const BYTE_COST: usize = 6;

pub struct LinePattern {
    prefix: Vec<u8>,
    /// Each name, and the literal after it.
    placeholders: Vec<(Vec<u8>, Vec<u8>)>,
}

/// Two parts of a text.
type Pair<'a> = (&'a [u8], &'a [u8]);

impl LinePattern {
    pub fn decode(reader: &mut Reader) -> Result<Self, Error> {
        Ok(Self {
            prefix: reader.bytes()?,
            placeholders: reader.list(|reader| Ok((reader.bytes()?, reader.bytes()?)))?,
        })
    }

    pub fn is_empty(&self) -> bool {
        self.placeholders.is_empty()
    }

    pub fn has_name(&self, name: &[u8]) -> bool {
        self.placeholders.iter().any(|(own, _)| own == name)
    }

    /// Returns each placeholder's name and value, or `None` if the start of the line does not match the
    /// pattern.
    pub fn read<'a>(
        &'a self,
        line: &'a [u8],
        time_name: Option<&[u8]>,
        layout: &TimeLayout,
        work: &Work,
    ) -> Option<Vec<Pair<'a>>> {
        // A loose pattern would also match an envelope.
        if self.is_empty() || line.starts_with(b"{\"") && !self.prefix.starts_with(b"{") {
            return None;
        }
        let mut rest = after(without_spaces(line), &self.prefix)?;
        let mut values = Vec::with_capacity(self.placeholders.len());
        for (name, literal) in &self.placeholders {
            let text = without_spaces(rest);
            let value;
            (value, rest) = if time_name == Some(name) {
                split_quoted(text, literal).or_else(|| {
                    let (value, rest) = text.split_at(layout.length_in(text)?);
                    Some((value, after(rest, literal)?))
                })?
            } else {
                split_quoted(text, literal).or_else(|| split(text, literal, work))?
            };
            values.push((&name[..], value.trim_ascii()));
        }
        Some(values)
    }
}

fn without_spaces(text: &[u8]) -> &[u8] {
    &text[text.iter().take_while(|&&byte| byte == b' ').count()..]
}

fn split_quoted<'a>(text: &'a [u8], literal: &[u8]) -> Option<Pair<'a>> {
    let (value, rest) = quoted(text).filter(|_| !literal.starts_with(b"\""))?;
    (!literal.is_empty() || rest.is_empty()).then_some((value, after(rest, literal)?))
}

/// Splits `text` at the first match of `literal` into the value before it and the text after it. The search
/// stops at a line feed. An empty literal, as at the end of a pattern, takes all remaining lines as the
/// value.
fn split<'a>(text: &'a [u8], literal: &[u8], work: &Work) -> Option<Pair<'a>> {
    let Some(&first) = literal.first() else { return Some(text.split_at(text.len())) };
    let mut at = 0;
    loop {
        match compare(&text[at..], literal) {
            Ok(rest) => return Some((&text[..at], rest)),
            Err(0) => {}
            Err(matched) => {
                work.add(BYTE_COST * matched);
                work.check().ok()?;
            }
        }
        at += match &text[at..] {
            [] | [b'\n', ..] => return None,
            [b'\\', _, ..] if first == b'"' => 2,
            rest if first == b' ' => {
                rest.iter().take_while(|byte| matches!(byte, b' ' | b'\t' | b'\r' | 12)).count().max(1)
            }
            _ => 1,
        };
    }
}

fn after<'a>(text: &'a [u8], literal: &[u8]) -> Option<&'a [u8]> {
    compare(text, literal).ok()
}

/// Matches `literal` at the start of `text`. Returns the text after it or, as the error, the number of bytes
/// that matched. A space matches any run of white space, or the end of the text.
#[inline(always)]
fn compare<'a>(text: &'a [u8], literal: &[u8]) -> Result<&'a [u8], usize> {
    literal.iter().try_fold(text, |rest, &byte| {
        let next = match byte {
            b' ' => rest.first().is_none_or(u8::is_ascii_whitespace).then(|| rest.trim_ascii_start()),
            _ => rest.strip_prefix(&[byte]),
        };
        next.ok_or(text.len() - rest.len())
    })
}
