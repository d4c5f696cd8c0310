/**
 * Batches writes: those issued in one event-loop iteration become one request per node, grouped by partition.
 * Each call costs one promise and one copy; all other work is per run (write-run.ts) or per batch.
 *
 * Bounded: total queued bytes and, per node, queued records, queueing time and requests in flight. Writes
 * accumulate while a node has requests in flight and briefly afterwards, so batches grow with load
 * (request-pacer.ts). Under overload, new writes are rejected rather than sent after their callers have timed
 * out. A partition's writes are sent in call order, and its appends keep that order through retries (append-order.ts).
 *
 * A write that a node did not store, for a reason that others may not share, moves to another node's queue. It keeps
 * its deadline and its position in call order. So do the writes queued for a node that is bypassed. Of those in flight
 * there, only appends move (write-request.ts), and later puts of a key wait for earlier ones (put-order.ts).
 */

import { type Draft, draftBytes, groupValues, LIMITS, MendlogError, toMendlogError } from '@mendlog/core';
import { FIRST_SEND, isOutOfTurn } from '@mendlog/core/quorum';
import { Abandonment } from '@mendlog/transport/abandonment';
import { NodeSilence } from '@mendlog/transport/abort-signals';
import type { Timer } from '@mendlog/transport/runtime';
import { isTracing, type Span } from '@mendlog/transport/tracing';
import { queueBounds, timeLeftMs } from '../connections/backpressure.ts';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';
import { RequestPacer } from '../connections/request-pacer.ts';
import { traced, traceOf } from '../tracing.ts';
import { AppendOrder } from './append-order.ts';
import { HeadLimits } from './head-limits.ts';
import { PutOrder, type SentRequest, STRICT_MS } from './put-order.ts';
import { RejectedWrites } from './rejected-writes.ts';
import type { AppendRetries } from './retry-limits-and-backoff.ts';
import { RunQueue } from './run-queue.ts';
import type { SeenCounters } from './seen-counters.ts';
import { AppendRecovery } from './settle-failed-appends.ts';
import { mayBeLost, type Sent } from './silent-peers.ts';
import { callOf, failAs } from './write-errors.ts';
import { type Outcome, sendUnits, splitBatch, unitsOf, type WriteUnit } from './write-request.ts';
import {
  type Atomic,
  isOrdered,
  type Stored,
  type WriteHow,
  type WriteResult,
  WriteRun,
} from './write-run.ts';

interface Lane {
  readonly connection: NodeConnection;
  readonly queue: RunQueue;
  readonly pacer: RequestPacer;
}

/** Where a run waits. Until the nodes are known, it has no connection. */
type Target = Pick<Lane, 'queue'> & Partial<Lane>;

/** Fraction of its timeout that a write may lose by sharing the deadline of its run. */
const DEADLINE_SLACK_SHARE = 0.001;
const HELD_REVIEW_MS = 100;

export class WriteBatcher {
  readonly #limits: HeadLimits;
  readonly #pool: NodePool;
  readonly #seen: SeenCounters;
  readonly #order: PutOrder;
  readonly #appends: AppendOrder;
  readonly #recovery: AppendRecovery;
  /** The writes that were called before the nodes were known. */
  #early: Target | undefined;
  /** Set while writes are held for earlier puts. */
  #holdTimer: Timer | undefined;
  readonly #timeoutMs: number;
  readonly #lanes = new Map<NodeConnection, Lane>();
  /** The last run of each partition, until the end of the event-loop iteration. */
  #open = new Map<string, { readonly run: WriteRun; readonly target: Target }>();
  readonly #inFlight = new Set<readonly WriteRun[]>();
  readonly #rejected: RejectedWrites<WriteRun>;
  #waiters: { readonly sequence: number; readonly resolve: () => void }[] = [];
  /** Each is called after every round of sending, until it removes itself. */
  readonly #watchers = new Set<() => void>();
  #sequence = 0;
  #waitingBytes = 0;
  #scheduled = false;

  /** The pool's `timeoutMs` includes the time that a write spends queued. */
  constructor(pool: NodePool, seen: SeenCounters, retries: AppendRetries) {
    this.#pool = pool;
    this.#seen = seen;
    this.#limits = new HeadLimits(seen);
    this.#order = new PutOrder(pool.runtime);
    this.#timeoutMs = pool.timeoutMs;
    this.#appends = new AppendOrder(pool.runtime, pool.timeoutMs, this.#fail);
    this.#recovery = new AppendRecovery(pool, retries);
    this.#rejected = new RejectedWrites(pool.runtime, () => this.#schedule());
  }

