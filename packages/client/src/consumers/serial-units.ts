/**
 * Reads a serial partition in counter order, in units. A unit is a sequence of records with one origin and one time. An
 * owner stamps a whole batch of writes alike, so no write spans two units, and none spans a head.
 */
import {
  type Backoff,
  backoffMs,
  compareVersions,
  decodeItems,
  frameCounter,
  frameTimeMs,
  frameVersion,
  type IndexRange,
  LIMITS,
  rangeOfCounters,
  toMendlogError,
  type VersionRange,
  versionAfter,
  withoutErasers,
} from '@mendlog/core';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';
import type { ScanPage } from '../reads/scan-pages.ts';
import { expectTransient } from './consumer-lease.ts';

export interface SerialSource {
  readonly pool: NodePool;
  readonly partition: string;
  readonly signal: AbortSignal;
  /** Called once for each request that has to be retried. */
  readonly onOutage: (error: unknown) => void;
}

/** Far more than an owner's batch. Only a stopped clock or an import gives so many records one time. */
const UNIT_MAX = { records: 100_000, bytes: 256 * 1024 * 1024 };
/** The first page is small, since it usually only shows that the next record begins another unit. */
const FIRST_PAGE_RECORDS = 16;
const BACKOFF: Backoff = { firstMs: 50, maxMs: 1000 };

export class SerialUnits {
  /** The highest counter that was passed over because no live replica has an intact copy of its record. */
  lostTo = 0;
  readonly #source: SerialSource;

  constructor(source: SerialSource) {
    this.#source = source;
  }

  head(): Promise<number> {
    const { partition, signal } = this.#source;
    return this.#retried(({ call }) => call.batches.head.query({ partition }, { signal }));
  }

  watermarks(): Promise<{ readonly trimmedTo: number; readonly purgedTo: number }> {
    const { partition } = this.#source;
    return this.#retried(({ call }) => call.transfer.describe.query({ partition, consistency: 'QUORUM' }));
  }

  /** Returns the counter from which to read a record's unit. */
  async startOf(frame: Uint8Array): Promise<number> {
    const to = frameCounter(frame);
    for (let distance = FIRST_PAGE_RECORDS; ; distance *= 4) {
      const from = Math.max(0, to - distance);
      let start = from;
      for await (const earlier of this.#frames({ from, to: to - 1 }, []))
        if (!isSameUnit(earlier, frame)) start = frameCounter(earlier) + 1;
      if (start > from || from === 0 || distance >= UNIT_MAX.records) return start;
    }
  }

  /**
   * Yields the units from the counter `from` up to that of the record `last`. The records at hand, in ascending order,
   * are included even if they were overwritten since, and may be included twice.
   */
  async *read(
    { from, last, head }: { readonly from: number; readonly last: Uint8Array; readonly head: number },
    atHand: readonly Uint8Array[],
  ): AsyncGenerator<Uint8Array[], void, undefined> {
    let [unit, bytes]: [Uint8Array[], number] = [[], 0];
    for await (const frame of this.#frames({ from, to: head }, atHand)) {
      const isBeyond = frameCounter(frame) > frameCounter(last);
      const isFull = unit.length >= UNIT_MAX.records || bytes >= UNIT_MAX.bytes;
      // @mutation batch-ends-at-arrival
      if (isBeyond && (isFull || !isSameUnit(frame, last))) break;
      if (unit[0] !== undefined && (isFull || !isSameUnit(frame, unit[0]))) {
        yield unit;
        [unit, bytes] = [[], 0];
      }
      unit.push(frame);
      bytes += frame.length;
    }
    if (unit.length > 0) yield unit;
  }

  /** Yields the records of a range. It scans only where the counters of those at hand have a hole. */
  async *#frames(counters: IndexRange, atHand: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
    const left = atHand.toReversed();
    for (let [range, spare] = [rangeOfCounters(counters), FIRST_PAGE_RECORDS]; ; spare *= 4) {
      for (let next = left.at(-1); next && frameCounter(next) <= range.from.counter; next = left.at(-1)) {
        yield left.pop() as Uint8Array;
        range = rangeOfCounters({ from: frameCounter(next) + 1, to: counters.to });
      }
      if (range.from.counter > range.to.counter) return;
      const limit = Math.min(left.length + spare, LIMITS.batchRecordsMax);
      const { frames, next } = await this.#scan({ ...range, limit });
      const isLater = (one: Uint8Array) => next && compareVersions(frameVersion(one), next) >= 0;
      const within = left.splice(left.findLastIndex(isLater) + 1);
      yield* within.length === 0 ? frames : [...frames, ...within].sort(byVersion);
      if (next === undefined) return;
      range = { ...range, from: next };
    }
  }

  /** Reads a page. It passes over lost records, which the consumer's tail reports. */
  #scan(range: VersionRange): Promise<ScanPage> {
    const { partition, signal } = this.#source;
    return this.#retried(async ({ call }) => {
      try {
        // Such a scan also has the expired keys that retention keeps for this consumer.
        const input = { partition, range, withErasers: true, consistency: 'QUORUM' } as const;
        const { packed, next } = await call.batches.scan.query(input, { signal });
        return { frames: [...withoutErasers(decodeItems(packed))], next };
      } catch (thrown) {
        if (toMendlogError(thrown).code !== 'READ_TIMEOUT') throw thrown;
        const lost = (await call.transfer.lost.query({ partition, range })).versions.at(-1);
        if (lost === undefined) throw thrown;
        this.lostTo = Math.max(this.lostTo, lost.counter);
        return { frames: [], next: versionAfter(lost) };
      }
    });
  }

  async #retried<Result>(send: (connection: NodeConnection) => Promise<Result>): Promise<Result> {
    const { pool, partition, signal, onOutage } = this.#source;
    for (let failures = 1; ; failures++) {
      try {
        return await untilAborted(signal, () => pool.read(partition, send, signal));
      } catch (thrown) {
        signal.throwIfAborted();
        expectTransient(pool, thrown);
        if (failures === 1) onOutage(thrown);
        await pool.runtime.pause(backoffMs(BACKOFF, failures, pool.runtime.random()), signal);
      }
    }
  }
}

export function byVersion(a: Uint8Array, b: Uint8Array): number {
  return compareVersions(frameVersion(a), frameVersion(b));
}

function isSameUnit(a: Uint8Array, b: Uint8Array): boolean {
  return frameTimeMs(a) === frameTimeMs(b) && frameVersion(a).origin === frameVersion(b).origin;
}
