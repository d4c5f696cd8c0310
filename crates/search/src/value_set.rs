//! The values that a field may have: the result of a subquery, or a whole array as a row shows it.

use crate::fields::Kind;
use crate::table::cell::Value;
use crate::table::output::{write_container, write_value};
use crate::texts::Dictionary;

#[derive(Default)]
pub struct ValueSet {
    texts: Dictionary,
    spelling: Vec<u8>,
}

impl ValueSet {
    pub fn of(texts: &[&str]) -> Self {
        let mut set = Self::default();
        for text in texts.iter().map(|text| text.as_bytes()) {
            set.texts.index_of(text);
            if matches!(text.first(), Some(b'[' | b'{')) {
                set.spell(Value { text, kind: Kind::Json });
                set.texts.index_of(&set.spelling);
            }
        }
        set
    }

    pub fn bytes(&self) -> usize {
        self.texts.texts.bytes.len() + 16 * self.texts.texts.len()
    }

    pub fn contains(&mut self, value: Value) -> bool {
        self.spell(value);
        value.is_present() && self.texts.find(&self.spelling).is_some()
    }

    /// Chooses one spelling for equal values, whatever their white space, escapes and digits.
    fn spell(&mut self, value: Value) {
        let write_leaf = |leaf: Value, out: &mut Vec<u8>| {
            let mut text = Vec::new();
            leaf.write_canonical(&mut text);
            write_value(Value { text: &text, ..leaf }, out);
        };
        self.spelling.clear();
        if value.kind != Kind::Json || write_container(value.text, &mut self.spelling, write_leaf).is_none() {
            self.spelling.clear();
            value.write_canonical(&mut self.spelling);
        }
    }
}
