/**
 * The storage port: the interface that a storage engine implements for replication.
 *
 * Reads are synchronous and see only flushed data. Writes resolve once flushed, so anything acknowledged
 * survives a power failure. Every engine must pass the suite in `@mendlog/engine/conformance`.
 */

import type { NameRange } from '../common/sorted-map.ts';
import type { IndexRange } from '../digest/layout.ts';
import type { KeyState } from '../protocol/key-claims.ts';
import type { Listing, VersionRange } from '../protocol/listing.ts';
import type { PackedGroup } from '../protocol/packed.ts';
import type { KeyRange } from '../record/key-pages.ts';
import type { KeyScan, KeyScanPage } from '../record/key-scan.ts';
import type { RecordKey } from '../record/record-key.ts';
import type { RecordId, Version } from '../record/versions-and-ids.ts';
import type { RecordSource } from './record-source.ts';
import type { RequiredTokens } from './required-tokens.ts';
import type {
  BlockShipping,
  ChangeTracking,
  CorruptVersions,
  EraserPage,
  PartitionHandover,
  SegmentTotals,
  StoreIntegrity,
  StoreUsage,
  WipeProgress,
} from './store-extensions.ts';
import type { CatalogSlot } from './stored/catalog.ts';
import type { VoteNote } from './stored/recovery.ts';
import type { HintState, Job } from './stored/repair.ts';
import type { TimeWindow } from './time-window.ts';

export interface PartitionSummary {
  readonly partition: string;
  /** Record count, including trimmed records that await removal; 0 if all records are trimmed. */
  readonly records: number;
  /** The total frame size of the records counted in `records`. */
  readonly bytes: number;
  /** The highest counter this replica has stored or been trimmed to; initially 0. Never decreases. */
  readonly head: number;
  /** The trim watermark: records at or below this counter are neither held nor accepted. */
  readonly trimmedTo: number;
  /** Trimmed records are removed up to here. `records` and `bytes` still count those above it. */
  readonly cleanedTo: number;
  /** The fence: writes and hints at or below this counter are rejected. Never decreases within a store. */
  readonly fencedTo: number;
  /** The purge watermark: no tombstone at or below it is held or accepted. Never above the fence. */
  readonly purgedTo: number;
  /** The root digest: the sum of all digest rows, 24 bytes. */
  readonly root: Uint8Array;
  /** The hash of `retriedAppends`, computed like a record hash; empty if there are none. */
  readonly retried: Uint8Array;
}

export interface PartitionRange extends NameRange {
  /** Leaves out the partitions without records. A dropped one leaves its watermark behind, but not on every replica. */
  readonly hasRecords?: boolean;
}

/** Sums over the summaries of all partitions, including empty ones. */
export interface StoreTotals {
  readonly partitions: number;
  readonly records: number;
  readonly bytes: number;
  /** Only the partitions that have records and are not internal. */
  readonly ofUsers: { readonly partitions: number; readonly records: number };
}

/** Records that one target has not acknowledged: per partition, concatenated 16-byte versions. */
export interface HintBatch extends HintState {
  readonly target: string;
  readonly groups: readonly { readonly partition: string; readonly versions: Uint8Array }[];
  /** The records in encodePacked() format, if this node is not their replica and so has no other copy. */
  readonly payload?: Uint8Array | undefined;
}

export interface StoredHintBatch extends HintBatch {
  /** Increases in write order; unique within a store. */
  readonly sequence: number;
  /**
   * The batch is corrupt and can only be deleted. If only `payload` is corrupt, `groups` is intact; otherwise
   * `groups` is empty.
   */
  readonly isDamaged?: true;
}

/** The current record of each requested key, in request order. */
export interface KeyHoldings {
  /** In packKeyStates() format. The state of a key whose record is corrupt is `unknown`. */
  readonly states: Uint8Array;
  /** Each key's frame, if it exists and fits the byte limit. Empty if no frames were requested. */
  readonly frames: readonly (Uint8Array | undefined)[];
}

export interface ApplyResult {
  /** Number of new records, including those superseded by another record in the same batch. */
  readonly added: number;
  /** Partitions in which records were not stored because they were at or below the trim watermark. */
  readonly trimmed: readonly { readonly partition: string; readonly trimmedTo: number }[];
  /** Partitions in which new writes were not stored because they were at or below the fence (FENCED). */
  readonly fenced: readonly { readonly partition: string; readonly fencedTo: number }[];
  /**
   * Partitions in which new records were not stored because they were at or below the purge watermark: a
   * purged tombstone may have deleted them.
   */
  readonly purged: readonly { readonly partition: string; readonly purgedTo: number }[];
}

