/**
 * Batches writes: those issued in one event-loop iteration become one request per node, grouped by partition.
 * Each call costs one promise; all other work is per batch.
 *
 * Bounded: total queued bytes and, per node, queued records, queueing time and requests in flight. Writes
 * accumulate while a node has requests in flight and briefly afterwards, so batches grow with load
 * (request-pacer.ts). Under overload, new writes are rejected rather than sent after their callers have timed
 * out. Writes are sent in call order. Each retry forms its own group, because its result may be a record
 * stored by an earlier attempt.
 *
 * A write that a node did not store, for a reason that others may not share, moves to another node's queue. It
 * keeps its deadline and its place in call order.
 */
import {
  BoundedQueue,
  type Draft,
  draftBytes,
  encodeDrafts,
  formatVersion,
  LIMITS,
  MendlogError,
  toMendlogError,
  type WriteLevel,
  type WriteOrder,
} from '@mendlog/core';
import type { Span } from '@mendlog/transport/tracing';
import { queueBounds, queueTimeout, timeLeftMs } from './backpressure.js';
import type { NodeConnection, NodePool } from './connection-pool.js';
import { RequestPacer } from './request-pacer.js';
import type { SeenCounters } from './seen-counters.js';
import { traced, traceOf } from './tracing.js';
import { RejectedWrites, type ReroutedWrite } from './write-failover.js';

export interface WriteResult {
  /** The record's permanent, unique identifier, such as `1042-0k3v9x2m7q1ab`. */
  readonly version: string;
  /** The counter part of the version. It identifies the record unless another has the same counter. */
  readonly id: number;
  /** Number of replicas that had flushed the record when the node responded. */
  readonly acks: number;
}

interface PendingWrite extends ReroutedWrite {
  /** Numbers the writes in call order. */
  readonly sequence: number;
  readonly partition: string;
  readonly draft: Draft;
  readonly bytes: number;
  /** On the runtime's monotonic clock. */
  readonly deadlineMs: number;
  readonly how: WriteHow;
  readonly span: Span | undefined;
  readonly resolve: (result: WriteResult) => void;
  readonly reject: (error: MendlogError) => void;
}

/** Write settings. Only writes with equal settings share a request. */
export interface WriteHow {
  readonly level: WriteLevel | undefined;
  readonly order: WriteOrder | undefined;
  /** An earlier attempt may have been stored, so this write needs its own result. */
  readonly isRetry?: boolean;
  /** A queued write is dropped once this aborts. */
  readonly signal?: AbortSignal | undefined;
}

interface Lane {
  readonly queue: BoundedQueue<PendingWrite>;
  readonly pacer: RequestPacer;
}

const NO_NODES: readonly NodeConnection[] = [];

export class WriteBatcher {
  readonly #pool: NodePool;
  readonly #seen: SeenCounters;
  readonly #timeoutMs: number;
  readonly #lanes = new Map<NodeConnection, Lane>();
  readonly #inFlight = new Set<readonly PendingWrite[]>();
  readonly #rejected: RejectedWrites<PendingWrite>;
  #waiters: { readonly sequence: number; readonly resolve: () => void }[] = [];
  #sequence = 0;
  #waitingBytes = 0;
  #scheduled = false;

  /** `timeoutMs` includes the time that a write spends queued. */
  constructor(pool: NodePool, seen: SeenCounters, timeoutMs: number) {
    this.#pool = pool;
    this.#seen = seen;
    this.#timeoutMs = timeoutMs;
    this.#rejected = new RejectedWrites(pool.runtime, () => this.#schedule());
  }

