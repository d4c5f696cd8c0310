// Removes the custom sections of a WebAssembly module, such as its function names, to keep the package small.
// To see names in a profile, copy the module in build-wasm.sh instead.
//
//   node scripts/strip-wasm.mjs <MODULE >STRIPPED
import { readFileSync, writeFileSync } from 'node:fs';

const HEADER_BYTES = 8;
const CUSTOM_SECTION = 0;

const bytes = readFileSync(0);
const kept = [bytes.subarray(0, HEADER_BYTES)];
// A section is its id, its size in LEB128, and its contents.
for (let at = HEADER_BYTES; at < bytes.length; ) {
  const start = at++;
  let size = 0;
  for (let shift = 0, more = true; more; shift += 7, at++) {
    size |= (bytes[at] & 0x7f) << shift;
    more = bytes[at] >= 0x80;
  }
  at += size;
  if (bytes[start] !== CUSTOM_SECTION) kept.push(bytes.subarray(start, at));
}
writeFileSync(1, Buffer.concat(kept));
