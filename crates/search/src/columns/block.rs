//! A block that is being read. Each part is decoded when it is first needed, and its indexes are checked then.

use std::cell::OnceCell;

use super::ints::Ints;
use super::stream::{Body, Stream, parse};
use super::values::{StoredValues, Values, gather};
use super::{
    COLUMNS_MAX, FRAME_BYTES_MAX, Fault, Head, Layout, ROWS_MAX, Result, Storage, TEMPLATES_MAX, Template,
    ensure,
};
use crate::frame::HEADER_WORDS;

/// A layout in memory is at most this many times as large as in its stream.
const LAYOUT_GROWTH: usize = 24;

pub struct Lazy<Value>(OnceCell<Value>);

impl<Value> Default for Lazy<Value> {
    fn default() -> Self {
        Self(OnceCell::new())
    }
}

impl<Value> Lazy<Value> {
    pub fn get(&self, decode: impl FnOnce() -> Result<Value>) -> Result<&Value> {
        match self.0.get() {
            Some(value) => Ok(value),
            None => decode().map(|value| self.0.get_or_init(|| value)),
        }
    }
}

/// Whether a list has an item for each class, or for each row.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Grain {
    Class,
    Row,
}

pub struct Block<'a> {
    pub head: Head<'a>,
    pub body: Body<'a>,
    pub class_templates: Vec<u32>,
    pub class_sizes: Vec<u32>,
    classes: Lazy<Vec<u32>>,
    values: Vec<Lazy<Box<Values>>>,
    layouts: Lazy<Vec<Layout>>,
    headers: Lazy<Vec<Vec<u64>>>,
}

/// A column that has values of its own.
#[derive(Clone, Copy)]
pub struct Stored<'a> {
    pub index: usize,
    pub grain: Grain,
    pub stream: &'a Stream<'a>,
    pub range: Option<[f64; 2]>,
}

impl<'a> Block<'a> {
    pub fn open(head: &'a [u8], body: Body<'a>) -> Result<Self> {
        body.charge(head.len())?;
        let head: Head = parse(head)?;
        let (templates, columns, classes) =
            (head.templates.len(), head.columns.len(), head.class_sizes.len());
        ensure(head.rows <= ROWS_MAX && head.frame_bytes <= FRAME_BYTES_MAX && columns <= COLUMNS_MAX)?;
        ensure(templates <= classes && classes <= TEMPLATES_MAX)?;
        ensure(
            head.templates.iter().all(|own| {
                own.columns.len() <= columns && own.columns.iter().all(|&column| column < columns)
            }),
        )?;
        ensure(
            head.columns.iter().all(|column| usize::from(column.form.prefix_length) <= column.name.len()),
        )?;
        let class_templates = head.class_templates.indexes(classes, templates, &body)?;
        let class_sizes = head.class_sizes.indexes(classes, ROWS_MAX + 1, &body)?;
        ensure(!class_sizes.contains(&0) && class_sizes.iter().sum::<u32>() as usize == head.rows)?;
        let values = std::iter::repeat_with(Lazy::default).take(columns).collect();
        let (classes, layouts, headers) = Default::default();
        Ok(Self { head, body, class_templates, class_sizes, classes, values, layouts, headers })
    }

    pub fn template_of(&self, class: u32) -> &Template {
        &self.head.templates[self.class_templates[class as usize] as usize]
    }

    /// The class of each row.
    pub fn classes(&self) -> Result<&Vec<u32>> {
        let Self { head, body, .. } = self;
        self.classes.get(|| {
            parse::<Ints>(&body.read(&head.classes)?)?.indexes(head.rows, self.class_sizes.len(), body)
        })
    }

    /// A property of templates, for each class.
    pub fn by_class<Item: Copy>(&self, property: impl FnMut(&Template) -> Item) -> Vec<Item> {
        gather(&Vec::from_iter(self.head.templates.iter().map(property)), &self.class_templates)
    }

    /// Turns a list by class into one of this grain.
    pub fn spread<Item: Copy>(&self, by_class: Vec<Item>, grain: Grain) -> Result<Vec<Item>> {
        Ok(if grain == Grain::Class { by_class } else { gather(&by_class, self.classes()?) })
    }

    /// Where the values of a column are. `None` if it is hidden.
    pub fn stored(&self, column: usize) -> Option<Stored<'_>> {
        let index =
            if let Storage::SameAs(other) = self.head.columns.get(column)?.storage { other } else { column };
        match self.head.columns.get(index)?.storage {
            Storage::PerClass(ref stream) => Some(Stored { index, grain: Grain::Class, stream, range: None }),
            Storage::PerRow(ref stream, range) => Some(Stored { index, grain: Grain::Row, stream, range }),
            Storage::Hidden | Storage::SameAs(_) => None,
        }
    }

    /// Whether each class has the column.
    pub fn has(&self, column: usize) -> Vec<bool> {
        self.by_class(|template| template.columns.contains(&column))
    }

    pub fn value_count(&self, Stored { index, grain, .. }: Stored) -> usize {
        let sizes = self.class_sizes.iter().zip(self.has(index)).filter(|(_, has)| *has);
        sizes.map(|(&size, _)| if grain == Grain::Row { size as usize } else { 1 }).sum()
    }

    pub fn values(&self, column: Stored) -> Result<&Values> {
        let decode = || {
            parse::<StoredValues>(&self.body.read(column.stream)?)?
                .decode(self.value_count(column), &self.body)
        };
        Ok(self.values[column.index].get(|| decode().map(Box::new))?)
    }

    /// For each class or row, at the column's own grain: 0 if it lacks the column, else its entry plus one.
    pub fn codes(&self, column: Stored) -> Result<Vec<u32>> {
        let (values, has, mut count) = (self.values(column)?, self.has(column.index), 0);
        let mut next = |has: bool| {
            count += u32::from(has);
            count * u32::from(has)
        };
        let places: Vec<_> = match column.grain {
            Grain::Class => has.into_iter().map(next).collect(),
            Grain::Row => self.classes()?.iter().map(|&class| next(has[class as usize])).collect(),
        };
        ensure(count as usize == values.references.as_ref().map_or(values.entries(), Vec::len))?;
        let Some(references) = &values.references else { return Ok(places) };
        let mut codes = vec![0];
        codes.extend(references.iter().map(|entry| entry + 1));
        Ok(gather(&codes, &places))
    }

    pub fn layouts(&self) -> Result<&Vec<Layout>> {
        self.layouts.get(|| {
            let bytes = self.body.read(&self.head.layouts)?;
            self.body.charge(bytes.len().saturating_mul(LAYOUT_GROWTH))?;
            let layouts: Vec<Layout> = parse(&bytes)?;
            let is_valid = |Layout { literals, pieces }: &Layout| {
                literals.is_valid() && literals.len() == pieces.len() + 1
            };
            (layouts.len() == self.head.templates.len() && layouts.iter().all(is_valid))
                .then_some(layouts)
                .ok_or(Fault::Corrupt)
        })
    }

    /// Each word of the frames' headers, for each row.
    pub fn headers(&self) -> Result<&Vec<Vec<u64>>> {
        let Self { head, body, .. } = self;
        self.headers.get(|| {
            parse::<[Ints; HEADER_WORDS]>(&body.read(&head.headers)?)?
                .iter()
                .map(|words| words.decode(head.rows, body))
                .collect()
        })
    }
}
