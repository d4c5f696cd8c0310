#!/usr/bin/env bash
# Builds crates/merkle into packages/merkle/wasm and crates/search into packages/query/wasm. An argument names
# another folder in the place of packages/.
#
# The result is checked in, so a checkout needs no Rust. SOURCES.sha256, next to the kernel, holds the digests
# of the sources of both. A test uses it to detect a crate change without a rebuild.
#
# Needs scripts/wasm-toolchain.sh to have run once on this machine.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
source "$root/scripts/wasm-env.sh"
crates=$root/crates
merkle=${1:-$root/packages}/merkle/wasm
query=${1:-$root/packages}/query/wasm
cargo_home=${CARGO_HOME:-$HOME/.cargo}
export PATH="$PATH:$cargo_home/bin"

die() {
  printf 'build-wasm: %s\n' "$*" >&2
  exit 1
}

has_wasm_std || die "no Rust for $WASM_TARGET: run scripts/wasm-toolchain.sh"
command -v wasm-pack >/dev/null || die 'no wasm-pack: run scripts/wasm-toolchain.sh'
[[ $(wasm-bindgen --version) == "wasm-bindgen $WASM_BINDGEN_VERSION" ]] ||
  die "wasm-bindgen $WASM_BINDGEN_VERSION is needed: run scripts/wasm-toolchain.sh"
for binding in merkle/wasm search/wasm; do
  grep -q "^wasm-bindgen = \"=$WASM_BINDGEN_VERSION\"" "$crates/$binding/Cargo.toml" ||
    die "crates/$binding pins another wasm-bindgen than scripts/wasm-env.sh"
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Local paths would end up in panic messages and make the build unreproducible.
cargo fetch --quiet --locked --manifest-path "$crates/Cargo.toml"
mapfile -t crate_paths < <(crate_path_flags)
sysroot=$(rustc --print sysroot)

# build NAME CRATE MODULE TARGET_FEATURE [CARGO_FLAG...]: builds one module in $work/NAME, with a target directory
# for each TARGET_FEATURE so that flags do not leak between builds. --no-opt skips wasm-opt, which saves a few
# percent of size but makes the result depend on its version.
build() {
  encode_rustflags "-Ctarget-feature=$4" "${crate_paths[@]}" \
    "--remap-path-prefix=$crates=/mendlog" "--remap-path-prefix=$sysroot/lib/rustlib/src/rust=/rust"
  CARGO_TARGET_DIR=$crates/target/wasm$4 wasm-pack build "$crates/$2/wasm" --mode no-install --release --target web \
    --no-opt --no-pack --out-dir "$work/$1" --out-name "$3" -- --locked "${@:5}"
}

# Every Node.js that is supported has SIMD; the scalar variant is for old browsers, which never run the matcher.
build simd merkle kernel +simd128 --features wasm-simd
build scalar merkle kernel -simd128
build search search search +simd128
# Both variants share the same glue code.
diff "$work/simd/kernel.js" "$work/scalar/kernel.js" || die 'the two variants need different glue'

for path in "$root" "$cargo_home" "$HOME/" "$work"; do
  if grep -aqF "$path" "$work"/{simd,scalar,search}/*; then die "the module names a path of this machine: $path"; fi
done

mkdir -p "$merkle" "$query"
# copy_glue NAME MODULE FOLDER. The caller supplies the module, so this removes the glue's fallback URL, which
# bundlers would resolve.
copy_glue() {
  sed "s|module_or_path = new URL('$2_bg.wasm', import.meta.url);|throw new TypeError('pass the module');|" \
    "$work/$1/$2.js" >"$3/$2.js"
  if grep -q 'new URL' "$3/$2.js"; then die 'the glue has changed: it names a file itself'; fi
  cp "$work/$1/$2.d.ts" "$3/$2.d.ts"
}
copy_glue simd kernel "$merkle"
copy_glue search search "$query"
cp "$work/search/search_bg.wasm" "$query/search.wasm"
cp "$work/simd/kernel_bg.wasm" "$merkle/kernel_simd.wasm"
cp "$work/scalar/kernel_bg.wasm" "$merkle/kernel_scalar.wasm"
node "$root/scripts/crate-sources.mjs" wasm >"$merkle/SOURCES.sha256"
ls -l "$merkle" "$query"
