//! Summarizes a block of records for its filter. Numbers are little-endian.
//!
//! ```text
//! u32 0 | u32 tokens | 3 × (f64 earliest, f64 latest) | u32 hash of each token | u8 for each record: 1 if it is rare
//! ```
//!
//! The times are those of `search`, then the detected ones that are absolute, and those that depend on a zone.
//!
//! A rare record contains a word that few of the others do, as an error among requests does. It is left out of
//! the tokens. The caller stores such records together, so a search for the word reads only them.

use crate::Error;
use crate::escapes::Decoded;
use crate::fields::{Fields, Kind, Span};
use crate::format::{detect, names::evident_time};
use crate::readable::{may_differ, readable};
use crate::record::Record;
use crate::table::cell::Value;
use crate::time::{EventTime, TimeSpan};
use crate::tokens::for_each_token;
use crate::zone::Zone;

/// A word is rare if it occurs at most once in this many records.
const RARE_WORD_RECORDS: usize = 32;
/// No record counts as rare if more than one in this many would.
const RARE_RECORD_RECORDS: usize = 8;

#[derive(Clone, Copy, Default)]
struct Token {
    hash: u32,
    /// Occurrences in records that are not rare; 0 in a free slot.
    count: u32,
}

/// The distinct tokens, in an open-addressing table.
struct Tokens {
    slots: Vec<Token>,
    /// The slots in use, each with whether its token is a word: letters only, and not an id in hexadecimal.
    used: Vec<(u32, bool)>,
    /// Unknown to writers, who could otherwise choose tokens that collide.
    multiplier: u32,
}

impl Tokens {
    /// A token takes three bytes and a separator, so the table is at most half full.
    fn new(bytes: usize, seed: u32) -> Self {
        let slots = vec![Token::default(); (bytes / 2 + 2).next_power_of_two()];
        Self { slots, used: Vec::new(), multiplier: seed.wrapping_mul(2).wrapping_add(0x9e37_79b1) }
    }

    fn has_room_for(&self, text: &[u8]) -> bool {
        self.used.len() + text.len().div_ceil(4) <= self.slots.len() / 4 * 3
    }

    /// Counts an occurrence, and returns the token's slot.
    #[inline(always)]
    fn count(&mut self, hash: u32, text: &[u8]) -> u32 {
        let mask = self.slots.len() - 1;
        let mut slot = (hash.wrapping_mul(self.multiplier) >> (mask as u32).leading_zeros()) as usize;
        while self.slots[slot].hash != hash && self.slots[slot].count != 0 {
            slot = (slot + 1) & mask;
        }
        let token = &mut self.slots[slot];
        if token.count == 0 {
            token.hash = hash;
            let is_word = text.iter().all(u8::is_ascii_alphabetic) && !text.iter().all(u8::is_ascii_hexdigit);
            self.used.push((slot as u32, is_word));
        }
        token.count += 1;
        slot as u32
    }
}

pub fn summarize(frames: &[u8], ends: &[u32], finds_rare: bool, seed: u32) -> Result<Vec<u8>, Error> {
    summarize_into(Tokens::new(frames.len(), seed), frames, ends, finds_rare)
}

fn summarize_into(
    mut tokens: Tokens,
    frames: &[u8],
    ends: &[u32],
    finds_rare: bool,
) -> Result<Vec<u8>, Error> {
    let mut occurrences = Vec::with_capacity(frames.len() / 8);
    // For each record: its range of the occurrences.
    let mut records = Vec::with_capacity(ends.len());
    let mut record = Record::new(frames);
    let mut fields = Fields::default();
    let [mut searched, mut absolute, mut local] = <[TimeSpan; 3]>::default();
    for frame in crate::frame::frames(frames, ends) {
        let crate::frame::Frame { value, written_ms, .. } = frame?;
        record.reset(value);
        let has_escapes = may_differ(record.line());
        let mut time = if has_escapes { None } else { evident_time(record.line()) };
        let mut decoded = Vec::new();
        if time.is_none() {
            fields.text.clear();
            fields.list.clear();
            let (event, _) = detect(record.line(), &mut fields);
            time = event.time;
            if has_escapes {
                decoded = decoded_fields(&fields, event.message);
            }
        }
        let written = EventTime::from_ms(written_ms);
        searched.include(record.time().unwrap_or(written));
        match time.and_then(|time| time.local_bounds(written_ms)) {
            Some(bounds) => bounds.into_iter().for_each(|time| local.include(time)),
            None => absolute.include(time.map_or(written, |time| time.resolve(Zone(&[]), written_ms))),
        }

        let first = occurrences.len();
        let readable = if has_escapes { record.readable_texts() } else { Vec::new() };
        for text in readable.iter().map(Vec::as_slice).chain([&decoded[..], record.text()]) {
            if !tokens.has_room_for(text) {
                return summarize_into(
                    Tokens::new(4 * tokens.slots.len(), tokens.multiplier),
                    frames,
                    ends,
                    finds_rare,
                );
            }
            for_each_token(text, |from, to, hash| occurrences.push(tokens.count(hash, &text[from..to])));
        }
        if has_escapes {
            // Several forms of one text must not make its words look frequent.
            let mut own = occurrences.split_off(first);
            own.sort_unstable();
            for same in own.chunk_by(|a, b| a == b) {
                tokens.slots[same[0] as usize].count -= same.len() as u32 - 1;
                occurrences.push(same[0]);
            }
        }
        records.push(first..occurrences.len());
    }

    let count_max = if finds_rare { (ends.len() / RARE_WORD_RECORDS) as u32 } else { 0 };
    let mut is_rare = vec![false; tokens.slots.len()];
    for &(slot, is_word) in &tokens.used {
        is_rare[slot as usize] = is_word && tokens.slots[slot as usize].count <= count_max;
    }
    let has_rare = |slots: &[u32]| slots.iter().any(|&slot| is_rare[slot as usize]);
    let mut rare: Vec<_> = records.iter().map(|of| u8::from(has_rare(&occurrences[of.clone()]))).collect();
    if rare.iter().filter(|&&flag| flag == 1).count() * RARE_RECORD_RECORDS > ends.len() {
        rare.fill(0);
    }

    for (of, _) in records.iter().zip(&rare).filter(|&(_, &flag)| flag == 1) {
        occurrences[of.clone()].iter().for_each(|&slot| tokens.slots[slot as usize].count -= 1);
    }
    let listed =
        tokens.used.iter().map(|&(slot, _)| tokens.slots[slot as usize]).filter(|token| token.count > 0);
    let hashes: Vec<_> = listed.flat_map(|token| token.hash.to_le_bytes()).collect();
    let count = (hashes.len() as u32 / 4).to_le_bytes();
    Ok([&[0; 4][..], &count, &searched.encode(), &absolute.encode(), &local.encode(), &hashes, &rare]
        .concat())
}

/// The names and values as filters see them. Without their escapes and colours, they may have other tokens than the line.
fn decoded_fields(fields: &Fields, message: Span) -> Vec<u8> {
    let (mut out, mut decoded) = (Vec::new(), Decoded::default());
    let spans = fields.list.iter().flat_map(|field| [(field.name, Kind::Text), (field.value, field.kind)]);
    for (span, kind) in spans.chain([(message, Kind::Text)]) {
        Value { text: fields.get(span), kind }.visit_leaves(&mut |leaf| {
            let text = leaf.text(&mut decoded);
            for form in readable(text).as_deref().into_iter().chain([text]) {
                out.extend_from_slice(form);
                out.push(b' ');
            }
            Some(())
        });
    }
    out
}
