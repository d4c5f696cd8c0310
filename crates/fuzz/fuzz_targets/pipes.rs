//! Fuzzes the pipes that transform rows, and address range filters, on arbitrary records. Checks that nothing
//! panics and that the resulting row is valid JSON.
//! Input: the kind of the pipe, its flags, then two texts and the record, separated by line feeds.
#![no_main]

use libfuzzer_sys::fuzz_target;
use mendlog_search::{Batch, search};

fn number(value: usize) -> Vec<u8> {
    (value as u32).to_le_bytes().to_vec()
}

fn string(text: &[u8]) -> Vec<u8> {
    [&number(text.len())[..], text].concat()
}

/// Encodes space-separated `words` as a count-prefixed list, using `item` to encode each word.
fn list(words: &[u8], item: fn(&[u8]) -> Vec<u8>) -> Vec<u8> {
    let items: Vec<_> = words.split(|&byte| byte == b' ').map(item).collect();
    [number(items.len()), items.concat()].concat()
}

fn math_step(word: &[u8]) -> Vec<u8> {
    match word {
        [b'0'..=b'9', ..] => [number(0), string(word)].concat(),
        [b'$', field @ ..] => [number(1), string(field)].concat(),
        _ => [number(2), string(word)].concat(),
    }
}

fuzz_target!(|input: &[u8]| {
    let Some((&[kind, flags], rest)) = input.split_first_chunk::<2>() else { return };
    let [a, b, line] = rest.splitn(3, |&byte| byte == b'\n').collect::<Vec<_>>()[..] else { return };
    let flags = usize::from(flags);
    let source = [number(0), number(0), string(b"_raw"), number(flags % 3)].concat();
    let pipe = match kind % 16 {
        0 => vec![number(5), source, list(a, string), string(b), number(0)],
        1 => vec![number(6), source, number(flags % 2), list(a, string), string(b), number(flags / 2 % 2)],
        2 => vec![number(7), list(a, string)],
        3 => vec![number(8), number(1), string(a), string(b), number(flags % 2)],
        4 => vec![number(9), number(1), string(a), list(b, math_step), number(flags % 2)],
        5 => vec![number(0), number(7), string(b"_raw"), string(a), string(b)],
        6 => vec![number(0), number(6), string(b"_raw"), string(a), number(flags % 32)],
        8 => vec![number(10), source, number(0), number(1), string(a), string(b), number(flags % 5)],
        9 => {
            let replacement = [number(1), string(b), number(flags % 4)].concat();
            vec![number(10), source, number(2), string(a), number(0), replacement, number(flags)]
        }
        // Pass raw bytes to fuzz the program decoder.
        _ => vec![number(5 + flags % 6), a.to_vec()],
    };
    let program = [[0, 0, 1, 63, 1].map(number).concat(), pipe.concat()].concat();
    let frames = &[&[0; 26][..], line].concat();
    let ends = &[frames.len() as u32];
    let batch =
        Batch { partition: "p", zone: &[], frames, ends, window: f64::MIN..=f64::MAX, wants_span: false };
    let found = search(&program, &batch);
    if found.starts_with(&[0, 0, 0, 0, 1]) {
        let row = String::from_utf8_lossy(&found[40..]);
        serde_json::from_str::<serde_json::Value>(&row).expect("a row is JSON");
    }
});
