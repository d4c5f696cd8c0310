//! `extract "from <ip> port <port>"` and `extract_regexp`: make fields of parts of a text.

use memchr::memmem::find;

use crate::Error;
use crate::fields::{Fields, Source, Span};
use crate::format::quoted;
use crate::pattern::captures::CapturingPattern;
use crate::query::Query;
use crate::table::Table;
use crate::work::FIELD_COST;

/// The options common to the pipes that create fields from the text of another field.
pub struct Extraction {
    pub condition: Query,
    pub from: Vec<u8>,
    pub keeps: Keeps,
}

pub struct Extract {
    pub extraction: Extraction,
    /// The field name for each extracted part. A name is empty if its part is skipped.
    pub names: Vec<Vec<u8>>,
    pub parts: Parts,
}

pub enum Parts {
    Template(Template),
    Groups(Box<CapturingPattern>),
}

pub struct Template {
    pub prefix: Vec<u8>,
    pub placeholders: Vec<Placeholder>,
}

pub struct Placeholder {
    pub unquotes: bool,
    /// The text that ends the placeholder's value. If empty, the value extends to the end of the input.
    pub suffix: Vec<u8>,
}

/// The rule for keeping a row's existing field when an extracted field has the same name.
#[derive(Clone, Copy)]
pub enum Keeps {
    Nothing,
    UnlessFound,
    Original,
}

impl Keeps {
    pub fn holds(self, is_found: bool, has_original: impl FnOnce() -> bool) -> bool {
        match self {
            Self::Nothing => false,
            Self::UnlessFound => !is_found,
            Self::Original => has_original(),
        }
    }
}

impl Extraction {
    /// Returns the text of a row's source field. The text is copied to `copy`, because the table's buffer
    /// grows during extraction.
    pub fn source<'a>(&self, table: &Table, row: usize, copy: &'a mut Vec<u8>) -> Source<'a> {
        let span = table.find(row, &self.from).map_or_default(|field| field.value);
        table.fields.get(span).clone_into(copy);
        Source { bytes: copy, start: span.start }
    }
}

impl Extract {
    pub fn run(&mut self, table: &mut Table) -> Result<(), Error> {
        let names: Vec<_> = self.names.iter().map(|name| table.fields.store(name)).collect();
        let (mut text, mut values) = (Vec::new(), Vec::new());
        for row in self.extraction.condition.select(table, table.all())? {
            let source = self.extraction.source(table, row, &mut text);
            values.clear();
            self.parts.read(source, &mut table.fields, &mut values)?;
            let first = table.open_row(row);
            table.fields.work.add(FIELD_COST * names.len() * table.rows[row].fields.len());
            for (index, name) in self.names.iter().enumerate() {
                let value = values.get(index).filter(|value| value.start < value.end);
                let has_original =
                    || table.find(row, name).is_some_and(|field| field.value.start < field.value.end);
                if name.is_empty() || self.extraction.keeps.holds(value.is_some(), has_original) {
                    continue;
                }
                table.fields.remove_from(first, |own| own == name);
                if let Some(&value) = value {
                    table.fields.push_inferred(names[index], value);
                }
            }
            table.close_row(row, first)?;
        }
        Ok(())
    }
}

impl Parts {
    fn read(&mut self, source: Source, fields: &mut Fields, values: &mut Vec<Span>) -> Result<(), Error> {
        match self {
            Self::Template(template) => {
                template.read(source, fields, values);
                Ok(())
            }
            Self::Groups(pattern) => {
                let text = String::from_utf8_lossy(source.bytes);
                let bytes = text.as_bytes();
                let start = if bytes == source.bytes { source.start } else { fields.store(bytes).start };
                pattern.find(&text, &fields.work, |group| {
                    values.push(Source { bytes, start }.span_of(&bytes[group]))
                })
            }
        }
    }

    pub fn pattern_bytes_max(&self) -> usize {
        if let Self::Groups(pattern) = self { pattern.bytes_max() } else { 0 }
    }
}

impl Template {
    /// Matches the template against `source` and appends each placeholder's value to `values`. Stops at the
    /// first part that is missing.
    fn read(&self, source: Source, fields: &mut Fields, values: &mut Vec<Span>) -> Option<()> {
        let mut rest = &source.bytes[find(source.bytes, &self.prefix)? + self.prefix.len()..];
        for Placeholder { unquotes, suffix } in &self.placeholders {
            if let Some((raw, after)) = quoted(rest).filter(|_| *unquotes) {
                values.push(fields.unescape(source, raw));
                rest = after.strip_prefix(&suffix[..])?;
            } else {
                let end = if suffix.is_empty() { rest.len() } else { find(rest, suffix)? };
                values.push(source.span_of(&rest[..end]));
                rest = &rest[end + suffix.len()..];
            }
        }
        Some(())
    }
}
