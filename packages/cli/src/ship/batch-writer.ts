/**
 * Writes a shipper's batches, one at a time for each partition, and retries for as long as an outage lasts. It does not
 * use the client's append(), which would stop after four attempts and discard the idempotency keys.
 */
import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { poolOf } from '@mendlog/client/internal';
import { type Backoff, backoffMs, toMendlogError } from '@mendlog/core';
import { type AppendBudget, decideRetry, FIRST_SEND, type WriteLevel } from '@mendlog/core/quorum';
import { unlessAborted } from '../common/signals.js';
import { BatchSender, type SendBatch } from '../connection/batch-sender.js';
import { type ClusterOptions, connectCluster, type RunningCluster } from '../connection/connect-cluster.js';
import { warn } from '../terminal/standard-error.js';
import { localZone, PartitionZones } from './partition-zones.js';

export interface WriterOptions extends ClusterOptions {
  readonly partition: string;
  readonly consistency?: WriteLevel;
  readonly syslog?: readonly string[];
}

/**
 * The limits of a batch, which is complete when it reaches any of them. The margin to the protocol's limit leaves room
 * for the parts of a line that is split into several records.
 */
export const BATCH = { records: 4000, bytes: 1024 * 1024, partitions: 64 } as const;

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
  #sender: BatchSender | undefined;
  #zones: PartitionZones | undefined;
  /** When the current outage was last reported. */
  #reportedMs: number | undefined;

  constructor(options: WriterOptions, stop: AbortSignal) {
    this.#options = options;
    setMaxListeners(2 * BATCH.partitions, this.#ended.signal);
    stop.addEventListener('abort', () => setTimeout(() => this.#ended.abort(), DRAIN_MS).unref());
  }

  /**
   * Writes a batch, and resolves to true once it is acknowledged; an empty batch only connects. Resolves to false
   * DRAIN_MS after a stop, or earlier if `mayGiveUp` returns true and nothing was stored. Rejects on an error that
   * retrying cannot fix. The first write, which connects, must end before others begin.
   */
  async write(
    values: readonly Uint8Array[],
    mayGiveUp: () => boolean,
    partition = this.#options.partition,
  ): Promise<boolean> {
    const { signal } = this.#ended;
    let sendBatch: SendBatch | undefined;
    let inDoubt = 0;
    const setInDoubt = (count: number): void => {
      this.inDoubt += count - inDoubt;
      inDoubt = count;
    };
    for (let send = FIRST_SEND; inDoubt > 0 || !mayGiveUp(); ) {
      try {
        signal.throwIfAborted();
        this.#sender ??= await unlessAborted(signal, this.#connect());
        if (this.#zones !== undefined && inDoubt === 0)
          await unlessAborted(signal, this.#zones.settle(partition, values));
        if (values.length > 0) {
          sendBatch ??= this.#sender.prepare(partition, values);
          setInDoubt(values.length);
          await unlessAborted(signal, sendBatch(send.attempt));
        }
        setInDoubt(0);
        this.written += values.length;
        if (this.#reportedMs !== undefined) warn('the cluster is available again');
        this.#reportedMs = undefined;
        return true;
      } catch (thrown) {
        if (signal.aborted) break;
        const error = toMendlogError(thrown);
        const { action, next } = decideRetry(error, send, BUDGET);
        if (next.unknown === undefined) setInDoubt(0);
        // Throw the latest error, which says what to correct. An earlier unknown outcome is reported through `inDoubt`.
        if (action !== 'retry') throw error;
        if (send.sends > 1 && performance.now() - (this.#reportedMs ?? -REPORT_MS) >= REPORT_MS) {
          this.#reportedMs = performance.now();
          warn(`waiting for the cluster: ${error.message}`);
        }
        await delay(backoffMs(PAUSE, send.sends, Math.random()));
        send = next;
      }
    }
    return false;
  }

  /** Whether there are partitions, and the connected cluster says of each that it does not exist. */
  async lacksAll(partitions: readonly string[]): Promise<boolean> {
    const answers = await Promise.allSettled(
      partitions.map((name) => this.#cluster?.client.partition(name).details({ signal: this.#ended.signal })),
    );
    return answers.length > 0 && answers.every((one) => one.status === 'fulfilled' && !one.value);
  }

  /** The partitions that still wait for this machine's time zone. An empty write to one tries again. */
  get unsettled(): string[] {
    return [...(this.#zones?.unsettled.keys() ?? [])];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort();
    await this.#cluster?.client.close();
  }

  async #connect(): Promise<BatchSender> {
    this.#cluster = await connectCluster(this.#options, this.#ended.signal, { timeoutMs: TIMEOUT_MS });
    const { client } = this.#cluster;
    try {
      await poolOf(client).ready();
      const [zone, mayRefuse] = [localZone(), !this.#options.syslog?.length];
      if (mayRefuse || zone !== 'UTC') this.#zones = new PartitionZones(poolOf(client), zone, mayRefuse);
      return new BatchSender(poolOf(client), this.#options.consistency);
    } catch (thrown) {
      // Discard the client, so that the next attempt tries all addresses again. Without --cluster, a client that is not
      // ready yet knows only the address that responded first.
      await client.close();
      throw thrown;
    }
  }
}
