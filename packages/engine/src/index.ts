/** `mendlog/engine`: what a custom storage engine needs, and its conformance suite. See docs/engines.md. */

export type { EngineStore as Store } from '@mendlog/core';
export { loadKernel, partitionKey } from '@mendlog/merkle';
export {
  type ConformanceCase,
  type StoreConformanceOptions,
  type StoreDisk,
  type StoreEngine,
  storeConformance,
} from './conformance/index.ts';
export { MemoryStore } from './memory-store/memory-store.ts';