export interface RangeScan {
  /** The frames that were read. The next scan may overwrite their bytes. */
  readonly frames: PackedGroup;
  /** Where the rest of the range begins. */
  readonly next: Version | undefined;
}

/** A row of the digest tree, with the digest on which a quorum agrees. */
export interface AgreedRow {
  readonly level: number;
  readonly index: number;
  readonly digest: Uint8Array;
}

/** The compressed blocks that hold all records of a counter range, as of the time when the range was listed. */
export interface CompressedRange {
  readonly counters: IndexRange;
  readonly records: number;
  /** Bounds on the event times of all its records. */
  readonly times: TimeWindow;
  readonly detectedTimes?: DetectedTimes | undefined;
  /** Only the blocks that may contain the required tokens, latest first. */
  readonly blocks: readonly CompressedBlock[];
}

/**
 * Bounds on the timestamps that `query` detects in log lines. They do not depend on the partition's time zone. Without
 * them, `query` cannot skip any block by time.
 */
export interface DetectedTimes {
  readonly absolute: TimeWindow;
  /** The times that state no zone, read as UTC. */
  readonly local: TimeWindow;
}

export interface CompressedBlock {
  /** Bounds on the counters of the block's records that are within the range. */
  readonly counters: IndexRange;
  readonly times: TimeWindow;
  readonly detectedTimes?: DetectedTimes | undefined;
  /**
   * Reads the block's records within the range, in any order. Undefined if it is corrupt or has been rewritten
   * since.
   */
  readonly read: () => PackedGroup | undefined;
  /**
   * Reads a column block in parts: its header, and the byte ranges of its body that `extents` lists as start and end
   * offsets. Set only for column blocks. Returns undefined in the same cases as `read`.
   */
  readonly readColumns?: ((extents: readonly number[]) => ColumnParts | undefined) | undefined;
}

/** The parts of a column block that CompressedBlock.readColumns() has read. */
export interface ColumnParts {
  readonly head: Uint8Array;
  /** Which of the block's records are within the range, as a flat list of start and end indexes. */
  readonly places: readonly number[];
  /** The requested byte ranges of the body, which follows `head`. They carry their own checksums. */
  readonly body: readonly { readonly offset: number; readonly bytes: Uint8Array }[];
}

export interface Page {
  readonly frames: readonly Uint8Array[];
  readonly truncated: boolean;
}

export interface TombstoneTotals {
  readonly records: number;
  /** Total frame size of the tombstones. */
  readonly bytes: number;
  /** Where to resume, after the last record examined; undefined at the end of the range. */
  readonly next: Version | undefined;
}

export interface TimeRanges {
  /** Ascending, non-adjacent counter ranges. */
  readonly ranges: readonly IndexRange[];
  /** The counter to resume from; undefined if no ranges were left out. */
  readonly next: number | undefined;
}

/** A position in one store's arrival order: the last record read. */
export interface ArrivalCursor {
  readonly storeId: string;
  readonly arrival: number;
  readonly ordinal: number;
}

export interface TailRange {
  /** The position to read after. Defaults to the start of the arrival order. */
  readonly after?: ArrivalCursor;
  /** Restricts the result to these partitions. */
  readonly partitions?: ReadonlySet<string>;
  /** If set, records with higher counters may be left out. */
  readonly counterMax?: number;
  readonly recordsMax: number;
  /** The size limit of the page. It may be exceeded by one record. */
  readonly bytesMax: number;
}

/** A record and its arrival position. With the store ID, the position forms a cursor just after it. */
export interface TailRecord {
  readonly partition: string;
  readonly frame: Uint8Array;
  readonly arrival: number;
  readonly ordinal: number;
}

/** Describes one commit. */
export interface Arrived {
  /** The partitions that received records. */
  readonly partitions: ReadonlySet<string>;
  /** The end of the commit. A reader at its start that wants none of these partitions can skip to here. */
  readonly end: ArrivalCursor;
}

