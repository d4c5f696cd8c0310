//! `extract "from <ip> port <port>"`: makes fields of the text between the literal parts of a pattern.

use memchr::memmem::find;

use crate::Error;
use crate::fields::{Fields, Source, Span};
use crate::format::quoted;
use crate::program::Query;
use crate::table::Table;

pub struct Extract {
    pub condition: Query,
    pub from: Vec<u8>,
    pub keeps: Keeps,
    pub prefix: Vec<u8>,
    pub placeholders: Vec<Placeholder>,
}

pub struct Placeholder {
    /// Empty if the text is skipped.
    pub name: Vec<u8>,
    pub unquotes: bool,
    /// Empty for the rest of the text.
    pub suffix: Vec<u8>,
}

/// What happens to a field that the row already has.
#[derive(Clone, Copy)]
pub enum Keeps {
    Nothing,
    UnlessFound,
    Original,
}

impl Extract {
    pub fn run(&mut self, table: &mut Table) -> Result<(), Error> {
        let names: Vec<_> = self.placeholders.iter().map(|one| table.fields.store(&one.name)).collect();
        let (mut text, mut values) = (Vec::new(), Vec::new());
        for row in self.condition.select(table, table.all())? {
            let span = table.find(row, &self.from).map(|field| field.value).unwrap_or_default();
            table.fields.get(span).clone_into(&mut text);
            values.clear();
            self.read(Source { bytes: &text, start: span.start }, &mut table.fields, &mut values);
            let first = table.fields.list.len();
            table.fields.list.extend_from_within(table.rows[row].fields.clone());
            for (index, Placeholder { name, .. }) in self.placeholders.iter().enumerate() {
                let value = values.get(index).filter(|value| value.start < value.end);
                let is_kept = match self.keeps {
                    Keeps::Nothing => false,
                    Keeps::UnlessFound => value.is_none(),
                    Keeps::Original => {
                        table.find(row, name).is_some_and(|field| field.value.start < field.value.end)
                    }
                };
                if is_kept || name.is_empty() {
                    continue;
                }
                table.fields.remove_from(first, |own| own == name);
                if let Some(&value) = value {
                    table.fields.push_inferred(names[index], value);
                }
            }
            table.rows[row].fields = first..table.fields.list.len();
        }
        Ok(())
    }

    /// Stops at the first part that is missing.
    fn read(&self, source: Source, fields: &mut Fields, values: &mut Vec<Span>) -> Option<()> {
        let mut rest = &source.bytes[find(source.bytes, &self.prefix)? + self.prefix.len()..];
        for Placeholder { unquotes, suffix, .. } in &self.placeholders {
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
