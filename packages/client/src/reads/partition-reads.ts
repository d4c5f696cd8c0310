/** The requests of one scan or listing, at its consistency level and with its signal. */
import {
  decodeItems,
  type IndexRange,
  LIMITS,
  rangeOfCounters,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import type { Described, LastRecords, LastRecordsRequest, NodeCalls } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { CallOptions, EntriesOptions } from '../call-options.ts';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { type ScanPage, scanPages } from './scan-pages.ts';

export type FramePages = AsyncGenerator<Uint8Array[], void, undefined>;
export type KeyQuery = Pick<EntriesOptions, 'prefix' | 'after' | 'limit'>;
type TimeBounds = { readonly fromMs?: number | undefined; readonly toMs?: number | undefined };

export class PartitionReads {
  readonly partition: string;
  readonly #pool: NodePool;
  readonly #how: CallOptions;

  constructor({ partition, pool }: { partition: string; pool: NodePool }, how: CallOptions) {
    this.partition = partition;
    this.#pool = pool;
    this.#how = how;
  }

  /** Scans a range, without its tombstones. */
  scan(range: VersionRange, time?: TimeBounds): FramePages {
    return scanPages(this.#pool.runtime, range, (pageRange) => this.#page(pageRange, time));
  }

  /** Scans a range of counters, with its tombstones. */
  async *pages(counters: IndexRange): FramePages {
    const range = rangeOfCounters(counters);
    for (let from: Version | undefined = range.from; from !== undefined;) {
      const { frames, next }: ScanPage = await this.#page({ ...range, from });
      yield frames;
      from = next;
    }
  }

  async *entries({ prefix = '', after, limit = Number.POSITIVE_INFINITY }: KeyQuery): FramePages {
    let [cursor, left] = [after, limit];
    // Some deleted keys count toward the limit of a page, so pages grow while more keys are needed.
    for (let wanted = limit; left > 0; wanted *= 8) {
      const range = { prefix, after: cursor, limit: Math.min(wanted, LIMITS.rangesMax) };
      const input = { partition: this.partition, range, consistency: this.#how.consistency };
      const { packed, next } = await this.#read((call, how) => call.batches.entries.query(input, how));
      const frames = decodeItems(packed).slice(0, left);
      left -= frames.length;
      yield frames;
      if (next === undefined) return;
      cursor = next;
    }
  }

  lastRecords(request: LastRecordsRequest): Promise<LastRecords> {
    return this.#read((call, how) => call.transfer.lastRecords.query(request, how));
  }

  describe(): Promise<Described> {
    const input = { partition: this.partition, consistency: 'QUORUM' } as const;
    return this.#read((call, how) => call.transfer.describe.query(input, how));
  }

  async #page(range: VersionRange, time?: TimeBounds): Promise<ScanPage> {
    const input = { partition: this.partition, range, time, consistency: this.#how.consistency };
    const { packed, next } = await this.#read((call, how) => call.batches.scan.query(input, how));
    return { frames: decodeItems(packed), next };
  }

  #read<Result>(
    send: (call: NodeCalls, how: Pick<CallOptions, 'signal'>) => Promise<Result>,
  ): Promise<Result> {
    const { signal } = this.#how;
    return untilAborted(signal, () =>
      this.#pool.read(this.partition, ({ call }) => send(call, { signal }), signal),
    );
  }
}
