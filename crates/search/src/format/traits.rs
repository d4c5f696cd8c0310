//! Rules out most layouts at once: by the punctuation in a line, and by how the line starts.

use wide::bytemuck::cast;
use wide::u8x16;

use super::layout::{Part, Shape, Step};
use super::level::Level;
use super::words::leading_level;
use crate::needle::{LANES, load};

/// A bit set of the features that a line has or a layout requires. Each of the six low bytes has a bit for
/// each character of one of the `GROUPS`. The higher bits describe how the line starts.
pub type Traits = u64;

const STARTS_WITH_TIME: Traits = 1 << 48;
const STARTS_WITH_LEVEL: Traits = 1 << 49;
const STARTS_WITHOUT_TIME: Traits = 1 << 50;

/// Groups of eight consecutive ASCII characters, each given by its first. Together they cover the punctuation
/// used in layouts.
const GROUPS: [u8; 6] = *b" (8@Xx";

fn marks_of(text: &[u8]) -> Traits {
    const BITS: [u8; LANES] = [1, 2, 4, 8, 16, 32, 64, 128, 0, 0, 0, 0, 0, 0, 0, 0];
    let (mut seen, mut at) = ([u8x16::splat(0); GROUPS.len()], 0);
    while at < text.len() {
        // The last chunk overlaps the one before, which is faster than padding it.
        let chunk = load(text, at.min(text.len().saturating_sub(LANES)));
        let (bits, group) =
            (u8x16::from_array(BITS).shuffle(chunk & u8x16::splat(7)), chunk & u8x16::splat(!7));
        let with = |index: usize| seen[index] | bits & group.simd_eq(u8x16::splat(GROUPS[index]));
        seen = [with(0), with(1), with(2), with(3), with(4), with(5)];
        at += LANES;
    }
    seen.iter().fold(0, |marks, &lanes| {
        let [low, high]: [u64; 2] = cast(lanes);
        let mut all = low | high;
        all |= all >> 32;
        all |= all >> 16;
        marks << 8 | (all | all >> 8) & 0xff
    })
}

pub fn of_line(line: &[u8], starts_with_time: bool) -> Traits {
    let start = if starts_with_time {
        STARTS_WITH_TIME
    } else {
        STARTS_WITHOUT_TIME | leading_level(line).map_or(0, |_| STARTS_WITH_LEVEL)
    };
    start | marks_of(line)
}

/// Whether the layout `steps` could match a line that starts with a time, given `byte`, the first byte after
/// the time that is not white space.
pub fn may_continue_with(steps: &[Step], byte: u8) -> bool {
    match steps {
        [Step::Optional(inner), rest @ ..] if matches!(inner[0], Step::Byte(b'<' | b'[')) => {
            may_continue_with(rest, byte)
        }
        [Step::Part(Part::Time | Part::SyslogTime), rest @ ..] => may_start_with(rest, byte),
        _ => true,
    }
}

pub fn may_start_with(steps: &[Step], byte: u8) -> bool {
    match steps {
        [Step::Byte(own), ..] => *own == byte,
        [Step::Space | Step::Part(Part::Message), rest @ ..] => may_start_with(rest, byte),
        [Step::Optional(inner), rest @ ..] => may_start_with(inner, byte) || may_start_with(rest, byte),
        [Step::Part(Part::Time | Part::SyslogTime), ..] => byte.is_ascii_digit() || byte.is_ascii_uppercase(),
        [Step::Part(Part::Level | Part::CapitalLevel), ..] => byte.is_ascii_alphabetic(),
        [Step::Part(Part::Letter), ..] => Level::of_letter(byte).is_some(),
        [Step::Part(Part::Epoch) | Step::Field { shape: Shape::Int, .. }, ..] => byte.is_ascii_digit(),
        [Step::Field { shape: Shape::Container | Shape::Stream, .. }, ..] => byte.is_ascii_lowercase(),
        [Step::Field { shape: Shape::Host, .. }, ..] => byte != b'[',
        _ => true,
    }
}

pub fn needed_by(steps: &[Step]) -> Traits {
    let start = match steps.first() {
        Some(
            Step::Part(Part::Epoch)
            | Step::Field { shape: Shape::Int | Shape::Address | Shape::Endpoint | Shape::Label, .. },
        ) => STARTS_WITHOUT_TIME,
        Some(Step::Part(Part::Time | Part::SyslogTime)) => STARTS_WITH_TIME,
        Some(Step::Part(Part::Level | Part::CapitalLevel)) => STARTS_WITH_LEVEL,
        _ => 0,
    };
    steps.iter().fold(start, |needs, step| match step {
        Step::Byte(byte) => needs | marks_of(&[*byte]),
        _ => needs,
    })
}
