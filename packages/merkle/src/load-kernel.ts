/**
 * Selects the digest kernel of this process: native if available, otherwise WASM.
 *
 * Loading is synchronous: the module is 100 KB and compiles in milliseconds, and no caller has to await it.
 */

import { crc32 } from 'node:zlib';
import { type DigestKernel, MendlogError } from '@mendlog/core';
import type { Matcher } from '@mendlog/query';
import { matcherOf } from '@mendlog/query/matcher';
import { loadNativeCrc32, loadNativeKernel, loadNativeSearch } from './native-kernel.js';
import { loadWasmKernel, loadWasmMatcher } from './wasm-kernel.js';

export interface LoadKernelOptions {
  /** Forces a kernel. Defaults to the MENDLOG_KERNEL environment variable, then to the fastest available. */
  readonly kind?: 'wasm' | 'native';
}

/**
 * Returns the shared instance of the selected kernel. Throws a MendlogError: `KERNEL_UNAVAILABLE` if the
 * requested kernel cannot be loaded, or `BAD_CONFIG` if MENDLOG_KERNEL is invalid.
 */
export function loadKernel(options: LoadKernelOptions = {}): DigestKernel {
  switch (options.kind ?? kindOfEnvironment()) {
    case 'wasm':
      return loadWasmKernel();
    case 'native':
      return loadNativeKernel();
    case undefined:
      return loadFastest();
    default:
      throw new TypeError(`kind is ${String(options.kind)}: expected 'wasm' or 'native'`);
  }
}

/**
 * Returns a matcher of the same kind as loadKernel() selects. Nothing is loaded before its first `compile()`,
 * which then throws like loadKernel().
 */
export function loadMatcher(options: LoadKernelOptions = {}): Matcher {
  return matcherOf(() => (loadKernel(options).kind === 'native' ? loadNativeSearch() : loadWasmMatcher()));
}

/**
 * Returns a function for zlib's CRC-32: the native addon's if loadKernel() selects the addon, otherwise that of
 * Node.js. Throws like loadKernel().
 */
export function loadCrc32(options: LoadKernelOptions = {}): (bytes: Uint8Array, seed: number) => number {
  return loadKernel(options).kind === 'native' ? loadNativeCrc32() : crc32;
}

function kindOfEnvironment(): 'wasm' | 'native' | undefined {
  const kind = process.env.MENDLOG_KERNEL;
  if (kind === undefined || kind === '') return undefined;
  if (kind === 'wasm' || kind === 'native') return kind;
  throw new MendlogError('BAD_CONFIG', `MENDLOG_KERNEL is ${kind}: expected wasm or native`);
}

function loadFastest(): DigestKernel {
  try {
    return loadNativeKernel();
  } catch (thrown) {
    if (thrown instanceof MendlogError && thrown.code === 'KERNEL_UNAVAILABLE') return loadWasmKernel();
    throw thrown;
  }
}
