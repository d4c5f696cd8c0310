//! Tells which records of a batch contain a needle. One search runs on through all records that lack it,
//! rather than starting again in each.

use std::ops::Range;

use crate::needle::Needle;

pub struct Occurrences {
    pub needle: Needle,
    /// The occurrence that was found last. Before the first search of a batch, it precedes every record.
    next: Range<usize>,
}

impl Occurrences {
    pub fn new(needle: Needle) -> Self {
        Self { needle, next: 0..0 }
    }

    pub fn start_batch(&mut self) {
        self.next = 0..0;
    }

    /// Whether the needle occurs within `range` of the batch. Successive calls must pass ascending ranges.
    #[inline(always)]
    pub fn any_within(&mut self, batch: &[u8], range: &Range<usize>) -> bool {
        if self.next.start < range.start {
            self.advance(batch, range.start);
        }
        self.next.end <= range.end
    }

    fn advance(&mut self, batch: &[u8], from: usize) {
        self.next = usize::MAX..usize::MAX;
        self.needle.any(&batch[from..], &mut |start, end| {
            self.next = from + start..from + end;
            true
        });
    }
}
