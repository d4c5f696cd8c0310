//! Decides which classes or rows of a block match a filter.

use super::probe::{FieldProbe, Probe, test_entries};
use super::view::View;
use crate::columns::block::{Block, Column, Grain};
use crate::columns::values::gather;
use crate::columns::{Form, Result};
use crate::fields::{Kind, is_within};
use crate::query::Query;
use crate::table::load::is_built_in;
use crate::term::{Term, Test};
use crate::time::EventTime;
use crate::time_source::FALLBACK_FIELD;
use Verdict::{Maybe, No, Yes};

/// Whether a class or row matches, in three-valued logic. AND is the minimum of two verdicts, and OR the
/// maximum.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    No,
    Maybe,
    Yes,
}

impl Verdict {
    pub fn of(holds: bool) -> Self {
        if holds { Yes } else { No }
    }

    pub fn unless_no(may_hold: bool) -> Self {
        if may_hold { Maybe } else { No }
    }
}

#[derive(Clone)]
pub struct Selection {
    pub grain: Grain,
    pub verdicts: Vec<Verdict>,
}

impl Selection {
    pub fn is_empty(&self) -> bool {
        are_all(&self.verdicts, No)
    }

    pub fn has(&self, wanted: Verdict) -> bool {
        self.verdicts.iter().fold(false, |has, &verdict| has | (verdict == wanted))
    }

    /// The classes or rows with this verdict.
    pub fn items(&self, wanted: Verdict) -> Vec<u32> {
        let mut items = Vec::new();
        for (chunk, first) in
            self.verdicts.chunks(32).zip((0..).step_by(32)).filter(|(chunk, _)| !are_all(chunk, No))
        {
            items.extend(
                chunk.iter().zip(first..).filter_map(|(&verdict, item)| (verdict == wanted).then_some(item)),
            );
        }
        items
    }

    /// Expands a selection by class to one by row, if `grain` is finer than the selection's own.
    pub fn refine(&mut self, block: &Block, grain: Grain) -> Result<()> {
        if self.grain < grain {
            *self = Self { grain, verdicts: block.spread(std::mem::take(&mut self.verdicts), grain)? };
        }
        Ok(())
    }

    /// Lowers `Yes` to `Maybe` for the templates that `is_doubted` accepts, so that their matching records
    /// are rebuilt and tested individually.
    pub fn doubt(&mut self, block: &Block, is_doubted: impl Fn(usize) -> bool) -> Result<()> {
        if (0..block.traits.len()).any(&is_doubted) {
            let limits = block.by_class(|template| if is_doubted(template) { Maybe } else { Yes });
            combine(&mut self.verdicts, &block.spread(limits, self.grain)?, Verdict::min);
        }
        Ok(())
    }

    pub fn doubt_all(&mut self) {
        self.verdicts.iter_mut().for_each(|verdict| *verdict = Maybe.min(*verdict));
    }
}

/// Whether all verdicts equal `wanted`. The loop has no early exit, so that it can be vectorized.
pub fn are_all(verdicts: &[Verdict], wanted: Verdict) -> bool {
    verdicts.iter().fold(0, |differences, &verdict| differences | (verdict as u8 ^ wanted as u8)) == 0
}

pub fn combine(
    verdicts: &mut [Verdict],
    others: &[Verdict],
    operation: impl Fn(Verdict, Verdict) -> Verdict,
) {
    verdicts.iter_mut().zip(others).for_each(|(verdict, &other)| *verdict = operation(*verdict, other));
}

