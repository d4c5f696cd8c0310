//! Summarizes a block of records for its filter. Numbers are little-endian.
//!
//! ```text
//! u32 0 | u32 tokens | f64 earliest | f64 latest | u32 hash of each token | u8 for each record: 1 if it is rare
//! ```
//!
//! A rare record contains a word that few of the others do, as an error among requests does. It is left out of
//! the tokens and times. The caller stores such records together, so a search for the word reads only them.

use crate::Error;
use crate::batch::split;
use crate::record::Record;
use crate::time::EventTime;
use crate::tokens::for_each_token;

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
    // For each record: its range of the occurrences, and its event time.
    let mut records = Vec::with_capacity(ends.len());
    let mut record = Record::new(frames);
    let mut start = 0;
    for &end in ends {
        let end = end as usize;
        let (arrival_ms, value) = frames.get(start..end).and_then(split).ok_or(Error::Malformed)?;
        start = end;
        record.reset(end - value.len()..end);
        let first = occurrences.len();
        let readable = record.readable_texts();
        for text in readable.iter().map(Vec::as_slice).chain([record.text()]) {
            if !tokens.has_room_for(text) {
                // With its readable forms, a record has at most three times its text.
                return summarize_into(
                    Tokens::new(3 * frames.len(), tokens.multiplier),
                    frames,
                    ends,
                    finds_rare,
                );
            }
            for_each_token(text, |from, to, hash| occurrences.push(tokens.count(hash, &text[from..to])));
        }
        records.push((first..occurrences.len(), record.time().unwrap_or(EventTime::from_ms(arrival_ms))));
    }

    let count_max = if finds_rare { (ends.len() / RARE_WORD_RECORDS) as u32 } else { 0 };
    let mut is_rare = vec![false; tokens.slots.len()];
    for &(slot, is_word) in &tokens.used {
        is_rare[slot as usize] = is_word && tokens.slots[slot as usize].count <= count_max;
    }
    let has_rare = |slots: &[u32]| slots.iter().any(|&slot| is_rare[slot as usize]);
    let mut rare: Vec<_> =
        records.iter().map(|(of, _)| u8::from(has_rare(&occurrences[of.clone()]))).collect();
    if rare.iter().filter(|&&flag| flag == 1).count() * RARE_RECORD_RECORDS > ends.len() {
        rare.fill(0);
    }

    let (mut earliest, mut latest) = (i64::MAX, i64::MIN);
    for ((of, time), &flag) in records.iter().zip(&rare) {
        if flag == 0 {
            (earliest, latest) = (earliest.min(time.ms), latest.max(time.ceiling_ms()));
        } else {
            occurrences[of.clone()].iter().for_each(|&slot| tokens.slots[slot as usize].count -= 1);
        }
    }
    let listed =
        tokens.used.iter().map(|&(slot, _)| tokens.slots[slot as usize]).filter(|token| token.count > 0);
    let hashes: Vec<_> = listed.flat_map(|token| token.hash.to_le_bytes()).collect();
    let count = (hashes.len() as u32 / 4).to_le_bytes();
    let (earliest, latest) = ((earliest as f64).to_le_bytes(), (latest as f64).to_le_bytes());
    Ok([&[0; 4][..], &count, &earliest, &latest, &hashes, &rare].concat())
}
