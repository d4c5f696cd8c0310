/**
 * Runs a consumer in this process.
 *
 *   acquire the lease --> read a batch --> handle it --> commit its cursor --> ... --> release
 *
 * Every committed cursor covers only records that some process has handled. So it does not matter whose commit
 * is the last: an overlap repeats records, and skips none.
 */
import { LinkedAbort } from '@mendlog/transport/abort-signals';
import type { TailCursor } from '@mendlog/transport/tail';
import type { NodePool } from '../connections/node-pool.js';
import { openTail } from '../reads/tail-options.js';
import { BatchDelivery, type DeliveryParts } from './batch-delivery.js';
import { BatchReader } from './batch-reader.js';
import type { ConsumeSettings } from './consume-options.js';
import { type AcquiredTerm, ConsumerLease, type Progress } from './consumer-lease.js';

const RENEW_MS = 1000;
/** After records, the cursor's places in the other replicas take a moment to follow. */
const FOLLOW_UP_MS = 3000;
/** An idle cursor moves with the writes to other partitions, including its own commits. */
const IDLE_COMMIT_MS = 60_000;
/** The node sends half a batch ahead, and at least two pages. */
const WINDOW_BYTES_MIN = 256 * 1024;

interface Running {
  readonly pool: NodePool;
  readonly settings: ConsumeSettings;
  readonly lease: ConsumerLease;
  readonly deliver: (frames: readonly Uint8Array[], signal: AbortSignal) => Promise<void>;
}

export async function consume<Item>(parts: DeliveryParts<Item>, settings: ConsumeSettings): Promise<void> {
  const { pool } = parts;
  const lease = new ConsumerLease(pool, settings);
  const delivery = new BatchDelivery(parts, settings);
  const deliver: Running['deliver'] = (frames, signal) => delivery.deliver(frames, signal);
  for (;;) {
    const term = await lease.acquire(settings.signal);
    if (term === undefined) return;
    await new ActiveConsumer({ pool, settings, lease, deliver }, term).run();
  }
}

class ActiveConsumer {
  readonly #running: Running;
  readonly #term: AcquiredTerm;
  /** Aborts when the consumer stops, the term is over, or a renewal has failed for good. */
  readonly #ended: LinkedAbort;
  #uncommitted: Progress | undefined;
  #failure: { readonly thrown: unknown } | undefined;

  constructor(running: Running, term: AcquiredTerm) {
    this.#running = running;
    this.#term = term;
    this.#ended = new LinkedAbort(running.settings.signal);
  }

  async run(): Promise<void> {
    const { pool, settings, lease } = this.#running;
    const { partition, onGap, onLost, onActive, onCaughtUp } = settings;
    using ended = this.#ended;
    const { cursor: from = 'start', startsAfter, sinceMs, hasWaited, ignoresLowWater } = this.#term;
    const tail = openTail(partition, pool, {
      from,
      startsAfter,
      sinceMs,
      hasWaited,
      ignoresLowWater,
      onGap,
      onLost,
      onBlocked: settings.onError,
      onOutage: (error) => lease.isFailing || settings.onError(error),
      onCaughtUp: onCaughtUp && ((): void => batches.flush()),
      windowBytes: Math.max(WINDOW_BYTES_MIN, settings.batchBytesMax / 2),
      signal: ended.signal,
      patienceMs: Number.POSITIVE_INFINITY,
    });
    const batches = new BatchReader(pool.runtime, tail, settings);
    await Promise.all([
      this.#untilEnded(() => this.#handleAll(batches)),
      this.#untilEnded(() => this.#renewAll()),
    ]);
    await batches.close();
    const releasing = lease.release(this.#term, this.#uncommitted).finally(() => onActive?.(false));
    if (this.#failure === undefined) return await releasing;
    await Promise.allSettled([releasing]);
    throw this.#failure.thrown;
  }

  async #untilEnded(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (thrown) {
      if (!this.#ended.signal.aborted) this.#failure = { thrown };
    }
    this.#ended.abort();
  }

  async #handleAll(batches: BatchReader): Promise<void> {
    const { pool, settings, lease, deliver } = this.#running;
    const { signal } = this.#ended;
    let { position, cursor: committed } = this.#term;
    let [handledMs, committedMs] = [Number.NEGATIVE_INFINITY, pool.runtime.now()];
    settings.onActive?.(true);
    while (!signal.aborted) {
      const { frames, cursor, highestCounter, hasUsedLowWater, isFlushed } = await batches.next();
      if (frames.length > 0) {
        // @mutation commit-before-handler
        await deliver(frames, signal);
        handledMs = pool.runtime.now();
      }
      // A restored cluster may be using counters again.
      if (cursor !== undefined && (cursor.seenTo ?? 0) < (committed?.seenTo ?? 0)) position = 0;
      position = Math.max(position, highestCounter, cursor?.seenTo ?? 0);
      const nowMs = pool.runtime.now();
      const isDue = isFlushed || nowMs - handledMs < FOLLOW_UP_MS || nowMs - committedMs >= IDLE_COMMIT_MS;
      if (cursor === undefined || !(isDue || outlineOf(cursor) !== outlineOf(committed))) continue;
      this.#uncommitted = { cursor, position, hasUsedLowWater };
      if (!(await lease.renew(this.#term, this.#uncommitted, signal))) return;
      this.#uncommitted = undefined;
      [committed, committedMs] = [cursor, nowMs];
      if (isFlushed) settings.onCaughtUp?.();
    }
  }

  async #renewAll(): Promise<void> {
    const { pool, lease } = this.#running;
    const { signal } = this.#ended;
    do await pool.runtime.pause(RENEW_MS, signal);
    while (!signal.aborted && (await lease.renew(this.#term, undefined, signal)));
  }
}

/** The parts of a cursor that do not move while its partition is idle. */
function outlineOf(cursor: TailCursor | undefined): string {
  const { storeId, others = [], lowWater, seenTo, trimmedTo, purgedTo } = cursor ?? {};
  return [storeId, ...others.map((place) => place.storeId), lowWater, seenTo, trimmedTo, purgedTo].join();
}
