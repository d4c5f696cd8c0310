//! A block that is being read. Each part is decoded when it is first needed, and its indexes are checked then.

use std::cell::OnceCell;

use super::directory::Page;
use super::ints::Ints;
use super::layouts::{Layouts, StoredLayouts};
use super::stream::{Body, Stream, parse};
use super::template_set::TemplateSet;
use super::values::{StoredValues, Values, gather};
use super::{
    COLUMNS_MAX, Entry, FRAME_BYTES_MAX, Fault, Form, Head, ROWS_MAX, Result, Storage, TEMPLATES_MAX, Traits,
    ensure,
};
use crate::frame::HEADER_WORDS;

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

/// The granularity of a list: one item for each class of rows, or one for each row.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Grain {
    Class,
    Row,
}

pub struct Block<'a> {
    pub head: Head<'a>,
    pub body: Body<'a>,
    /// The traits of each template.
    pub traits: Vec<Traits>,
    pub class_templates: Vec<u32>,
    pub class_sizes: Vec<u32>,
    /// The number of classes and of rows of each template.
    template_sizes: Vec<[u32; 2]>,
    classes: Lazy<Vec<u32>>,
    pages: Vec<Lazy<Page>>,
    values: Vec<Lazy<Box<Values>>>,
    layouts: Lazy<Layouts>,
    headers: Lazy<Vec<Vec<u64>>>,
}

pub struct Column<'a> {
    pub index: usize,
    pub name: &'a [u8],
    pub form: Form,
    pub letters: u32,
    pub templates: TemplateSet<'a>,
    /// The column's stored values, which may belong to another column. `None` if the column is hidden, that
    /// is, its values are not stored.
    pub stored: Option<Stored<'a>>,
}

/// A column that has values of its own.
pub struct Stored<'a> {
    pub index: usize,
    pub grain: Grain,
    pub templates: TemplateSet<'a>,
    pub stream: Stream<'a>,
    pub range: Option<[f64; 2]>,
}

impl Column<'_> {
    /// Whether the column stores its own values, and those values are pieces cut from the records' bytes.
    pub fn has_pieces(&self) -> bool {
        self.form.is_piece && self.stored.as_ref().is_some_and(|stored| stored.index == self.index)
    }
}

impl<'a> Stored<'a> {
    fn of(index: usize, Entry { templates, storage, .. }: Entry<'a>) -> Option<Self> {
        let (grain, stream, range) = match storage {
            Storage::PerClass(stream) => (Grain::Class, stream, None),
            Storage::PerRow(stream, range) => (Grain::Row, stream, range),
            Storage::Hidden | Storage::SameAs(_) => return None,
        };
        Some(Self { index, grain, templates, stream, range })
    }
}

impl<'a> Block<'a> {
    pub fn open(head: Head<'a>, body: Body<'a>) -> Result<Self> {
        let (templates, columns, classes) =
            (head.traits.len(), head.directory.column_count(), head.class_sizes.len());
        ensure(head.marker == 0 && head.rows <= ROWS_MAX && head.frame_bytes <= FRAME_BYTES_MAX)?;
        ensure(templates <= classes && classes <= TEMPLATES_MAX)?;
        ensure(columns <= COLUMNS_MAX && head.directory.is_valid())?;
        let traits = head.traits.indexes(templates, Traits::CODES, &body)?;
        let class_templates = head.class_templates.indexes(classes, templates, &body)?;
        let class_sizes = head.class_sizes.indexes(classes, ROWS_MAX + 1, &body)?;
        ensure(!class_sizes.contains(&0) && class_sizes.iter().sum::<u32>() as usize == head.rows)?;
        let mut template_sizes = vec![[0; 2]; templates];
        for (&template, size) in class_templates.iter().zip(&class_sizes) {
            let [classes, rows] = &mut template_sizes[template as usize];
            (*classes, *rows) = (*classes + 1, *rows + size);
        }
        Ok(Self {
            traits: traits.into_iter().map(Traits::of_code).collect(),
            pages: head.directory.pages.iter().map(|_| Lazy::default()).collect(),
            values: (0..columns).map(|_| Lazy::default()).collect(),
            classes: Lazy::default(),
            layouts: Lazy::default(),
            headers: Lazy::default(),
            head,
            body,
            class_templates,
            class_sizes,
            template_sizes,
        })
    }

