#!/usr/bin/env bash
# Installs the toolchain for building the WASM kernel (scripts/build-wasm.sh): the wasm32 standard library, by rustup,
# and wasm-bindgen, by `cargo install` (a minute or two). It needs Rust 1.100 or newer.
#
# Needed only to change the kernel, because the built module is checked in. Installed tools are skipped, so
# the script is safe to rerun.
set -euo pipefail

source "$(dirname "${BASH_SOURCE[0]}")/wasm-env.sh"
export PATH="$PATH:${CARGO_HOME:-$HOME/.cargo}/bin"

say() { printf 'wasm-toolchain: %s\n' "$*" >&2; }

if ! has_wasm_std && ! rustup target add "$WASM_TARGET"; then
  say "no Rust here can build for $WASM_TARGET. Install rustup and run: rustup target add $WASM_TARGET"
  exit 1
fi

if [[ $(wasm-bindgen --version 2>/dev/null) != "wasm-bindgen $WASM_BINDGEN_VERSION" ]]; then
  say "installing wasm-bindgen $WASM_BINDGEN_VERSION"
  # Unoptimized, it compiles several times faster, and is fast enough.
  install=(env CARGO_PROFILE_DEV_DEBUG=false cargo install wasm-bindgen-cli --version "$WASM_BINDGEN_VERSION" --bin wasm-bindgen --force --debug)
  # The latest dependencies may need a newer Rust, and a lock file may name a version that is gone.
  "${install[@]}" --locked || "${install[@]}"
fi
say "ready with $(rustc --version): run scripts/build-wasm.sh"