export interface TailPage {
  /** The records, in arrival order. Their frames are copies. */
  readonly records: readonly TailRecord[];
  /** Where to resume. It also advances past records that were filtered out. */
  readonly cursor: ArrivalCursor;
  /** True if no flushed records follow. */
  readonly atEnd: boolean;
  /**
   * Set if the page has skipped corrupt data. Iterating finds the records that the store still has in that data, and
   * marks them as corrupt. Each step is short, and yields at most LIMITS.rangesMax records.
   */
  readonly unreadable?: Iterable<CorruptVersions>;
}

/** Removes records that a peer has proved to be deleted. */
export type DiscardRecords = (versions: readonly Version[]) => Promise<void>;

/** The interface through which a node stores its records, hints, repair jobs and catalog. */
export interface EngineStore {
  /** The store's random ID. It changes only if the store may have lost acknowledged data. */
  readonly storeId: string;
  readonly integrity?: StoreIntegrity;
  readonly changeTracking?: ChangeTracking;
  /** Supports moving partitions between nodes. Without it, the members of the cluster cannot be changed online. */
  readonly handover?: PartitionHandover;
  /** Set if `apply` follows the rules for erasers, which the conformance suite then checks. Without it, `erase` is refused. */
  readonly storesErasers?: boolean;
  /**
   * Physically removes deleted values. Resolves once no file holds a value that was removed before the call, even after
   * a power cut. Rejects with the error that prevents that, or with what `onProgress` throws.
   */
  wipe?(onProgress: (progress: WipeProgress) => void): Promise<void>;
  readonly usage?: StoreUsage;
  readonly shipping?: BlockShipping | undefined;

  /**
   * Stores frames and hints in one transaction.
   *   - A record that is already stored is left unchanged.
   *   - If two different records share a version, the higher record hash wins, on every replica.
   *   - Among the records of one key, the highest claim wins. The others are removed from the log and the
   *     digests, or not stored at all.
   *   - At or below the fence, a write is rejected unless it is already stored or superseded.
   *   - At or below the purge watermark, new records are accepted only from a session with a peer whose
   *     watermark is at least as high. Tombstones are never accepted there.
   *   - An empty group does not create a partition.
   *
   * Rejects with MALFORMED, CLOCK_JUMP, DISK_FULL, DISK_FAILED or CLOSED if nothing was stored; with
   * WRITE_TIMEOUT if a failing disk stored either everything or nothing; or with INTERNAL if an earlier call
   * with some of the same records fails, in which case the other records may be stored. CLOCK_JUMP applies
   * only to writes, because a replica may be arbitrarily far behind its peers.
   */
  apply(
    groups: readonly PackedGroup[],
    hints: readonly HintBatch[],
    source?: RecordSource,
  ): Promise<ApplyResult>;

  /**
   * Raises the trim watermark to `counter` and resolves once that is flushed. From then on nothing at or
   * below it is read, listed or accepted. The records and their digest contributions are removed in the
   * background; see `cleaned`. Rejects with CLOCK_JUMP if `counter` is far above the head.
   *
   * The store remembers the claims of at least the LIMITS.trimmedAppendsMax highest trimmed append keys per
   * partition. `keyStates` reports them, and lower attempts are not stored, whatever their version. `retried`
   * is another replica's `retriedAppends`: its claims at or below the watermark are adopted, and records with
   * a lower claim are removed before this resolves. Rejects with MALFORMED if `retried` is invalid.
   */
  trim(partition: string, counter: number, retried?: Uint8Array): Promise<void>;
  /**
   * The claims of trimmed appends that were retries, in packAppendClaims() format, for the
   * LIMITS.retriedAppendsMax highest keys. A claim appears no later than the removal of its record.
   */
  retriedAppends(partition: string): Uint8Array;
  /** Resolves when all trimmed records have been removed, or the store is closed. */
  cleaned(): Promise<void>;

