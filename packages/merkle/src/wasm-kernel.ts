/**
 * The digest kernel and the matcher in WebAssembly, for Node.js: built by scripts/build-wasm.sh.
 *
 * Each module is read and compiled on first use, not on import.
 */

import { readFileSync } from 'node:fs';
import { type DigestKernel, MendlogError } from '@mendlog/core';
import { loadWasmSearch, type Search } from '@mendlog/query/matcher';
import * as glue from '../wasm/kernel.js';
import { kernelOf } from './kernel-module.js';
import { BUNDLE_REMEDY, WASM_FILE } from './wasm-file.js';

let loaded: DigestKernel | undefined;

/** Returns the shared WASM kernel. Throws a MendlogError `KERNEL_UNAVAILABLE` if the module cannot be loaded. */
export function loadWasmKernel(): DigestKernel {
  if (loaded === undefined) {
    instantiate('digest kernel', () => glue.initSync({ module: readFileSync(WASM_FILE) }));
    loaded = kernelOf('wasm', glue);
  }
  return loaded;
}

/** Loads the search functions in WebAssembly. Throws like loadWasmKernel(). */
export function loadWasmMatcher(): Search {
  return instantiate('matcher', loadWasmSearch);
}

/** Bytes of the module's linear memory, which grows to its largest batch and never shrinks. */
export function wasmMemoryBytes(): number {
  loadWasmKernel();
  return glue.memoryBytes();
}

function instantiate<Module>(name: string, load: () => Module): Module {
  try {
    return load();
  } catch (cause) {
    throw new MendlogError(
      'KERNEL_UNAVAILABLE',
      `the WASM ${name} failed to load: it needs WebAssembly with SIMD and its wasm folder ` +
        `beside its code. If you use a bundler, ${BUNDLE_REMEDY}`,
      { cause },
    );
  }
}
