//! `unpack_json` and `unpack_logfmt`: make fields of an object or of pairs in the text of a field.

use super::extract::Extraction;
use crate::Error;
use crate::fields::{Field, Kind, Source, Span, Trace};
use crate::format::{object, pairs};
use crate::table::load::is_built_in;
use crate::table::{Table, covers};

/// The work for each byte of the text.
const PARSING_COST: usize = 8;

pub struct Unpack {
    pub extraction: Extraction,
    pub is_json: bool,
    /// The fields to unpack: exact names, and prefixes that end in `*`.
    pub wanted: Vec<Vec<u8>>,
    pub prefix: Vec<u8>,
    /// Whether a field `level` also becomes `_level`.
    pub sets_level: bool,
}

impl Unpack {
    pub fn run(&mut self, table: &mut Table) -> Result<(), Error> {
        // A field that is asked for by name counts as empty until it is found.
        let listed = Vec::from_iter(
            self.wanted.iter().filter(|name| !name.ends_with(b"*")).map(|name| table.fields.store(name)),
        );
        let (level, mut text) = (table.fields.store(b"_level"), Vec::new());
        for row in self.extraction.condition.select(table, table.all())? {
            let source = self.extraction.source(table, row, &mut text);
            if self.is_json && !source.bytes.trim_ascii_start().starts_with(b"{") {
                continue;
            }
            let mut found = self.read(source, table, &listed);
            let name_of = |field: &Field| table.fields.get(field.name);
            let has_value = |field: &Field| table.value_of(field).is_present();
            // Sorted, because both lists can have thousands of fields.
            let mut originals =
                Vec::from_iter(table.fields_of(row).iter().filter(|own| has_value(own)).map(name_of));
            table.fields.work.sort(&mut originals)?;
            found.retain(|field| !is_built_in(name_of(field)));
            let own_level =
                found.iter().rfind(|field| self.sets_level && name_of(field) == b"level").copied();
            found.extend(own_level.map(|field| Field { name: level, ..field }));
            found.retain(|field| {
                let has_original = || originals.binary_search(&name_of(field)).is_ok();
                !self.extraction.keeps.holds(has_value(field), has_original)
            });
            let mut replaced = Vec::from_iter(found.iter().map(name_of));
            table.fields.work.sort(&mut replaced)?;
            let kept =
                table.fields_of(row).iter().filter(|own| replaced.binary_search(&name_of(own)).is_err());
            let all = Vec::from_iter(
                kept.chain(found.iter().filter(|field| field.value != Span::default())).copied(),
            );
            let first = table.fields.list.len();
            table.fields.list.extend(all);
            table.close_row(row, first)?;
        }
        Ok(())
    }

    fn read(&self, source: Source, Table { fields, .. }: &mut Table, listed: &[Span]) -> Vec<Field> {
        let first = fields.list.len();
        listed.iter().for_each(|&name| fields.push(name, Span::default(), Kind::Text));
        fields.work.add(PARSING_COST * source.bytes.len());
        if self.is_json {
            object::read(source, fields);
        } else {
            pairs::read(source, fields, pairs::Syntax::Logfmt);
        }
        fields.trace = Trace::default();
        fields.remove_from(first, |name| !self.wanted.iter().any(|wanted| covers(wanted, name)));
        let mut found = fields.list.split_off(first);
        for field in found.iter_mut().filter(|_| !self.prefix.is_empty()) {
            *field = super::names::renamed(fields, *field, &self.prefix, 0);
        }
        found
    }
}
