//! Rules out most layouts at once: by the punctuation in a line, and by how the line starts.

use super::layout::{Part, Shape, Step};
use super::level::Level;
use super::words::leading_level;

/// The low 32 bits stand for the punctuation marks of ASCII.
pub type Traits = u64;

const STARTS_WITH_TIME: Traits = 1 << 32;
const STARTS_WITH_LEVEL: Traits = 1 << 33;
const STARTS_WITHOUT_TIME: Traits = 1 << 34;

static MARKS: [u32; 256] = {
    let (mut table, mut byte, mut bit) = ([0; 256], 0_u8, 0);
    while byte.is_ascii() {
        if byte.is_ascii_punctuation() {
            table[byte as usize] = 1 << bit;
            bit += 1;
        }
        byte += 1;
    }
    table
};

pub fn of_line(line: &[u8], starts_with_time: bool) -> Traits {
    let start = if starts_with_time {
        STARTS_WITH_TIME
    } else {
        STARTS_WITHOUT_TIME | leading_level(line).map_or(0, |_| STARTS_WITH_LEVEL)
    };
    start | Traits::from(line.iter().fold(0, |marks, &byte| marks | MARKS[usize::from(byte)]))
}

pub fn may_start_with(steps: &[Step], byte: u8) -> bool {
    match steps {
        [Step::Byte(own), ..] => *own == byte,
        [Step::Part(Part::Message), rest @ ..] => may_start_with(rest, byte),
        [Step::Optional(inner), rest @ ..] => may_start_with(inner, byte) || may_start_with(rest, byte),
        [Step::Part(Part::Time | Part::SyslogTime), ..] => byte.is_ascii_digit() || byte.is_ascii_uppercase(),
        [Step::Part(Part::Level | Part::CapitalLevel), ..] => byte.is_ascii_alphabetic(),
        [Step::Part(Part::Letter), ..] => Level::of_letter(byte).is_some(),
        [Step::Part(Part::Epoch) | Step::Field { shape: Shape::Int, .. }, ..] => byte.is_ascii_digit(),
        [Step::Field { shape: Shape::Container, .. }, ..] => byte.is_ascii_lowercase(),
        _ => true,
    }
}

pub fn needed_by(steps: &[Step]) -> Traits {
    let start = match steps.first() {
        Some(
            Step::Part(Part::Epoch) | Step::Field { shape: Shape::Int | Shape::Address | Shape::Label, .. },
        ) => STARTS_WITHOUT_TIME,
        Some(Step::Part(Part::Time | Part::SyslogTime)) => STARTS_WITH_TIME,
        Some(Step::Part(Part::Level | Part::CapitalLevel)) => STARTS_WITH_LEVEL,
        _ => 0,
    };
    steps.iter().fold(start, |needs, step| match step {
        Step::Byte(byte) => needs | Traits::from(MARKS[usize::from(*byte)]),
        _ => needs,
    })
}
