//! `format`, `replace` and `replace_regexp`: give a field a new text.

use memchr::memmem::find_iter;

use super::extract::Extraction;
use crate::Error;
use crate::fields::Kind;
use crate::pattern::captures::CapturingPattern;
use crate::quantity::{Dimension, Quantity};
use crate::table::Table;
use crate::table::cell::Value;
use crate::table::output::write_string;

const TEXT_BYTES_MAX: usize = 8 << 20;
/// The work for each byte of a new text, and for each of its parts.
const BYTE_COST: usize = 4;
const PART_COST: usize = 20;

pub struct Rewrite {
    /// `from` is the field that is set.
    pub extraction: Extraction,
    pub rule: Rule,
}

pub enum Rule {
    /// Literal texts, each with the field after it. An empty name adds nothing.
    Format(Vec<(Vec<u8>, Vec<u8>, Style)>),
    /// The replacement is literal texts, each with the number of the group after it. `limit` counts matches.
    Replace { sought: Sought, replacement: Vec<(Vec<u8>, usize)>, limit: usize },
}

pub enum Sought {
    Text(Vec<u8>),
    Pattern(Box<CapturingPattern>),
}

#[derive(Clone, Copy)]
pub enum Style {
    Plain,
    Quoted,
    Upper,
    Lower,
    Seconds,
}

impl Rewrite {
    pub fn fields(&self) -> Vec<Vec<u8>> {
        let mut fields = self.extraction.condition.fields();
        fields.push(self.extraction.from.clone());
        if let Rule::Format(parts) = &self.rule {
            fields.extend(parts.iter().map(|(_, field, _)| field.clone()).filter(|field| !field.is_empty()));
        }
        fields
    }

    pub fn pattern_bytes_max(&self) -> usize {
        let own = match &self.rule {
            Rule::Replace { sought: Sought::Pattern(pattern), .. } => pattern.bytes_max(),
            _ => 0,
        };
        own + self.extraction.condition.pattern_bytes_max()
    }

    pub fn run(&mut self, table: &mut Table) -> Result<(), Error> {
        let Extraction { condition, from, keeps } = &mut self.extraction;
        let (name, mut text) = (table.fields.store(from), Vec::new());
        for row in condition.select(table, table.all())? {
            let old = text_of(table, row, from);
            text.clear();
            self.rule.write(table, row, old, &mut text)?;
            let changes_nothing =
                text == old && (old.is_empty() || matches!(self.rule, Rule::Replace { .. }));
            if changes_nothing || keeps.holds(!text.is_empty(), || !old.is_empty()) {
                continue;
            }
            // A field that is found without its envelope's prefix keeps its whole name.
            let place = table.find(row, from).and_then(|field| table.fields.list.element_offset(field));
            let value = table.fields.store(&text);
            if let Some(place) = place {
                (table.fields.list[place].value, table.fields.list[place].kind) = (value, Kind::Text);
                table.check_limits()?;
            } else {
                let first = table.open_row(row);
                table.fields.push(name, value, Kind::Text);
                table.close_row(row, first)?;
            }
        }
        Ok(())
    }
}

fn text_of<'a>(table: &'a Table, row: usize, name: &[u8]) -> &'a [u8] {
    let found = table.find(row, name).filter(|_| !name.is_empty());
    found.map(|field| table.value_of(field)).filter(Value::is_present).unwrap_or_default().text
}

impl Rule {
    fn write(&mut self, table: &Table, row: usize, old: &[u8], out: &mut Vec<u8>) -> Result<(), Error> {
        let work = &table.fields.work;
        let mut append = |literal: &[u8], value: &[u8], style: Style| {
            out.extend_from_slice(literal);
            style.write(value, out);
            work.add(PART_COST + BYTE_COST * (literal.len() + value.len()));
            let problem = "format and replace make at most 8 MiB of text for one field";
            (out.len() <= TEXT_BYTES_MAX).ok_or(Error::TooLarge(problem)).and_then(|()| work.check())
        };
        match self {
            Self::Format(parts) => parts
                .iter()
                .try_for_each(|(literal, field, style)| append(literal, text_of(table, row, field), *style)),
            Self::Replace { .. } if old.is_empty() => Ok(()),
            Self::Replace { sought, replacement, limit } => {
                let lossy = matches!(sought, Sought::Pattern(_)).then(|| String::from_utf8_lossy(old));
                let (old, mut copied) = (lossy.as_ref().map_or(old, |text| text.as_bytes()), 0);
                let mut replace = |groups: &[std::ops::Range<usize>]| {
                    append(&old[copied..groups[0].start], b"", Style::Plain)?;
                    copied = groups[0].end;
                    replacement.iter().try_for_each(|(literal, group)| {
                        append(literal, &old[groups.get(*group).cloned().unwrap_or(0..0)], Style::Plain)
                    })
                };
                match sought {
                    Sought::Text(text) => find_iter(old, text)
                        .take(if text.is_empty() { 0 } else { *limit })
                        .try_for_each(|start| replace(std::slice::from_ref(&(start..start + text.len()))))?,
                    Sought::Pattern(pattern) => {
                        pattern.find_all(lossy.as_deref().unwrap_or_default(), *limit, work, replace)?
                    }
                }
                append(&old[copied..], b"", Style::Plain)
            }
        }
    }
}

impl Style {
    fn write(self, text: &[u8], out: &mut Vec<u8>) {
        match self {
            Self::Quoted => write_string(text, out),
            Self::Upper => out.extend(String::from_utf8_lossy(text).to_uppercase().bytes()),
            Self::Lower => out.extend(String::from_utf8_lossy(text).to_lowercase().bytes()),
            Self::Seconds
                if let Some(Quantity { dimension: Dimension::Duration, millionths }) =
                    Quantity::parse(text) =>
            {
                out.extend((millionths as f64 / 1e9).to_string().bytes())
            }
            Self::Plain | Self::Seconds => out.extend_from_slice(text),
        }
    }
}
