// Reads a partition's records from a store, and checks that the stored digests match them.
import {
  type EngineStore,
  LIMITS,
  TAG_BYTES,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  type VersionRange,
} from '@mendlog/core';
import { expectDigests, framesOf } from '@mendlog/engine/conformance';
import { kernel, tagKeyOf } from './test-store.ts';

export { framesOf };

export const EVERYTHING: VersionRange = {
  from: VERSION_LOWEST,
  to: VERSION_HIGHEST,
  limit: LIMITS.batchRecordsMax,
};
export const UNBOUNDED = Number.MAX_SAFE_INTEGER;
export const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');

export function tagOfFrame(partition: string, bytes: Uint8Array): Uint8Array {
  const tag = new Uint8Array(TAG_BYTES);
  kernel.tags(tagKeyOf(partition), bytes, Uint32Array.of(bytes.length), tag);
  return tag;
}

/** Checks that the digests match the records, at every level and at the root. */
export function expectDigestsOf(store: EngineStore, partition: string, frames: readonly Uint8Array[]): void {
  expectDigests(store, partition, { frames, tags: { kernel, tagKeyOf } });
}
