/** `mendlog/engine`: what a custom storage engine needs, and its conformance suite. See docs/engines.md. */

export { MemoryStore, type Store } from '@mendlog/core';
export {
  type ConformanceCase,
  type StoreConformanceOptions,
  type StoreDisk,
  type StoreEngine,
  storeConformance,
} from '@mendlog/core/conformance';
export { loadKernel, partitionKey } from '@mendlog/merkle';
