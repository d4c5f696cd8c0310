//! Words and phrases: literal text in any case that neither starts nor ends inside a token.

use crate::needle::Needle;
use crate::number::Number;
use crate::unicode::{ends_token, fold_into, starts_token};

pub struct Phrase {
    /// The text of the phrase, case-folded except for ASCII letters, whose case the needle ignores.
    pub text: Vec<u8>,
    /// The numeric value of the phrase, if it is a number without wildcards.
    pub number: Option<Number<Vec<u8>>>,
    /// If set, a match may not start in the middle of a token. `guards_end` is the same rule for the end of a
    /// match.
    pub guards_start: bool,
    pub guards_end: bool,
    pub needle: Needle,
    is_ascii: bool,
    folded: Vec<u8>,
}

impl Phrase {
    pub fn new(source: &str, is_open_start: bool, is_open_end: bool) -> Self {
        let mut text = Vec::new();
        fold_into(source.as_bytes(), &mut text);
        Self::of_folded(text, is_open_start, is_open_end)
    }

    pub fn of_folded(text: Vec<u8>, is_open_start: bool, is_open_end: bool) -> Self {
        Self {
            number: Number::parse(&text)
                .filter(|_| !is_open_start && !is_open_end)
                .map(|number| number.to_owned()),
            needle: Needle::new(&text),
            is_ascii: text.is_ascii(),
            guards_start: !is_open_start && starts_token(&text),
            guards_end: !is_open_end && ends_token(&text),
            folded: Vec::new(),
            text,
        }
    }

    pub fn occurs_in<'a>(&'a mut self, mut text: &'a [u8]) -> bool {
        if !self.is_ascii {
            if text.is_ascii() {
                return false;
            }
            fold_into(text, &mut self.folded);
            text = &self.folded;
        }
        self.needle.any(text, &mut |start, end| {
            !(self.guards_start && ends_token(&text[..start])
                || self.guards_end && starts_token(&text[end..]))
        })
    }
}
