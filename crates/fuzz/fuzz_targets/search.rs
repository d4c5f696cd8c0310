//! Fuzzes search terms on arbitrary records. Checks that nothing panics, that a line matches in the same way
//! when it is stored as a JSON string, and that a matching record contains the tokens that the term requires,
//! so that a filter never skips it.
//! Input: the kind of the term, its flags, then the field, the text and the record, separated by line feeds.
#![no_main]

use libfuzzer_sys::fuzz_target;
use mendlog_search::{Batch, required_tokens, search, summarize};

fuzz_target!(|input: &[u8]| {
    let Some((&[kind, flags], rest)) = input.split_first_chunk::<2>() else { return };
    let [field, text, line] = rest.splitn(3, |&byte| byte == b'\n').collect::<Vec<_>>()[..] else { return };
    let number = |value: usize| (value as u32).to_le_bytes().to_vec();
    let string = |bytes: &[u8]| [number(bytes.len()), bytes.to_vec()].concat();
    let kind = usize::from(kind % 4);
    let parts = [number(3 + kind), string(field), string(text), number(flags.into()), number(0)];
    // An existence test, a phrase, a regular expression or a comparison.
    let program = [parts[..[2, 4, 5, 4][kind]].concat(), [0, 63, 0].map(number).concat()].concat();
    let run = |value: &[u8]| {
        let frame = [&[0; 26], value].concat();
        search(
            &program,
            &Batch {
                partition: "",
                zone: &[],
                frames: &frame,
                ends: &[frame.len() as u32],
                window: 0.0..=f64::INFINITY,
                wants_span: true,
            },
        )
    };
    let mut quoted = vec![b'"'];
    for &byte in line {
        quoted.extend(matches!(byte, b'"' | b'\\').then_some(b'\\'));
        quoted.push(byte);
    }
    quoted.push(b'"');
    let (plain, wrapped) = (run(line), run(&quoted));
    if plain.starts_with(&[0, 0, 0, 0, 1]) {
        let frame = [&[0; 26], line].concat();
        let summary = summarize(&frame, &[frame.len() as u32], false);
        // After the status and the head of a conjunction come pairs of a kind and a hash.
        for pair in required_tokens(&program)[12..].chunks(8) {
            assert!(summary[56..].chunks(4).any(|hash| hash == &pair[4..]));
        }
    }
    // Whether an expression is too expensive depends on what it has searched before.
    if !line.trim_ascii().starts_with(b"\"") && plain[0] == 0 && wrapped[0] == 0 {
        assert_eq!(plain, wrapped);
    }
});
