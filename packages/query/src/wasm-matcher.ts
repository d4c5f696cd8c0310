/** The matcher in WebAssembly: crates/search, built by scripts/build-wasm.sh. It is compiled on first use. */
import { readFileSync } from 'node:fs';
import * as glue from '../wasm/search.js';
import type { Search } from './matcher/matcher.js';

/**
 * Loads the search functions in WebAssembly. Throws if the file is missing, or the runtime lacks WebAssembly with SIMD.
 */
export function loadWasmSearch(): Search {
  glue.initSync({ module: readFileSync(new URL('../wasm/search.wasm', import.meta.url)) });
  return glue;
}
