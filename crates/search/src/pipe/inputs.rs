//! What the pipes up to the first aggregate read of a record.

use super::function::Operation;
use super::group_key::{TimeBuckets, Transform};
use super::{Aggregate, Extract, Formula, Pipe, Pipeline, Unpack};

#[derive(Default)]
pub struct Inputs {
    /// The dotted paths of the fields that are read. An empty path stands for the whole record.
    pub fields: Vec<Vec<u8>>,
    /// How many of the last `fields` are only added up, by `sum` or `avg`. A field can be listed repeatedly.
    pub summed: usize,
    /// The time buckets, if the pipes need only the bucket of `_time` and not its exact value.
    pub time_buckets: Option<TimeBuckets>,
    /// Whether the aggregate is a sort, which also reads all fields of the rows that it keeps.
    pub is_sorted: bool,
}

impl Inputs {
    pub fn reads(&self, name: &[u8]) -> bool {
        self.fields.iter().any(|field| field == name)
    }

    pub fn needs_records(&self) -> bool {
        self.fields.iter().any(|field| matches!(&field[..], b"" | b"_raw" | b"_version" | [.., b'*']))
    }
}

impl Pipeline {
    pub fn has_filters(&self) -> bool {
        self.pipes.iter().any(|pipe| matches!(pipe, Pipe::Filter(_)))
    }

    pub fn leading_sort(&self) -> Option<&super::Sort> {
        if let Pipe::Aggregate(Aggregate::Sort(sort)) = self.pipes.first()? { Some(sort) } else { None }
    }

    pub fn inputs(&self) -> Inputs {
        let mut inputs = Inputs::default();
        let fields = &mut inputs.fields;
        for pipe in &self.pipes {
            match pipe {
                Pipe::Filter(query) => fields.extend(query.fields()),
                Pipe::Fields(names) => fields.extend_from_slice(names),
                Pipe::Delete(_) => {}
                Pipe::Rewrite(rewrite) => fields.extend(rewrite.fields()),
                Pipe::Rename { pairs, .. } => fields.extend(pairs.iter().map(|[from, _]| from.clone())),
                Pipe::Math(formulas) => fields.extend(formulas.iter().flat_map(Formula::fields)),
                Pipe::Extract(Extract { extraction, .. }) | Pipe::Unpack(Unpack { extraction, .. }) => {
                    fields.extend(extraction.condition.fields().into_iter().chain([extraction.from.clone()]))
                }
                Pipe::Aggregate(Aggregate::Sort(sort)) => {
                    fields.extend(sort.keys.iter().map(|(field, _)| field.clone()));
                    inputs.is_sorted = true;
                    break;
                }
                Pipe::Aggregate(Aggregate::Groups(grouping)) => {
                    for key in &grouping.keys {
                        fields.push(if let Transform::FieldName = key.transform {
                            Vec::new()
                        } else {
                            key.field.clone()
                        });
                        if let (b"_time", Transform::Time(buckets)) = (&key.field[..], &key.transform) {
                            inputs.time_buckets = Some(buckets.clone());
                        }
                    }
                    let mut summed = Vec::new();
                    for function in &grouping.functions {
                        fields.extend(function.condition.fields());
                        let adds = matches!(function.operation, Operation::Sum | Operation::Avg);
                        if adds { &mut summed } else { &mut *fields }.extend_from_slice(&function.fields);
                    }
                    inputs.summed = summed.len();
                    fields.extend(summed);
                    break;
                }
            }
        }
        inputs.time_buckets.take_if(|_| fields.iter().filter(|&field| field == b"_time").count() > 1);
        inputs
    }
}
