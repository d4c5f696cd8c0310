//! The values of one column: a list of entries, and references to them if they repeat.
//!
//! An entry is a text, or a mask and numbers. `09:12:37` has the mask `00:00:00` and the number 91237. This covers
//! numbers, times and addresses, and in radix 16 the usual ids.

use serde::{Deserialize, Serialize};

use super::ints::Ints;
use super::stream::{Body, Bytes, StoredTexts};
use super::{Fault, Result, ensure};
use crate::texts::{Dictionary, Texts, is_same};

const DIGITS: &[u8; 16] = b"0123456789abcdef";
const MASKED_ENTRIES_MIN: usize = 16;
const MASK_BYTES_MAX: usize = 128;
const WORDS_MAX: usize = 4;

#[derive(Serialize, Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
pub struct StoredValues<'a> {
    references: Option<Ints<'a>>,
    /// The length of each entry or, if the entries are masked, of each mask.
    lengths: Ints<'a>,
    numbers: Option<Numbers<Ints<'a>, Ints<'a>>>,
    #[serde(with = "serde_bytes")]
    texts: Bytes<'a>,
}

#[derive(Serialize, Deserialize)]
pub struct Numbers<Indexes, Words> {
    pub is_hex: bool,
    /// The mask of each entry.
    pub masks: Indexes,
    /// The digits of each entry, as numbers. The first list holds the last digits, and the other lists hold
    /// the preceding digits that do not fit one `u64`.
    pub words: [Option<Words>; WORDS_MAX],
}

pub type DecodedNumbers = Numbers<Vec<u32>, Vec<u64>>;

pub struct Values {
    /// The entry index of each value. `None` if every value has an entry of its own, in order.
    pub references: Option<Vec<u32>>,
    /// The text of each entry or, if `numbers` is set, the distinct masks.
    pub texts: Texts,
    pub numbers: Option<DecodedNumbers>,
}

impl<'a> StoredValues<'a> {
    /// Encodes a column from its distinct `entries` and the entry index of each value. Free text is never
    /// masked.
    pub fn of(entries: &'a Texts, references: &[u32], is_free_text: bool) -> Self {
        let may_mask = !is_free_text
            && entries.len() >= MASKED_ENTRIES_MIN
            && !crate::readable::may_differ(&entries.bytes);
        let masked = may_mask.then(|| masked::<10>(entries).or_else(|| masked::<16>(entries))).flatten();
        // A reference would take as many bits as a short number.
        let is_expanded = references.iter().copied().eq(0..entries.len() as u32)
            || masked
                .as_ref()
                .is_some_and(|(_, numbers)| !numbers.is_hex && 4 * entries.len() > 3 * references.len());
        let order = if is_expanded { references.to_vec() } else { Vec::from_iter(0..entries.len() as u32) };
        let references = (!is_expanded).then(|| Ints::of_indexes(references));
        let lengths_of = |texts: &Texts| Ints::of(texts.iter().map(|text| text.len() as u64));
        let Some((texts, Numbers { is_hex, masks, words })) = masked else {
            return Self {
                references,
                lengths: lengths_of(entries),
                numbers: None,
                texts: entries.bytes[..].into(),
            };
        };
        let masks = Ints::of_indexes(&gather(&masks, &order));
        let words = words.map(|words| Some(Ints::of(gather(&words?, &order))));
        Self {
            references,
            lengths: lengths_of(&texts),
            numbers: Some(Numbers { is_hex, masks, words }),
            texts: texts.bytes.into(),
        }
    }

    pub fn decode(self, count: usize, body: &Body) -> Result<Values> {
        let texts = StoredTexts { lengths: self.lengths, bytes: self.texts[..].into() }.decode(body)?;
        ensure(self.numbers.is_none() || texts.iter().all(|mask| mask.len() <= MASK_BYTES_MAX))?;
        let mut values = Values { references: None, texts, numbers: None };
        if let Some(Numbers { is_hex, masks, words }) = self.numbers {
            let masks = masks.indexes(masks.len(), values.texts.len(), body)?;
            let [a, b, c, d] =
                words.map(|words| words.map(|words| words.decode(masks.len(), body)).transpose());
            values.numbers = Some(Numbers { is_hex, masks, words: [a?, b?, c?, d?] });
        }
        match self.references {
            Some(references) => {
                values.references = Some(references.indexes(count, values.entries(), body)?)
            }
            None => ensure(values.entries() == count)?,
        }
        Ok(values)
    }
}

/// The start of a `StoredValues` in its stream: all fields but the last, and the length of `texts`.
type ValuesHead<'a> = (Option<Ints<'a>>, Ints<'a>, Option<Numbers<Ints<'a>, Ints<'a>>>, usize);

