/**
 * Conformance suites for implementers of the core's ports. The cases work with any test runner. They have
 * their own subpath so that applications do not load them.
 */

export { Seeded } from './seeded.js';
export { type StoreConformanceOptions, storeConformance } from './store-conformance.js';
export { expectDigests, framesOf } from './store-digests.js';
export type { ConformanceCase, StoreDisk, StoreEngine } from './store-engine.js';