  /**
   * Raises the fence, and the head, to `counter`, provided this store's purge watermark equals `purgedTo`.
   * Otherwise does nothing and resolves to false, because one of the replicas must catch up first. Resolves
   * once flushed; reads then see every write at or below the fence that this replica will ever accept.
   * Rejects with CLOCK_JUMP if `counter` is far above the head. Restoring from a backup resets the fence to
   * the purge watermark, because the restored store may lack writes that it had accepted.
   */
  fence(partition: string, counter: number, purgedTo: number): Promise<boolean>;
  /**
   * Raises the purge watermark to `counter`. Tombstones at or below it are removed from the log, the digests
   * and the key index, and the records they deleted never reappear. Call it only with proof that all replicas
   * are identical up to `counter`. A replica with a lower fence took no part in that proof and cannot know
   * which of its records were deleted: it drops all records at or below `counter` and raises its fence, and
   * an anti-entropy session restores the live ones.
   *
   * Resolves once they are removed. Rejects with CLOCK_JUMP far above the head, OVERLOADED during a backup,
   * DISK_FULL, DISK_FAILED or CLOSED. After a rejection some may remain; the next call removes them.
   */
  purge(partition: string, counter: number): Promise<void>;
  /**
   * Raises the fence and purge watermark of a replica that missed the proof, without dropping live records.
   * While `reconcile` runs, records are rejected as if both were already raised. `reconcile` fetches the
   * records of a peer with that watermark and discards those the peer has deleted. If it rejects, neither is
   * raised. Engines without this method fall back to `purge`.
   */
  adoptPurge?(
    partition: string,
    counter: number,
    reconcile: (discard: DiscardRecords) => Promise<void>,
  ): Promise<void>;

  /** The partition's highest counter. */
  head(partition: string): number;
  /** The partition's trim watermark; see `trim`. */
  trimmedTo(partition: string): number;
  /** The partition's purge watermark; see `purge`. */
  purgedTo(partition: string): number;
  partitions(): PartitionSummary[];
  summary(partition: string): PartitionSummary | undefined;

  /** Copies of the frames with this ID. A bare counter can match several, up to LIMITS.batchRecordsMax. */
  read(partition: string, id: RecordId): Uint8Array[];
  /** The frames of these versions, in order, skipping missing ones, until `bytesMax` is exceeded. */
  readVersions(partition: string, versions: readonly Version[], bytesMax: number): Uint8Array[];
  /**
   * The current frames of these keys, in order, skipping absent keys, until `bytesMax` is exceeded. A deleted
   * key yields its tombstone.
   */
  readKeys(partition: string, keys: readonly RecordKey[], bytesMax: number): Uint8Array[];
  /**
   * The states of the keys in these groups, in order, and their frames until `bytesMax` is exceeded. One call
   * covers a whole message, so that the store can sort its lookups across partitions.
   */
  keyHoldings(groups: readonly PackedGroup[], bytesMax: number): KeyHoldings;
  /**
   * The state of each key, in order. A deleted key is held by its tombstone. A trimmed append is reported
   * with its former claim: a version at or below the watermark and an all-zero hash. If the store may have
   * forgotten the key, the version is VERSION_LOWEST.
   */
  keyStates(partition: string, keys: readonly RecordKey[]): KeyState[];
  /**
   * The first `limit` put keys of a range in bytewise order. They may include keys that are deleted, trimmed or
   * not flushed yet. Without this method, keys cannot be listed and consumers cannot be used.
   */
  listKeys?(partition: string, range: KeyRange): RecordKey[];
  /**
   * Like listKeys(), but with runs of tombstones in place of deleted keys. A page may end after any key, to bound its
   * work. Without this method or its result, a listing reads every deleted key from the replicas.
   */
  scanKeys?(partition: string, scan: KeyScan): KeyScanPage | undefined;
  /**
   * The frames of a range, in its order, until `bytesMax` is exceeded. At least one, if any exists.
   * A page of compressed records may be truncated earlier.
   */
  readRange(partition: string, range: VersionRange, bytesMax: number): Page;
  /**
   * The records of readRange() for an ascending range, in the form that a search reads fastest. Without this
   * method, or if it returns undefined, a search uses readRange().
   */
  scanRange?(partition: string, range: VersionRange, bytesMax: number): RangeScan | undefined;
  /**
   * The counter ranges within a digest row that a search can read block by block, ascending. They cover whole segments.
   * The result is empty unless the store's records match the row's digest exactly.
   */
  compressedRanges?(partition: string, row: AgreedRow, tokens: RequiredTokens): CompressedRange[];
  /** Like compressedRanges(), but for segments whose digests the caller checks in the same event-loop iteration. */
  compressedWithin?(partition: string, counters: IndexRange, tokens: RequiredTokens): CompressedRange[];
  list(partition: string, range: VersionRange): Listing;
  /**
   * The totals of the partition's first segments, which let retention trim them unread. They end before the first
   * segment that may have a tombstone or a record of unknown size.
   */
  oldestSegments?(partition: string, limit: number): Iterable<SegmentTotals>;
  /**
   * Counts a page of the erasers with counters from `from` on, which retention leaves out of its limits. By default,
   * they are found by reading the records.
   */
  erasers?(partition: string, from: number): EraserPage;
  /** Counts the tombstones in an ascending range, examining at most `range.limit` records. */
  tombstones(partition: string, range: VersionRange): TombstoneTotals;
  /**
   * Returns up to `limit` counter ranges, starting at `from`, that cover all stored records in the time
   * window. They include few other records, because records written close in time have close counters.
   */
  timeRanges(partition: string, time: TimeWindow, options: { from: number; limit: number }): TimeRanges;
  /**
   * Returns the records of all partitions in arrival order, each stored record at least once: a corrupt
   * record arrives again when it is repaired. Superseded records may be included; trimmed records are not.
   * Throws BAD_REQUEST for another store's cursor.
   */
  tail(range: TailRange): TailPage;
  /** A cursor after the last flushed record. */
  arrivalEnd(): ArrivalCursor;
  /**
   * Calls the listener once per commit that adds records, in arrival order, once `tail` can see them. It must
   * not throw. Returns an unsubscribe function. Throws OVERLOADED beyond LIMITS.arrivalListenersMax.
   */
  onArrival(listener: (arrived: Arrived) => void): () => void;
  /** The indexed digest rows in the ranges, ascending. Throws TOO_LARGE above LIMITS.rowsMax rows. */
  rows(partition: string, level: number, ranges: readonly IndexRange[]): Uint8Array;

