//! Helpers that load the test vectors in `crates/merkle/vectors` and check the results of calls.

use std::fmt::Debug;
use std::path::Path;

use mendlog_merkle::KernelError;
use serde::Deserialize;
use serde::de::DeserializeOwned;

/// The byte that output buffers are filled with before a call, to detect unexpected writes.
pub const UNTOUCHED: u8 = 0xa5;

#[derive(Deserialize)]
#[serde(untagged)]
pub enum Bytes {
    Hex(String),
    /// A generated sequence of `pattern` bytes, in which byte i is i mod 251.
    Pattern {
        pattern: usize,
    },
}

impl Bytes {
    pub fn get(&self) -> Vec<u8> {
        match self {
            Self::Hex(text) => unhex(text),
            Self::Pattern { pattern } => (0..*pattern).map(|i| (i % 251) as u8).collect(),
        }
    }
}

fn unhex(text: &str) -> Vec<u8> {
    assert!(text.len().is_multiple_of(2), "half a byte in {text}");
    (0..text.len()).step_by(2).map(|at| u8::from_str_radix(&text[at..at + 2], 16).unwrap()).collect()
}

pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

pub fn read<T: DeserializeOwned>(call: &str) -> Vec<T> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("vectors").join(format!("{call}.json"));
    let vectors: Vec<T> = serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    assert!(!vectors.is_empty());
    vectors
}

/// Asserts that `result` matches the vector's expected `error`, or is `Ok` if none is expected. Returns
/// whether the call succeeded.
pub fn succeeded<T: Debug>(name: &str, result: &Result<T, KernelError>, error: Option<&str>) -> bool {
    match (result, error) {
        (Ok(_), None) => true,
        (Err(refused), Some(expected)) => {
            let class = if refused.is_misuse() { "TypeError" } else { "RangeError" };
            assert_eq!(class, expected, "{name}: {refused}");
            false
        }
        _ => panic!("{name}: got {result:?}, expected error {error:?}"),
    }
}

pub fn assert_untouched(name: &str, output: &[u8]) {
    assert!(output.iter().all(|&byte| byte == UNTOUCHED), "{name}: written before it was refused");
}