  /**
   * Copies the draft before it returns. An append must have an append key. Rejects with the node's error or, if unsent,
   * with OVERLOADED, REQUEST_TIMEOUT, UNREACHABLE or CLOSED.
   */
  write(partition: string, draft: Draft, how: WriteHow): Promise<WriteResult> {
    if (!isTracing()) return this.#write(partition, draft, how);
    return traced('write', partition, (span) => this.#write(partition, draft, how, span));
  }

  /**
   * Like `write()`, for drafts that are stored all or none. Resolves to the result of the first. Unless they are
   * appends and `isOrdered()`, they are sent once, and the caller decides about a retry.
   */
  writeWhole(
    partition: string,
    drafts: readonly Draft[],
    { atomic, ...how }: WriteHow & { readonly atomic?: Atomic },
  ): Promise<WriteResult> {
    return traced('write', partition, (span) => {
      try {
        const bytes = drafts.reduce((sum, draft) => sum + draftBytes(draft), 0);
        return this.#begin({ partition, how, span }, bytes, (run) => run.addWhole(drafts, atomic));
      } catch (thrown) {
        return this.#pool.rejectLater(thrown);
      }
    });
  }

  #write(partition: string, draft: Draft, how: WriteHow, span?: Span): Promise<WriteResult> {
    try {
      const bytes = draftBytes(draft);
      const nowMs = this.#pool.runtime.now();
      const open = span === undefined ? this.#open.get(partition) : undefined;
      if (
        open !== undefined &&
        open.target.connection?.isResponsive !== false &&
        open.run.accepts(draft, bytes, how) &&
        nowMs + this.#timeoutMs - open.run.deadlineMs <= this.#timeoutMs * DEADLINE_SLACK_SHARE
      ) {
        this.#admit(open.target, bytes, nowMs);
        return open.target.queue.extend(open.run, draft);
      }
      return this.#begin({ partition, how, span }, bytes, (run) => run.add(draft));
    } catch (thrown) {
      return this.#pool.rejectLater(thrown).catch(failAs(callOf(draft), partition));
    }
  }

