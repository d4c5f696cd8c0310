/** Loads the matcher: crates/search, from the native addon or as the WebAssembly that scripts/build-wasm.sh builds. */
import { readFileSync } from 'node:fs';
import { instantiateWasm, type LoadKernelOptions, loadAddon, loadKernel } from '@mendlog/merkle';
import * as glue from '../wasm/search.js';
import type { Matcher } from './matcher/compiled-query.ts';
import { matcherOf, type Search } from './matcher/matcher.ts';

/**
 * Returns a matcher of the same kind as loadKernel() selects, because one native addon holds both. Nothing is loaded
 * before its first `compile()`, which then throws like loadKernel().
 */
export function loadMatcher(options: LoadKernelOptions = {}): Matcher {
  return matcherOf(() => (loadKernel(options).kind === 'native' ? loadAddon<Search>() : loadWasmSearch()));
}

function loadWasmSearch(): Search {
  const file = new URL('../wasm/search.wasm', import.meta.url);
  instantiateWasm('matcher', () => glue.initSync({ module: readFileSync(file) }));
  return glue;
}
