/**
 * Runs a consumer in this process.
 *
 *   acquire the lease --> read a batch --> handle it --> commit its cursor --> ... --> release
 *
 * A term is the period for which one process holds the lease. Every committed cursor covers only records that some
 * process has handled. So it does not matter whose commit is the last: overlapping terms repeat records, but skip none.
 */
import { frameCounter, refuseGap, refuseLoss } from '@mendlog/core';
import { LinkedAbort } from '@mendlog/transport/abort-signals';
import { type Cursor, outlineOf, type TailedFrame, tailPages } from '@mendlog/transport/tail';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { tailSourceOf } from '../reads/tail-source.ts';
import { BatchReader } from './batch-reader.ts';
import type { ConsumeSettings } from './consume-options.ts';
import { ConsumerLease } from './consumer-lease.ts';
import { BatchDelivery, type DeliveryParts } from './deliver-and-retry-batches.ts';
import type { HeldLease, Progress, Term } from './held-lease.ts';

/** How long a replica that still serves dropped or erased records gets to remove them. */
const DROP_WAIT_MS = 250;
/** The minimum flow-control window, which holds two pages. Above that, the window is half a batch. */
const WINDOW_BYTES_MIN = 256 * 1024;
const GAP_ADVICE = 'pass onGap to continue, or move the consumer with mendlog consumers reset';

/** The state of one consumer in this process, which is kept from one term (period of holding the lease) to the next. */
export interface Running {
  readonly pool: NodePool;
  readonly settings: ConsumeSettings;
  readonly lease: HeldLease;
  readonly delivery: Pick<BatchDelivery<never>, 'deliver' | 'reportHang'>;
}

export async function consume<Item extends { readonly version: string }>(
  parts: DeliveryParts<Item>,
  settings: ConsumeSettings,
): Promise<void> {
  const { pool } = parts;
  const lease = new ConsumerLease(pool, settings);
  const delivery = new BatchDelivery(parts, settings);
  for (;;) {
    const term = await lease.acquire(settings.signal);
    if (term === undefined) return;
    await new ActiveConsumer({ pool, settings, lease, delivery }, term).run();
  }
}

/** Runs one term of a consumer: reads, handles and commits batches while this process holds the lease. */
export class ActiveConsumer {
  readonly #running: Running;
  readonly #term: Term;
  /** Aborts when the consumer stops, the term is over, its batch is abandoned, or a renewal has failed for good. */
  readonly #ended: LinkedAbort;
  /** Aborts when the lease is no longer renewed. After a stop, that is only once the handler has returned. */
  readonly #unrenewed = new AbortController();
  readonly #batches: BatchReader;
  #committed: Cursor;
  #uncommitted: Progress | undefined;
  /** Whether the uncommitted progress includes handled records, rather than only the movement of an idle cursor. */
  #hasHandled = false;
  /** The latest renewal. Renewals are serialized, so that an older cursor cannot overwrite a newer one. */
  #renewing: Promise<unknown> = Promise.resolve();
  /** The lowest counter of the batch that is being delivered. */
  #lowestPending = Number.POSITIVE_INFINITY;
  #failure: { readonly thrown: unknown } | undefined;

  constructor(running: Running, term: Term) {
    const { pool, settings, lease } = running;
    const { partition, onGap, onLost = refuseLoss, onError } = settings;
    this.#running = running;
    this.#term = term;
    this.#committed = term.cursor;
    this.#ended = new LinkedAbort(settings.signal);
    const source = tailSourceOf(pool, Math.max(WINDOW_BYTES_MIN, settings.batchBytesMax / 2));
    const pages = tailPages(source, partition, {
      from: term.cursor,
      firstPages: term.pages,
      sinceMs: term.sinceMs,
      // A drop removes a partition on purpose, so the consumer continues with whatever is written to it later.
      onGap: (gap, reachedTo) =>
        onGap ? onGap(gap) : refuseGap(gap, Math.max(reachedTo, lease.droppedTo), GAP_ADVICE),
      onLost,
      onOutage: (error) => void (lease.outage.isFailing || onError(error)),
      signal: this.#ended.signal,
      patienceMs: Number.POSITIVE_INFINITY,
    });
    this.#batches = new BatchReader(pool.runtime, pages, settings);
  }

