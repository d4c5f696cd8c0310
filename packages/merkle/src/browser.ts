/**
 * The browser entry point, selected by the `browser` export condition. It provides the same kernel as
 * index.ts, but must fetch it first.
 */

import { type DigestKernel, MendlogError } from '@mendlog/core';
import init, * as glue from '../wasm/kernel.js';
import { kernelOf } from './kernel-module.ts';

export { partitionKey, partitionTreeKey, TAG_KEY_CONTEXT, TREE_KEY_CONTEXT } from './keys.ts';

export interface FetchKernelOptions {
  /** Forces the non-SIMD build. By default, SIMD is used if the browser supports it. */
  readonly simd?: false;
}

/** The smallest module with a 128-bit instruction: `i8x16.popcnt` of a splat. */
const SIMD_PROBE = Uint8Array.of(
  ...[0, 97, 115, 109, 1, 0, 0, 0, 1, 5, 1, 96, 0, 1, 123, 3, 2, 1, 0],
  ...[10, 10, 1, 8, 0, 65, 0, 253, 15, 253, 98, 11],
);

let fetched: Promise<DigestKernel> | undefined;

/**
 * Fetches the digest kernel once per page; the first call selects the build. Rejects with a MendlogError
 * `KERNEL_UNAVAILABLE`, after which the call can be retried.
 */
export async function fetchKernel(options: FetchKernelOptions = {}): Promise<DigestKernel> {
  fetched ??= instantiate(options).catch((cause: unknown) => {
    fetched = undefined;
    throw new MendlogError('KERNEL_UNAVAILABLE', 'the digest kernel could not be fetched or compiled', {
      cause,
    });
  });
  return await fetched;
}

async function instantiate({ simd }: FetchKernelOptions): Promise<DigestKernel> {
  // Both URLs are literals so that bundlers detect and include the files.
  const scalarModule = new URL('../wasm/kernel_scalar.wasm', import.meta.url);
  const simdModule = new URL('../wasm/kernel_simd.wasm', import.meta.url);
  const hasSimd = simd ?? WebAssembly.validate(SIMD_PROBE);
  await init({ module_or_path: hasSimd ? simdModule : scalarModule });
  return kernelOf('wasm', glue);
}
