/**
 * Decides which imported records are stored, for a running cluster and a stopped node alike.
 *
 * Versions are only comparable within one lineage. An export from another cluster, or from before the data
 * was reset, may have higher counters without being newer. So a higher version of a key wins only if the export knows
 * the writer of the current value (this or an earlier line has the same origin), or if the record has a later
 * timestamp. Otherwise the current value is kept.
 */
import {
  compareVersions,
  decodeFrame,
  equalBytes,
  formatVersion,
  frameCounter,
  type Loaded,
  type LogRecord,
  MendlogError,
  NOTHING_LOADED,
  sumOfLoads,
} from '@mendlog/core';
import type { Retention } from '@mendlog/core/extensions';
import type { ExpiredRecords } from '../backup/expired-records.ts';
import type { OptionsTarget } from './exported-options.ts';
import type { SourceReader } from './source-erasures.ts';

/** What a partition holds of the records and keys of one batch. */
export interface Holdings {
  readonly head: number;
  readonly trimmedTo: number;
  readonly purgedTo: number;
  readonly retention: Retention | undefined;
  /** For each record, the intact frame with its version. */
  readonly copies: readonly (Uint8Array | undefined)[];
  /** The records that are held, but corrupt or perhaps on too few replicas. Storing them again mends that. */
  readonly unsafe: ReadonlySet<LogRecord>;
  /** The current record of each key, which may be a tombstone. */
  readonly keys: ReadonlyMap<string, LogRecord | 'corrupt'>;
}

/** The partition that an import writes to. */
export interface ImportTarget extends SourceReader, OptionsTarget {
  /** Whether the partition is also on nodes that the import cannot ask. */
  readonly hasUnseenNodes: boolean;
  /** Splits frames into the batches that the other methods take. */
  batchesOf(frames: readonly Uint8Array[]): Iterable<readonly Uint8Array[]>;
  holdings(records: readonly LogRecord[]): Promise<Holdings>;
  limits(own: Retention | undefined): Promise<ExpiredRecords>;
  /** Stores frames under their own versions, and resolves once they are flushed. */
  load(frames: readonly Uint8Array[]): Promise<Loaded>;
  /** Writes the values of these keys as new records. */
  rewrite(records: ReadonlyMap<string, LogRecord>): Promise<void>;
}

export interface RuleOptions {
  /** Overwrites keys with their exported values. By default, values unknown to the export are kept. */
  readonly overwrite?: boolean | undefined;
  /** Imports records although the target's retention may delete them at once. By default, that is an error. */
  readonly allowExpired?: boolean | undefined;
}

/** Finds the latest record of a key, for a source that has several per key in any order. See ArchivedKeys. */
interface KeyOrder {
  isSuperseded(record: LogRecord): boolean;
  /** Whether the source knows that a restore has undone the current record. */
  isUndoneBy(held: LogRecord, record: LogRecord): boolean;
}

/** Whether a record is stored as it is, has its value written under a new version, or is left out. */
type Action = 'store' | 'rewrite' | 'skip';

/** Each start of a node is a new writer (a version's origin). Writers beyond this limit are treated as unknown. */
const WRITERS_MAX = 65_536;

export class ImportRules {
  readonly #target: ImportTarget;
  readonly #options: RuleOptions;
  readonly #writers = new Set<string>();
  readonly #keys = { kept: 0, replaced: 0 };
  #expired: ExpiredRecords | undefined;
  #loaded = NOTHING_LOADED;

  constructor(target: ImportTarget, options: RuleOptions) {
    this.#target = target;
    this.#options = options;
  }

  outcome(): Loaded & { readonly kept: number; readonly replaced: number } {
    return { ...this.#loaded, ...this.#keys };
  }

  /** Resolves once the records that need storing are flushed. */
  async store(frames: readonly Uint8Array[], order?: KeyOrder): Promise<void> {
    for (const batch of this.#target.batchesOf(frames)) await this.#store(batch, order);
  }

  async #store(frames: readonly Uint8Array[], order: KeyOrder | undefined): Promise<void> {
    const { partition } = this.#target;
    const records = frames.map(decodeFrame);
    const held = await this.#target.holdings(records);
    const rewrites = new Map<string, LogRecord>();
    const stored = frames.filter((_, i) => {
      const [record, copy] = [records[i] as LogRecord, held.copies[i]];
      const { key = '', version } = record;
      if (copy !== undefined) expectSameRecord(partition, record, decodeFrame(copy));
      if (this.#writers.size < WRITERS_MAX) this.#writers.add(version.origin);
      if (order?.isSuperseded(record)) return false;
      const action = this.#actionFor(record, held, order);
      const isPurged = record.tombstone === true && version.counter <= held.purgedTo;
      if (isPurged && action === 'store' && typeof held.keys.get(key) !== 'object') return false;
      // A record above the head wins with its own version, so it needs no rewrite, unless an age limit would expire it
      // by its original time.
      const keepsVersion = version.counter > held.head && held.retention?.maxAgeMs === undefined;
      if (action === 'rewrite' && !keepsVersion) rewrites.set(key, record);
      else rewrites.delete(key);
      // A record that is stored again would be delivered again.
      return !rewrites.has(key) && (held.unsafe.has(record) || (copy === undefined && action !== 'skip'));
    });
    if (!this.#options.allowExpired) {
      this.#expired ??= await this.#target.limits(held.retention);
      this.#expired.expectKept(
        partition,
        stored.filter((frame) => frameCounter(frame) > held.trimmedTo),
      );
    }
    if (stored.length > 0) this.#loaded = sumOfLoads(this.#loaded, await this.#target.load(stored));
    if (rewrites.size > 0) await this.#target.rewrite(rewrites);
    this.#loaded = { ...this.#loaded, added: this.#loaded.added + rewrites.size };
  }

  #actionFor(record: LogRecord, { keys, unsafe }: Holdings, order: KeyOrder | undefined): Action {
    const { overwrite } = this.#options;
    const current = keys.get(record.key ?? '');
    if (current === undefined) return 'store';
    if (current === 'corrupt') {
      // An intact copy of the corrupt record replaces no other value. Any other record may be older.
      if (unsafe.has(record)) return 'store';
      if (overwrite) return 'rewrite';
      return this.#target.hasUnseenNodes ? this.#counted('skip') : 'store';
    }
    const comparison = compareVersions(record.version, current.version);
    if (comparison === 0) return 'skip';
    const isLater = this.#writers.has(current.version.origin) || record.timeMs > current.timeMs;
    const action = comparison > 0 && isLater ? 'store' : 'skip';
    if (hasSameValue(current, record)) return action;
    return this.#counted(overwrite || order?.isUndoneBy(current, record) ? 'rewrite' : action);
  }

  #counted(action: Action): Action {
    this.#keys[action === 'skip' ? 'kept' : 'replaced']++;
    return action;
  }
}

/**
 * Throws BAD_REQUEST unless the imported record equals the one that the target holds under the same version. Versions
 * are unique only within a partition, and a store keeps just one record per version.
 */
function expectSameRecord(partition: string, imported: LogRecord, held: LogRecord): void {
  if (imported.key === held.key && hasSameValue(imported, held)) return;
  throw new MendlogError(
    'BAD_REQUEST',
    `${partition} has a different record with the version ${formatVersion(held.version)}, so the two partitions cannot be merged: import into a new one`,
  );
}

function hasSameValue(a: LogRecord, b: LogRecord): boolean {
  return a.tombstone === b.tombstone && equalBytes(a.value, b.value);
}
