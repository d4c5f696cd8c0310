/**
 * Keeps each partition's appends in call order, through retries and changes of node, while several requests are in
 * flight. The runs of appends that have no outcome yet form a line:
 *
 *   first --> in flight --> in flight --> held --> held
 *                           ^ lastSent
 *
 * A run is sent only right behind the one before it, to the same node, and names that one's turn, so that the coordinator
 * refuses it if that one was not stored (core/src/quorum/writes/pipelined-append-turns.ts). A failure moves `lastSent` back, which holds
 * all later runs until the failed one has been sent again or has ended.
 *
 * Invariant: runs are acknowledged from the front of the line, each only above the counters of the one before. A run
 * that is stored out of order is written again, as its next attempt. A serial partition cannot replace a record, so it
 * has one request with appends in flight.
 */
import { MendlogError } from '@mendlog/core';
import { TURN_MAX } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { NodeConnection } from '../connections/pick-and-pool-nodes.ts';
import type { KeyedCall, Line, Place, SentTo, Stored, WriteRun } from './write-run.ts';

const NONE = Number.POSITIVE_INFINITY;

export class AppendOrder {
  readonly #runtime: Runtime;
  readonly #timeoutMs: number;
  readonly #onOutOfOrder: (run: WriteRun, error: MendlogError) => void;
  readonly #lines = new Map<string, Line>();
  /** The lines whose held runs may be free to go. */
  readonly #due = new Set<Line>();
  #turn = 0;
  heldRecords = 0;

  constructor(
    runtime: Runtime,
    timeoutMs: number,
    onOutOfOrder: (run: WriteRun, error: MendlogError) => void,
  ) {
    this.#runtime = runtime;
    this.#timeoutMs = timeoutMs;
    this.#onOutOfOrder = onOutOfOrder;
  }

  /** The sequence number of each line's oldest run. */
  get oldest(): number[] {
    return Array.from(this.#lines.values(), ({ first, heldFrom }) =>
      Math.min(first?.run.sequence ?? NONE, heldFrom),
    );
  }

  get isDue(): boolean {
    return this.#due.size > 0;
  }

  /** The partition's line, while it has runs without an outcome. */
  lineOf(partition: string): Pick<Line, 'floor'> | undefined {
    return this.#lines.get(partition);
  }

