//! Converts JavaScript typed arrays to mutable slices, which is the addon's only unsafe operation.
//!
//! Rust assumes that a mutable slice has no aliases, but JavaScript can pass the same buffer twice. Each call
//! therefore checks its outputs for overlap with all its other buffers before creating a mutable slice.
//!
//! The caller must ensure that no other thread writes to a `SharedArrayBuffer` during a call, as with any
//! addon.

use std::ops::Range;

use napi::bindgen_prelude::{Float64ArraySlice, Uint8ArraySlice, Uint32ArraySlice};

/// The range of memory addresses that a buffer occupies.
pub type Span = Range<usize>;

/// A typed array that a call writes to.
pub trait Output {
    type Element;

    fn span(&self) -> Span;

    /// # Safety
    ///
    /// No other slice of the same memory may be in use.
    unsafe fn slice_mut(&mut self) -> &mut [Self::Element];
}

pub fn span_of<T>(slice: &[T]) -> Span {
    let pointers = slice.as_ptr_range();
    pointers.start as usize..pointers.end as usize
}

/// Whether two buffers share a byte.
pub fn overlap(left: &Span, right: &Span) -> bool {
    left.start < right.end && right.start < left.end
}

macro_rules! output {
    ($slice:ty, $element:ty) => {
        impl Output for $slice {
            type Element = $element;

            fn span(&self) -> Span {
                span_of(self)
            }

            unsafe fn slice_mut(&mut self) -> &mut [$element] {
                // SAFETY: the caller of `slice_mut` guarantees that no other slice of this memory is in use.
                unsafe { self.as_mut() }
            }
        }
    };
}

output!(Uint8ArraySlice<'_>, u8);
output!(Uint32ArraySlice<'_>, u32);
output!(Float64ArraySlice<'_>, f64);