  /** Queues a new run, and returns the result of filling it. */
  #begin(
    { partition, how, span }: Pick<WriteRun, 'partition' | 'how' | 'span'>,
    bytes: number,
    fill: (run: WriteRun) => Promise<WriteResult>,
  ): Promise<WriteResult> {
    const nowMs = this.#pool.runtime.now();
    const target =
      this.#early ?? (this.#pool.isReady ? this.#laneOf(this.#pool.pick(partition)) : this.#awaitNodes());
    this.#admit(target, bytes, nowMs);
    const run = new WriteRun(
      { sequence: ++this.#sequence, partition, how, deadlineMs: nowMs + this.#timeoutMs, span },
      bytes,
    );
    const result = fill(run);
    if (run.hasPutKeys) this.#order.track(run);
    else if (isOrdered(run.atomic)) this.#appends.add(run);
    if (run.atomic !== undefined) run.seenBefore = this.#seen.of(partition);
    // Another process may have sent these appends. If that has stored them, the first retry keeps their records.
    if (how.isRetry) {
      [run.send, run.needsLookup] = [{ ...FIRST_SEND, attempt: 1, retryAttempt: 1 }, true];
      run.renew();
    }
    target.queue.add(run, nowMs);
    // Keep further writes out of this run if it is a circuit breaker's trial request, which should risk only one
    // write.
    if (target.connection !== undefined && this.#pool.isTripped(target.connection))
      this.#open.delete(partition);
    else this.#open.set(partition, { run, target });
    this.#schedule();
    return result;
  }

  #awaitNodes(): Target {
    const early = { queue: new RunQueue(queueBounds('writes', this.#timeoutMs)) };
    const end = (error: MendlogError | undefined): void => {
      [this.#early, this.#open] = [undefined, new Map()];
      const runs = early.queue.takeAll();
      for (const run of runs) run.deadlineMs = this.#pool.runtime.now() + this.#timeoutMs;
      this.#route(runs, error);
      this.#schedule();
    };
    void this.#pool
      .ready()
      .then(() => undefined, toMendlogError)
      .then(end);
    this.#early = early;
    return early;
  }

  #admit({ queue }: Target, bytes: number, nowMs: number): void {
    const isFull =
      this.#waitingBytes + bytes > LIMITS.writeQueueBytesMax ||
      this.#order.heldRecords + this.#appends.heldRecords >= LIMITS.clientQueueMax;
    if (isFull || !queue.hasCapacity) throw queue.refusal(nowMs);
    this.#waitingBytes += bytes;
  }

  /** Throws if a write would be rejected whatever its value, which saves encoding that value. */
  checkCapacity(partition: string): void {
    if (this.#open.get(partition)?.target.queue.hasCapacity || !this.#pool.isReady) return;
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

  /**
   * Resolves in a later event-loop iteration, once the partition's writes have settled, to the last counter of its appends
   * or 0. Like other writes, the caller waits for a put only briefly. It must hold back the partition's new writes.
   */
  drained(partition: string): Promise<number> {
    const { runtime } = this.#pool;
    const line = this.#appends.lineOf(partition);
    let timer: Timer | undefined;
    const stopWaitingForPuts = (): void => {
      timer = undefined;
      this.#schedule();
    };
    if (this.#order.hasUnsettled(partition)) timer = runtime.setTimeout(stopWaitingForPuts, STRICT_MS);
    this.#schedule();
    return new Promise((resolve) => {
      const watcher = (): void => {
        if (this.#appends.lineOf(partition) || (timer && this.#order.hasUnsettled(partition))) return;
        runtime.clearTimeout(timer);
        this.#watchers.delete(watcher);
        resolve(line?.floor ?? 0);
      };
      this.#watchers.add(watcher);
    });
  }

  #oldestSequence(): number {
    const firsts = [
      ...[...this.#lanes.values()].map(({ queue }) => queue.oldest),
      ...[...this.#inFlight].map((batch) => batch[0]),
      ...this.#rejected.firsts,
      ...this.#order.held,
      this.#early?.queue.oldest,
    ];
    const sequences = [...firsts.flatMap((run) => run?.sequence ?? []), ...this.#appends.oldest];
    return sequences.reduce((oldest, sequence) => Math.min(oldest, sequence), this.#sequence + 1);
  }

  #laneOf(connection: NodeConnection): Lane {
    return this.#lanes.getOrInsertComputed(connection, this.#newLane);
  }

  readonly #newLane = (connection: NodeConnection): Lane => ({
    connection,
    queue: new RunQueue(queueBounds('writes', this.#timeoutMs)),
    pacer: new RequestPacer(
      this.#pool.runtime,
      () => this.#schedule(),
      () => this.#isAnyResponseDue(),
    ),
  });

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
      for (const watcher of this.#watchers) watcher();
      if (this.#waiters.length === 0) return;
      const oldest = this.#oldestSequence();
      for (const { sequence, resolve } of this.#waiters) if (sequence < oldest) resolve();
      this.#waiters = this.#waiters.filter(({ sequence }) => sequence >= oldest);
    });
  }

  /** Fails a run, or recovers it if it consists of appends. */
  readonly #fail = (run: WriteRun, error: MendlogError): void => {
    const final = run.place === undefined ? error : this.#recovery.finalError(run, error);
    if (final !== undefined) {
      this.#appends.fail(run, final);
      if (this.#appends.isDue) this.#schedule();
      return;
    }
    this.#appends.retrying(run);
    this.#schedule();
    void this.#recovery.recover(run, error).then((outcome) => {
      if (outcome instanceof MendlogError) this.#appends.fail(run, outcome);
      else if (outcome !== undefined) this.#stored(run, outcome);
      else {
        this.#waitingBytes += run.bytes;
        this.#appends.resend(run);
      }
      this.#schedule();
    });
  };

  #stored(run: WriteRun, stored: Stored): void {
    this.#seen.note(run.partition, stored.counter + run.records - 1);
    this.#recovery.budget.earn();
    this.#appends.stored(run, stored);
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

  /** Queues waiting runs for the nodes that new writes would go to, or fails them with `error`. */
  #route(runs: readonly WriteRun[], error?: MendlogError): void {
    const routed = runs.flatMap((run): [Lane, WriteRun][] => {
      this.#waitingBytes -= run.bytes;
      try {
        if (error !== undefined) throw error;
        return [[this.#laneOf(this.#pool.pick(run.partition)), run]];
      } catch (thrown) {
        this.#fail(run, toMendlogError(thrown));
        return [];
      }
    });
    for (const [lane, moved] of groupValues(routed, (pair) => pair)) this.#requeue(lane, moved);
  }

  /** Moves rejected writes, and those queued for a closed or bypassed connection, to other nodes. */
  #reroute(): void {
    this.#requeueHeld('due');
    if (this.#appends.isDue) this.#route(this.#appends.release());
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
        if (other) moved.getOrInsert(this.#laneOf(other), []).push(run);
        else this.#fail(run, rejected.error);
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
      !this.#limits.isPaused(connection) &&
      pacer.canSend(queue.hasFullBatch, queue.isMixed)
    ) {
      const queuedBytes = queue.bytes;
      const taken = queue.takeBatch(this.#pool.runtime.now(), this.#fail);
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
    for (const [i, request] of requests.entries()) {
      // A put may have to wait for one in an earlier request.
      // @mutation split-puts-of-a-key-overlap
      const unheld = i === 0 ? request : this.#withoutHeld(request);
      const runs = this.#appends.admit(unheld, connection);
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
    if (open === 0) return;
    this.#inFlight.add(batch);
    this.#waitingBytes -= bytes;
    pacer.sent(partitions, bytes);
  }

  /** Holds the runs that must wait for an earlier put, and returns the others. */
  #withoutHeld(runs: WriteRun[]): WriteRun[] {
    if (this.#order.heldRecords === 0 && !runs.some(({ hasPutKeys }) => hasPutKeys)) return runs;
    const admitted = grouped(runs).flatMap((group) => this.#order.admit(group));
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
    const sent = { connection, sentMs: this.#pool.runtime.now() };
    const groups = byPartition.map((runs) => this.#limits.begin(sent, runs));
    const units = groups.flatMap(unitsOf);
    const signal = this.#notePuts(sent, batch);
    // @mutation put-abandoned-on-suspicion
    const mayAbandon = batch.every((run) => run.isRepeatable);
    let outcomes: readonly Outcome[];
    try {
      this.#pool.expectUsable(connection, batch[0]?.tried);
      const [{ slowNode }, timeoutMs] = [this.#pool, timeLeftMs(this.#pool.runtime, batch)];
      outcomes = await sendUnits(connection, units, {
        slowNode,
        timeoutMs,
        signal,
        mayAbandon,
        ...traceOf(batch),
      });
      this.#pool.recordOutcome(connection, outcomes.every(isError) ? outcomes[0] : undefined);
    } catch (thrown) {
      const error = toMendlogError(thrown);
      this.#pool.recordOutcome(connection, error);
      // The client was closed while the request was in flight.
      const isUnknown = error.code === 'CLOSED';
      const why = 'the client was closed before the response arrived: the outcome is unknown';
      const reported = isUnknown ? new MendlogError('CONNECTION_LOST', why, { cause: error }) : error;
      outcomes = units.map(() => reported);
    }
    for (const group of groups) this.#limits.end(group);
    this.#settle(connection, units, outcomes);
    if (signal !== undefined) for (const run of batch) this.#order.setRequest(run, undefined);
  }

  #settle(connection: NodeConnection, units: readonly WriteUnit[], outcomes: readonly Outcome[]): void {
    const resent: WriteRun[] = [];
    for (const [i, { group, runs }] of units.entries()) {
      const outcome = outcomes[i] ?? missingOutcome();
      if (isError(outcome)) {
        for (const run of runs) this.#appends.unsent(run, isOutOfTurn(outcome));
        if (this.#limits.failed(group, runs, outcome) || isOutOfTurn(outcome)) resent.push(...runs);
        else if (!this.#rejected.add(runs, connection, outcome))
          for (const run of runs) this.#fail(run, outcome);
        continue;
      }
      let stored = outcome;
      for (const run of runs) {
        this.#stored(run, stored);
        if (runs.length > 1) stored = { ...stored, counter: stored.counter + run.records };
      }
    }
    if (resent.length > 0) this.#requeue(this.#laneOf(connection), resent);
  }
}

function isError(outcome: Outcome): outcome is MendlogError {
  return outcome instanceof MendlogError;
}

/** Groups runs by partition, in order of first appearance. */
function grouped(batch: readonly WriteRun[]): WriteRun[][] {
  const byPartition = new Map<string, WriteRun[]>();
  for (const run of batch) byPartition.getOrInsert(run.partition, []).push(run);
  return [...byPartition.values()];
}

function bytesOf(runs: readonly WriteRun[]): number {
  return runs.reduce((sum, { bytes }) => sum + bytes, 0);
}

function missingOutcome(): MendlogError {
  return new MendlogError('INTERNAL', 'the response has no result for this write');
}
