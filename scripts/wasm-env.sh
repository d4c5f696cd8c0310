#!/usr/bin/env bash
# Sourced by wasm-toolchain.sh and build-wasm.sh: what builds the WASM kernel.

WASM_TARGET=wasm32-unknown-unknown

# wasm-bindgen's command and its crate must be of one version: the crate's is
# pinned in crates/merkle/wasm/Cargo.toml, and build-wasm.sh compares the two.
WASM_BINDGEN_VERSION=0.2.132

# Fails unless the compiler has the target's standard library.
has_wasm_std() {
  compgen -G "$(rustc --print target-libdir --target "$WASM_TARGET")/libstd-*.rlib" >/dev/null
}

# Prints the compiler flags that keep the paths of downloaded crates out of the build, one per line. Call it
# after fetching the crates: each registry's directory is named after its address, so it must exist to be
# listed.
crate_path_flags() {
  local registry
  for registry in "${CARGO_HOME:-$HOME/.cargo}"/registry/src/*/; do
    printf '%s\n' "--remap-path-prefix=${registry%/}=/crates"
  done
}

# Sets CARGO_ENCODED_RUSTFLAGS, whose flags are delimited by the unit separator.
encode_rustflags() {
  CARGO_ENCODED_RUSTFLAGS=$(IFS=$'\x1f' && printf '%s' "$*")
  export CARGO_ENCODED_RUSTFLAGS
}