  async run(): Promise<void> {
    const { settings, lease } = this.#running;
    using _ended = this.#ended;
    // After a stop, keep renewing the lease until the handler returns, or a standby would repeat its batch.
    const finished = new AbortController();
    const keeping = this.#untilEnded(() => this.#keepLease(finished.signal)).then(() =>
      this.#unrenewed.abort(),
    );
    await this.#untilEnded(() => this.#handleAll());
    await this.#batches.close();
    finished.abort();
    await keeping;
    const releasing = lease
      .release(this.#term, this.#uncommitted, this.#hasHandled)
      .finally(() => settings.onActive?.(false));
    if (this.#failure === undefined) return await releasing;
    await Promise.allSettled([releasing]);
    throw this.#failure.thrown;
  }

  /** Whether the term itself failed, as opposed to only the release of its lease. */
  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  get #isDropped(): boolean {
    return this.#lowestPending <= this.#running.lease.droppedTo;
  }

  async #untilEnded(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (thrown) {
      if (!this.#ended.signal.aborted) this.#failure = { thrown };
    }
    this.#ended.abort();
  }

  async #handleAll(): Promise<void> {
    const { pool, settings } = this.#running;
    const { signal } = this.#ended;
    settings.onActive?.(true);
    while (!signal.aborted) {
      const { records, ...reached } = await this.#batches.next();
      if (records.length > 0) {
        for (const { frame } of records)
          this.#lowestPending = Math.min(this.#lowestPending, frameCounter(frame));
        if (this.#isDropped) return await pool.runtime.pause(DROP_WAIT_MS, signal);
        // @mutation commit-before-handler
        await this.#deliver(records);
        this.#lowestPending = Number.POSITIVE_INFINITY;
      }
      const { cursor, isCaughtUp } = reached;
      if (records.length === 0 && !isCaughtUp && outlineOf(cursor) === outlineOf(this.#committed)) continue;
      this.#uncommitted = { ...reached, hasUsedTime: this.#batches.hasUsedTime };
      if (!(await this.#renew())) return;
      if (isCaughtUp) settings.onCaughtUp?.();
    }
  }

  async #deliver(records: readonly TailedFrame[]): Promise<void> {
    const frames = records.map(({ frame }) => frame);
    const onProgress = (done: number): void => {
      const { cursor } = records[done - 1] as TailedFrame;
      this.#uncommitted = { cursor, hasUsedTime: this.#batches.hasUsedTime };
      this.#hasHandled = true;
    };
    const confirm = async (): Promise<void> => {
      if (!(await this.#renew())) this.#ended.abort();
    };
    const { signal } = this.#ended;
    const abandon = async (): Promise<void> => {
      await this.#running.pool.runtime.pause(DROP_WAIT_MS, signal);
      this.#ended.abort();
    };
    const lost = this.#unrenewed.signal;
    await this.#running.delivery.deliver({ frames, signal, lost, onProgress, confirm, abandon });
    onProgress(frames.length);
  }

  /** Renews the lease and commits. Resolves to whether the term continues. */
  #renew(): Promise<boolean> {
    const renewing = this.#renewing.then(async () => {
      const progress = this.#uncommitted;
      if (!(await this.#running.lease.renew(this.#term, progress, this.#ended.signal))) return false;
      this.#committed = progress?.cursor ?? this.#committed;
      if (this.#uncommitted === progress) [this.#uncommitted, this.#hasHandled] = [undefined, false];
      return !this.#isDropped;
    });
    this.#renewing = renewing.catch(() => {});
    return renewing;
  }

  async #keepLease(signal: AbortSignal): Promise<void> {
    // After a stop, a renewal gives up at its first failure. The lease is not lost then, so the next poll tries again.
    const unlessStopped = (thrown: unknown): boolean => {
      if (this.#ended.signal.aborted && thrown === this.#ended.signal.reason) return true;
      throw thrown;
    };
    const onPoll = (): boolean => {
      this.#running.delivery.reportHang();
      return this.#hasHandled || this.#isDropped;
    };
    do await this.#running.lease.keep(this.#term, onPoll, signal);
    while (!signal.aborted && (await this.#renew().catch(unlessStopped)));
  }
}
