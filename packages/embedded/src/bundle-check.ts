/**
 * Makes an application that has bundled the node fail with the remedy from merkle/src/wasm-file.ts, before a dependency
 * fails with a message of its own. This module has a chunk to itself, which the package's main entry imports first.
 */
import { loadKernel } from '@mendlog/merkle';

/**
 * Keeps this module and its import in a bundle that uses the caller. A bundler drops an import of which nothing is
 * used, and the node itself imports the kernel only when it starts. The result has no meaning.
 */
export function keepBundleCheck(): unknown {
  return loadKernel;
}
