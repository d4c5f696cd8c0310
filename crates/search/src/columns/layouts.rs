//! Layouts, which describe how the pieces of each template's records are joined. A record is a sequence of
//! steps, each a literal followed by the value of a column. The last step has no column. Similar templates
//! share most of their steps.

use serde::{Deserialize, Serialize};

use super::ints::Ints;
use super::stream::{Body, Bytes, StoredTexts};
use super::{Fault, Result, ensure};
use crate::texts::{Dictionary, Texts};

#[derive(Default)]
pub struct Layouts {
    /// The literal of each distinct step. At the same index, `columns` has the step's column plus one, or 0
    /// if it has none.
    pub literals: Texts,
    columns: Vec<u32>,
    /// The steps of all templates, concatenated. `ends` has the end position of each template's steps.
    steps: Vec<u32>,
    ends: Vec<usize>,
}

#[derive(Serialize, Deserialize)]
#[serde(bound(deserialize = "'de: 'a"))]
pub struct StoredLayouts<'a> {
    literals: StoredTexts<'a>,
    columns: Ints<'a>,
    /// The steps of all templates, as varints: 0 for the step that `Guess` predicts, otherwise the step plus
    /// one.
    #[serde(with = "serde_bytes")]
    steps: Bytes<'a>,
}

impl Layouts {
    #[inline(always)]
    pub fn steps_of(&self, template: usize) -> &[u32] {
        &self.steps[template.checked_sub(1).map_or(0, |before| self.ends[before])..self.ends[template]]
    }

    #[inline(always)]
    pub fn column_of(&self, step: u32) -> Option<usize> {
        (self.columns[step as usize] as usize).checked_sub(1)
    }

    pub fn pieces_of(&self, template: usize) -> impl Iterator<Item = usize> {
        self.steps_of(template).iter().filter_map(|&step| self.column_of(step))
    }

    /// Returns the layouts in their stored form. `place_of` gives the index of a column in the directory.
    pub fn stored(&self, place_of: impl Fn(usize) -> usize) -> StoredLayouts<'_> {
        let (mut guess, mut steps) = (Guess::new(self.columns.len()), Vec::new());
        for &step in &self.steps {
            let code = if guess.next() == step { 0 } else { step + 1 };
            postcard::to_extend(&code, &mut steps).unwrap_or_default();
            guess.learn(step);
        }
        let column_of = |step| self.column_of(step).map_or(0, |column| place_of(column) as u64 + 1);
        StoredLayouts {
            literals: StoredTexts::of(&self.literals),
            columns: Ints::of((0..self.columns.len() as u32).map(column_of)),
            steps: steps.into(),
        }
    }
}

impl StoredLayouts<'_> {
    pub fn decode(self, templates: usize, columns: usize, body: &Body) -> Result<Layouts> {
        let literals = self.literals.decode(body)?;
        let columns = self.columns.indexes(literals.len(), columns + 1, body)?;
        body.charge(self.steps.len() * size_of::<u32>())?;
        let (mut guess, mut rest) = (Guess::new(columns.len()), &self.steps[..]);
        let (mut steps, mut ends) = (Vec::with_capacity(rest.len()), Vec::new());
        while ends.len() < templates {
            let code: u32;
            (code, rest) = postcard::take_from_bytes(rest).map_err(|_| Fault::Corrupt)?;
            let step = code.checked_sub(1).unwrap_or(guess.next());
            ensure((step as usize) < columns.len())?;
            guess.learn(step);
            steps.push(step);
            ends.extend((columns[step as usize] == 0).then_some(steps.len()));
        }
        Ok(Layouts { literals, columns, steps, ends })
    }
}

/// Predicts that a step is followed by the same step as last time. The initial prediction is the step with
/// the next index.
struct Guess {
    successors: Vec<u32>,
    last: usize,
}

impl Guess {
    fn new(steps: usize) -> Self {
        Self { successors: Vec::from_iter(0..=steps as u32), last: 0 }
    }

    fn next(&self) -> u32 {
        self.successors[self.last]
    }

    fn learn(&mut self, step: u32) {
        self.successors[std::mem::replace(&mut self.last, step as usize + 1)] = step;
    }
}

#[derive(Default)]
pub struct LayoutCollector {
    pub layouts: Layouts,
    known: Dictionary,
    key: Vec<u8>,
}

impl LayoutCollector {
    /// Appends a step to the current template. A step without a column ends the template.
    pub fn push(&mut self, literal: &[u8], column: Option<usize>) {
        let Layouts { literals, columns, steps, ends } = &mut self.layouts;
        let code = column.map_or(0, |column| column as u32 + 1);
        self.key.clear();
        self.key.extend_from_slice(&code.to_le_bytes());
        self.key.extend_from_slice(literal);
        let step = self.known.index_of(&self.key);
        if step == columns.len() {
            literals.push(literal);
            columns.push(code);
        }
        steps.push(step as u32);
        ends.extend(column.is_none().then_some(steps.len()));
    }
}
