//! The `math` pipe, which computes in floating point. A value that is not a number counts as NaN, and a
//! result that is not finite becomes null.

use super::group_key::rounded;
use crate::Error;
use crate::fields::{Field, Kind};
use crate::table::Table;
use crate::table::cell::{Cell, Value};
use crate::time::{EventTime, parse_event_time};

pub struct Formula {
    pub name: Vec<u8>,
    /// The operands and operations of the formula, in postfix order.
    pub steps: Vec<Step>,
    /// Whether durations and times count in nanoseconds instead of milliseconds.
    pub in_nanoseconds: bool,
}

pub enum Step {
    Number(f64),
    Field(Vec<u8>),
    Unary(fn(f64) -> f64),
    Binary(fn(f64, f64) -> f64),
}

impl Step {
    pub fn operation(name: &str) -> Option<Self> {
        Some(match name {
            "+" => Self::Binary(|a, b| a + b),
            "-" => Self::Binary(|a, b| a - b),
            "*" => Self::Binary(|a, b| a * b),
            "/" => Self::Binary(|a, b| a / b),
            "%" => Self::Binary(|a, b| a % b),
            "^" => Self::Binary(f64::powf),
            "default" => Self::Binary(|a, b| if a.is_finite() { a } else { b }),
            "min" => Self::Binary(f64::min),
            "max" => Self::Binary(f64::max),
            "round" => Self::Binary(|a, nearest| rounded(rounded(a / nearest, 15).round() * nearest, 15)),
            "abs" => Self::Unary(f64::abs),
            "ceil" => Self::Unary(f64::ceil),
            "floor" => Self::Unary(f64::floor),
            "exp" => Self::Unary(f64::exp),
            "ln" => Self::Unary(f64::ln),
            _ => return None,
        })
    }
}

impl Formula {
    pub fn fields(&self) -> impl Iterator<Item = Vec<u8>> {
        self.steps
            .iter()
            .filter_map(|step| if let Step::Field(name) = step { Some(name.clone()) } else { None })
    }

    /// Evaluates the formula for one row. Returns `None` if a step lacks an operand.
    fn evaluate(&self, table: &Table, row: usize, stack: &mut Vec<f64>) -> Option<f64> {
        stack.clear();
        for step in &self.steps {
            let result = match step {
                Step::Number(number) => *number,
                Step::Field(name) => table
                    .find(row, name)
                    .and_then(|field| number_of(table.value_of(field), self.in_nanoseconds))
                    .unwrap_or(f64::NAN),
                Step::Unary(operation) => operation(stack.pop()?),
                Step::Binary(operation) => {
                    let right = stack.pop()?;
                    operation(stack.pop()?, right)
                }
            };
            stack.push(result);
        }
        stack.pop()
    }
}

/// Converts a value to a number. Times have the unit of durations.
fn number_of(value: Value, in_nanoseconds: bool) -> Option<f64> {
    value.to_float(in_nanoseconds).or_else(|| {
        let EventTime { ms, nanos } = parse_event_time(value.text)?;
        let (ms, nanos) = (ms as f64, f64::from(nanos));
        Some(if in_nanoseconds { ms * 1e6 + nanos } else { ms + nanos / 1e6 })
    })
}

pub fn compute(table: &mut Table, formulas: &[Formula]) -> Result<(), Error> {
    let names = Vec::from_iter(formulas.iter().map(|formula| table.fields.store(&formula.name)));
    let (null, mut stack) = (table.fields.store(b"null"), Vec::new());
    for row in 0..table.rows.len() {
        let first = table.open_row(row);
        for (formula, &name) in formulas.iter().zip(&names) {
            // The sum turns -0 into 0.
            let result = formula.evaluate(table, row, &mut stack).ok_or(Error::Malformed)? + 0.0;
            let fields = &mut table.fields;
            let value = Cell::float(result).map_or(null, |cell| fields.store(&cell.text));
            let place =
                fields.list[first..].iter().take_while(|own| fields.get(own.name) != formula.name).count();
            fields.remove_from(first + place, |own| own == formula.name);
            fields.list.insert(first + place, Field { name, value, kind: Kind::Literal, prefix_length: 0 });
            table.close_row(row, first)?;
        }
    }
    Ok(())
}
