/**
 * Conformance suites for implementers of the core's ports. The cases work with any test runner. They have
 * their own subpath so that applications do not load them.
 */

export { Seeded } from './seeded.ts';
export { type StoreConformanceOptions, storeConformance } from './store-conformance.ts';
export { expectDigests, framesOf } from './store-digests.ts';
export type { ConformanceCase, StoreDisk, StoreEngine } from './store-engine.ts';