  /** Rejects with the node's error or, if unsent, with OVERLOADED, REQUEST_TIMEOUT, UNREACHABLE or CLOSED. */
  write(partition: string, draft: Draft, how: WriteHow): Promise<WriteResult> {
    return traced('write', partition, (span) => this.#write(partition, draft, how, span));
  }

  #write(partition: string, draft: Draft, how: WriteHow, span: Span | undefined): Promise<WriteResult> {
    return new Promise((resolve, reject) => {
      const bytes = draftBytes(draft);
      const lane = this.#laneOf(this.#pool.pick(partition));
      const nowMs = this.#pool.runtime.now();
      if (this.#waitingBytes + bytes > LIMITS.writeQueueBytesMax || !lane.queue.hasCapacity(bytes))
        throw lane.queue.refusal(nowMs);
      const deadlineMs = nowMs + this.#timeoutMs;
      const sequence = ++this.#sequence;
      const tried = NO_NODES;
      lane.queue.add(
        { sequence, tried, partition, draft, bytes, deadlineMs, how, span, resolve, reject },
        bytes,
        nowMs,
      );
      this.#waitingBytes += bytes;
      this.#schedule();
    });
  }

  /** Throws if a write would be rejected whatever its value, which saves encoding that value. */
  checkCapacity(partition: string): void {
    const { queue } = this.#laneOf(this.#pool.peek(partition));
    if (!queue.hasCapacity(0)) throw queue.refusal(this.#pool.runtime.now());
  }

  get isIdle(): boolean {
    return this.#oldestSequence() > this.#sequence;
  }

  /** Resolves in a later event-loop iteration, once the writes made so far have settled. */
  settled(): Promise<void> {
    this.#schedule();
    return new Promise((resolve) => void this.#waiters.push({ sequence: this.#sequence, resolve }));
  }

  #oldestSequence(): number {
    const firsts = [
      ...[...this.#lanes.values()].map(({ queue }) => queue.oldest),
      ...[...this.#inFlight].map((batch) => batch[0]),
      ...this.#rejected.firsts,
    ];
    return firsts.reduce((oldest, write) => Math.min(oldest, write?.sequence ?? oldest), this.#sequence + 1);
  }

  #laneOf(connection: NodeConnection): Lane {
    let lane = this.#lanes.get(connection);
    if (lane === undefined) {
      const queue = new BoundedQueue<PendingWrite>(queueBounds('writes', this.#timeoutMs));
      lane = { queue, pacer: this.#newPacer() };
      this.#lanes.set(connection, lane);
    }
    return lane;
  }

  #newPacer(): RequestPacer {
    return new RequestPacer(
      this.#pool.runtime,
      () => this.#schedule(),
      () => this.#isAnyResponseDue(),
    );
  }

  #isAnyResponseDue(): boolean {
    for (const { pacer } of this.#lanes.values()) if (pacer.expectsResponse) return true;
    return false;
  }

  /** Pumps every lane: one that is gathering may send as soon as no other lane expects a response. */
  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#pool.runtime.setImmediate(() => {
      this.#scheduled = false;
      this.#reroute();
      for (const [connection, lane] of this.#lanes) this.#pump(connection, lane);
      if (this.#waiters.length === 0) return;
      const oldest = this.#oldestSequence();
      for (const { sequence, resolve } of this.#waiters) if (sequence < oldest) resolve();
      this.#waiters = this.#waiters.filter(({ sequence }) => sequence >= oldest);
    });
  }

  #failed(writes: readonly PendingWrite[], connection: NodeConnection, error: MendlogError): void {
    if (!this.#rejected.add(writes, connection, error)) for (const { reject } of writes) reject(error);
  }

  /** Moves rejected writes, and those queued for a closed connection, to other nodes. */
  #reroute(): void {
    for (const [connection, { queue }] of this.#lanes) {
      if (queue.length === 0 || connection.isOpen) continue;
      this.#waitingBytes -= queue.bytes;
      this.#rejected.addUnsent(queue.takeAll(), this.#pool.whyClosed(connection));
    }
    if (this.#rejected.isEmpty) return;
    const nowMs = this.#pool.runtime.now();
    const moved = new Map<Lane, PendingWrite[]>();
    for (const rejected of this.#rejected.takeDue()) {
      for (const write of rejected.writes) {
        const other = write.deadlineMs > nowMs && this.#pool.pickOther(write.partition, write.tried);
        if (!other) {
          write.reject(rejected.error);
          continue;
        }
        const lane = this.#laneOf(other);
        const writes = moved.get(lane) ?? lane.queue.takeAll();
        moved.set(lane, writes);
        writes.push(write);
        this.#waitingBytes += write.bytes;
      }
    }
    for (const [{ queue }, writes] of moved)
      for (const write of writes.sort((a, b) => a.sequence - b.sequence))
        queue.add(write, write.bytes, nowMs);
  }

  #pump(connection: NodeConnection, { queue, pacer }: Lane): void {
    while (queue.length > 0 && pacer.canSend(isFull(queue))) {
      const batch = this.#takeBatch(queue);
      if (batch.length === 0) continue;
      pacer.sent();
      this.#inFlight.add(batch);
      void this.#send(connection, batch).finally(() => {
        this.#inFlight.delete(batch);
        pacer.ended();
      });
    }
    queue.turned(this.#pool.runtime.now());
  }

  /** Takes the longest prefix with equal settings that fits a batch, and rejects expired writes. */
  #takeBatch(queue: BoundedQueue<PendingWrite>): PendingWrite[] {
    const batch: PendingWrite[] = [];
    const nowMs = this.#pool.runtime.now();
    // Two halves keep client and nodes busy in parallel; a full batch and a small rest would not.
    const target = LIMITS.batchBytesTarget;
    const bytesMax = queue.bytes > target ? Math.min(target, queue.bytes / 2) : target;
    let bytes = 0;
    for (let write = queue.oldest; write !== undefined; write = queue.oldest) {
      const isLate = write.deadlineMs <= nowMs || write.how.signal?.aborted === true;
      const fits = bytes + write.bytes <= bytesMax && batch.length < LIMITS.batchRecordsMax;
      if (!isLate && batch.length > 0 && !(fits && isAlike(write.how, (batch[0] as PendingWrite).how))) break;
      queue.takeOldest();
      this.#waitingBytes -= write.bytes;
      if (isLate) write.reject(queueTimeout());
      else {
        bytes += write.bytes;
        batch.push(write);
      }
    }
    return batch;
  }

  async #send(connection: NodeConnection, batch: readonly PendingWrite[]): Promise<void> {
    const { level, order } = (batch[0] as PendingWrite).how;
    try {
      const groups = grouped(batch);
      const packed = encodeDrafts(
        groups.map((writes) => {
          const { partition } = writes[0] as PendingWrite;
          // Always sent: only the node knows whether the level is below a majority.
          const floor = this.#seen.of(partition);
          return { partition, drafts: writes.map(({ draft }) => draft), floor };
        }),
      );
      const input = { packed, consistency: level, order };
      const response = await connection.call.batches.write.mutate(input, {
        timeoutMs: timeLeftMs(this.#pool.runtime, batch),
        ...traceOf(batch),
      });
      const { counters, acks, origins, originOf, refused } = response;
      const refusals = new Map(refused);
      const error = refused.length < groups.length ? undefined : refused[0]?.[1];
      this.#pool.recordOutcome({ connection, error: error && MendlogError.fromShape(error) });
      for (const [i, writes] of groups.entries()) {
        const refusal = refusals.get(i);
        const firstCounter = counters[i];
        if (refusal !== undefined || firstCounter === undefined) {
          const error = refusal === undefined ? missingOutcome() : MendlogError.fromShape(refusal);
          this.#failed(writes, connection, error);
          continue;
        }
        const origin = origins[originOf[i] ?? 0] ?? '';
        const replicas = acks[i] ?? 0;
        this.#seen.note((writes[0] as PendingWrite).partition, firstCounter + writes.length - 1);
        for (let offset = 0; offset < writes.length; offset++) {
          const id = firstCounter + offset;
          const version = formatVersion({ counter: id, origin });
          (writes[offset] as PendingWrite).resolve({ version, id, acks: replicas });
        }
      }
    } catch (thrown) {
      const error = toMendlogError(thrown);
      this.#pool.recordOutcome({ connection, error });
      // The client was closed while the request was in flight.
      const isUnknown = error.code === 'CLOSED';
      const why = 'the client was closed before the response arrived: the outcome is unknown';
      const reported = isUnknown ? new MendlogError('CONNECTION_LOST', why, { cause: error }) : error;
      this.#failed(batch, connection, reported);
    }
  }
}

/** Whether the queue is long enough that a larger batch would gain little. */
function isFull({ bytes, length }: BoundedQueue<PendingWrite>): boolean {
  return bytes >= LIMITS.batchBytesTarget / 2 || length >= LIMITS.batchRecordsMax;
}

/** Groups writes by partition, in order of first appearance. Each retry is its own group. */
function grouped(batch: readonly PendingWrite[]): PendingWrite[][] {
  if (batch[0]?.how.isRetry === true) return batch.map((write) => [write]);
  const byPartition = new Map<string, PendingWrite[]>();
  for (const write of batch) {
    const group = byPartition.get(write.partition);
    if (group === undefined) byPartition.set(write.partition, [write]);
    else group.push(write);
  }
  return [...byPartition.values()];
}

function isAlike(a: WriteHow, b: WriteHow): boolean {
  if (a === b) return true;
  if (a.order !== b.order || a.isRetry !== b.isRetry) return false;
  if (a.level === b.level) return true;
  if (typeof a.level !== 'object' || typeof b.level !== 'object') return false;
  return a.level.r === b.level.r && a.level.w === b.level.w;
}

function missingOutcome(): MendlogError {
  return new MendlogError('INTERNAL', 'the response has no result for this write');
}
