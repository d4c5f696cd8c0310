//! The error type of this crate.
//!
//! Input comes from peers and from disk, so no function in this crate panics on invalid input. Each one
//! checks all lengths and indexes before it writes.

use std::fmt;

/// The reason a call was rejected. A call that returns an error leaves its buffers unchanged.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KernelError {
    /// A buffer does not have the length that the call requires.
    Length { buffer: &'static str, expected: usize, actual: usize },
    /// A packed buffer is not a whole number of units.
    Partial { buffer: &'static str, unit: usize, actual: usize },
    /// In a list of end offsets, the offset at `position` is less than the previous one.
    EndDescends { list: &'static str, position: usize },
    /// The last offset in a list of end offsets differs from the total size of the data it divides.
    NotCovered { list: &'static str, covered: usize, whole: &'static str, expected: usize },
    /// A tag is assigned to a row that does not exist.
    RowOutOfRange { tag: usize, row: usize, rows: usize },
    /// A sign that is neither 1 nor -1.
    UnknownSign { sign: i32 },
    /// Removing this tag would take the count of its row below zero.
    CountBelowZero { tag: usize, row: usize },
    /// The indexes of a list of rows do not ascend strictly at this position.
    IndexNotAscending { list: &'static str, position: usize },
    /// An index above 2^53 - 1, the largest integer that a JavaScript number holds exactly.
    IndexTooLarge { list: &'static str, position: usize },
    /// A tree deeper than [`crate::MERKLE_DEPTH_MAX`].
    DepthTooLarge { depth: u32, depth_max: u32 },
    /// A leaf beyond the last one of the tree.
    LeafOutOfRange { leaf: u32, depth: u32 },
    /// The `span` argument of `fold_rows` is 0.
    SpanZero,
    /// The input row at `position` would be folded into an output row that does not exist.
    FoldOutOfRange { position: usize, rows: usize },
    /// A record counter is not an integer from 0 to 2^53 - 1.
    NotACounter { item: usize },
    /// A sketch of more than [`crate::SKETCH_SYMBOLS_MAX`] symbols.
    TooManySymbols { first: usize, symbols: usize },
    /// The `progress` argument of `peel_sketch` reports more symbols or items than the sketch has symbols.
    ProgressBeyondSymbols { peeled: usize, found: usize, symbols: usize },
    /// An entry in the `items` argument of `peel_sketch` is not a valid item from an earlier call.
    NotAnItem { item: usize },
    /// The sketch is inconsistent: an item was decoded from a symbol that it is not mapped to.
    ItemNotMapped { symbol: usize },
    /// The sketch is inconsistent: the same item was decoded twice.
    ItemTwice { counter: u64 },
    /// The sketch is inconsistent: it yields more items than it has symbols.
    MoreItemsThanSymbols { symbols: usize },
    /// An encoded message of sketch symbols is malformed.
    MalformedSymbols { reason: &'static str, at: usize },
}

impl KernelError {
    /// Returns true if the caller violated the function's contract (a `TypeError` in JavaScript). Returns
    /// false if the call was well formed but stored or received data is invalid (a `RangeError`).
    pub fn is_misuse(&self) -> bool {
        !matches!(
            self,
            Self::CountBelowZero { .. }
                | Self::ItemNotMapped { .. }
                | Self::ItemTwice { .. }
                | Self::MoreItemsThanSymbols { .. }
                | Self::MalformedSymbols { .. }
        )
    }
}

impl fmt::Display for KernelError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Length { buffer, expected, actual } => {
                write!(f, "{buffer} has length {actual}: expected {expected}")
            }
            Self::Partial { buffer, unit, actual } => {
                write!(f, "{buffer} has length {actual}: expected a multiple of {unit}")
            }
            Self::EndDescends { list, position } => {
                write!(f, "{list}[{position}] is less than the end before it")
            }
            Self::NotCovered { list, covered, whole, expected } => {
                write!(f, "the last of {list} is {covered}: expected {whole}, {expected}")
            }
            Self::RowOutOfRange { tag, row, rows } => {
                write!(f, "rowOf[{tag}] is {row}: there are {rows} rows")
            }
            Self::UnknownSign { sign } => write!(f, "sign is {sign}: expected 1 or -1"),
            Self::CountBelowZero { tag, row } => write!(
                f,
                "removing tag {tag} takes the count of row {row} below zero: \
                 more tags were removed from the row than were added"
            ),
            Self::IndexNotAscending { list, position } => write!(
                f,
                "{list}: the index at position {position} does not ascend: \
                 sort the rows by index, each index once"
            ),
            Self::IndexTooLarge { list, position } => {
                write!(f, "{list}: the index at position {position} is above 2^53 - 1")
            }
            Self::DepthTooLarge { depth, depth_max } => {
                write!(f, "depth is {depth}: the largest is {depth_max}")
            }
            Self::LeafOutOfRange { leaf, depth } => {
                write!(f, "leaf is {leaf}: a tree of depth {depth} has 2^{depth} leaves")
            }
            Self::SpanZero => write!(f, "span is 0: expected how many rows fold into one"),
            Self::FoldOutOfRange { position, rows } => {
                write!(f, "indexedRows: the row at position {position} falls into none of the {rows} rows")
            }
            Self::NotACounter { item } => {
                write!(f, "counters[{item}] is not an integer from 0 to 2^53 - 1")
            }
            Self::TooManySymbols { first, symbols } => write!(
                f,
                "{symbols} symbols from symbol {first} on: a sketch has at most {}",
                crate::SKETCH_SYMBOLS_MAX
            ),
            Self::ProgressBeyondSymbols { peeled, found, symbols } => {
                write!(f, "progress says {peeled} symbols and {found} items: there are {symbols} symbols")
            }
            Self::NotAnItem { item } => {
                write!(f, "item {item} is none that peeling wrote: pass items and progress on unchanged")
            }
            Self::ItemNotMapped { symbol } => {
                write!(f, "symbol {symbol} shows an item that does not belong to it")
            }
            Self::ItemTwice { counter } => {
                write!(f, "the symbols show the item of counter {counter} twice")
            }
            Self::MoreItemsThanSymbols { symbols } => {
                write!(f, "the {symbols} symbols show more items than there are symbols")
            }
            Self::MalformedSymbols { reason, at } => {
                write!(f, "the message of symbols {reason} (at byte {at})")
            }
        }
    }
}

impl std::error::Error for KernelError {}

/// Fails unless `buffer` has exactly `expected` elements.
pub(crate) fn check_length(buffer: &'static str, actual: usize, expected: usize) -> Result<(), KernelError> {
    if actual == expected { Ok(()) } else { Err(KernelError::Length { buffer, expected, actual }) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_count_below_zero_is_not_misuse() {
        assert!(!KernelError::CountBelowZero { tag: 0, row: 0 }.is_misuse());
        assert!(KernelError::UnknownSign { sign: 0 }.is_misuse());
    }

    #[test]
    fn a_message_names_the_buffer_and_both_lengths() {
        let error = check_length("tagsOut", 15, 16).unwrap_err();
        assert_eq!(error.to_string(), "tagsOut has length 15: expected 16");
    }
}
