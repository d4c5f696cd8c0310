/**
 * Batches key reads: gets issued in one event-loop iteration become one request per node and consistency
 * level. Both in-flight requests per node and queued gets are bounded. Keys that do not fit in a response are
 * resent ahead of the queue; every response holds at least one record.
 */
import {
  BoundedQueue,
  encodePacked,
  LIMITS,
  MendlogError,
  type RecordKey,
  toMendlogError,
} from '@mendlog/core';
import { type Level, levelText, packKeyQueries } from '@mendlog/core/quorum';
import type { Span } from '@mendlog/transport/tracing';
import { queueBounds, queueTimeout, timeLeftMs } from '../connections/backpressure.ts';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';
import { RequestPacer } from '../connections/request-pacer.ts';
import { traced, traceOf } from '../tracing.ts';

interface PendingGet {
  readonly partition: string;
  readonly key: RecordKey;
  readonly level: Level | undefined;
  /** The nodes on which the get has failed. */
  tried?: readonly NodeConnection[];
  /** Deadline of the current attempt, on the runtime's monotonic clock. */
  deadlineMs: number;
  readonly span: Span | undefined;
  readonly resolve: (frame: Uint8Array | undefined) => void;
  readonly reject: (error: MendlogError) => void;
}

/** The queued gets for one node and consistency level. */
interface Lane {
  readonly connection: NodeConnection;
  readonly level: Level | undefined;
  readonly queue: BoundedQueue<PendingGet>;
  /** Gets that did not fit in a response. They are sent first. */
  readonly overflow: PendingGet[];
  readonly pacer: RequestPacer;
}

export class KeyReadBatcher {
  readonly #pool: NodePool;
  readonly #lanes = new Map<NodeConnection, Map<string, Lane>>();
  #waiting = 0;
  #isScheduled = false;

  /** The pool's `timeoutMs` includes the time that a get spends queued. */
  constructor(pool: NodePool) {
    this.#pool = pool;
  }

  /** Returns the frame of the key's record, which is a tombstone if the key was deleted. */
  get(partition: string, key: RecordKey, level: Level | undefined): Promise<Uint8Array | undefined> {
    return traced(
      'get',
      partition,
      (span) =>
        new Promise((resolve, reject) => {
          try {
            this.#enqueue(
              { partition, key, level, deadlineMs: 0, span, resolve, reject },
              this.#pool.pick(partition),
            );
          } catch (thrown) {
            resolve(this.#pool.rejectLater(thrown));
          }
        }),
    );
  }

  /** Queues a get for a node. Throws OVERLOADED if the queue is full. */
  #enqueue(get: PendingGet, connection: NodeConnection): void {
    const { key, level } = get;
    const lane = this.#laneOf(connection, level);
    const nowMs = this.#pool.runtime.now();
    if (this.#waiting >= LIMITS.readQueueMax || !lane.queue.hasCapacity(key.length))
      throw lane.queue.refusal(nowMs);
    get.deadlineMs = nowMs + this.#pool.timeoutMs;
    lane.queue.add(get, key.length, nowMs);
    this.#waiting++;
    this.#schedule();
  }

  #failed(get: PendingGet, connection: NodeConnection, error: MendlogError): void {
    get.tried = [...(get.tried ?? []), connection];
    try {
      const next = this.#pool.pickForRetry(get.partition, get.tried, error);
      if (next === undefined) get.reject(error);
      else this.#enqueue(get, next);
    } catch (thrown) {
      get.reject(toMendlogError(thrown));
    }
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#pool.runtime.setImmediate(() => {
      this.#isScheduled = false;
      for (const lanes of this.#lanes.values()) for (const lane of lanes.values()) this.#pump(lane);
    });
  }

  #laneOf(connection: NodeConnection, level: Level | undefined): Lane {
    const lanes = this.#lanes.getOrInsertComputed(connection, () => new Map());
    const name = level === undefined ? '' : levelText(level);
    return lanes.getOrInsertComputed(name, () => ({
      connection,
      level,
      queue: new BoundedQueue(queueBounds('reads', this.#pool.timeoutMs)),
      overflow: [],
      pacer: new RequestPacer(this.#pool.runtime, () => this.#schedule()),
    }));
  }

  #pump(lane: Lane): void {
    while (
      lane.overflow.length + lane.queue.length > 0 &&
      lane.pacer.canSend(lane.queue.length >= LIMITS.rangesMax)
    ) {
      const batch = this.#takeBatch(lane);
      if (batch.length === 0) continue;
      lane.pacer.sent();
      void this.#send(lane, batch).finally(() => lane.pacer.ended());
    }
    lane.queue.turned(this.#pool.runtime.now());
  }

  /** Takes as many gets as fit in one request, and rejects those that have expired. */
  #takeBatch({ overflow, queue }: Lane): PendingGet[] {
    const batch: PendingGet[] = [];
    const nowMs = this.#pool.runtime.now();
    while (batch.length < LIMITS.rangesMax) {
      const get = overflow.shift() ?? queue.takeOldest();
      if (get === undefined) break;
      this.#waiting--;
      if (get.deadlineMs <= nowMs) get.reject(queueTimeout());
      else batch.push(get);
    }
    return batch;
  }

  async #send(lane: Lane, batch: readonly PendingGet[]): Promise<void> {
    const { connection, level } = lane;
    try {
      this.#pool.expectUsable(connection, batch[0]?.tried);
      const input = { packed: encodePacked(packKeyQueries(batch)), consistency: level };
      const { frames, failed } = await connection.call.batches.get.query(input, {
        timeoutMs: timeLeftMs(this.#pool.runtime, batch),
        ...traceOf(batch),
      });
      const error = failed.length < batch.length ? undefined : failed[0]?.[1];
      this.#pool.recordOutcome(connection, error && MendlogError.fromShape(error));
      const failures = failed.length === 0 ? undefined : new Map(failed);
      const isTruncated = failures !== undefined && frames.some(({ length }) => length > 0);
      const overflow: PendingGet[] = [];
      for (const [i, get] of batch.entries()) {
        const { resolve, reject } = get;
        const failure = failures?.get(i);
        const frame = frames[i];
        if (failure?.code === 'TOO_LARGE' && isTruncated) overflow.push(get);
        else if (failure !== undefined) this.#failed(get, connection, MendlogError.fromShape(failure));
        else if (frame === undefined)
          reject(new MendlogError('INTERNAL', 'the response has no result for this key'));
        else resolve(frame.length === 0 ? undefined : frame);
      }
      lane.overflow.push(...overflow);
      this.#waiting += overflow.length;
    } catch (thrown) {
      const error = toMendlogError(thrown);
      this.#pool.recordOutcome(connection, error);
      for (const get of batch) this.#failed(get, connection, error);
    }
  }
}
