#!/usr/bin/env bash
# Runs each fuzz target in crates/fuzz for SECONDS (default 20).
#
#   scripts/fuzz.sh [SECONDS [SEED]]
#
# Installs cargo-fuzz if it is missing. The sanitizer is a nightly feature, which RUSTC_BOOTSTRAP enables on
# any compiler. New inputs go to a per-run directory; fuzz/make-corpus.mjs generates the seeds in fuzz/corpus.
# A failing input is saved in fuzz/artifacts, and libFuzzer prints the command to replay it.
set -euo pipefail

CARGO_FUZZ_VERSION=0.13.2
INPUT_BYTES_MAX=4096
INPUT_SECONDS_MAX=5

seconds=${1:-20}
# With 0, libFuzzer draws a seed.
seed=${2:-0}
fuzz=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)/crates/fuzz
export PATH="$PATH:${CARGO_HOME:-$HOME/.cargo}/bin" RUSTC_BOOTSTRAP=1

if [[ $(cargo fuzz --version 2>/dev/null || true) != "cargo-fuzz $CARGO_FUZZ_VERSION" ]]; then
  # As in wasm-toolchain.sh.
  install=(env CARGO_PROFILE_DEV_DEBUG=false cargo install cargo-fuzz --version "$CARGO_FUZZ_VERSION" --force --debug)
  "${install[@]}" --locked || "${install[@]}"
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$fuzz/../merkle"
# Pass the host target: cargo-fuzz defaults to its own, whose standard library may not be installed.
options=(--fuzz-dir "$fuzz" --target "$(rustc -vV | sed -n 's/^host: //p')")
cargo fuzz build "${options[@]}"
targets=$(cargo fuzz list --fuzz-dir "$fuzz")
for target in $targets; do mkdir "$work/$target"; done
# One target per core.
xargs -P "$(getconf _NPROCESSORS_ONLN)" -I @NAME@ cargo fuzz run "${options[@]}" @NAME@ "$work/@NAME@" "$fuzz/corpus/@NAME@" -- \
  -seed="$seed" -max_total_time="$seconds" -max_len="$INPUT_BYTES_MAX" -timeout="$INPUT_SECONDS_MAX" -print_final_stats=1 \
  <<<"$targets" 2>&1 | grep -vE '^#[0-9]+\s+(NEW|REDUCE|RELOAD|pulse)'