  /** The nodes that have pending hints, in any order. */
  hintTargets(): string[];
  /**
   * A target's oldest hint batches after a sequence number. Without `target`, those of all targets, one after another.
   */
  hints(options: { target?: string; after?: number; limit: number }): StoredHintBatch[];
  putHint(hint: StoredHintBatch): Promise<void>;
  deleteHints(hints: readonly StoredHintBatch[]): Promise<void>;

  /** All stored repair jobs, in any order. */
  jobs(): Job[];
  putJob(job: Job): Promise<void>;
  deleteJobs(ids: readonly string[]): Promise<void>;

  /** The last saved recovery marker. After a restore it may be that of the backed-up store. */
  voteNote(): VoteNote | undefined;
  putVoteNote(note: VoteNote): Promise<void>;

  /** All catalog entries, in any order. */
  catalog(): CatalogSlot[];
  putCatalogEntries(entries: readonly CatalogSlot[]): Promise<void>;
  /** Deletes catalog entries. Without this method, the names of dropped partitions are kept forever. */
  deleteCatalogEntries?(partitions: readonly string[]): Promise<void>;

  close(): Promise<void>;
}

/** The functions through which a node measures the writes to its store. The node replaces them when it starts. */
export class WriteHooks {
  /** Called before records or hints are stored. Throws to refuse them. */
  admit: () => void = () => {};
  /** Given each apply, trim, fence and change of the catalog as it begins. Returns the same promise. */
  timed: <Result>(write: Promise<Result>) => Promise<Result> = (write) => write;
  /** Runs each apply whose records are not from a write. */
  repairing: (
    groups: readonly PackedGroup[],
    source: Exclude<RecordSource, 'write'>,
    apply: () => Promise<ApplyResult>,
  ) => Promise<ApplyResult> = (_groups, _source, apply) => apply();
}

/**
 * The store that a node runs on, which has every member. The built-in store implements it, and the adapter in
 * `@mendlog/engine` supplies what a custom engine lacks.
 */
export interface Store extends Required<EngineStore> {
  /** The features that the adapter cannot supply, and whether the engine has them. */
  readonly supports: Readonly<Record<'handover' | 'integrity' | 'listKeys', boolean>>;
  readonly hooks: WriteHooks;
  readonly integrity: Required<StoreIntegrity>;
  /**
   * The summaries of a range of partitions, in name order. Unlike `partitions`, it costs only as much as is read. The
   * store may change between two steps: a summary is at least as new as the call, and a partition that was created
   * since may be missing.
   */
  summaries(range?: PartitionRange): IteratorObject<PartitionSummary, undefined>;
  totals(): StoreTotals;
  /** Of the partitions with records, the LIMITS.largestPartitionsMax that take the most disk space, the largest first. */
  largestPartitions(): string[];
}
