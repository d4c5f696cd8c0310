/**
 * The digest kernel and the matcher in WebAssembly, for Node.js: crates/merkle, built by scripts/build-wasm.sh.
 *
 * Each module is read and compiled on first use, not on import.
 */

import { readFileSync } from 'node:fs';
import { type DigestKernel, MendlogError } from '@mendlog/core';
import * as glue from '../wasm/kernel.js';
import * as searchGlue from '../wasm/search.js';
import { kernelOf } from './kernel-module.js';
import type { Search } from './matcher.js';
import { BUNDLE_REMEDY, WASM_FILE } from './wasm-file.js';

let loaded: DigestKernel | undefined;

/** Throws a MendlogError `KERNEL_UNAVAILABLE` if the module cannot be loaded. */
export function loadWasmKernel(): DigestKernel {
  if (loaded === undefined) {
    instantiate('digest kernel', glue, WASM_FILE);
    loaded = kernelOf('wasm', glue);
  }
  return loaded;
}

/** Throws like loadWasmKernel(). */
export function loadWasmSearch(): Search {
  instantiate('matcher', searchGlue, new URL('../wasm/search.wasm', import.meta.url));
  return searchGlue;
}

/** Bytes of the module's linear memory, which grows to its largest batch and never shrinks. */
export function wasmMemoryBytes(): number {
  loadWasmKernel();
  return glue.memoryBytes();
}

function instantiate(name: string, bindings: typeof glue | typeof searchGlue, file: URL): void {
  try {
    bindings.initSync({ module: readFileSync(file) });
  } catch (cause) {
    throw new MendlogError(
      'KERNEL_UNAVAILABLE',
      `the WASM ${name} failed to load: it needs WebAssembly with SIMD and the wasm folder of ` +
        `@mendlog/merkle beside its code. If you use a bundler, ${BUNDLE_REMEDY}`,
      { cause },
    );
  }
}
