//! The matcher as a WebAssembly module. It is separate from the digest kernel, so that a process which never
//! searches does not load it.

use wasm_bindgen::prelude::wasm_bindgen;

/// Runs `program` over a batch of frames (see `mendlog_search::search`). `times` holds the start and end of
/// the time window, followed by the time zone.
#[wasm_bindgen]
pub fn search(
    program: &[u8],
    partition: &str,
    frames: &[u8],
    ends: &[u32],
    times: &[f64],
    wants_span: bool,
) -> Vec<u8> {
    let (&[from_ms, to_ms], zone) = times.split_first_chunk().unwrap_or((&[0.0; 2], &[]));
    mendlog_search::search(
        program,
        &mendlog_search::Batch { partition, zone, frames, ends, window: from_ms..=to_ms, wants_span },
    )
}

#[wasm_bindgen(js_name = mergePartials)]
pub fn merge_partials(program: &[u8], partials: &[u8], finishes: bool) -> Vec<u8> {
    mendlog_search::merge_partials(program, partials, finishes)
}

#[wasm_bindgen(js_name = requiredTokens)]
pub fn required_tokens(program: &[u8]) -> Vec<u8> {
    mendlog_search::required_tokens(program)
}

#[wasm_bindgen]
pub fn summarize(frames: &[u8], ends: &[u32], wants_columns: bool) -> Vec<u8> {
    mendlog_search::summarize(frames, ends, wants_columns)
}

#[wasm_bindgen(js_name = decodeColumns)]
pub fn decode_columns(block: &[u8], start: u32, end: u32) -> Vec<u8> {
    mendlog_search::decode_columns(block, start..end)
}

#[wasm_bindgen(js_name = scanColumns)]
pub fn scan_columns(program: &[u8], partition: &str, blocks: &[u8], numbers: &[f64]) -> Vec<u8> {
    mendlog_search::scan_columns(program, &mendlog_search::ColumnScan::new(partition, blocks, numbers))
}

#[wasm_bindgen(js_name = seedHashes)]
pub fn seed_hashes(seed: f64) {
    mendlog_search::seed_hashes(seed as u64);
}

#[wasm_bindgen(js_name = forgetStreams)]
pub fn forget_streams() {
    mendlog_search::forget_streams();
}
