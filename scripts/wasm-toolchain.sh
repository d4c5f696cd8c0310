#!/usr/bin/env bash
# Installs the toolchain for building the WASM kernel (scripts/build-wasm.sh): the wasm32 standard library, by rustup,
# and wasm-pack and wasm-bindgen, by `cargo install` (a minute or two each). It needs Rust 1.100 or newer.
#
# Needed only to change the kernel, because the built module is checked in. Installed tools are skipped, so
# the script is safe to rerun.
set -euo pipefail

source "$(dirname "${BASH_SOURCE[0]}")/wasm-env.sh"
export PATH="$PATH:${CARGO_HOME:-$HOME/.cargo}/bin"

# The lock file of 0.15.2 names a version of webpki-roots that cannot be downloaded.
WASM_PACK_VERSION=0.15.1

say() { printf 'wasm-toolchain: %s\n' "$*" >&2; }

if ! has_wasm_std && ! rustup target add "$WASM_TARGET"; then
  say "no Rust here can build for $WASM_TARGET. Install rustup and run: rustup target add $WASM_TARGET"
  exit 1
fi

# Arguments: command, crate, version.
cargo_install() {
  if [[ $("$1" --version 2>/dev/null) == "$1 $3" ]]; then return; fi
  say "installing $2 $3"
  # Unoptimized, the tools compile several times faster, and are fast enough.
  local install=(env CARGO_PROFILE_DEV_DEBUG=false cargo install "$2" --version "$3" --bin "$1" --force --debug)
  # The latest dependencies may need a newer Rust, and a lock file may name a version that is gone.
  "${install[@]}" --locked || "${install[@]}"
}

cargo_install wasm-bindgen wasm-bindgen-cli "$WASM_BINDGEN_VERSION"
cargo_install wasm-pack wasm-pack "$WASM_PACK_VERSION"
say "ready with $(rustc --version): run scripts/build-wasm.sh"
