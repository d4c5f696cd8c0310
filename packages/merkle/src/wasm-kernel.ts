/**
 * The digest kernel in WebAssembly, for Node.js: built by scripts/build-wasm.sh.
 *
 * The module is read and compiled on first use, not on import.
 */

import { readFileSync } from 'node:fs';
import { codeOf, type DigestKernel, MendlogError, messageOf } from '@mendlog/core';
import * as glue from '../wasm/kernel.js';
import { kernelOf } from './kernel-module.ts';
import { BUNDLE_REMEDY, WASM_FILE } from './wasm-file.ts';

let loaded: DigestKernel | undefined;

/** Returns the shared WASM kernel. Throws a MendlogError `KERNEL_UNAVAILABLE` if the module cannot be loaded. */
export function loadWasmKernel(): DigestKernel {
  if (loaded === undefined) {
    instantiateWasm('digest kernel', () => glue.initSync({ module: readFileSync(WASM_FILE) }));
    loaded = kernelOf('wasm', glue);
  }
  return loaded;
}

/** Bytes of the module's linear memory, which grows to its largest batch and never shrinks. */
export function wasmMemoryBytes(): number {
  loadWasmKernel();
  return glue.memoryBytes();
}

/** Runs `load`, which instantiates a module. If that fails, throws KERNEL_UNAVAILABLE with the likely remedy. */
export function instantiateWasm(name: string, load: () => void): void {
  try {
    load();
  } catch (cause) {
    const message = `the WASM ${name} failed to load (${messageOf(cause)})${remedyFor(cause)}`;
    throw new MendlogError('KERNEL_UNAVAILABLE', message, { cause });
  }
}

function remedyFor(cause: unknown): string {
  if (typeof WebAssembly === 'undefined' || cause instanceof WebAssembly.CompileError)
    return ': it needs an intact installation, and a runtime that has WebAssembly with SIMD';
  if (/out of memory|could not allocate|cannot allocate/i.test(messageOf(cause)))
    return (
      ': each WebAssembly module reserves about 10 GB of address space, which uses no memory. Remove the limit ' +
      '(ulimit -v, or LimitAS in a systemd unit), or set NODE_OPTIONS=--disable-wasm-trap-handler'
    );
  if (codeOf(cause) === 'ENOENT')
    return `: it needs its wasm folder beside its code. If you use a bundler, ${BUNDLE_REMEDY}`;
  return '';
}
