#!/usr/bin/env bash
# Builds the WASM kernel and the matcher from crates/merkle into packages/merkle/wasm, or the folder given.
#
# The result is checked in, so a checkout needs no Rust. SOURCES.sha256, next to the module, holds the digests
# of its sources. A test uses it to detect a crate change without a rebuild.
#
# Needs scripts/wasm-toolchain.sh to have run once on this machine.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
source "$root/scripts/wasm-env.sh"
crate=$root/crates/merkle
outdir=${1:-$root/packages/merkle/wasm}
cargo_home=${CARGO_HOME:-$HOME/.cargo}
export PATH="$PATH:$cargo_home/bin"

die() {
  printf 'build-wasm: %s\n' "$*" >&2
  exit 1
}

find_wasm_rust || die "no Rust for $WASM_TARGET: run scripts/wasm-toolchain.sh"
command -v wasm-pack >/dev/null || die 'no wasm-pack: run scripts/wasm-toolchain.sh'
[[ $(wasm-bindgen --version) == "wasm-bindgen $WASM_BINDGEN_VERSION" ]] ||
  die "wasm-bindgen $WASM_BINDGEN_VERSION is needed: run scripts/wasm-toolchain.sh"
for binding in wasm search-wasm; do
  grep -q "^wasm-bindgen = \"=$WASM_BINDGEN_VERSION\"" "$crate/$binding/Cargo.toml" ||
    die "crates/merkle/$binding pins another wasm-bindgen than scripts/wasm-env.sh"
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Local paths would end up in panic messages and make the build unreproducible.
"$WASM_CARGO" fetch --quiet --locked --manifest-path "$crate/Cargo.toml"
mapfile -t crate_paths < <(crate_path_flags)
sysroot=$("$WASM_RUSTC" --print sysroot)

# Debian's compiler comes without a linker for the target.
if ! [[ -x $sysroot/lib/rustlib/$("$WASM_RUSTC" -vV | sed -n 's/^host: //p')/bin/rust-lld ]]; then
  export CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_LINKER=wasm-ld-19
fi

# build NAME BINDING MODULE TARGET_FEATURE [CARGO_FLAG...]: builds one module in $work/NAME, with a target directory
# for each TARGET_FEATURE so that flags do not leak between builds. --no-opt skips wasm-opt, which saves a few
# percent of size but makes the result depend on its version.
build() {
  encode_rustflags "-Ctarget-feature=$4" "${crate_paths[@]}" \
    "--remap-path-prefix=$crate=/mendlog" "--remap-path-prefix=$sysroot/lib/rustlib/src/rust=/rust"
  PATH="$(dirname "$WASM_RUSTC"):$PATH" RUSTC=$WASM_RUSTC CARGO=$WASM_CARGO CARGO_TARGET_DIR=$crate/target/wasm$4 \
    wasm-pack build "$crate/$2" --mode no-install --release --target web --no-opt --no-pack \
    --out-dir "$work/$1" --out-name "$3" -- --locked "${@:5}"
}

# Every Node.js that is supported has SIMD; the scalar variant is for old browsers, which never run the matcher.
build simd wasm kernel +simd128 --features wasm-simd
build scalar wasm kernel -simd128
build search search-wasm search +simd128
# Both variants share the same glue code.
diff "$work/simd/kernel.js" "$work/scalar/kernel.js" || die 'the two variants need different glue'

for path in "$root" "$cargo_home" "$HOME/" "$work"; do
  if grep -aqF "$path" "$work"/{simd,scalar,search}/*; then die "the module names a path of this machine: $path"; fi
done

mkdir -p "$outdir"
# The caller supplies the module. Remove the glue's fallback URL so that bundlers do not resolve it.
for glue in simd/kernel search/search; do
  module=${glue#*/}
  sed "s|module_or_path = new URL('${module}_bg.wasm', import.meta.url);|throw new TypeError('pass the module');|" \
    "$work/$glue.js" >"$outdir/$module.js"
  if grep -q 'new URL' "$outdir/$module.js"; then die 'the glue has changed: it names a file itself'; fi
  cp "$work/$glue.d.ts" "$outdir/$module.d.ts"
done
cp "$work/search/search_bg.wasm" "$outdir/search.wasm"
cp "$work/simd/kernel_bg.wasm" "$outdir/kernel_simd.wasm"
cp "$work/scalar/kernel_bg.wasm" "$outdir/kernel_scalar.wasm"
node "$root/scripts/crate-sources.mjs" wasm >"$outdir/SOURCES.sha256"
ls -l "$outdir"
