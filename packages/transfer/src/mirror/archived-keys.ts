/**
 * Finds the latest record of each key in an archive.
 *
 * The latest record is the one with the highest version, unless the cluster was restored and has used its counters
 * again. Each start of a node is a new writer, so a restore shows as a writer that begins after all others have ended,
 * at a counter that they had passed. That writer begins a new history, whose records replace those of the earlier
 * histories.
 */

import { compareVersions, type LogRecord, MendlogError, type Version } from '@mendlog/core';
import { CLOCKS_APART_MS } from '@mendlog/core/cluster';

interface Span {
  lowest: number;
  highest: number;
  firstMs: number;
  lastMs: number;
}

type Archived = Pick<LogRecord, 'version' | 'timeMs'> & { readonly key?: string | undefined };

/** The memory for tracking keys: enough for about a million short ones. Further keys are ordered by version alone. */
const KEY_BYTES_MAX = 256 * 1024 ** 2;
const ENTRY_BYTES = 200;
const WRITERS_MAX = 1_000_000;

export class ArchivedKeys {
  /** For each key, the highest version of each writer. */
  readonly #versions = new Map<string, Version[]>();
  readonly #writers = new Map<string, Span>();
  readonly #histories = new Map<string, number>();
  #bytesLeft: number;

  /**
   * Indexes the records of an archive. Rejects with TOO_LARGE if the archive spans a restore and its keys do not fit in
   * memory.
   */
  static async of(
    files: AsyncIterable<readonly Archived[]>,
    bytesMax = KEY_BYTES_MAX,
  ): Promise<ArchivedKeys> {
    const keys = new ArchivedKeys(bytesMax);
    for await (const records of files) for (const record of records) keys.#add(record);
    if (keys.#findHistories() > 1 && keys.#bytesLeft < 0)
      throw new MendlogError(
        'TOO_LARGE',
        'the archive spans a restore and has too many keys: import it day by day, with --overwrite',
      );
    return keys;
  }

  private constructor(bytesMax: number) {
    this.#bytesLeft = bytesMax;
  }

  /** Whether the archive has a later record of the same key. */
  isSuperseded({ key, version }: Archived): boolean {
    const isLater = (other: Version) =>
      (this.#historyOrder(other, version) || compareVersions(other, version)) > 0;
    return key !== undefined && this.#versions.get(key)?.some(isLater) === true;
  }

  /** Whether `held` has the higher version only because a restore has undone it. */
  isUndoneBy(held: Archived, { version, timeMs }: Archived): boolean {
    if (compareVersions(held.version, version) <= 0) return false;
    if (this.#histories.has(held.version.origin)) return this.#historyOrder(held.version, version) < 0;
    // `held` is not from the archive. An earlier import may have written it, above the counters that were undone.
    return (this.#histories.get(version.origin) ?? 1) > 1 && timeMs > held.timeMs;
  }

  #historyOrder(a: Version, b: Version): number {
    const [ofA, ofB] = [this.#histories.get(a.origin), this.#histories.get(b.origin)];
    return ofA === undefined || ofB === undefined ? 0 : ofA - ofB;
  }

  #add({ version, timeMs, key }: Archived): void {
    const { counter, origin } = version;
    const own = { lowest: counter, highest: counter, firstMs: timeMs, lastMs: timeMs };
    this.#writers.set(origin, joined(this.#writers.get(origin) ?? own, own));
    if (this.#writers.size > WRITERS_MAX)
      throw new MendlogError('TOO_LARGE', `the archive has more than ${WRITERS_MAX} writers`);
    if (key === undefined) return;
    const versions = this.#versions.get(key) ?? [];
    const at = versions.findIndex((known) => known.origin === origin);
    if (at >= 0) {
      if (counter > (versions[at] as Version).counter) versions[at] = version;
      return;
    }
    this.#bytesLeft -= ENTRY_BYTES + key.length;
    if (this.#bytesLeft >= 0) this.#versions.set(key, versions.concat(version));
  }

  /** Assigns each writer to a history (a period between restores), and returns the number of histories. */
  #findHistories(): number {
    let [count, history]: [number, Span | undefined] = [0, undefined];
    for (const [origin, span] of [...this.#writers].sort(([, a], [, b]) => a.firstMs - b.firstMs)) {
      if (history === undefined || followsRestore(span, history)) [count, history] = [count + 1, span];
      else history = joined(history, span);
      this.#histories.set(origin, count);
    }
    return count;
  }
}

function followsRestore(writer: Span, history: Span): boolean {
  if (writer.firstMs <= history.lastMs || writer.lowest > history.highest) return false;
  // A writer whose counters are all below the history's may really have run earlier, with a clock that was ahead.
  return writer.highest >= history.lowest || writer.firstMs > history.lastMs + CLOCKS_APART_MS;
}

function joined(a: Span, b: Span): Span {
  return {
    lowest: Math.min(a.lowest, b.lowest),
    highest: Math.max(a.highest, b.highest),
    firstMs: Math.min(a.firstMs, b.firstMs),
    lastMs: Math.max(a.lastMs, b.lastMs),
  };
}
