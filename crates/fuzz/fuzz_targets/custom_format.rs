//! Fuzzes custom log formats. Checks that every line produces a row that is valid JSON.
//! Input: a time layout, a prefix, two separators and the line, separated by zero bytes.
#![no_main]

use libfuzzer_sys::fuzz_target;
use mendlog_search::{Batch, search};
use serde_json::{Map, Value};

const WRITTEN_MS: u64 = 1_798_000_000_000;

fn numbers(values: &[u32]) -> Vec<u8> {
    values.iter().flat_map(|value| value.to_le_bytes()).collect()
}

fn strings(texts: &[&str]) -> Vec<u8> {
    texts.iter().flat_map(|text| [&numbers(&[text.len() as u32]), text.as_bytes()].concat()).collect()
}

fuzz_target!(|input: &[u8]| {
    let mut parts = input.splitn(5, |&byte| byte == 0);
    let [layout, prefix, first, second] =
        [(); 4].map(|()| String::from_utf8_lossy(parts.next().unwrap_or_default()));
    let frames = &[&[0; 18][..], &WRITTEN_MS.to_be_bytes(), parts.next().unwrap_or_default()].concat();
    let ends = &[frames.len() as u32];
    let batch =
        Batch { partition: "p", zone: &[], frames, ends, window: f64::MIN..=f64::MAX, wants_span: false };
    let program = [
        numbers(&[0, 0, 1, 63, 0, 1]),
        strings(&[&prefix]),
        numbers(&[3]),
        strings(&["_time", &first, "level", &second, "_message", "", &layout]),
        numbers(&[2]),
        strings(&["_time", "time"]),
        numbers(&[1]),
        strings(&["level"]),
        numbers(&[2]),
        strings(&["1", "5", "info", "E", "E", "error"]),
        numbers(&[input.len() as u32 % 3]),
    ];
    let found = search(&program.concat(), &batch);
    let row: Map<String, Value> =
        serde_json::from_str(&String::from_utf8_lossy(&found[40..])).expect("a row is JSON");
    assert!(row.contains_key("_time"));
});
