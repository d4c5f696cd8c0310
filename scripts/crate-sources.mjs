// Prints the digests of the sources of a built kernel, in the format of sha256sum.
//
//   node scripts/crate-sources.mjs wasm|napi
//
// build-wasm.sh and build-native.sh save them next to their output as SOURCES.sha256. A test compares them,
// so a stale kernel is detected even without Rust. Only build inputs count, not the crate's tests/. Line
// endings are normalized to LF.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const crates = new URL('../crates/', import.meta.url);

const [binding] = process.argv.slice(2);
if (binding !== 'wasm' && binding !== 'napi') throw new Error('specify a binding: wasm or napi');

const rustFilesIn = (folder) =>
  readdirSync(fileURLToPath(new URL(folder, crates)), { recursive: true })
    .map((name) => folder + name.replaceAll('\\', '/'))
    .filter((path) => path.endsWith('.rs'));

const members = [
  'merkle/',
  'search/',
  ...(binding === 'wasm' ? ['merkle/wasm/', 'search/wasm/'] : ['napi/']),
];
const paths = [
  'Cargo.lock',
  'Cargo.toml',
  ...members.flatMap((member) => [`${member}Cargo.toml`, ...rustFilesIn(`${member}src/`)]),
].sort();

for (const path of paths) {
  const text = readFileSync(fileURLToPath(new URL(path, crates)), 'utf8').replaceAll('\r\n', '\n');
  console.log(`${createHash('sha256').update(text).digest('hex')}  ${path}`);
}
