/**
 * Estimates the work that a job has left, and measures its rate. The estimate costs no message: it comes from the
 * record counts in the digests that the job compares anyway, and rises if the job finds more than they show.
 */
import { rowCount } from '../../digest/row-count.ts';
import type { JobProgress } from './job-states.ts';
import { recordsOfRows } from './rows-of-records.ts';

/** The records that this node and a peer have yet to receive from each other. */
interface Missing {
  readonly here: number;
  readonly there: number;
}

/** A progress update from a running comparison with one peer. The JobProgress counts are increments. */
export interface ProgressReport extends Partial<JobProgress> {
  /** Set if the repaired records were sent to the peer, rather than fetched from it. */
  readonly isPush?: true;
  /** A new estimate of the missing records, which replaces the current one. */
  readonly missing?: Missing;
  /** A lower bound on the missing records, which can only raise the current estimate. */
  readonly missingAtLeast?: Missing;
}

export interface JobPace {
  /** The records that remain to be copied. Undefined until the job has compared digests. */
  readonly recordsLeft: number | undefined;
  readonly recordsPerSecond: number;
  readonly bytesPerSecond: number;
  /** The estimated time to finish. Undefined while no records move, and while the job looks for more. */
  readonly timeLeftMs: number | undefined;
}

const WINDOW_SECONDS = 10;

export class JobMeter {
  readonly #missing = new Map<string, { here: number; there: number }>();
  /** What was copied in each second of the current attempt. */
  readonly #moved = new Map<number, { records: number; bytes: number }>();
  #startedMs = 0;

  /** Restarts the rate measurement for a new attempt, so that time spent waiting does not lower the rate. */
  start(nowMs: number): void {
    this.#startedMs = nowMs;
    this.#moved.clear();
  }

  add(peerId: string, report: ProgressReport, nowMs: number): void {
    this.#estimate(peerId, report);
    const { recordsRepaired = 0, bytesSent = 0, bytesReceived = 0 } = report;
    const second = this.#slide(nowMs);
    const { records = 0, bytes = 0 } = this.#moved.get(second) ?? {};
    this.#moved.set(second, { records: records + recordsRepaired, bytes: bytes + bytesSent + bytesReceived });
  }

  /**
   * The records that remain to be copied. This node fetches a record from one peer, but sends it to each that lacks it.
   */
  get recordsLeft(): number | undefined {
    if (this.#missing.size === 0) return undefined;
    const all = [...this.#missing.values()];
    return Math.max(...all.map(({ here }) => here)) + all.reduce((sum, { there }) => sum + there, 0);
  }

  pace(nowMs: number): JobPace {
    const firstSecond = Math.max(0, this.#slide(nowMs) - WINDOW_SECONDS);
    // Average over at least a second, because the first pages arrive in a burst.
    const seconds = Math.max(1, (nowMs - this.#startedMs) / 1000 - firstSecond);
    const moved = [...this.#moved.values()];
    const recordsPerSecond = moved.reduce((sum, { records }) => sum + records, 0) / seconds;
    const { recordsLeft } = this;
    return {
      recordsLeft,
      recordsPerSecond,
      bytesPerSecond: moved.reduce((sum, { bytes }) => sum + bytes, 0) / seconds,
      timeLeftMs:
        recordsLeft && recordsPerSecond ? Math.ceil((1000 * recordsLeft) / recordsPerSecond) : undefined,
    };
  }

  #estimate(peerId: string, { missing, missingAtLeast, recordsRepaired = 0, isPush }: ProgressReport): void {
    for (const [id, left] of this.#missing) {
      if (!isPush) left.here = Math.max(0, left.here - recordsRepaired);
      else if (id === peerId) left.there = Math.max(0, left.there - recordsRepaired);
    }
    if (missing !== undefined) this.#missing.set(peerId, { ...missing });
    if (missingAtLeast === undefined) return;
    const { here = 0, there = 0 } = this.#missing.get(peerId) ?? {};
    this.#missing.set(peerId, {
      here: Math.max(here, missingAtLeast.here),
      there: Math.max(there, missingAtLeast.there),
    });
  }

  /** Drops the samples older than WINDOW_SECONDS, and returns the whole seconds since the attempt began. */
  #slide(nowMs: number): number {
    const current = Math.floor((nowMs - this.#startedMs) / 1000);
    for (const second of this.#moved.keys())
      if (second < current - WINDOW_SECONDS) this.#moved.delete(second);
    return current;
  }
}

export function missingByRoots(here: Uint8Array, there: Uint8Array): Missing {
  const surplus = rowCount(here) - rowCount(there);
  return { here: Math.max(0, -surplus), there: Math.max(0, surplus) };
}

/** Estimates the records that each replica lacks, from the record counts in their digest rows for the same ranges. */
export function missingByRows(here: Uint8Array, there: Uint8Array): Missing {
  const [ours, theirs] = [recordsOfRows(here), recordsOfRows(there)];
  return { here: surplusOf(theirs, ours), there: surplusOf(ours, theirs) };
}

function surplusOf(rows: ReadonlyMap<number, number>, others: ReadonlyMap<number, number>): number {
  let surplus = 0;
  for (const [index, records] of rows) surplus += Math.max(0, records - (others.get(index) ?? 0));
  return surplus;
}
