#!/usr/bin/env bash
# Builds the native addon from crates/napi into $ADDON_DIR, by default packages/merkle/native, for this platform.
#
# The addon is optional: without it, the checked-in WASM kernel is used. Requires the Rust version in
# crates/Cargo.toml and a C compiler for linking. To cross-compile, pass a Rust target.
# packages/merkle/package.json lists the platforms for prebuilt addons.
#
#   scripts/build-native.sh [--target TRIPLE]
set -euo pipefail

NAPI_CLI_VERSION=3.13.0

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
outdir=${ADDON_DIR:-$root/packages/merkle/native}
export PATH="$PATH:${CARGO_HOME:-$HOME/.cargo}/bin"

command -v cargo >/dev/null || {
  echo 'build-native: cargo not found: install Rust from https://rustup.rs' >&2
  exit 1
}

mkdir -p "$outdir"
# Remove the digest first, so that an interrupted build does not look up to date.
rm -f "$outdir/SOURCES.sha256"
cd "$root/packages/merkle"
npx --yes --package "@napi-rs/cli@$NAPI_CLI_VERSION" napi build --platform --release --no-js \
  --manifest-path "$root/crates/napi/Cargo.toml" --package-json-path package.json \
  --output-dir "$outdir" "$@" -- --locked
node "$root/scripts/crate-sources.mjs" napi >"$outdir/SOURCES.sha256"
ls -l "$outdir"