  /** Puts a new run of appends at the end of its partition's line. */
  add(run: WriteRun): void {
    const { partition } = run;
    const line = this.#lines.getOrInsertComputed(partition, () => ({
      partition,
      first: undefined,
      last: undefined,
      lastSent: undefined,
      byKey: undefined,
      floor: 0,
      retriedTo: 0,
      held: [],
      heldFrom: NONE,
    }));
    const previous = line.last;
    const key = run.atomic?.idempotencyKey;
    run.place = {
      run,
      line,
      previous,
      next: undefined,
      request: undefined,
      turn: 0,
      follows: 0,
      stored: undefined,
    };
    run.isSecondCall = key !== undefined && line.byKey?.has(key) === true;
    if (key !== undefined) line.byKey = (line.byKey ?? new Map()).set(key, run.place);
    if (previous === undefined) line.first = run.place;
    else previous.next = run.place;
    line.last = run.place;
  }

  /** Returns the runs that may be sent now, in one request, and holds the rest. */
  admit(runs: readonly WriteRun[], connection: NodeConnection): WriteRun[] {
    const request = { connection };
    return runs.filter((run) => {
      const line = run.place?.line ?? this.#lines.get(run.partition);
      if (line === undefined) return true;
      const isRetrying = line.retriedTo >= (line.first?.run.sequence ?? NONE);
      const isBehind = line.heldFrom < run.sequence && !isRetrying;
      if (!isBehind && (run.place === undefined || this.#takeTurn(run.place, request))) return true;
      this.#hold(line, run);
      return false;
    });
  }

  #takeTurn(place: Place, request: SentTo): boolean {
    const { line, previous, run } = place;
    if (previous !== undefined && previous !== line.lastSent) return false;
    const isSameGroup = previous?.request === request;
    const mayFollow = previous?.request?.connection === request.connection && previous.turn > 0;
    if (previous !== undefined && !isSameGroup && !mayFollow) return false;
    // Clients start at different turns, because a coordinator does not tell them apart.
    this.#turn = ((this.#turn || Math.floor(this.#runtime.random() * TURN_MAX)) % TURN_MAX) + 1;
    const hasTurn = !run.needsLookup && !run.how.isSerial;
    place.turn = hasTurn ? (isSameGroup ? previous.turn : this.#turn) : 0;
    place.follows = hasTurn ? (isSameGroup ? previous.follows : (previous?.turn ?? 0)) : 0;
    place.request = request;
    line.lastSent = place;
    return true;
  }

  /** Records that a run's request has ended without a result. Later runs wait until it is sent again or has ended. */
  unsent({ place, sequence }: WriteRun, isOutOfTurn = false): void {
    if (place === undefined) return;
    const { line, previous } = place;
    if ((line.lastSent?.run.sequence ?? 0) >= sequence) line.lastSent = previous;
    // The coordinator does not know that turn, and would refuse this run again.
    if (isOutOfTurn && previous?.turn === place.follows) previous.turn = 0;
  }

  /** Records that a run will be retried, which other writes do not wait for. */
  retrying(run: WriteRun): void {
    const { line } = run.place as Place;
    this.unsent(run);
    line.retriedTo = Math.max(line.retriedTo, run.sequence);
    this.#due.add(line);
  }

  /** Offers a run for sending again. */
  resend(run: WriteRun): void {
    const { line } = run.place as Place;
    run.renew();
    this.#hold(line, run);
    this.#due.add(line);
  }

  /** Acknowledges a run, once those before it have ended. */
  stored(run: WriteRun, stored: Stored): void {
    if (run.place === undefined) run.acknowledge(stored);
    else {
      run.place.stored = stored;
      this.#advance(run.place.line);
    }
  }

  /** Rejects a run, whether or not it has a place. */
  fail(run: WriteRun, error: MendlogError): void {
    run.fail(error);
    if (run.place === undefined) return;
    this.#remove(run.place);
    this.#advance(run.place.line);
  }

  #advance(line: Line): void {
    const overtaken: WriteRun[] = [];
    for (let place = line.first; place?.stored !== undefined; place = place.next) {
      const { run, stored } = place;
      // @mutation append-order-not-checked
      if (stored.counter <= line.floor && !(run.atomic && isOfEarlierCall(stored, run))) {
        place.stored = undefined;
        overtaken.push(run);
        continue;
      }
      if (overtaken.length > 0) break;
      line.floor = Math.max(line.floor, stored.counter + run.records - 1);
      run.acknowledge(stored);
      this.#remove(place);
    }
    for (const run of overtaken) this.#onOutOfOrder(run, outOfOrder());
  }

  #remove(place: Place): void {
    const { line, previous, next, run } = place;
    const key = run.atomic?.idempotencyKey;
    if (key !== undefined && line.byKey?.get(key) === place) line.byKey.delete(key);
    if (previous === undefined) line.first = next;
    else previous.next = next;
    if (next === undefined) line.last = previous;
    else next.previous = previous;
    if (line.lastSent === place) line.lastSent = previous;
    if (line.held.length > 0) this.#due.add(line);
    else if (line.first === undefined) this.#lines.delete(line.partition);
  }

  #hold(line: Line, run: WriteRun): void {
    line.held.push(run);
    line.heldFrom = Math.min(line.heldFrom, run.sequence);
    this.heldRecords += run.records;
  }

  /** Takes the held runs that should be offered to `admit()` again. Their timeouts start over, to outlast the appends before them. */
  release(): WriteRun[] {
    const released = [...this.#due].flatMap((line) => {
      const { held, partition } = line;
      [line.held, line.heldFrom] = [[], NONE];
      if (line.first === undefined && held.length > 0) this.#lines.delete(partition);
      const deadlineMs = this.#runtime.now() + this.#timeoutMs;
      for (const run of held) {
        this.heldRecords -= run.records;
        run.deadlineMs = deadlineMs;
      }
      return held;
    });
    this.#due.clear();
    return released;
  }
}

/**
 * Whether an append with an idempotency key has got the record of an earlier call, which has its own place in the order.
 * A repeat may instead be the append's own record, from a send whose outcome was unknown.
 */
export function isOfEarlierCall(
  { counter, isRepeat }: Pick<Stored, 'counter' | 'isRepeat'>,
  { send, seenBefore = 0, isSecondCall = false }: KeyedCall,
): boolean {
  return isRepeat === true && (isSecondCall || send.unknown === undefined || counter <= seenBefore);
}

export function outOfOrder(): MendlogError {
  const message = 'outcome unknown: the record is stored, but before one that was appended earlier';
  return new MendlogError('WRITE_TIMEOUT', message, { details: { isOutOfOrder: true } });
}
