//! Divides the rows of a block into classes: by template, and then by the columns with the fewest values.

use super::TEMPLATES_MAX;
use super::combinations::Combinations;
use super::templates::{Collected, Templates};

/// Minimum average number of rows per class. A column other than `_level` is not used to divide the classes
/// if they would become smaller.
const CLASS_ROWS_MIN: usize = 32;
const CLASSES_MAX: usize = 256;
/// Maximum number of distinct values in a column stored by class. A column with more is stored by row.
const CLASS_VALUES_MAX: usize = u64::BITS as usize;

/// Divides the rows into classes. Returns the classes and, for each column, whether it is stored by class,
/// which requires a single value within each class.
pub fn classify(Templates { columns, of_row, list, .. }: &Templates) -> (Combinations, Vec<bool>) {
    let mut classes = Combinations::of(of_row, list.len());
    let classes_max = (of_row.len() / CLASS_ROWS_MIN).min(CLASSES_MAX);
    let distinct = |column: usize| columns[column].entries.texts.len();
    let is_level = |column: usize| columns[column].name == b"_level";
    let mut is_by_class = Vec::from_iter((0..columns.len()).map(|column| distinct(column) == 1));
    let mut candidates = Vec::from_iter(
        (0..columns.len()).filter(|&column| (2..=CLASS_VALUES_MAX).contains(&distinct(column))),
    );
    candidates.sort_by_key(|&column| (!is_level(column), distinct(column)));
    for index in candidates {
        let room = if is_level(index) { TEMPLATES_MAX } else { classes_max }.saturating_sub(classes.len());
        let Some(added) = classes_added_by(&columns[index], &classes, room) else { continue };
        is_by_class[index] = true;
        if added > 0 {
            let mut codes = vec![0; of_row.len()];
            columns[index].cells().for_each(|(row, entry)| codes[row] = entry);
            classes = classes.refined(&codes, distinct(index));
        }
    }
    (classes, is_by_class)
}

/// Returns how many classes would be added by dividing them by `column`, or `None` if that exceeds `room`.
fn classes_added_by(column: &Collected, classes: &Combinations, room: usize) -> Option<usize> {
    let mut entries = vec![0_u64; classes.len()];
    column.cells().try_fold(0, |added, (row, entry)| {
        let seen = &mut entries[classes.of_item[row] as usize];
        let added = added + usize::from(*seen != 0 && *seen >> entry & 1 == 0);
        *seen |= 1 << entry;
        (added <= room).then_some(added)
    })
}

/// The entry of each class that has the column.
pub fn entries_by_class(column: &Collected, classes: &Combinations) -> Vec<u32> {
    let is_first = |row: usize| classes.first_items[classes.of_item[row] as usize] as usize == row;
    column.cells().filter_map(|(row, entry)| is_first(row).then_some(entry)).collect()
}