/// Appends the value at `index` to `out`, given a prefix of its column's stream, and decodes no other value. If
/// the prefix is too short, appends nothing and returns the length to try next.
pub fn write_one(prefix: &[u8], index: usize, body: &Body, out: &mut Vec<u8>) -> Result<Option<usize>> {
    let Ok(((references, lengths, numbers, _), texts)) = postcard::take_from_bytes::<ValuesHead>(prefix)
    else {
        return Ok(Some(2 * prefix.len()));
    };
    let index_at = |list: &Ints, at: usize| list.get(at, body).map(|value| value as u32 as usize);
    let entry = match &references {
        _ if numbers.as_ref().map_or(&lengths, |numbers| &numbers.masks).len() == 1 => 0,
        Some(references) => index_at(references, index)?,
        None => index,
    };
    let text = numbers.as_ref().map_or(Ok(entry), |numbers| index_at(&numbers.masks, entry))?;
    let from = usize::try_from(lengths.sum_before(text, body)?).map_err(|_| Fault::Corrupt)?;
    let to = from.saturating_add(index_at(&lengths, text)?);
    let Some(text) = texts.get(from..to) else {
        return Ok(Some(prefix.len().saturating_add(to - texts.len())));
    };
    let start = out.len();
    out.extend_from_slice(text);
    if let Some(Numbers { is_hex, words, .. }) = numbers {
        let [a, b, c, d] = words.map(|words| words.map_or(Ok(0), |words| words.get(entry, body)));
        let words = [a?, b?, c?, d?];
        fill(is_hex, |index| words.get(index).copied().unwrap_or(0), &mut out[start..]);
    }
    Ok(None)
}

impl Values {
    pub fn entries(&self) -> usize {
        self.numbers.as_ref().map_or(self.texts.len(), |numbers| numbers.masks.len())
    }

    #[inline(always)]
    pub fn entry_of(&self, value: usize) -> usize {
        self.references.as_ref().map_or(value, |references| references[value] as usize)
    }

    #[inline(always)]
    pub fn write(&self, entry: usize, out: &mut Vec<u8>) {
        let Some(numbers) = &self.numbers else { return self.texts.write(entry, out) };
        let start = out.len();
        self.texts.write(numbers.masks[entry] as usize, out);
        let word_at =
            |index: usize| numbers.words.get(index).and_then(Option::as_ref).map_or(0, |words| words[entry]);
        fill(numbers.is_hex, word_at, &mut out[start..]);
    }
}

/// Replaces the zeros of a mask with the digits of an entry's numbers, which `word_at` returns by index.
#[inline(always)]
fn fill(is_hex: bool, word_at: impl Fn(usize) -> u64, mask: &mut [u8]) {
    if is_hex { fill_digits::<16>(word_at, mask) } else { fill_digits::<10>(word_at, mask) }
}

fn fill_digits<const RADIX: u64>(word_at: impl Fn(usize) -> u64, mask: &mut [u8]) {
    let (mut word, mut index, mut left) = (word_at(0), 0, digits_per_word(RADIX));
    for place in mask.iter_mut().rev().filter(|byte| **byte == b'0') {
        if left == 0 {
            (word, index, left) = (word_at(index + 1), index + 1, digits_per_word(RADIX));
        }
        // WebAssembly engines turn only a 32-bit division into a multiplication.
        let rest =
            if RADIX == 16 || word >> 32 > 0 { word / RADIX } else { (word as u32 / RADIX as u32).into() };
        *place = DIGITS[(word - rest * RADIX) as usize % 16];
        (word, left) = (rest, left - 1);
    }
}

const fn digits_per_word(radix: u64) -> usize {
    if radix == 16 { 16 } else { 19 }
}

/// Splits the entries into masks and numbers in base `RADIX`. `None` if too few entries share each mask, or
/// an entry is too long or has too many digits.
fn masked<const RADIX: u64>(entries: &Texts) -> Option<(Texts, DecodedNumbers)> {
    static VALUES: [u8; 256] = {
        let (mut table, mut digit) = ([u8::MAX; 256], 0);
        while digit < DIGITS.len() {
            table[DIGITS[digit] as usize] = digit as u8;
            digit += 1;
        }
        table
    };
    let mut numbers = DecodedNumbers { is_hex: RADIX == 16, masks: Vec::new(), words: Default::default() };
    let (mut masks, mut buffer, mut digits, mut last) =
        (Dictionary::default(), [0; MASK_BYTES_MAX], [0; MASK_BYTES_MAX], 0);
    for (entry, text) in entries.iter().enumerate() {
        let (mask, mut count) = (buffer.get_mut(..text.len())?, 0);
        for (place, &byte) in mask.iter_mut().zip(text) {
            let digit = VALUES[usize::from(byte)];
            let is_digit = u64::from(digit) < RADIX;
            (*place, digits[count % MASK_BYTES_MAX]) = (if is_digit { b'0' } else { byte }, digit);
            count += usize::from(is_digit);
        }
        for (word, digits) in digits[..count].rchunks(digits_per_word(RADIX)).enumerate() {
            let words = numbers.words.get_mut(word)?.get_or_insert_with(|| vec![0; entries.len()]);
            words[entry] = digits.iter().fold(0, |word, &digit| word * RADIX + u64::from(digit));
        }
        if entry == 0 || !is_same(masks.texts.get(last), mask) {
            last = masks.index_of(mask);
        }
        numbers.masks.push(last as u32);
        if masks.texts.len() > (64 + entry / 4).min(entries.len() / 4) {
            return None;
        }
    }
    Some((masks.texts, numbers))
}

pub fn gather<Item: Copy>(items: &[Item], indexes: &[u32]) -> Vec<Item> {
    indexes.iter().map(|&index| items[index as usize]).collect()
}
