#!/usr/bin/env bash
# Runs one check of the Rust code: scripts/rust.sh lint|test|wasm|native|miri, or fuzz SECONDS SEED.
#
# Cargo goes by paths and modification times, which differ in each checkout. So the builds happen in a copy in
# ~/.cache/mendlog, where they change only with the content. Test results are never cached.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
export PATH="$PATH:${CARGO_HOME:-$HOME/.cargo}/bin"
cache=${XDG_CACHE_HOME:-$HOME/.cache}/mendlog
copy=$cache/rust
work=$(mktemp -d)
trap clean_up EXIT

clean_up() {
  if [[ -d $work/checked-in ]]; then cp -r "$work/checked-in/packages" .; fi
  rm -rf "$work"
}

# The fuzz targets and the benchmarks are workspaces of their own.
lint() {
  local workspace
  for workspace in crates crates/fuzz bench/rust; do
    cargo fmt --manifest-path "$copy/$workspace/Cargo.toml" --all --check
    cargo clippy --manifest-path "$copy/$workspace/Cargo.toml" --workspace --all-targets --locked -- -D warnings
  done
}

# The compiler that built the checked-in modules gives the same bytes again. Those of another one are tested instead.
wasm() {
  scripts/wasm-toolchain.sh
  "$copy/scripts/build-wasm.sh" "$work/packages"
  diff {"$work",.}/packages/merkle/wasm/SOURCES.sha256
  if diff -rq {"$work",.}/packages/merkle/wasm && diff -rq {"$work",.}/packages/query/wasm; then
    echo 'The checked-in WebAssembly is byte for byte what its sources give.'
    return
  fi
  mkdir "$work/checked-in"
  cp -r --parents packages/{merkle,query}/wasm "$work/checked-in"
  cp -r "$work/packages" .
  node_modules/.bin/vitest run packages/{merkle,query}/test
}

native() {
  "$copy/scripts/build-native.sh"
  cp -r "$copy/packages/merkle/native" packages/merkle
}

# Not the code for AVX2, which Miri's processor does not have: this is about the library that the core calls and about overflow.
miri() {
  cd "$copy/crates/merkle"
  cargo +nightly miri test --lib
}

mkdir -p "$copy"
exec {lock}>"$cache/rust.lock"
flock "$lock"
rsync --recursive --perms --checksum --delete --relative --exclude={target,node_modules} \
  crates bench/rust scripts packages/merkle/package.json "$copy"

case ${1:-} in
  lint | wasm | native | miri) "$1" ;;
  test) PROPTEST_RNG_SEED=${MENDLOG_TEST_SEED:-1} cargo test --manifest-path "$copy/crates/Cargo.toml" --workspace --locked ;;
  fuzz) "$copy/scripts/fuzz.sh" "${@:2}" ;;
  *)
    echo 'usage: scripts/rust.sh lint|test|wasm|native|miri, or fuzz SECONDS SEED' >&2
    exit 2
    ;;
esac
