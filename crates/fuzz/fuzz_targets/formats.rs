//! Fuzzes log line parsing. Checks that the row of any line is valid JSON, that no aggregate panics, and that
//! the block summary covers the row's time and values.
#![no_main]

use libfuzzer_sys::fuzz_target;
use mendlog_search::{Batch, merge_partials, required_tokens, search, summarize};
use serde_json::{Map, Value};

const WRITTEN_MS: u64 = 1_798_000_000_000;

fn numbers(values: &[u32]) -> Vec<u8> {
    values.iter().flat_map(|value| value.to_le_bytes()).collect()
}

fn string(text: &str) -> Vec<u8> {
    [&numbers(&[text.len() as u32]), text.as_bytes()].concat()
}

/// Builds a program that groups by the pattern of `field` and applies every aggregate function to the field.
fn stats(field: &str) -> Vec<u8> {
    let function = |kind| {
        let argument = match kind {
            7 => string("0.5"),
            8 => numbers(&[10]),
            _ => Vec::new(),
        };
        let (fields, labels) =
            ([numbers(&[1]), string(field)].concat(), [numbers(&[1]), string("l")].concat());
        [string("f"), fields, numbers(&[0, 0, 0]), labels, numbers(&[kind]), argument].concat()
    };
    let head = [numbers(&[0, 0, 0, 63, 1, 4, 0, 1]), string("k"), string(field), numbers(&[1, 10])];
    [head.concat(), (0..10).flat_map(function).collect()].concat()
}

/// Parses the first line of a result as a JSON row. Checks that any further lines (the tallies and warnings
/// of an aggregate) are JSON values other than objects.
fn row_in(bytes: &[u8]) -> Map<String, Value> {
    let text = String::from_utf8_lossy(bytes);
    let mut lines = text.lines();
    let row = serde_json::from_str(lines.next().unwrap_or_default()).expect("a row is JSON");
    for line in lines {
        assert!(!serde_json::from_str::<Value>(line).expect("each line is JSON").is_object());
    }
    row
}

fuzz_target!(|line: &[u8]| {
    let frames = &[&[0; 18][..], &WRITTEN_MS.to_be_bytes(), line].concat();
    let ends = &[frames.len() as u32];
    let batch =
        Batch { partition: "p", zone: &[], frames, ends, window: f64::MIN..=f64::MAX, wants_span: false };
    let found = search(&numbers(&[0, 0, 1, 63, 0]), &batch);
    let summary = summarize(frames, ends, false);
    let float = |bytes: &[u8], at: usize| f64::from_le_bytes(*bytes[at..].first_chunk().unwrap());
    assert!(
        [24, 40]
            .iter()
            .any(|&at| (float(&summary, at)..=float(&summary, at + 8)).contains(&float(&found, 24)))
    );

    let row = row_in(&found[40..]);
    for (name, value) in row.iter().skip(line.len() % row.len()).take(3) {
        let partial = &search(&stats(name), &batch)[24..];
        row_in(&merge_partials(&stats(name), &partial.repeat(2), true)[4..]);

        let is_usable = |text: &&str| !text.is_empty() && !text.contains('\u{fffd}');
        let Some(text) = value
            .as_str()
            .filter(|text| is_usable(text) && is_usable(&&name[..]) && !text.starts_with(['[', '{']))
        else {
            continue;
        };
        let exists = [numbers(&[3]), string(name)].concat();
        for term in [exists, [numbers(&[4]), string(name), string(text), numbers(&[0])].concat()] {
            let program = [term, numbers(&[0, 63, 0])].concat();
            assert!(search(&program, &batch).starts_with(&[0, 0, 0, 0, 1]), "{name} does not match");
            for pair in required_tokens(&program)[12..].chunks(8) {
                assert!(summary[56..].chunks(4).any(|hash| hash == &pair[4..]), "{name} lacks a token");
            }
        }
    }
});
