//! Fuzzes column blocks. Checks that arbitrary lines round-trip through a block, that a term has the same
//! match count in the block as in the frames, and that a corrupt block causes no panic. A block this small
//! stores its streams in its head, where no checksum protects them.
//! Input: the term kind and flags (1 byte each) with the byte changes to apply, then the field, the text and
//! the records, separated by line feeds.
#![no_main]

use libfuzzer_sys::fuzz_target;
use mendlog_search::{Batch, ColumnScan, decode_columns, forget_streams, scan_columns, search, summarize};

fn numbers(values: &[usize]) -> Vec<u8> {
    values.iter().flat_map(|&value| (value as u32).to_le_bytes()).collect()
}

fn string(bytes: &[u8]) -> Vec<u8> {
    [&numbers(&[bytes.len()]), bytes].concat()
}

fn numbers_in(bytes: &[u8]) -> Vec<u32> {
    bytes.as_chunks().0.iter().map(|&word| u32::from_le_bytes(word)).collect()
}

fn section(result: &[u8], index: usize) -> &[u8] {
    let length = numbers_in(&result[4..8])[0] as usize;
    if index == 0 {
        &result[8..8 + length]
    } else {
        section(&result[8 + length.next_multiple_of(8)..], index - 1)
    }
}

/// Splits a block into its head (prefixed with its sizes) and its body. The head is decompressed so that
/// mutations reach its parser.
fn split(block: &[u8]) -> (Vec<u8>, &[u8]) {
    let [size, plain_size] = [0, 1].map(|index| numbers_in(&block[..8])[index] as usize);
    let (stored, body) = block[8..].split_at(size);
    let mut head = stored.to_vec();
    if size != plain_size {
        head.resize(plain_size, 0);
        zlib_rs::Inflate::new(false, 15)
            .decompress(stored, &mut head, zlib_rs::InflateFlush::Finish)
            .unwrap();
    }
    ([numbers(&[plain_size; 2]), head].concat(), body)
}

fuzz_target!(|input: &[u8]| {
    let [[kind, flags, changes @ ..], field, text, ref lines @ ..] =
        Vec::from_iter(input.split(|&byte| byte == b'\n'))[..]
    else {
        return;
    };
    let (mut frames, mut ends) = (Vec::new(), Vec::new());
    for line in lines {
        frames.extend([&[0; 18][..], &1_798_000_000_000_u64.to_be_bytes(), line].concat());
        ends.push(frames.len() as u32);
    }
    let summary = summarize(&frames, &ends, true);
    let block = &summary[56 + 4 * numbers_in(&summary[4..8])[0] as usize..];
    assert_eq!(section(&decode_columns(block, 0..u32::MAX), 0), frames);
    let rows = (0..ends.len() as u32).map(|row| section(&decode_columns(block, row..row + 1), 0).to_vec());
    assert_eq!(Vec::from_iter(rows.flatten()), frames);

    let (mut head, body) = split(block);
    let scan = |program: &[u8], head: &[u8], limit: f64| {
        forget_streams();
        let blocks =
            [numbers(&[1, 0]), string(head), numbers(&[1, 0, lines.len(), 1, 0]), string(body)].concat();
        scan_columns(program, &ColumnScan::new("p", &blocks, &[0.0, 1e15, limit, 0.0, 3.6e6]))
    };
    let count = |program: &[u8], frames: &[u8], ends: &[u32]| {
        let batch = Batch {
            partition: "p",
            zone: &[0.0, 3.6e6],
            frames,
            ends,
            window: 0.0..=1e15,
            wants_span: false,
        };
        if let [0, count, ..] = numbers_in(&search(program, &batch))[..] { Some(count) } else { None }
    };
    // A phrase or a comparison. A phrase keeps its case only in a field.
    let flags = flags % if field.is_empty() && kind & 2 == 0 { 4_u8 } else { 32 };
    let term =
        [numbers(&[4 + usize::from(kind & 2)]), string(field), string(text), numbers(&[usize::from(flags)])]
            .concat();
    let listing = [term.clone(), numbers(&[0, 63, 0])].concat();
    let negated = [numbers(&[2]), term, numbers(&[0, 63, 0])].concat();
    let grouping =
        [numbers(&[0, 0, 0, 63, 1, 4, 0, 1]), string(b"k"), string(field), numbers(&[0, 0])].concat();
    let programs = [(listing, 1e4), (negated, 1e4), (grouping, 0.0)];
    for (program, limit) in &programs {
        let Some(expected) = count(program, &frames, &ends) else { return };
        let found = scan(program, &head, *limit);
        let rebuilt = count(program, section(&found, 1), &numbers_in(section(&found, 2))).unwrap();
        assert_eq!(rebuilt, expected);
    }

    for &[high, low, byte] in changes.as_chunks().0 {
        let at = usize::from(u16::from_be_bytes([high, low])) % head.len();
        head[at] = byte;
    }
    decode_columns(&[&head, body].concat(), u32::from(kind & 1)..u32::MAX);
    decode_columns(&[&head, body].concat(), u32::from(kind & 3)..u32::from(kind & 3) + 1);
    programs.iter().for_each(|(program, limit)| drop(scan(program, &head, *limit)));
});
