//! The directory, which finds a block's columns by name. The columns are sorted and divided into pages, and a
//! query opens only the pages that can contain its fields. A page is stored after the streams of its columns,
//! so that one read fetches both.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::stream::{Body, Bytes, StoredTexts, Stream, Writer, parse};
use super::{Entry, Result, ensure};
use crate::fields::Kind;
use crate::texts::Texts;

/// Target size of a directory page. A page also ends when the streams of its columns reach twice this size.
const PAGE_BYTES: usize = 4 << 10;
/// Page boundaries that give the names from `_level` to `_time` a page of their own. That page is stored in
/// the head if it is small.
const BUILT_IN_BOUNDS: [&[u8]; 2] = [b"_l", b"_u"];

#[derive(Default, Serialize, Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
pub struct Directory<'a> {
    pub pages: Vec<PageLink<'a>>,
    /// The prefixes that a query may omit from names.
    prefixes: Vec<serde_bytes::ByteBuf>,
}

#[derive(Serialize, Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
pub struct PageLink<'a> {
    /// The lower bound of this page's names, inclusive. All names on earlier pages sort below it.
    #[serde(with = "serde_bytes")]
    bound: Bytes<'a>,
    pub columns: Range<usize>,
    /// A bit set with the `depth_bit` of each column of arrays on this page. A path longer than such a
    /// column's name may continue inside its arrays.
    array_depths: u32,
    /// The offset in the block's body at which the streams of this page's columns start.
    offset: u32,
    /// The page's contents, as two `StoredTexts`: the column names and their directory entries.
    stream: Stream<'a>,
}

#[derive(Default)]
pub struct Page {
    pub names: Texts,
    /// The serialized directory entry of each column. An entry is parsed only when its column is needed.
    pub entries: Texts,
}

fn depth_bit(name: &[u8]) -> u32 {
    1 << (name.iter().filter(|&&byte| byte == b'.').count() % 32)
}

impl PageLink<'_> {
    pub fn open(&self, body: &Body) -> Result<Page> {
        let bytes = body.read(&self.stream)?;
        let [names, entries]: [StoredTexts; 2] = parse(&bytes)?;
        let page = Page { names: names.decode(body)?, entries: entries.decode(body)? };
        ensure([page.names.len(), page.entries.len()] == [self.columns.len(); 2])?;
        Ok(page)
    }

    /// Returns the byte range of the page and the streams of its columns, or `None` if the page is stored in
    /// the head.
    pub fn extent(&self) -> Option<Range<u32>> {
        Some(self.offset..self.stream.extent()?.end)
    }
}

impl Directory<'_> {
    pub fn column_count(&self) -> usize {
        self.pages.last().map_or(0, |page| page.columns.end)
    }

    pub fn is_valid(&self) -> bool {
        let end_of = |start, page: &PageLink| {
            (page.columns.start == start && start <= page.columns.end).then_some(page.columns.end)
        };
        self.pages.iter().try_fold(0, end_of).is_some()
    }

    /// Returns the short forms of `name`: one for each omittable prefix that it starts with, with that prefix
    /// removed.
    pub fn short_names<'b>(&self, name: &'b [u8]) -> impl Iterator<Item = &'b [u8]> {
        self.prefixes.iter().filter_map(|prefix| name.strip_prefix(&prefix[..]))
    }

    pub fn page_of(&self, column: usize) -> usize {
        self.pages.partition_point(|page| page.columns.end <= column)
    }

    /// The pages that can have columns at a dotted path, below it, or with arrays that contain it.
    pub fn pages_at(&self, path: &[u8]) -> Vec<usize> {
        if self.pages.len() < 2 {
            return Vec::from_iter(0..self.pages.len());
        }
        let page_with = |name: &[u8]| self.pages[1..].partition_point(|page| &page.bound[..] <= name);
        let mut found = Vec::new();
        for prefix in self.prefixes.iter().map(|prefix| &prefix[..]).chain([&[][..]]) {
            // A slash is the next byte after a dot.
            let beyond = [prefix, path, b"/"].concat();
            let name = &beyond[..beyond.len() - 1];
            found.extend(page_with(name)..=page_with(&beyond));
            for parent in memchr::memchr_iter(b'.', name).map(|dot| &name[..dot]) {
                let page = page_with(parent);
                found.extend((self.pages[page].array_depths & depth_bit(parent) != 0).then_some(page));
            }
        }
        found.sort_unstable();
        found.dedup();
        found
    }
}

#[derive(Default)]
pub struct DirectoryWriter {
    /// Whether all columns go in a single page that is stored in the head. If so, their names need not be
    /// sorted.
    is_inline: bool,
    directory: Directory<'static>,
    page: Page,
    bound: Vec<u8>,
    array_depths: u32,
    offset: u32,
}

impl DirectoryWriter {
    pub fn new(is_inline: bool, writer: &Writer) -> Self {
        Self { is_inline, offset: writer.offset(), ..Self::default() }
    }

    /// Adds a column to the directory. `write` writes the column's stream and returns its entry. A column
    /// with a large `value_bytes` starts a new page, so that it is not read along with the preceding columns.
    pub fn add<'a>(
        &mut self,
        name: &[u8],
        value_bytes: usize,
        writer: &mut Writer,
        write: impl FnOnce(&mut Writer) -> Entry<'a>,
    ) {
        self.pass_built_in_bounds(name, writer);
        let Page { names, entries } = &self.page;
        let is_full = names.bytes.len() + entries.bytes.len() >= PAGE_BYTES
            || (writer.offset() - self.offset) as usize >= 2 * PAGE_BYTES
            || value_bytes >= 4 * PAGE_BYTES;
        if !self.is_inline && is_full && names.len() > 0 && names.get(names.len() - 1) != name {
            self.end_page(name, writer);
        }
        let (entry, Page { names, entries }) = (write(writer), &mut self.page);
        names.push(name);
        postcard::to_extend(&entry, &mut entries.bytes).unwrap_or_default();
        entries.end_text();
        self.array_depths |= if entry.form.kind == Kind::Json { depth_bit(name) } else { 0 };
        let prefix = name.get(..entry.form.prefix_length.into()).unwrap_or_default();
        if !prefix.is_empty() && !self.directory.prefixes.iter().any(|known| known == prefix) {
            self.directory.prefixes.push(prefix.to_vec().into());
        }
    }

    pub fn finish(mut self, writer: &mut Writer) -> Directory<'static> {
        self.end_page(b"", writer);
        self.directory
    }

    fn pass_built_in_bounds(&mut self, name: &[u8], writer: &mut Writer) {
        for bound in BUILT_IN_BOUNDS {
            if !self.is_inline && &self.bound[..] < bound && bound <= name {
                self.end_page(bound, writer);
            }
        }
    }

    fn end_page(&mut self, next_bound: &[u8], writer: &mut Writer) {
        let (Page { names, entries }, first) =
            (std::mem::take(&mut self.page), self.directory.column_count());
        let inline_max = match &self.bound[..] {
            _ if self.is_inline => usize::MAX,
            bound if bound == BUILT_IN_BOUNDS[0] => PAGE_BYTES,
            _ => PAGE_BYTES / 32,
        };
        let stream = writer.write_or_inline(&[&names, &entries].map(StoredTexts::of), inline_max);
        self.directory.pages.push(PageLink {
            bound: std::mem::replace(&mut self.bound, next_bound.to_vec()).into(),
            columns: first..first + names.len(),
            array_depths: std::mem::take(&mut self.array_depths),
            offset: std::mem::replace(&mut self.offset, writer.offset()),
            stream,
        });
    }
}
