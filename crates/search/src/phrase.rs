//! Words and phrases: literal text, by default in any case, that neither starts nor ends inside a token.

use memchr::memmem::find;

use crate::field_name::is_name;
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
    /// The only spelling that matches, if case matters.
    pub spelling: Option<Vec<u8>>,
    /// If set, a match in the name of a field does not count. The value says whether a field may begin where
    /// the text does.
    pub skips_names: Option<bool>,
    /// Whether `skips_names` applies only to a text that starts like a JSON object.
    pub skips_only_in_objects: bool,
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
            spelling: None,
            skips_names: None,
            skips_only_in_objects: false,
            folded: Vec::new(),
            text,
        }
    }

    pub fn occurs_in<'a>(&'a mut self, mut text: &'a [u8]) -> bool {
        let original = text;
        if !self.is_ascii {
            if text.is_ascii() || self.spelling.as_ref().is_some_and(|own| find(text, own).is_none()) {
                return false;
            }
            fold_into(text, &mut self.folded);
            text = &self.folded;
        }
        // If folding has moved the characters, it is enough that the spelling occurs.
        let spelling = self.spelling.as_ref().filter(|_| text.len() == original.len());
        let skips_names =
            self.skips_names.filter(|_| !self.skips_only_in_objects || text.starts_with(b"{\""));
        self.needle.any(text, &mut |start, end| {
            !(self.guards_start && ends_token(&text[..start])
                || self.guards_end && starts_token(&text[end..])
                || spelling.is_some_and(|own| original[start..end] != own[..])
                || skips_names.is_some_and(|at_start| is_name(text, start, end).unwrap_or(at_start)))
        })
    }
}
