//! Chooses the byte ranges of a block that the caller must read before retrying a scan that lacked a stream.

use std::ops::Range;

use super::view::View;

/// Maximum gap between two streams that are fetched in one read.
const READ_GAP_BYTES: u32 = 8 << 10;

/// Returns the byte ranges of the pages and streams that the query's fields need, or the whole body if the
/// stream at offset `missing` is not among them.
pub fn wanted_extents(view: &View, names: &[Vec<u8>], missing: u32) -> Vec<Range<u32>> {
    let (head, times) = (&view.block.head, view.times.stored);
    let page_extent = |page: usize| head.directory.pages[page].extent();
    let mut extents = vec![head.classes.extent(), times.ms.extent(), times.nanos.extent()];
    for name in names {
        extents.extend(head.directory.pages_at(name).into_iter().map(page_extent));
        match view.columns_at(name) {
            Ok(found) => {
                for stored in found.into_iter().filter_map(|(column, _)| column.stored) {
                    extents
                        .extend([stored.stream.extent(), page_extent(head.directory.page_of(stored.index))]);
                }
            }
            // The values of a field may be those of a column on another page.
            Err(_) => extents.extend(
                head.directory.pages.iter().map(|page| page.extent().filter(|own| own.contains(&missing))),
            ),
        }
    }
    let mut extents = Vec::from_iter(extents.into_iter().flatten());
    if !extents.iter().any(|extent| extent.contains(&missing)) {
        extents.push(0..u32::MAX);
    }
    extents.sort_by_key(|extent| extent.start);
    extents.dedup_by(|next, last| {
        let is_close = next.start <= last.end.saturating_add(READ_GAP_BYTES);
        last.end = if is_close { last.end.max(next.end) } else { last.end };
        is_close
    });
    extents
}
