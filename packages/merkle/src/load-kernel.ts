/**
 * Selects the digest kernel of this process: native if available, otherwise WASM.
 *
 * Loading is synchronous: the module is 100 KB and compiles in milliseconds, and no caller has to await it.
 */

import { crc32 } from 'node:zlib';
import { type DigestKernel, MendlogError } from '@mendlog/core';
import { loadAddon, loadNativeKernel } from './native-kernel.ts';
import { loadWasmKernel } from './wasm-kernel.ts';

type Crc32 = (bytes: Uint8Array, seed: number) => number;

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
 * Returns a function for zlib's CRC-32: the native addon's if loadKernel() selects the addon, otherwise that of
 * Node.js. Throws like loadKernel().
 */
export function loadCrc32(options: LoadKernelOptions = {}): Crc32 {
  return loadKernel(options).kind === 'native' ? loadAddon<{ crc32: Crc32 }>().crc32 : crc32;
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
