/**
 * Resolves a conflict between an imported and a current key value.
 *
 * Versions are only comparable within one lineage. An export from another cluster, or from before the data
 * was reset, may have higher counters without being newer. So a higher version wins only if the export knows
 * the writer of the current value (this or an earlier line has the same origin), or if the record has a later
 * timestamp. Otherwise the current value is kept.
 */
import { equalBytes } from '../common/bytes.ts';
import { MendlogError } from '../errors/mendlog-error.ts';
import type { LogRecord } from './record.ts';
import { compareVersions, formatVersion, type Version } from './version.ts';

/**
 * The maximum number of writers (version origins) remembered. Each node restart creates a new one. Writers beyond this
 * limit are treated as unknown.
 */
const WRITERS_MAX = 65_536;

/**
 * Throws BAD_REQUEST unless the imported record equals the one that the target holds under the same version. Versions
 * are unique only within a partition, and a store keeps just one record per version.
 */
export function expectSameRecord(partition: string, imported: LogRecord, held: LogRecord): void {
  if (imported.key === held.key && hasSameValue(imported, held)) return;
  throw new MendlogError(
    'BAD_REQUEST',
    `${partition} has a different record with the version ${formatVersion(held.version)}, so the two partitions cannot be merged: import into a new one`,
  );
}

function hasSameValue(a: LogRecord, b: LogRecord): boolean {
  return a.tombstone === b.tombstone && equalBytes(a.value, b.value);
}

export class ImportConflicts {
  readonly #overwrite: boolean;
  readonly #writers = new Set<string>();
  /** The number of keys that kept a current value different from the imported one. */
  kept = 0;
  /** The number of keys whose value was replaced. */
  replaced = 0;

  /** With `overwrite`, imported values replace all current ones. */
  constructor(overwrite: boolean) {
    this.#overwrite = overwrite;
  }

  /** Remembers the writer of an imported record. Call it for every imported record, in order. */
  saw({ version }: LogRecord): void {
    if (this.#writers.size < WRITERS_MAX) this.#writers.add(version.origin);
  }

  /**
   * Decides whether to store an imported record as it is, to write its value under a new version, or to skip it.
   * `holder` is the version of the key's current record, and `present` is that record, unless it is corrupt. `isUndone`
   * means that the import's source knows that a restore has undone the current record.
   */
  resolve(
    record: LogRecord,
    holder: Version,
    present: LogRecord | undefined,
    isUndone = false,
  ): 'store' | 'rewrite' | 'skip' {
    const order = compareVersions(record.version, holder);
    if (order === 0) return 'skip';
    const isSame = present !== undefined && hasSameValue(present, record);
    const isLater =
      this.#writers.has(holder.origin) || record.timeMs > (present?.timeMs ?? Number.POSITIVE_INFINITY);
    const action =
      (this.#overwrite || isUndone) && !isSame ? 'rewrite' : order > 0 && isLater ? 'store' : 'skip';
    if (isSame) return action;
    if (action === 'skip') this.kept++;
    else this.replaced++;
    return action;
  }
}
