/**
 * Watches from above what retention removes: I12, an acknowledged record that lives stays until retention lets it go.
 *
 *   - By number: so many others live that are newer.
 *   - By age: it was written so long ago, by true time, whatever the clocks of some nodes say.
 *
 * A leader decides while others write, delete and configure: to its favour counts what lived at any time since its turn began,
 * and what was in force at any time since then.
 */
import {
  compareClaims,
  compareVersions,
  decodeFrame,
  formatVersion,
  frameKey,
  itemsOf,
  type KeyClaim,
  type PackedGroup,
  type Retention,
  type Version,
} from '@mendlog/core';
import type {
  CatalogWatch,
  ClusterContext,
  RetentionWatch,
  Watch,
  WatchedTurn,
} from '../node/cluster-context.js';
import { TRUE_START_MS } from '../node/node-clock.js';
import { replicasOf } from './final-state.js';

/** How far right clocks, and what nodes tell each other of them, may be apart. */
const APART_MS = 400;
/** From its stamp to its first flush no record takes longer. */
const UNFLUSHED_MS = 5000;

interface Flushed extends KeyClaim {
  readonly isTombstone: boolean;
  /** True time of its writing, as near as anybody knows. */
  readonly bornMs: number;
  acknowledgedUs: number;
}

interface Partition {
  readonly records: Map<string, Flushed>;
  /** Those that take each other's place; a record without a key is alone. */
  readonly rivals: Map<string, Flushed[]>;
  trimmedTo: number;
}

export class RemovalWatch implements RetentionWatch {
  readonly #now: () => number;
  readonly #watch: Pick<Watch, 'violated'>;
  readonly #entries: Pick<CatalogWatch, 'lastTold' | 'committedFrom'>;
  readonly #partitions = new Map<string, Partition>();

  constructor(
    now: () => number,
    watch: Pick<Watch, 'violated'>,
    entries: Pick<CatalogWatch, 'lastTold' | 'committedFrom'>,
  ) {
    this.#now = now;
    this.#watch = watch;
    this.#entries = entries;
  }

  flushed(groups: readonly PackedGroup[]): void {
    for (const group of groups) {
      const { records, rivals } = this.#partition(group.partition);
      for (const frame of itemsOf(group)) {
        const { version, timeMs, tombstone } = decodeFrame(frame);
        const name = formatVersion(version);
        if (records.has(name)) continue;
        const { key, attempt = 0 } = frameKey(frame) ?? {};
        const bornMs = Math.max(timeMs, this.#trueMs - UNFLUSHED_MS);
        const record = {
          version,
          attempt,
          isTombstone: tombstone === true,
          bornMs,
          acknowledgedUs: Infinity,
        };
        records.set(name, record);
        const unit = key === undefined ? name : `key ${String.fromCharCode(...key)}`;
        rivals.set(unit, [...(rivals.get(unit) ?? []), record]);
      }
    }
  }

  acknowledged(group: PackedGroup, { counter, origin }: Version): void {
    const { records } = this.#partition(group.partition);
    for (let i = 0; i < group.ends.length; i++) {
      const record = records.get(formatVersion({ counter: counter + i, origin }));
      if (record !== undefined) record.acknowledgedUs = Math.min(record.acknowledgedUs, this.#now());
    }
  }

  begins(name: string): WatchedTurn {
    const beganUs = this.#now();
    const told = this.#entries.lastTold(name);
    return {
      trims: (counter) => {
        const partition = this.#partition(name);
        const allowed = this.#entries
          .committedFrom(name, told)
          .flatMap(({ options }) => options.retention ?? []);
        for (const record of livingIn(partition)) {
          if (record.version.counter > counter) continue;
          const newer = newerThan(partition, record, beganUs);
          if (allowed.some((retention) => this.#isOver(record, newer, retention))) continue;
          const what = `${name}/${formatVersion(record.version)} lives and is trimmed to ${counter}`;
          const why = `${newer} newer records live, and it is ${Math.round(this.#trueMs - record.bornMs)} ms old`;
          this.#watch.violated('I12', `${what}: ${why}, by ${allowed.map(limitsText).join(' or ')}`, [name]);
        }
        partition.trimmedTo = Math.max(partition.trimmedTo, counter);
      },
    };
  }

  /** What was not to go is there when replicas have healed. */
  checkEnd(context: ClusterContext): void {
    for (const [name, partition] of this.#partitions) {
      for (const { version } of livingIn(partition)) {
        const lacking = replicasOf(context, name).filter(
          ({ disk }) => disk.store.readVersions(name, [version], 1).length === 0,
        );
        if (lacking.length === 0) continue;
        const what = `${name}/${formatVersion(version)} was acknowledged, lives above all that retention has trimmed`;
        this.#watch.violated('I12', `${what}, and ${lacking.map(({ id }) => id)} lack it`, [name]);
      }
    }
  }

  #isOver({ bornMs }: Flushed, newer: number, { maxRecords, maxAgeMs }: Retention): boolean {
    const isOld = maxAgeMs !== undefined && this.#trueMs - bornMs >= maxAgeMs - APART_MS;
    return isOld || (maxRecords !== undefined && newer >= maxRecords);
  }

  get #trueMs(): number {
    return TRUE_START_MS + this.#now() / 1000;
  }

  #partition(name: string): Partition {
    let partition = this.#partitions.get(name);
    if (partition === undefined) {
      partition = { records: new Map(), rivals: new Map(), trimmedTo: 0 };
      this.#partitions.set(name, partition);
    }
    return partition;
  }
}

/** Acknowledged records that nothing has taken the place of, nor may have. */
function livingIn({ rivals, trimmedTo }: Partition): Flushed[] {
  return [...rivals.values()].flatMap((records) => {
    const last = records.reduce((a, b) => (compareClaims(a, b) > 0 ? a : b));
    const isThere = !last.isTombstone && last.version.counter > trimmedTo;
    return isThere && last.acknowledgedUs < Infinity ? [last] : [];
  });
}

/** How many newer records may have lived at some time since then. */
function newerThan({ rivals }: Partition, { version }: Flushed, sinceUs: number): number {
  const mayLive = (record: Flushed, others: readonly Flushed[]) =>
    !record.isTombstone &&
    compareVersions(record.version, version) > 0 &&
    !others.some((other) => other.acknowledgedUs < sinceUs && compareClaims(other, record) > 0);
  return [...rivals.values()].filter((records) => records.some((record) => mayLive(record, records))).length;
}

function limitsText({ maxRecords, maxAgeMs }: Retention): string {
  return `maxRecords ${maxRecords ?? '-'} maxAgeMs ${maxAgeMs ?? '-'}`;
}
