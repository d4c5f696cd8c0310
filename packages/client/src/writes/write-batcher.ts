/**
 * Batches writes: those issued in one event-loop iteration become one request per node, grouped by partition.
 * Each call costs one promise and one copy; all other work is per run (write-run.ts) or per batch.
 *
 * Bounded: total queued bytes and, per node, queued records, queueing time and requests in flight. Writes
 * accumulate while a node has requests in flight and briefly afterwards, so batches grow with load
 * (request-pacer.ts). Under overload, new writes are rejected rather than sent after their callers have timed
 * out. A partition's writes are sent in call order. Each retry forms its own group, because its result may be
 * a record stored by an earlier attempt.
 *
 * A write that a node did not store, for a reason that others may not share, moves to another node's queue. It keeps
 * its deadline and its position in call order. So do the writes queued for a node that is bypassed. Of those in flight
 * there, only appends move (split-batch.ts), and later puts of a key wait for earlier ones (put-order.ts).
 */

import {
  type Draft,
  draftBytes,
  groupValues,
  LIMITS,
  MendlogError,
  packedRunsBytes,
  packRuns,
  toMendlogError,
  writeDraft,
} from '@mendlog/core';
import { Abandonment } from '@mendlog/transport/abandonment';
import { NodeSilence } from '@mendlog/transport/abort-signals';
import type { Timer } from '@mendlog/transport/runtime';
import { isTracing, type Span } from '@mendlog/transport/tracing';
import { queueBounds, timeLeftMs } from '../connections/backpressure.js';
import type { NodeConnection, NodePool } from '../connections/node-pool.js';
import { RequestPacer } from '../connections/request-pacer.js';
import { traced, traceOf } from '../tracing.js';
import { acquireBuffer, releaseBuffer } from './buffer-pool.js';
import { HeadLimits, type SentGroup } from './head-limits.js';
import { PutOrder, type SentRequest } from './put-order.js';
import { RejectedWrites } from './rejected-writes.js';
import { RunQueue } from './run-queue.js';
import type { SeenCounters } from './seen-counters.js';
import { mayBeLost, type Sent } from './silent-peers.js';
import { splitBatch } from './split-batch.js';
import { callOf, failAs } from './write-errors.js';
import { type WriteHow, type WriteResult, WriteRun } from './write-run.js';

interface Lane {
  readonly connection: NodeConnection;
  readonly queue: RunQueue;
  readonly pacer: RequestPacer;
}

type WriteResponse = Awaited<ReturnType<NodeConnection['call']['batches']['write']['mutate']>>;

/** Fraction of its timeout that a write may lose by sharing the deadline of its run. */
const DEADLINE_SLACK_SHARE = 0.001;
const HELD_REVIEW_MS = 100;

export class WriteBatcher {
  /** Shared with conditional writes, which follow the same abandoned puts. */
  readonly limits: HeadLimits;
  readonly #pool: NodePool;
  readonly #seen: SeenCounters;
  readonly #order: PutOrder;
  /** Set while writes are held for earlier puts. */
  #holdTimer: Timer | undefined;
  readonly #timeoutMs: number;
  readonly #lanes = new Map<NodeConnection, Lane>();
  /** The last run of each partition, until the end of the event-loop iteration. */
  #open = new Map<string, { readonly run: WriteRun; readonly lane: Lane }>();
  readonly #inFlight = new Set<readonly WriteRun[]>();
  readonly #rejected: RejectedWrites<WriteRun>;
  #waiters: { readonly sequence: number; readonly resolve: () => void }[] = [];
  #sequence = 0;
  #waitingBytes = 0;
  #scheduled = false;

  /** `timeoutMs` includes the time that a write spends queued. */
  constructor(pool: NodePool, seen: SeenCounters, timeoutMs: number) {
    this.#pool = pool;
    this.#seen = seen;
    this.limits = new HeadLimits(seen);
    this.#order = new PutOrder(pool.runtime);
    this.#timeoutMs = timeoutMs;
    this.#rejected = new RejectedWrites(pool.runtime, () => this.#schedule());
  }

  /**
   * Copies the draft before it returns. Rejects with the node's error or, if unsent, with OVERLOADED,
   * REQUEST_TIMEOUT, UNREACHABLE or CLOSED.
   */
  write(partition: string, draft: Draft, how: WriteHow): Promise<WriteResult> {
    return isTracing() ? this.#writeTraced(partition, draft, how) : this.#write(partition, draft, how);
  }

