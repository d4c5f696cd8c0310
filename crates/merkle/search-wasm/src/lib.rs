//! The matcher as a WebAssembly module. It is separate from the digest kernel, so that a process which never
//! searches does not load it.

use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
pub fn search(
    program: &[u8],
    frames: &[u8],
    ends: &[u32],
    from_ms: f64,
    to_ms: f64,
    wants_span: bool,
) -> Vec<u8> {
    mendlog_search::search(program, frames, ends, from_ms..=to_ms, wants_span)
}

#[wasm_bindgen(js_name = requiredTokens)]
pub fn required_tokens(program: &[u8]) -> Vec<u8> {
    mendlog_search::required_tokens(program)
}

#[wasm_bindgen]
pub fn summarize(frames: &[u8], ends: &[u32], finds_rare: bool, seed: u32) -> Vec<u8> {
    mendlog_search::summarize(frames, ends, finds_rare, seed)
}
