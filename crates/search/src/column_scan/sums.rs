//! Adds up columns of numbers without writing their text. Among rows that are otherwise equal, the first gets
//! the total, and the others get their mask, which reads as 0. That keeps every sum and count, in two table rows.

use super::probe::decimals_of;
use super::view::Cells;
use crate::columns::combinations::Combinations;
use crate::columns::values::{Numbers, gather};
use crate::texts::Texts;

/// The mean number of equal rows below which their totals cost more than their own values.
const EQUAL_ROWS_MIN: usize = 4;

/// Replaces the values of `columns` with totals, and divides `rows` accordingly. Changes nothing and returns
/// `None` if that is not possible, or not worth it.
pub fn add_up(rows: &Combinations, columns: &mut [&mut Cells]) -> Option<Combinations> {
    let lists: Vec<_> = columns.iter().map(|cells| summands_of(cells)).collect::<Option<_>>()?;
    let all_codes = lists.iter().zip(&*columns).map(|((codes, _), own)| (codes, own.values.texts.len() + 1));
    let rows = all_codes.fold(None, |divided: Option<Combinations>, (codes, limit)| {
        Some(divided.as_ref().unwrap_or(rows).refined(codes, limit))
    });
    let rows = rows.filter(|rows| EQUAL_ROWS_MIN * rows.len() <= rows.of_item.len())?;
    for (cells, (mut codes, digits)) in columns.iter_mut().zip(lists) {
        let (masks, mut sums, mut texts) = (&cells.values.texts, vec![0_u128; rows.len()], Texts::default());
        rows.of_item.iter().zip(digits).for_each(|(&row, own)| sums[row as usize] += u128::from(own));
        masks.iter().for_each(|mask| texts.push(mask));
        for (&item, sum) in rows.first_items.iter().zip(sums) {
            let mask = codes[item as usize].checked_sub(1).map_or(&[][..], |mask| masks.get(mask as usize));
            if let Some(decimals) = decimals_of(mask) {
                texts.push(format!("{}{sum}e-{decimals}", if mask[0] == b'-' { "-" } else { "" }).as_bytes());
                codes[item as usize] = texts.len() as u32;
            }
        }
        (cells.codes, cells.totals) = (codes, Some(texts));
    }
    let mut is_first = vec![0; rows.of_item.len()];
    rows.first_items.iter().for_each(|&item| is_first[item as usize] = 1);
    Some(rows.refined(&is_first, 2))
}

/// Returns each row's mask, as a code like those of `Cells`, and its digits. `None` unless every value is a
/// number of at most 19 digits or has no digit, like the `-` of a request log.
fn summands_of(Cells { values, codes, .. }: &Cells) -> Option<(Vec<u32>, Vec<u64>)> {
    let Some(Numbers { is_hex: false, masks, words: [Some(words), None, ..] }) = &values.numbers else {
        return None;
    };
    values.texts.iter().all(|mask| decimals_of(mask).is_some() || !mask.contains(&b'0')).then(|| {
        let masks = Vec::from_iter([0].into_iter().chain(masks.iter().map(|mask| mask + 1)));
        (gather(&masks, codes), gather(&[&[0], &words[..]].concat(), codes))
    })
}
