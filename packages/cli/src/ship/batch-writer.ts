/**
 * Writes batches, one at a time and each as a whole, for as long as an outage lasts. Every attempt carries the
 * same append keys, so one copy remains. The client's append() would give up its keys after four attempts.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type NodePool, poolOf } from '@mendlog/client/internal';
import {
  type Backoff,
  backoffMs,
  type Draft,
  draftsOfAttempt,
  encodeDrafts,
  MendlogError,
  newAppendDrafts,
  toMendlogError,
} from '@mendlog/core';
import { type AppendBudget, decideRetry, FIRST_SEND, type WriteLevel } from '@mendlog/core/quorum';
import { unlessAborted } from '../common/signals.js';
import { type ClusterOptions, connectCluster, type RunningCluster } from '../connection/connect-cluster.js';
import { warn } from './messages.js';

export interface WriterOptions extends ClusterOptions {
  readonly partition: string;
  readonly consistency?: WriteLevel;
}

/** A batch is closed at either size. The margin to the protocol's limit holds the parts of a split line. */
export const BATCH = { records: 4000, bytes: 1024 * 1024 } as const;

const TIMEOUT_MS = 20_000;
/** How long writes continue after a stop. Docker kills a process after 10 s. */
const DRAIN_MS = 7000;
const REPORT_MS = 60_000;
const PAUSE: Backoff = { firstMs: 50, maxMs: 2000 };
const BUDGET: AppendBudget = {
  sendsMax: Number.POSITIVE_INFINITY,
  waitsOut: ({ retryable }) => retryable,
  maySkipLookup: true,
};

export class BatchWriter implements AsyncDisposable {
  /** Records that the cluster has acknowledged. */
  written = 0;
  /** Records that were sent, and may or may not be stored. */
  inDoubt = 0;
  readonly #options: WriterOptions;
  readonly #ended = new AbortController();
  #cluster: RunningCluster | undefined;
  /** The last counter written. It keeps batches in order at levels below a majority. */
  #floor = 0;

  constructor(options: WriterOptions, stop: AbortSignal) {
    this.#options = options;
    stop.addEventListener('abort', () => setTimeout(() => this.#ended.abort(), DRAIN_MS).unref());
  }

  /**
   * Resolves to true once the values are acknowledged; an empty batch only connects. Resolves to false a while
   * after a stop, or earlier if `mayGiveUp` allows it and nothing was stored. Rejects if waiting cannot help.
   */
  async write(values: readonly Uint8Array[], mayGiveUp: () => boolean): Promise<boolean> {
    const { signal } = this.#ended;
    let drafts: Draft[] | undefined;
    let reportedMs: number | undefined;
    for (let send = FIRST_SEND; this.inDoubt > 0 || !mayGiveUp(); ) {
      try {
        const pool = await unlessAborted(signal, this.#connect());
        drafts ??= newAppendDrafts(pool.runtime, this.#options.partition, values);
        this.inDoubt = values.length;
        if (values.length > 0)
          await unlessAborted(signal, this.#send(pool, draftsOfAttempt(drafts, send.attempt)));
        this.inDoubt = 0;
        this.written += values.length;
        if (reportedMs !== undefined) warn('the cluster is available again');
        return true;
      } catch (thrown) {
        if (signal.aborted) break;
        const error = toMendlogError(thrown);
        const { action, next } = decideRetry(error, send, BUDGET);
        if (next.unknown === undefined) this.inDoubt = 0;
        // The refusal says what to correct, and `inDoubt` reports an earlier unknown outcome.
        if (action !== 'retry') throw error;
        if (send.sends > 1 && performance.now() - (reportedMs ?? -REPORT_MS) >= REPORT_MS) {
          reportedMs = performance.now();
          warn(`waiting for the cluster: ${error.message}`);
        }
        await delay(backoffMs(PAUSE, send.sends, Math.random()));
        send = next;
      }
    }
    return false;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort();
    await this.#cluster?.client.close();
  }

  async #connect(): Promise<NodePool> {
    const { signal } = this.#ended;
    signal.throwIfAborted();
    this.#cluster ??= await connectCluster(this.#options, signal, { timeoutMs: TIMEOUT_MS });
    const { client } = this.#cluster;
    try {
      await poolOf(client).ready();
      return poolOf(client);
    } catch (thrown) {
      // Until it is ready, the client knows only the one address that responded first.
      this.#cluster = undefined;
      await client.close();
      throw thrown;
    }
  }

  async #send(pool: NodePool, drafts: readonly Draft[]): Promise<void> {
    const { partition, consistency } = this.#options;
    const packed = encodeDrafts([{ partition, drafts, floor: this.#floor }]);
    await pool.request(partition, async ({ call }) => {
      const {
        counters: [first],
        refused: [refusal],
      } = await call.batches.write.mutate({ packed, consistency });
      if (refusal !== undefined) throw MendlogError.fromShape(refusal[1]);
      if (first === undefined)
        throw new MendlogError('INTERNAL', 'the response has no result for this write');
      this.#floor = first + drafts.length - 1;
    });
  }
}