    pub fn template_of(&self, class: u32) -> usize {
        self.class_templates[class as usize] as usize
    }

    /// The class of each row.
    pub fn classes(&self) -> Result<&Vec<u32>> {
        let Self { head, body, .. } = self;
        self.classes.get(|| {
            parse::<Ints>(&body.read(&head.classes)?)?.indexes(head.rows, self.class_sizes.len(), body)
        })
    }

    /// Returns, for each class, the value of `property` for the class's template.
    pub fn by_class<Item: Copy>(&self, mut property: impl FnMut(usize) -> Item) -> Vec<Item> {
        self.class_templates.iter().map(|&template| property(template as usize)).collect()
    }

    /// Expands a list with one item per class to `grain`. At row grain, each row gets the item of its class.
    pub fn spread<Item: Copy>(&self, by_class: Vec<Item>, grain: Grain) -> Result<Vec<Item>> {
        Ok(if grain == Grain::Class { by_class } else { gather(&by_class, self.classes()?) })
    }

    /// A page of the directory, and the index of its first column.
    pub fn page(&self, index: usize) -> Result<(&Page, usize)> {
        let link = self.head.directory.pages.get(index).ok_or(Fault::Corrupt)?;
        Ok((self.pages[index].get(|| link.open(&self.body))?, link.columns.start))
    }

    /// Returns the name and the directory entry of a column.
    pub fn entry(&self, column: usize) -> Result<(&[u8], Entry<'_>)> {
        let (page, first) = self.page(self.head.directory.page_of(column))?;
        Ok((page.names.get(column - first), parse(page.entries.get(column - first))?))
    }

    pub fn column(&self, index: usize) -> Result<Column<'_>> {
        let (name, entry) = self.entry(index)?;
        let (form, letters, templates) = (entry.form, entry.letters, entry.templates.clone());
        ensure(usize::from(form.prefix_length) <= name.len())?;
        let stored = match entry.storage {
            Storage::SameAs(other) => Stored::of(other, self.entry(other)?.1),
            _ => Stored::of(index, entry),
        };
        Ok(Column { index, name, form, letters, templates, stored })
    }

    /// Returns, for each class, whether its template is in `templates`.
    pub fn has(&self, templates: &TemplateSet) -> Vec<bool> {
        self.by_class(|template| templates.contains(template))
    }

    pub fn value_count(&self, Stored { templates, grain, .. }: &Stored) -> usize {
        let mut count = 0;
        templates
            .for_each(|own| count += self.template_sizes.get(own).map_or(0, |sizes| sizes[*grain as usize]));
        count as usize
    }

    pub fn values(&self, column: &Stored) -> Result<&Values> {
        let decode = || {
            parse::<StoredValues>(&self.body.read(&column.stream)?)?
                .decode(self.value_count(column), &self.body)
        };
        Ok(self.values[column.index].get(|| decode().map(Box::new))?)
    }

    /// Returns a code for each class or row, at the column's own grain: 0 if it lacks the column, otherwise
    /// the index of its value's entry plus one.
    pub fn codes(&self, column: &Stored) -> Result<Vec<u32>> {
        let (values, has, mut count) = (self.values(column)?, self.has(&column.templates), 0);
        // The classes of the rows are not needed for a column that all have.
        if !has.contains(&false) {
            return Ok(match &values.references {
                Some(references) => references.iter().map(|entry| entry + 1).collect(),
                None => (1..values.entries() as u32 + 1).collect(),
            });
        }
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

    pub fn layouts(&self) -> Result<&Layouts> {
        let Self { head, body, traits, values, .. } = self;
        self.layouts.get(|| {
            parse::<StoredLayouts>(&body.read(&head.layouts)?)?.decode(traits.len(), values.len(), body)
        })
    }

    /// Returns the frame header of one row, and decodes no other.
    pub fn header_of(&self, row: usize) -> Result<[u64; HEADER_WORDS]> {
        let (stream, mut header) = (self.body.read(&self.head.headers)?, [0; HEADER_WORDS]);
        for (word, words) in header.iter_mut().zip(parse::<[Ints; HEADER_WORDS]>(&stream)?) {
            *word = words.get(row, &self.body)?;
        }
        Ok(header)
    }

    /// Returns the frame headers as one list per header word, each with a value for every row.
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
