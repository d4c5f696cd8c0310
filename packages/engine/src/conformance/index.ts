/** The conformance suite of the storage port. Its cases work with any test runner. */

export { Seeded } from './seeded.ts';
export { type StoreConformanceOptions, storeConformance } from './store-conformance.ts';
export { expectDigests, framesOf } from './store-digests.ts';
export type { ConformanceCase, StoreDisk, StoreEngine } from './store-engine.ts';