  /**
   * Writes within a tracing span. Retries start from a promise chain, which keeps the caller's asynchronous context and
   * so its trace.
   */
  #writeTraced(partition: string, draft: Draft, { retrier, ...how }: WriteHow): Promise<WriteResult> {
    const written = traced('write', partition, (span) => this.#write(partition, draft, how, span));
    if (retrier === undefined) return written;
    const frame = Buffer.allocUnsafe(draftBytes(draft));
    writeDraft(frame, 0, draft);
    return written.then(
      (result) => {
        retrier.acknowledged(1);
        return result;
      },
      (thrown) => retrier.retry({ partition, frame, how, error: toMendlogError(thrown) }),
    );
  }

  #write(partition: string, draft: Draft, how: WriteHow, span?: Span): Promise<WriteResult> {
    try {
      const bytes = draftBytes(draft);
      const nowMs = this.#pool.runtime.now();
      const deadlineMs = nowMs + this.#timeoutMs;
      const open = span === undefined ? this.#open.get(partition) : undefined;
      if (
        open?.lane.connection.isResponsive &&
        open.run.accepts(bytes, how) &&
        deadlineMs - open.run.deadlineMs <= this.#timeoutMs * DEADLINE_SLACK_SHARE
      ) {
        this.#admit(open.lane, bytes, nowMs);
        const result = open.lane.queue.extend(open.run, draft);
        this.#order.track(open.run);
        return result;
      }
      const lane = this.#laneOf(this.#pool.pick(partition));
      this.#admit(lane, bytes, nowMs);
      const run = new WriteRun({ sequence: ++this.#sequence, partition, how, deadlineMs, span }, bytes);
      const result = run.add(draft);
      this.#order.track(run);
      lane.queue.add(run, nowMs);
      // Keep further writes out of this run if it is a circuit breaker's trial request, which should risk only one
      // write.
      if (this.#pool.isTripped(lane.connection)) this.#open.delete(partition);
      else this.#open.set(partition, { run, lane });
      this.#schedule();
      return result;
    } catch (thrown) {
      const rejection = this.#pool.rejectLater(thrown);
      // A write without a retrier is one attempt of a call, and its error does not reach the application directly.
      return how.retrier === undefined ? rejection : rejection.catch(failAs(callOf(draft), partition));
    }
  }

  #admit({ queue }: Lane, bytes: number, nowMs: number): void {
    const isFull =
      this.#waitingBytes + bytes > LIMITS.writeQueueBytesMax ||
      this.#order.heldRecords >= LIMITS.clientQueueMax;
    if (isFull || !queue.hasCapacity) throw queue.refusal(nowMs);
    this.#waitingBytes += bytes;
  }

  /** Throws if a write would be rejected whatever its value, which saves encoding that value. */
  checkCapacity(partition: string): void {
    if (this.#open.get(partition)?.lane.queue.hasCapacity) return;
    const { queue } = this.#laneOf(this.#pool.peek(partition));
    if (!queue.hasCapacity) throw queue.refusal(this.#pool.runtime.now());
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
      ...this.#order.held,
    ];
    return firsts.reduce((oldest, run) => Math.min(oldest, run?.sequence ?? oldest), this.#sequence + 1);
  }

  #laneOf(connection: NodeConnection): Lane {
    let lane = this.#lanes.get(connection);
    if (lane === undefined) {
      const queue = new RunQueue(queueBounds('writes', this.#timeoutMs));
      lane = { connection, queue, pacer: this.#newPacer() };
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

  /**
   * Schedules a round of sending for all nodes' queues: one that is waiting to gather more writes may send as soon as
   * no other expects a response.
   */
  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#pool.runtime.setImmediate(() => {
      this.#scheduled = false;
      this.#open = new Map();
      this.#reroute();
      for (const lane of this.#lanes.values()) this.#pump(lane);
      this.#watchHeld();
      if (this.#waiters.length === 0) return;
      const oldest = this.#oldestSequence();
      for (const { sequence, resolve } of this.#waiters) if (sequence < oldest) resolve();
      this.#waiters = this.#waiters.filter(({ sequence }) => sequence >= oldest);
    });
  }

  #failed(runs: readonly WriteRun[], connection: NodeConnection, error: MendlogError): void {
    if (!this.#rejected.add(runs, connection, error)) for (const run of runs) run.fail(error);
  }

  /**
   * Reviews the held writes at intervals. They wait out a pause, but not the timeout of an earlier put whose node or
   * coordinator has stopped responding altogether.
   */
  #watchHeld(): void {
    const { runtime } = this.#pool;
    if (this.#order.heldRecords === 0) {
      runtime.clearTimeout(this.#holdTimer);
      this.#holdTimer = undefined;
      return;
    }
    this.#holdTimer ??= runtime.setTimeout(() => {
      this.#holdTimer = undefined;
      for (const request of this.#order.awaited) if (this.#isLost(request)) request.giveUp();
      this.#requeueHeld('all');
      this.#schedule();
    }, HELD_REVIEW_MS);
  }

  #isLost(request: SentRequest): boolean {
    // @mutation put-waits-for-silent-peer
    if (mayBeLost(request, this.#pool.runtime.now())) return true;
    return !request.connection.isResponsive && this.#pool.isBypassed(request.connection);
  }

  #requeueHeld(which: 'all' | 'due'): void {
    if (this.#order.heldRecords > 0) this.#route(this.#order.release(which));
  }

  /** Queues waiting runs for the nodes that new writes would go to. */
  #route(runs: readonly WriteRun[]): void {
    const routed = runs.flatMap((run): [Lane, WriteRun][] => {
      this.#waitingBytes -= run.bytes;
      try {
        return [[this.#laneOf(this.#pool.pick(run.partition)), run]];
      } catch (thrown) {
        run.fail(toMendlogError(thrown));
        return [];
      }
    });
    for (const [lane, moved] of groupValues(routed, (pair) => pair)) this.#requeue(lane, moved);
  }

  /** Moves rejected writes, and those queued for a closed or bypassed connection, to other nodes. */
  #reroute(): void {
    this.#requeueHeld('due');
    for (const [connection, { queue }] of this.#lanes) {
      if (queue.isEmpty) continue;
      if (!connection.isOpen) {
        this.#waitingBytes -= queue.bytes;
        this.#rejected.addUnsent(queue.takeAll(), this.#pool.whyClosed(connection));
      } else if (queue.oldest?.tried.length === 0 && this.#pool.isBypassed(connection))
        this.#route(queue.takeAll());
    }
    if (this.#rejected.isEmpty) return;
    const nowMs = this.#pool.runtime.now();
    const moved = new Map<Lane, WriteRun[]>();
    for (const rejected of this.#rejected.takeDue()) {
      for (const run of rejected.writes) {
        const other = run.deadlineMs > nowMs && this.#pool.pickOther(run.partition, run.tried);
        if (!other) {
          run.fail(rejected.error);
          continue;
        }
        const lane = this.#laneOf(other);
        const runs = moved.get(lane) ?? [];
        moved.set(lane, runs);
        runs.push(run);
      }
    }
    for (const [lane, runs] of moved) this.#requeue(lane, runs);
  }

  /** Adds runs to a node's queue, keeping it in call order. */
  #requeue({ queue }: Lane, runs: readonly WriteRun[]): void {
    const nowMs = this.#pool.runtime.now();
    for (const run of runs) this.#waitingBytes += run.bytes;
    for (const run of [...runs, ...queue.takeAll()].sort((a, b) => a.sequence - b.sequence))
      queue.add(run, nowMs);
  }

  #pump(lane: Lane): void {
    const { connection, queue, pacer } = lane;
    while (
      !queue.isEmpty &&
      !this.limits.isPaused(connection) &&
      pacer.canSend(queue.hasFullBatch, queue.isMixed)
    ) {
      const queuedBytes = queue.bytes;
      const taken = queue.takeBatch(this.#pool.runtime.now());
      // Held runs still count as waiting.
      this.#waitingBytes -= queuedBytes - queue.bytes - bytesOf(taken);
      const batch = this.#withoutHeld(taken);
      if (batch.length > 0) this.#sendBatch(lane, batch);
    }
    queue.turned(this.#pool.runtime.now());
  }

  #sendBatch({ connection, pacer }: Lane, batch: WriteRun[]): void {
    const requests = splitBatch(batch, (partition) => this.#order.isOvertaken(partition));
    let [open, bytes, partitions] = [0, 0, 0];
    this.#inFlight.add(batch);
    for (const [i, request] of requests.entries()) {
      // A put may have to wait for one in an earlier request.
      // @mutation split-puts-of-a-key-overlap
      const runs = i === 0 ? request : this.#withoutHeld(request);
      if (runs.length === 0) continue;
      const byPartition = grouped(runs);
      open++;
      bytes += bytesOf(runs);
      partitions = Math.max(partitions, byPartition.length);
      void this.#send(connection, runs, byPartition).finally(() => {
        if (--open > 0) return this.#schedule();
        this.#inFlight.delete(batch);
        pacer.ended(bytes);
      });
    }
    this.#waitingBytes -= bytes;
    pacer.sent(partitions, bytes);
  }

  /** Holds the runs that must wait for an earlier put, and returns the others. */
  #withoutHeld(runs: WriteRun[]): WriteRun[] {
    if (this.#order.heldRecords === 0 && !runs.some(({ hasPutKeys }) => hasPutKeys)) return runs;
    const admitted = [...groupValues(runs, (run) => [run.partition, run])].flatMap(([, group]) =>
      this.#order.admit(group),
    );
    return admitted.length === runs.length ? runs : admitted.sort((a, b) => a.sequence - b.sequence);
  }

  /** Records that a request's puts are in flight. Returns the signal by which they are given up, if it has any. */
  #notePuts({ connection, sentMs }: Sent, batch: readonly WriteRun[]): Abandonment | undefined {
    const puts = batch.filter(({ hasPutKeys }) => hasPutKeys);
    if (puts.length === 0) return undefined;
    const abandonment = new Abandonment();
    const giveUp = (): void =>
      abandonment.abandon(
        new NodeSilence(connection.isResponsive ? `a peer of ${connection.url}` : connection.url),
      );
    const request = { connection, sentMs, giveUp };
    for (const run of puts) this.#order.setRequest(run, request);
    return abandonment;
  }

  async #send(
    connection: NodeConnection,
    batch: readonly WriteRun[],
    byPartition: readonly WriteRun[][],
  ): Promise<void> {
    const { level, order } = (batch[0] as WriteRun).how;
    const sent = { connection, sentMs: this.#pool.runtime.now() };
    const groups = byPartition.map((runs) => this.limits.begin(sent, runs));
    const signal = this.#notePuts(sent, batch);
    // @mutation put-abandoned-on-suspicion
    const mayAbandon = batch.every((run) => run.isRepeatable);
    try {
      this.#pool.expectUsable(connection, batch[0]?.tried);
      const buffer = acquireBuffer(packedRunsBytes(groups));
      const { slowNode } = this.#pool;
      const input = {
        packed: packRuns(groups, buffer),
        consistency: level,
        order,
        ...(slowNode && { slowNode }),
        ...(groups.some(({ headMax }) => headMax > 0) && { headsMax: groups.map(({ headMax }) => headMax) }),
      };
      const response = await connection.call.batches.write.mutate(input, {
        timeoutMs: timeLeftMs(this.#pool.runtime, batch),
        signal,
        mayAbandon,
        ...traceOf(batch),
      });
      releaseBuffer(buffer);
      this.#settle(connection, groups, response);
    } catch (thrown) {
      const error = toMendlogError(thrown);
      this.#pool.recordOutcome({ connection, error });
      // The client was closed while the request was in flight.
      const isUnknown = error.code === 'CLOSED';
      const why = 'the client was closed before the response arrived: the outcome is unknown';
      const reported = isUnknown ? new MendlogError('CONNECTION_LOST', why, { cause: error }) : error;
      for (const group of groups) this.limits.end(group, reported);
      this.#failed(batch, connection, reported);
    }
    if (signal !== undefined) for (const run of batch) this.#order.setRequest(run, undefined);
  }

  #settle(connection: NodeConnection, groups: readonly SentGroup[], response: WriteResponse): void {
    const { counters, acks, origins, originOf, refused } = response;
    const refusals = new Map(refused);
    const error = refused.length < groups.length ? undefined : refused[0]?.[1];
    this.#pool.recordOutcome({ connection, error: error && MendlogError.fromShape(error) });
    const resent: WriteRun[] = [];
    for (const [i, group] of groups.entries()) {
      const { partition, runs } = group;
      const refusal = refusals.get(i);
      let counter = counters[i];
      if (refusal !== undefined || counter === undefined) {
        const error = refusal === undefined ? missingOutcome() : MendlogError.fromShape(refusal);
        if (this.limits.end(group, error)) resent.push(...runs);
        else this.#failed(runs, connection, error);
        continue;
      }
      this.limits.end(group);
      const origin = origins[originOf[i] ?? 0] ?? '';
      for (const run of runs) {
        run.acknowledge({ counter, origin }, acks[i] ?? 0);
        counter += run.records;
      }
      this.#seen.note(partition, counter - 1);
    }
    if (resent.length > 0) this.#requeue(this.#laneOf(connection), resent);
  }
}

/** Groups runs by partition, in order of first appearance. Each retry is its own group. */
function grouped(batch: readonly WriteRun[]): WriteRun[][] {
  if (batch[0]?.how.isRetry === true) return batch.map((run) => [run]);
  const byPartition = new Map<string, WriteRun[]>();
  for (const run of batch) {
    const group = byPartition.get(run.partition);
    if (group === undefined) byPartition.set(run.partition, [run]);
    else group.push(run);
  }
  return [...byPartition.values()];
}

function bytesOf(runs: readonly WriteRun[]): number {
  return runs.reduce((sum, { bytes }) => sum + bytes, 0);
}

function missingOutcome(): MendlogError {
  return new MendlogError('INTERNAL', 'the response has no result for this write');
}
