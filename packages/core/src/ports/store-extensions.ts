/** Optional parts of the storage port. They enable scrubbing, divergence detection and membership changes. */

import type { IndexRange } from '../digest/layout.ts';
import type { PackedGroup } from '../protocol/packed.ts';
import type { RecordKey } from '../record/record-key.ts';
import { formatVersion, type Version } from '../record/versions-and-ids.ts';
import type { RecordSource } from './record-source.ts';

/**
 * Stands in for a record of which no replica has an intact copy. It has the record's version, key and hash
 * (`tag`) but no value, so it never matches its hash. Reads of it fail instead of reporting "absent", digests
 * still agree, and an intact copy replaces it if one turns up.
 */
export interface Placeholder {
  readonly frame: Uint8Array;
  readonly tag: Uint8Array;
}

export type IntegrityFinding =
  /** A record is corrupt. It is not served, and is replaced by another replica's copy. */
  | { readonly kind: 'record'; readonly partition: string; readonly version: Version }
  /** The table of a log entry is corrupt. */
  | { readonly kind: 'entry'; readonly arrival: number }
  /** The index disagrees with the log. The store rebuilds it. */
  | { readonly kind: 'index'; readonly what: string };

export interface IntegrityStep {
  readonly records: number;
  readonly bytes: number;
  readonly findings: readonly IntegrityFinding[];
  /** Lets a later check continue after this step, also after a restart. */
  readonly cursor?: string;
}

/** Limits a check of the store. An engine may ignore it, and check everything. */
export interface CheckScope {
  /** The cursor of the last step of an earlier check. */
  readonly after?: string | undefined;
  readonly includes?: ((partition: string) => boolean) | undefined;
}

/** The corrupt records of one block, without those that are trimmed. */
export interface DamagedBlock {
  readonly partition: string;
  /** The block's ID, unique within the store. */
  readonly id: string;
  readonly records: number;
  /** The lowest and the highest counter of the corrupt records. */
  readonly counters: IndexRange;
  /** Bounds on the write times of the corrupt records, if known. */
  readonly written: { readonly fromMs: number; readonly toMs: number } | undefined;
  versions(): Version[];
}

export interface CorruptVersions {
  readonly partition: string;
  readonly versions: readonly Version[];
}

export interface StoreIntegrity {
  /** Verifies everything on disk in small steps, and marks what is corrupt. */
  checkSteps(scope?: CheckScope): Iterator<IntegrityStep>;
  /** The records marked as corrupt. They are listed, but not returned, until they are stored again. */
  damaged(): CorruptVersions[];
  /** All records marked as corrupt, by block. An engine that has this method may truncate the lists of `damaged`. */
  damagedBlocks?(): DamagedBlock[];
  /** The files of these blocks that the store has found to be missing or truncated, relative to the data directory. */
  missingFiles?(blocks: readonly DamagedBlock[]): string[];
  /** The partitions with unchecked blocks in a file in which corruption was found. */
  suspectPartitions?(): string[];
  /** Checks the unchecked blocks of files in which corruption was found, one block per step. */
  checkSuspects?(): Iterable<IntegrityStep>;
  /**
   * Whether the index is corrupt now. Without this method or its result, a finding about the index holds until a
   * later check is clean.
   */
  isIndexCorrupt?(): boolean | undefined;
  /** Persists the corruption marks. */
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
  /** The engine's own partition fingerprints. Defaults to fingerprints computed from `summary` after each commit. */
  readonly fingerprints?: FingerprintSource | undefined;
}

/** A fingerprint is a 48-bit hash of a partition's records and watermarks. */
export interface FingerprintSource {
  /** The partition's fingerprint: 0 if the partition is empty, and undefined while it cannot be computed. */
  current(partition: string): number | undefined;
  /** Returns the given fingerprints that no recent commit has resulted in. It may leave out current ones too. */
  unknown(fingerprints: Iterable<number>): Set<number>;
}

