//! Evaluates terms without a field, which apply to a record's whole text. A phrase or a regular expression
//! may span several pieces of a row, but none of its words does.

use super::probe::{Pivot, Probe, phrase_on_mask};
use super::select::Verdict::{self, Maybe, No, Yes};
use super::select::{are_all, combine};
use super::view::View;
use crate::columns::block::Grain;
use crate::columns::{Form, Result, letters_of};
use crate::escapes::has_backslash;
use crate::format::added_fields;
use crate::phrase::Phrase;
use crate::term::Test;
use crate::unicode::{is_separator, starts_token};

/// Maximum number of words of a phrase that are searched for. The longest words are chosen.
const WORDS_MAX: usize = 3;

/// Looks for a phrase within one piece.
struct PieceProbe<'a> {
    phrase: &'a mut Phrase,
    /// The phrase without word boundaries at its edges, used to accept a piece with escapes that may contain
    /// the phrase. If `None`, a piece with escapes never matches.
    in_escaped: Option<Phrase>,
}

impl Probe for PieceProbe<'_> {
    fn holds(&mut self, piece: &[u8], _: Form) -> Result<bool> {
        if !has_backslash(piece) {
            return Ok(self.phrase.occurs_in(piece));
        }
        let may_be_escaped = !self.phrase.text.is_ascii() && memchr::memmem::find(piece, b"\\u").is_some();
        Ok(self.in_escaped.as_mut().is_some_and(|open| may_be_escaped || open.occurs_in(piece)))
    }

    fn on_mask(&mut self, mask: &[u8], is_hex: bool, _: Form) -> Result<Verdict> {
        Ok(phrase_on_mask(self.phrase, mask, is_hex))
    }

    fn pivot(&self, _: Form, are_integers: bool) -> Option<Pivot> {
        Pivot::of_phrase(self.phrase).filter(|_| are_integers)
    }
}

impl View<'_> {
    pub fn test_words(&self, test: &mut Test, grain: Grain) -> Result<Vec<Verdict>> {
        let mut verdicts = self.uniform(No, grain);
        match test {
            Test::Phrase(phrase) => {
                // What precedes a piece is not known. So a name at its start may match, but need not.
                let skips_names = phrase.skips_names.map(|_| false);
                let guards = [phrase.guards_start, phrase.guards_end];
                verdicts = self.test_each_word(&phrase.text, guards, skips_names, grain)?;
                // The quotes around a line that is stored as a string are not part of its text, nor is a byte order mark.
                if starts_token(&phrase.text) && !phrase.text.contains(&b'"') && !are_all(&verdicts, No) {
                    let in_one_piece = self.test_pieces(PieceProbe { phrase, in_escaped: None }, grain)?;
                    combine(&mut verdicts, &in_one_piece, Verdict::max);
                }
            }
            Test::Pattern(pattern) if !pattern.literals.is_empty() => {
                for literal in &pattern.literals {
                    combine(
                        &mut verdicts,
                        &self.test_each_word(literal, [false; 2], None, grain)?,
                        Verdict::max,
                    );
                }
            }
            _ => verdicts.fill(Maybe),
        }
        let hidden =
            self.block.by_class(|template| Verdict::unless_no(self.block.traits[template].hides_words));
        combine(&mut verdicts, &self.spread(hidden, grain)?, Verdict::max);
        Ok(verdicts)
    }

    /// Tests the longest words of `text` separately. Returns `No` where one is absent, and otherwise `Maybe`.
    /// `guards` says whether the start and the end of `text` must be token boundaries.
    fn test_each_word(
        &self,
        text: &[u8],
        guards: [bool; 2],
        skips_names: Option<bool>,
        grain: Grain,
    ) -> Result<Vec<Verdict>> {
        let mut words = Vec::from_iter(text.split(|&byte| is_separator(byte)).enumerate());
        let last = words.len() - 1;
        words.retain(|(_, word)| !word.is_empty());
        words.sort_by_key(|(_, word)| std::cmp::Reverse(word.len()));
        let mut verdicts = self.uniform(Maybe, grain);
        for (index, word) in words.into_iter().take(WORDS_MAX) {
            let phrase =
                &mut Phrase::of_folded(word.to_vec(), index == 0 && !guards[0], index == last && !guards[1]);
            phrase.skips_names = skips_names;
            let in_escaped = Some(Phrase::of_folded(word.to_vec(), true, true));
            let has_word = self.test_pieces(PieceProbe { phrase, in_escaped }, grain)?;
            combine(&mut verdicts, &has_word, Verdict::min);
            if are_all(&verdicts, No) {
                break;
            }
        }
        Ok(verdicts)
    }

    fn test_pieces(&self, mut probe: PieceProbe, grain: Grain) -> Result<Vec<Verdict>> {
        let (block, letters) = (self.block, letters_of(&probe.phrase.text));
        let layouts = block.layouts()?;
        let mut holds = |literal: &[u8]| matches!(probe.holds(literal, Form::default()), Ok(true));
        let mut by_step = Vec::from_iter(layouts.literals.iter().map(&mut holds));
        // Whether the word before a last `=` is a name depends on how its value starts.
        for (step, (literal, own)) in layouts.literals.iter().zip(&mut by_step).enumerate() {
            if *own
                && !holds(&[literal, b" "].concat())
                && let Some(column) = layouts.column_of(step as u32)
                && let Some(stored) = block.column(column)?.stored
            {
                *own =
                    block.values(&stored)?.texts.iter().any(|text| matches!(text, [] | [b'=' | b'\\', ..]));
            }
        }
        let is_in_literals = by_step.contains(&true);
        let by_class = block.by_class(|template| {
            let steps = layouts.steps_of(template);
            if !(is_in_literals && steps.iter().any(|&step| by_step[step as usize])) {
                return No;
            }
            // The literals of a line with added fields include its envelope, which is not searched.
            if layouts.literals.get(steps[0] as usize).starts_with(added_fields::START) { Maybe } else { Yes }
        });
        let columns = self.pieces()?.iter().filter(|column| letters & !column.letters == 0);
        self.test_columns(by_class, columns, &mut probe, grain)
    }
}