impl View<'_> {
    pub fn select(&self, query: &mut Query) -> Result<Selection> {
        let mut selection = self.select_at(query, Grain::Class)?;
        if selection.has(Maybe) {
            selection = self.select_at(query, Grain::Row)?;
        }
        if !selection.is_empty() && self.places.first() != Some(&(0..self.block.head.rows)) {
            selection.refine(self.block, Grain::Row)?;
            let mut wanted = vec![No; self.block.head.rows];
            self.places.iter().for_each(|range| wanted[range.clone()].fill(Yes));
            combine(&mut selection.verdicts, &wanted, Verdict::min);
        }
        Ok(selection)
    }

    fn select_at(&self, query: &mut Query, grain: Grain) -> Result<Selection> {
        let (block, window) = (self.block, &self.request.window);
        let mut verdicts = self.test_query(query, grain)?;
        let (from, to) = (window.start().ceil() as i64, window.end().floor() as i64);
        if (from > 0 || to < 1 << 52) && !are_all(&verdicts, No) {
            let within = |earliest, latest| {
                if from <= earliest && latest <= to {
                    Yes
                } else {
                    Verdict::unless_no(from <= latest && earliest <= to)
                }
            };
            combine(&mut verdicts, &self.test_times(grain, within)?, Verdict::min);
        }
        if block.traits.iter().any(|traits| traits.is_opaque) {
            let opaque = block
                .spread(block.by_class(|template| Verdict::of(block.traits[template].is_opaque)), grain)?;
            combine(&mut verdicts, &opaque, |own, is_opaque| if is_opaque == Yes { Maybe } else { own });
        }
        Ok(Selection { grain, verdicts })
    }

    pub fn uniform(&self, verdict: Verdict, grain: Grain) -> Vec<Verdict> {
        vec![verdict; if grain == Grain::Class { self.block.class_sizes.len() } else { self.block.head.rows }]
    }

    /// Expands one verdict per class to `grain`. Reads the classes of the rows only if the verdicts differ.
    pub fn spread(&self, by_class: Vec<Verdict>, grain: Grain) -> Result<Vec<Verdict>> {
        match by_class.first() {
            Some(&first) if are_all(&by_class, first) => Ok(self.uniform(first, grain)),
            _ => self.block.spread(by_class, grain),
        }
    }

    fn test_query(&self, query: &mut Query, grain: Grain) -> Result<Vec<Verdict>> {
        let (operands, neutral, decisive) = match query {
            Query::Term(term) if term.field.is_empty() => return self.test_words(&mut term.test, grain),
            Query::Term(term) => return self.test_field(term, grain),
            Query::Not(operand) => {
                let verdicts = self.test_query(operand, grain)?;
                return Ok(verdicts.into_iter().map(|verdict| [Yes, Maybe, No][verdict as usize]).collect());
            }
            Query::And(operands) => (operands, Yes, No),
            Query::Or(operands) => (operands, No, Yes),
        };
        let mut verdicts = self.uniform(neutral, grain);
        for operand in operands {
            let own = self.test_query(operand, grain)?;
            if decisive == No {
                combine(&mut verdicts, &own, Verdict::min)
            } else {
                combine(&mut verdicts, &own, Verdict::max)
            }
            if are_all(&verdicts, decisive) {
                break;
            }
        }
        Ok(verdicts)
    }

    /// Returns a verdict on the times of each class or row. `test` takes the earliest and the latest time of
    /// one.
    fn test_times(&self, grain: Grain, test: impl Fn(i64, i64) -> Verdict) -> Result<Vec<Verdict>> {
        let at = |grain| {
            self.time_bounds(grain).map(|[earliest, latest]| {
                Vec::from_iter(earliest.iter().zip(latest).map(|(&a, &b)| test(a, b)))
            })
        };
        let by_class = at(Grain::Class)?;
        if grain == Grain::Row && by_class.contains(&Maybe) {
            at(grain)
        } else {
            self.spread(by_class, grain)
        }
    }

    fn test_field(&self, Term { field, test, .. }: &mut Term, grain: Grain) -> Result<Vec<Verdict>> {
        let tests_arrays = matches!(test, Test::Among(_));
        let (block, mut probe) = (self.block, FieldProbe::new(test));
        let found = self.columns_at(field)?;
        if is_built_in(field) && !matches!(&field[..], b"_level" | b"_message") {
            return match &field[..] {
                b"_time" if found.is_empty() => self.test_time_field(&mut probe, grain),
                FALLBACK_FIELD if found.is_empty() => self.test_time_fallback(&mut probe, grain),
                b"_partition" if found.is_empty() => Ok(self.uniform(
                    Verdict::of(probe.holds(self.request.partition.as_bytes(), Form::default())?),
                    grain,
                )),
                _ => Ok(self.uniform(Maybe, grain)),
            };
        }
        let mut by_class = self.uniform(No, Grain::Class);
        let direct = found.iter().filter(|(_, omitted)| *omitted == 0);
        let direct = Vec::from_iter(direct.map(|(column, _)| column.templates.clone()));
        let mut tested = Vec::new();
        for (mut column, omitted) in found {
            // A name without its prefix counts only in rows that have no field of the whole name.
            if omitted > 0 {
                direct.iter().for_each(|templates| column.templates.remove(templates));
            }
            if is_within(&column.name[omitted..], field) && !(tests_arrays && column.form.kind == Kind::Json)
            {
                tested.push(column)
            } else {
                raise(&mut by_class, &block.has(&column.templates), Maybe)
            }
        }
        self.test_columns(by_class, &tested, &mut probe, grain)
    }

    fn test_time_fallback(&self, probe: &mut FieldProbe, grain: Grain) -> Result<Vec<Verdict>> {
        let reasons = self.block.traits.iter().map(|traits| traits.time_source.fallback());
        let holds = reasons
            .map(|reason| reason.map_or(Ok(false), |text| probe.holds(text, Form::default())))
            .collect::<Result<Vec<_>>>()?;
        self.spread(self.block.by_class(|template| Verdict::of(holds[template])), grain)
    }

    fn test_time_field(&self, probe: &mut FieldProbe, grain: Grain) -> Result<Vec<Verdict>> {
        if let Some(pivot) = probe.time_pivot() {
            return self.test_times(grain, |earliest, latest| pivot.verdict(earliest as f64, latest as f64));
        }
        if grain == Grain::Class {
            return Ok(self.uniform(Maybe, grain));
        }
        let mut text = Vec::new();
        let test = |(&ms, nanos)| {
            text.clear();
            EventTime { ms, nanos }.write_iso(&mut text);
            probe.holds(&text, Form::default()).map(Verdict::of)
        };
        self.times.of_rows()?.iter().zip(self.times.nanos()?).map(test).collect()
    }

    /// Tests `columns` with the probe and returns verdicts at `grain`. Each starts from `by_class`, and is
    /// raised where the probe holds, or may hold, for a value in one of the columns.
    pub fn test_columns<'b>(
        &self,
        mut by_class: Vec<Verdict>,
        columns: impl IntoIterator<Item = &'b Column<'b>>,
        probe: &mut dyn Probe,
        grain: Grain,
    ) -> Result<Vec<Verdict>> {
        let (block, mut by_row) = (self.block, self.uniform(No, grain));
        for Column { form, templates, stored, .. } in columns {
            let (form, stored) = (*form, stored.as_ref());
            let by_range = |[min, max]: [f64; 2]| Some(probe.pivot(form, false)?.verdict(min, max));
            let known = stored.and_then(|stored| stored.range).and_then(by_range).unwrap_or(Maybe);
            let Some(stored) = stored.filter(|stored| known == Maybe && stored.grain <= grain) else {
                if known != No {
                    raise(&mut by_class, &block.has(templates), known);
                }
                continue;
            };
            let by_code = test_entries(block.values(stored)?, form, probe)?;
            if are_all(&by_code, No) {
                continue;
            }
            let mut own = gather(&by_code, &block.codes(stored)?);
            if *templates != stored.templates {
                let has = block.by_class(|own| Verdict::of(templates.contains(own)));
                combine(&mut own, &block.spread(has, stored.grain)?, Verdict::min);
            }
            let raised = if stored.grain == Grain::Class { &mut by_class } else { &mut by_row };
            combine(raised, &own, Verdict::max);
        }
        combine(&mut by_row, &self.spread(by_class, grain)?, Verdict::max);
        Ok(by_row)
    }
}

fn raise(verdicts: &mut [Verdict], is_raised: &[bool], floor: Verdict) {
    for (verdict, _) in verdicts.iter_mut().zip(is_raised).filter(|(_, is_raised)| **is_raised) {
        *verdict = floor.max(*verdict);
    }
}
