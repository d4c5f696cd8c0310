/**
 * Keeps a client's puts and deletes of one key in call order, although they may reach different coordinators.
 *
 * A put keeps waiting for a node that has paused, while new writes go to another. It gets its version when that node
 * resumes, and would then replace a later put of its key. So the later put is held until the earlier one has its
 * outcome. That holds even for puts to the same node, which may coordinate one and forward or refuse the other.
 */
import type { Clock } from '@mendlog/transport/runtime';
import type { Sent } from './silent-peers.ts';
import type { WriteRun } from './write-run.ts';

/** A request in flight. */
export interface SentRequest extends Sent {
  /** Stops waiting for the response, which leaves the outcome unknown. */
  giveUp(): void;
}

interface WaitingRuns {
  readonly runs: WriteRun[];
  /** The earlier runs that they wait for. */
  readonly blockers: Set<WriteRun>;
  /** The sequence number of the oldest run. */
  first: number;
  /** Until this time, the partition's later writes wait too. */
  strictUntilMs: number;
}

/**
 * How long a partition's other writes stay behind a held put, counted from when the awaited one was sent. They keep
 * their call order until a paused node would be avoided, and then overtake it, except in a serial partition.
 */
export const STRICT_MS = 600;

export class PutOrder {
  readonly #clock: Clock;
  /** Each partition's runs of puts that have no outcome yet, in call order, with their request if they are sent. */
  readonly #unsettled = new Map<string, Map<WriteRun, SentRequest | undefined>>();
  readonly #holds = new Map<string, WaitingRuns>();
  /** The partitions whose held runs may be free to go. */
  readonly #due = new Set<string>();
  heldRecords = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get held(): WriteRun[] {
    return [...this.#holds.values()].flatMap(({ runs }) => runs);
  }

  /** The requests in flight for which held runs are waiting. */
  get awaited(): SentRequest[] {
    return [...this.#holds].flatMap(([partition, { blockers }]) =>
      [...blockers].flatMap((run) => this.#unsettled.get(partition)?.get(run) ?? []),
    );
  }

  hasUnsettled(partition: string): boolean {
    return this.#unsettled.has(partition);
  }

  /** Tracks a run of puts until it has its outcome. */
  track(run: WriteRun): void {
    run.onSettled = this.#settled;
    const runs = this.#unsettled.get(run.partition) ?? new Map();
    this.#unsettled.set(run.partition, runs.set(run, undefined));
  }

  /** Records that a run was sent or, without a request, that its request has ended. */
  setRequest(run: WriteRun, request: SentRequest | undefined): void {
    const runs = run.hasPutKeys ? this.#unsettled.get(run.partition) : undefined;
    if (runs?.has(run)) runs.set(run, request);
  }

  /** Whether the partition's other writes overtake a held put, so that they need not keep their order with other puts. */
  isOvertaken(partition: string): boolean {
    const strictUntilMs = this.#holds.get(partition)?.strictUntilMs ?? 0;
    return strictUntilMs > 0 && this.#clock.now() >= strictUntilMs;
  }

  /** Returns those of a partition's runs that may be sent now, and holds the rest. */
  admit(runs: WriteRun[]): WriteRun[] {
    const { partition } = runs[0] as WriteRun;
    if (!this.#holds.has(partition) && !runs.some(({ hasPutKeys }) => hasPutKeys)) return runs;
    const earlier = this.#keysElsewhere(runs);
    // @mutation puts-of-a-key-overlap
    if (earlier.size === 0 && !this.#holds.has(partition)) return runs;
    const nowMs = this.#clock.now();
    const hold = this.#holds.get(partition) ?? emptyHold();
    return runs.filter((run) => {
      const keys = run.putKeys();
      const blockers = keys.flatMap((key) => earlier.get(key) ?? []).filter((one) => isBefore(one, run));
      // A retry has lost its place in the order already.
      const isBehind = nowMs < hold.strictUntilMs && hold.first < run.sequence && !run.how.isRetry;
      // @mutation later-put-overtakes
      if (blockers.length === 0 && !isBehind) return true;
      for (const blocker of blockers) {
        hold.blockers.add(blocker);
        const sentMs = this.#unsettled.get(partition)?.get(blocker)?.sentMs;
        if (sentMs !== undefined) hold.strictUntilMs = Math.max(hold.strictUntilMs, sentMs + STRICT_MS);
      }
      if (run.how.isSerial) hold.strictUntilMs = Number.POSITIVE_INFINITY;
      for (const key of keys) if (!isBefore(earlier.get(key) ?? run, run)) earlier.set(key, run);
      hold.runs.push(run);
      hold.first = Math.min(hold.first, run.sequence);
      this.#holds.set(partition, hold);
      this.heldRecords += run.records;
      return false;
    });
  }

  /** Takes the held runs that should be offered to `admit()` again: all, or those whose wait may be over. */
  release(which: 'all' | 'due'): WriteRun[] {
    const released = [...(which === 'all' ? this.#holds.keys() : this.#due)].flatMap((partition) => {
      const runs = this.#holds.get(partition)?.runs ?? [];
      this.#holds.delete(partition);
      return runs;
    });
    this.#due.clear();
    for (const { records } of released) this.heldRecords -= records;
    return released;
  }

  /** Maps each key to the oldest run that writes it, among those that these runs could overtake. */
  #keysElsewhere(runs: readonly WriteRun[]): Map<string, WriteRun> {
    const last = runs.at(-1) as WriteRun;
    const unsettled = this.#unsettled.get(last.partition) ?? new Map<WriteRun, undefined>();
    const earlier = new Map<string, WriteRun>();
    if (unsettled.size === 1 && unsettled.has(last)) return earlier;
    const own = new Set(runs);
    for (const run of unsettled.keys()) {
      if (!isBefore(run, last)) break;
      // The next write of an aborted put's key exceeds its head limit instead (head-limits.ts).
      if (own.has(run) || run.how.signal?.aborted) continue;
      for (const key of run.putKeys()) if (!earlier.has(key)) earlier.set(key, run);
    }
    return earlier;
  }

  readonly #settled = (run: WriteRun): void => {
    const runs = this.#unsettled.get(run.partition);
    runs?.delete(run);
    if (runs?.size === 0) this.#unsettled.delete(run.partition);
    if (this.#holds.get(run.partition)?.blockers.has(run)) this.#due.add(run.partition);
  };
}

function emptyHold(): WaitingRuns {
  return { runs: [], blockers: new Set(), first: Number.POSITIVE_INFINITY, strictUntilMs: 0 };
}

function isBefore(a: WriteRun, b: WriteRun): boolean {
  return a.sequence < b.sequence;
}