/** What a store does when a partition moves to or from it. */
export interface PartitionHandover {
  /** Removes a partition with its watermarks, as if the store had never held it. Resolves once flushed. */
  discard(partition: string): Promise<void>;
  /** The highest append key that was trimmed here or marked as forgotten. Complete once `cleaned` resolves. */
  highestTrimmedKey(partition: string): RecordKey | undefined;
  /** Makes `keyStates` report absent append keys up to this one as possibly forgotten. Resolves once flushed. */
  forgetKeys(partition: string, upTo: RecordKey): Promise<void>;
}

/** A page of records, in the form that a store keeps them. */
export interface Shipment {
  readonly packed: Uint8Array;
  /** The total size of the records as uncompressed frames. */
  readonly recordBytes: number;
  /** The counter to resume from; undefined at the end of the range. */
  readonly next: number | undefined;
}

/** Lets a recovering or joining replica take over compressed blocks, instead of compressing their records again. */
export interface BlockShipping {
  /** The name of the engine's block format. Only stores with the same format send blocks to each other. */
  readonly format: string;
  /**
   * Reads a page with the intact records at the start of a range, and possibly some later ones. Returns undefined if
   * sending ordinary frames would do as well.
   */
  read(partition: string, counters: IndexRange): Shipment | undefined;
  /** Returns groups to pass to Store.apply() unchanged. Throws MALFORMED. */
  unpack(partition: string, packed: Uint8Array): PackedGroup[];
}

export interface SegmentTotals {
  /** The highest counter among the segment's records. */
  readonly to: number;
  readonly records: number;
  readonly bytes: number;
  /** An upper bound on the write times of the segment's records. */
  readonly toMs: number;
}

/** Some erasers: their lowest and highest counter, their number, and the size of their frames. */
export interface EraserTotals extends IndexRange {
  readonly records: number;
  readonly bytes: number;
}

/** A page of a partition's erasers. */
export interface EraserPage {
  /** Groups of erasers with close counters, ascending. */
  readonly groups: readonly EraserTotals[];
  /** The counter to resume from; undefined at the end of the partition. */
  readonly next: number | undefined;
}

/** The disk space of one block, and the lowest and highest counter in it. */
export interface BlockExtent extends IndexRange {
  readonly bytes: number;
  /** The number of records that the block was written with. By default, one for each counter. */
  readonly records?: number | undefined;
  /** The block's size before records were removed from it. If that has made it grow, size limits count this size. */
  readonly formerBytes?: number | undefined;
}

/** Lets retention rules use compressed sizes, and pass over records without reading them. */
export interface StoreUsage {
  /**
   * The sizes and counter ranges of the partition's blocks, in any order. Records that are not in their final stored
   * form yet are left out.
   */
  extents(partition: string): Iterable<BlockExtent>;
  /** Resolves once `extents` includes the records that were stored before the call. */
  checkpoint(): Promise<void>;
  /**
   * The write time of the record at a counter, or a slightly later time. Undefined if finding it would require a read.
   */
  approximateTimeMs(partition: string, counter: number): number | undefined;
  /** Returns a counter such that all records from `from` to just below it were written before `beforeMs`. */
  skipOlder(partition: string, from: number, beforeMs: number): number;
  /** Returns a counter such that no record from `from` to just below it is the current value of a key. */
  skipKeyless(partition: string, counters: IndexRange): number;
}

/** The steps of a wipe, in order. */
export const WIPE_STEPS = ['trims', 'blocks', 'files', 'index', 'journal'] as const;

/** The progress of Store.wipe(). */
export interface WipeProgress {
  /** What the store is working on. */
  readonly step: (typeof WIPE_STEPS)[number];
  /** The items that the step has yet to handle. */
  readonly left: number;
}

/**
 * The versions, as formatVersion() text, of all corrupt records in the partition's blocks that overlap a counter range.
 */
export function corruptVersionsAround(
  blocks: readonly DamagedBlock[],
  partition: string,
  { from, to }: DamagedBlock['counters'],
): Set<string> {
  const near = blocks.filter(
    (block) => block.partition === partition && block.counters.from <= to && block.counters.to >= from,
  );
  return new Set(near.flatMap((block) => block.versions().map(formatVersion)));
}

/** The reasons why a disk rejects writes, most severe first. */
export const DISK_TROUBLES = ['failing', 'quota', 'full'] as const;

export type DiskTrouble = (typeof DISK_TROUBLES)[number];
