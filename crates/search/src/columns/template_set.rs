//! The templates that have a column, as a bitmap that may omit its leading and trailing zero bytes.

use serde::{Deserialize, Serialize};

use super::stream::Bytes;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct TemplateSet<'a> {
    skipped_bytes: u16,
    #[serde(borrow, with = "serde_bytes")]
    bits: Bytes<'a>,
}

impl TemplateSet<'_> {
    /// Adds a template to the set. Templates must be added in ascending order.
    pub fn add(&mut self, template: usize) {
        if self.bits.is_empty() {
            self.skipped_bytes = (template / 8) as u16;
        }
        let (byte, bits) = (template / 8 - usize::from(self.skipped_bytes), self.bits.to_mut());
        bits.resize(byte + 1, 0);
        bits[byte] |= 1 << (template % 8);
    }

    pub fn remove(&mut self, others: &Self) {
        for (bits, byte) in self.bits.to_mut().iter_mut().zip(usize::from(self.skipped_bytes)..) {
            *bits &= !others.byte(byte);
        }
    }

    #[inline(always)]
    fn byte(&self, index: usize) -> u8 {
        self.bits.get(index.wrapping_sub(self.skipped_bytes.into())).copied().unwrap_or(0)
    }

    #[inline(always)]
    pub fn contains(&self, template: usize) -> bool {
        self.byte(template / 8) >> (template % 8) & 1 == 1
    }

    #[inline(always)]
    pub fn for_each(&self, mut visit: impl FnMut(usize)) {
        for (mut bits, byte) in self.bits.iter().copied().zip(usize::from(self.skipped_bytes)..) {
            while bits != 0 {
                visit(8 * byte + bits.trailing_zeros() as usize);
                bits &= bits - 1;
            }
        }
    }
}
