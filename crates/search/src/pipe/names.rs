//! The `fields`, `delete`, `rename` and `copy` pipes. A name includes the fields nested below it, and a name that
//! ends in `*` is a prefix.

use crate::Error;
use crate::fields::{Field, Fields, Span};
use crate::repeats::replaced;
use crate::table::{Table, covers};
use crate::work::FIELD_COST;

pub fn keep_fields(table: &mut Table, names: &[Vec<u8>]) -> Result<(), Error> {
    count_passes(table, names)?;
    let mut kept = Vec::new();
    for row in 0..table.rows.len() {
        let first = kept.len();
        for (index, wanted) in names.iter().enumerate() {
            let before = kept.len();
            let is_new = |name: &[u8]| {
                covers(wanted, name) && !names[..index].iter().any(|earlier| covers(earlier, name))
            };
            kept.extend(table.fields_of(row).iter().filter(|field| is_new(table.fields.get(field.name))));
            if kept.len() == before {
                let short = short_matches(table, row, wanted).into_iter();
                let short = short.map(|index| without_prefix(table.fields.list[index]));
                kept.extend(short.filter(|field| is_new(table.fields.get(field.name))));
            }
        }
        table.rows[row].fields = first..kept.len();
        table.rows[row].stored = None;
    }
    table.fields.list = kept;
    Ok(())
}

pub fn delete_fields(table: &mut Table, names: &[Vec<u8>]) -> Result<(), Error> {
    count_passes(table, names)?;
    let mut kept = Vec::new();
    for row in 0..table.rows.len() {
        let first = kept.len();
        let is_named = |field: &Field, name: &[u8]| {
            covers(name, table.fields.get(field.name)) || is_short_for(table, field, name)
        };
        kept.extend(
            table.fields_of(row).iter().filter(|field| !names.iter().any(|name| is_named(field, name))),
        );
        table.rows[row].fields = first..kept.len();
    }
    table.fields.list = kept;
    Ok(())
}

/// Renames the fields that `from` covers, keeping their positions in the row. An existing field with the new
/// name is removed, even if no renamed field replaces it. With `copies`, the fields also keep their old names.
pub fn rename_fields(table: &mut Table, from: &[u8], to: &[u8], copies: bool) -> Result<(), Error> {
    let [old_stem, new_stem] = [from, to].map(|name| name.trim_suffix(b"*"));
    let (mut kept, mut own) = (Vec::new(), Vec::new());
    for row in 0..table.rows.len() {
        let short = short_matches(table, row, from);
        own.clear();
        for index in table.rows[row].fields.clone() {
            let field = table.fields.list[index];
            let omitted = if short.is_empty() {
                covers(from, table.fields.get(field.name)).then_some(0)
            } else {
                short.binary_search(&index).is_ok().then_some(usize::from(field.prefix_length))
            };
            own.extend((copies || omitted.is_none()).then_some((field, false)));
            own.extend(
                omitted.map(|length| {
                    (renamed(&mut table.fields, field, new_stem, length + old_stem.len()), true)
                }),
            );
        }
        table.check_limits()?;
        let name_of = |field: &Field| table.fields.get(field.name);
        let mut taken = Vec::from_iter(
            own.iter().filter(|(_, is_new)| *is_new).map(|(field, _)| name_of(field)).chain([to]),
        );
        table.fields.work.add(8 * FIELD_COST * own.len());
        table.fields.work.sort(&mut taken)?;
        let first = kept.len();
        kept.extend(
            own.iter()
                .filter(|(field, is_new)| *is_new || taken.binary_search(&name_of(field)).is_err())
                .map(|(field, _)| *field),
        );
        table.rows[row].fields = first..kept.len();
    }
    table.fields.list = kept;
    Ok(())
}

/// Returns the field with the first `replaced` bytes of its name replaced by `start`.
pub fn renamed(fields: &mut Fields, field: Field, start: &[u8], replaced: usize) -> Field {
    let name = fields.write(|text| {
        text.extend_from_slice(start);
        text.extend_from_within(field.name.start as usize + replaced..field.name.end as usize);
    });
    Field { name, prefix_length: 0, ..field }
}

/// Returns the ascending indexes of the row's fields that `pattern` covers without their envelope's prefix, unless it
/// covers a whole name. Of two fields with one short name only the first counts, as in `Table::find`.
fn short_matches(table: &Table, row: usize, pattern: &[u8]) -> Vec<usize> {
    let list = &table.fields.list;
    let indexes = table.rows[row].fields.clone().rev();
    let found = Vec::from_iter(indexes.filter(|&index| is_short_for(table, &list[index], pattern)));
    if found.is_empty() || table.entries(row).any(|(name, _)| covers(pattern, name)) {
        return Vec::new();
    }
    let hidden = replaced(found.len(), |at| (0, table.fields.short_name(&list[found[at]])));
    (0..found.len()).rev().filter(|at| hidden.binary_search(at).is_err()).map(|at| found[at]).collect()
}

fn without_prefix(field: Field) -> Field {
    let name = Span { start: field.name.start + u32::from(field.prefix_length), ..field.name };
    Field { name, prefix_length: 0, ..field }
}

fn is_short_for(table: &Table, field: &Field, name: &[u8]) -> bool {
    table.short_name(field).is_some_and(|short| covers(name, short))
}

/// Counts the work of comparing all fields with each name.
fn count_passes(table: &Table, names: &[Vec<u8>]) -> Result<(), Error> {
    let fields: usize = table.rows.iter().map(|row| row.fields.len()).sum();
    table.fields.work.add(fields.saturating_mul(names.iter().map(|name| FIELD_COST + name.len() / 2).sum()));
    table.check_limits()
}
