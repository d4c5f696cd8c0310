/** Optional parts of the storage port. An engine that has them gets scrubbing and divergence detection. */

import type { Version } from '../version.js';
import type { RecordSource } from './record-source.js';

/**
 * A placeholder stands for a record of which no replica has an intact copy. It has the record's version, key and tag, and
 * no value, so it never matches its tag: reads of it fail instead of saying "absent", digests agree, and an intact copy
 * that turns up replaces it.
 */
export interface Placeholder {
  readonly frame: Uint8Array;
  readonly tag: Uint8Array;
}

export type IntegrityFinding =
  /** The disk has changed a record: its bytes are not given out, and another replica's take their place. */
  | { readonly kind: 'record'; readonly partition: string; readonly version: Version }
  /** The disk has changed the table of an entry of the log. */
  | { readonly kind: 'entry'; readonly arrival: number }
  /** The index says something else than the log: it is made anew when the store opens next. */
  | { readonly kind: 'index'; readonly what: string };

export interface IntegrityStep {
  readonly records: number;
  readonly bytes: number;
  readonly findings: readonly IntegrityFinding[];
}

export interface StoreIntegrity {
  /** Verifies everything on disk in small steps, and marks what is corrupt. */
  checkSteps(): Iterator<IntegrityStep>;
  /** The records that are marked as corrupt. They are listed, but not returned, until they are stored again. */
  damaged(): { readonly partition: string; readonly versions: readonly Version[] }[];
  /** Persists those marks. */
  rememberDamaged(): Promise<void>;
  placeholders(partition: string, versions: readonly Version[]): Placeholder[];
  applyPlaceholders(
    partition: string,
    placeholders: readonly Placeholder[],
    source: RecordSource,
  ): Promise<void>;
}

export interface ChangeTracking {
  /** The partitions whose summaries may have changed since the last call. The first call returns all. */
  takeChanged(): string[];
  /** By default they are computed from `summary`, after each commit. */
  readonly fingerprints?: FingerprintSource;
}

/** A fingerprint is 48 bits that stand for a partition's records and watermarks. */
export interface FingerprintSource {
  /** Undefined while it cannot be computed; 0 for an empty partition. */
  current(partition: string): number | undefined;
  /** Returns those of the fingerprints that no partition has, or had recently. */
  unknown(fingerprints: Iterable<number>): Set<number>;
}
