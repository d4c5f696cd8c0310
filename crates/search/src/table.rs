//! A batch of rows. Filters narrow a selection of them, and pipes read them a column at a time.

pub mod cell;
pub mod load;
pub mod output;
pub mod units;

use std::ops::Range;

use crate::Error;
use crate::fields::{Field, Fields, Kind, is_within};
use crate::json::{Cursor, Leaf, visit_below};
use crate::texts::is_same;
use crate::time::EventTime;
use crate::time_source::TimeSource;
use crate::work::FIELD_COST;
use cell::{Cell, Value};
use units::Units;

/// Memory limit for the text and fields of a table. Pipes can multiply both, for example by adding a long
/// prefix to every name.
const BYTES_MAX: usize = 256 << 20;

/// Ascending indexes of rows.
pub type Selection = Vec<usize>;

#[derive(Default)]
pub struct Row {
    pub fields: Range<usize>,
    /// The record's index in its batch, its time and its counter. A row that an aggregate made has zeros.
    pub position: usize,
    pub time: EventTime,
    pub counter: u64,
    pub time_source: TimeSource,
    /// The byte range of the record's value in the frames. Set only while the row still has all its fields.
    pub stored: Option<Range<usize>>,
    /// The number of additional records that the row represents: 0 for a single record.
    pub repeats: u32,
}

impl Row {
    pub fn weight(&self) -> u64 {
        u64::from(self.repeats) + 1
    }
}

#[derive(Default)]
pub struct Table<'a> {
    pub frames: &'a [u8],
    pub fields: Fields,
    pub rows: Vec<Row>,
    /// The partition's own format gives fields that built-in detection does not find.
    pub adds_fields: bool,
    pub units: Units,
}

impl Table<'_> {
    /// Removes all rows, fields and units, so that the table can be reused. The work counter is not reset.
    pub fn clear(&mut self) {
        self.rows.clear();
        self.fields.clear();
        self.units = Units::default();
    }

    pub fn all(&self) -> Selection {
        (0..self.rows.len()).collect()
    }

    pub fn keep(&mut self, selection: &[usize]) {
        self.rows = selection.iter().map(|&index| std::mem::take(&mut self.rows[index])).collect();
    }

    pub fn push_row<'n, 'c>(&mut self, cells: impl Iterator<Item = (&'n [u8], &'c Cell)>) {
        let first = self.fields.list.len();
        for (name, cell) in cells {
            let (name, value) = (self.fields.store(name), self.fields.store(&cell.text));
            self.fields.push(name, value, cell.kind);
        }
        self.rows.push(Row { fields: first..self.fields.list.len(), ..Row::default() });
    }

    /// Moves a row's fields to the end of the list, where pipes can add and remove some. Returns where they
    /// start.
    pub fn open_row(&mut self, row: usize) -> usize {
        let first = self.fields.list.len();
        self.fields.list.extend_from_within(self.rows[row].fields.clone());
        first
    }

    /// Gives the row the fields from `first` to the end of the list.
    pub fn close_row(&mut self, row: usize, first: usize) -> Result<(), Error> {
        self.rows[row].fields = first..self.fields.list.len();
        self.fields.work.add(4 * FIELD_COST * self.rows[row].fields.len());
        self.check_limits()
    }

    pub fn check_limits(&self) -> Result<(), Error> {
        let problem = "the pipes make too many or too long fields; put | fields before them, or unpack fewer";
        let bytes = self.fields.text.len() + size_of_val(&self.fields.list[..]);
        if bytes > BYTES_MAX { Err(Error::TooLarge(problem)) } else { self.fields.work.check() }
    }

    /// Returns the fields of a row, and charges the work budget for one pass over them.
    pub fn fields_of(&self, row: usize) -> &[Field] {
        self.fields.work.add(FIELD_COST * self.rows[row].fields.len());
        &self.fields.list[self.rows[row].fields.clone()]
    }

    pub fn entries(&self, row: usize) -> impl Iterator<Item = (&[u8], Value<'_>)> {
        self.fields_of(row).iter().map(|field| (self.fields.get(field.name), self.value_of(field)))
    }

    pub fn value_of(&self, field: &Field) -> Value<'_> {
        Value { text: self.fields.get(field.value), kind: field.kind }
    }

    pub fn short_name(&self, field: &Field) -> Option<&[u8]> {
        (field.prefix_length > 0).then(|| self.fields.short_name(field))
    }

    /// Returns the row's last field called `name`, since the last duplicate wins in JSON. Falls back to the
    /// first field that has this name after its envelope prefix.
    #[inline]
    pub fn find(&self, row: usize, name: &[u8]) -> Option<&Field> {
        let fields = self.fields_of(row);
        let direct = fields.iter().rfind(|field| is_same(self.fields.get(field.name), name));
        let found = direct.or_else(|| fields.iter().find(|field| self.short_name(field) == Some(name)));
        found.inspect(|field| self.fields.work.add(field.value.range().len()))
    }

    /// Returns the value of the field `name` for each row. A missing or null field gives an empty value.
    pub fn column(&self, name: &[u8]) -> Vec<Value<'_>> {
        let value_in = |row| self.find(row, name).map(|field| self.value_of(field)).filter(Value::is_present);
        (0..self.rows.len()).map(|row| value_in(row).unwrap_or_default()).collect()
    }

    /// Visits the values at a dotted path, below it and in arrays, until the visitor returns `None`.
    pub fn visit_leaves(
        &self,
        row: usize,
        path: &[u8],
        visit: &mut dyn FnMut(Leaf) -> Option<()>,
    ) -> Option<()> {
        let mut is_found = false;
        for field in self.fields_of(row) {
            is_found |= self.visit_field(field, self.fields.get(field.name), path, visit)?;
        }
        for field in self.fields_of(row).iter().filter(|_| !is_found) {
            if let Some(name) = self.short_name(field) {
                self.visit_field(field, name, path, visit)?;
            }
        }
        Some(())
    }

    /// Visits the leaves of `field` that are at or below `path`. Returns whether the field is on the path, or
    /// `None` if visiting was stopped.
    #[inline(always)]
    fn visit_field(
        &self,
        field: &Field,
        name: &[u8],
        path: &[u8],
        visit: &mut dyn FnMut(Leaf) -> Option<()>,
    ) -> Option<bool> {
        if is_within(name, path) {
            field.kind.visit_leaves(self.fields.get(field.value), visit)?;
        } else if field.kind == Kind::Json && is_within(path, name) {
            self.fields.work.add(10 * field.value.range().len());
            let mut below = |cursor: &mut Cursor| cursor.leaves(&mut |leaf| visit(leaf));
            visit_below(self.fields.get(field.value), &path[name.len() + 1..], &mut below)?;
        } else {
            return Some(false);
        }
        Some(true)
    }
}

/// Whether `pattern` selects the field `name`. A pattern that ends in `*` matches by prefix; any other
/// matches that field and the fields below it.
pub fn covers(pattern: &[u8], name: &[u8]) -> bool {
    pattern.strip_suffix(b"*").map_or(is_within(name, pattern), |prefix| name.starts_with(prefix))
}

/// The rows of `all` that are not in `some`.
pub fn without(mut all: Selection, some: &[usize]) -> Selection {
    let mut excluded = some.iter().peekable();
    all.retain(|row| excluded.next_if_eq(&row).is_none());
    all
}
