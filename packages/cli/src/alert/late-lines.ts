/**
 * Decides which of an alert's matches are late. A match is late if its event time is outside the window that the first
 * check after its arrival counted. Late matches that arrive in one partition without a pause, such as an old file or a
 * sender's backlog, form a run, and each run gets one notification.
 */
import { joinTimes, NO_TIME, type QueryRow } from '@mendlog/query';
import { type LateNotice, SAMPLES_MAX } from './rule.ts';

export interface Arrival {
  readonly writtenMs: number;
  readonly eventMs: number;
  row(): QueryRow;
}

/**
 * A series of late matches in one partition: the write times of its first match, which was announced, and of its
 * latest.
 */
export interface Run {
  readonly noticedMs: number;
  readonly lastMs: number;
}

export interface Coverage {
  readonly overMs: number;
  readonly intervalMs: number;
  readonly timeMs: number;
  /** The time of the previous check, or `timeMs` if there was none. */
  readonly previousMs: number;
  /** The earliest event time that this check has counted, including the checks that it made up for. */
  readonly countedFromMs: number;
}

/**
 * How far in the future an event time may be before its line counts as late. Up to this, a check counts it soon enough.
 */
const LEAD_MS_MAX = 60_000;
const PAUSE_MS_MAX = 60_000;
/**
 * How long a run of late matches lasts before it is announced again. A host with the wrong time zone may never pause.
 */
const RUN_MS_MAX = 3_600_000;

/** The late matches that one check finds. */
export class LateLines {
  /** The number of late lines that belong to runs that an earlier check has announced. */
  continued = 0;
  readonly samples: QueryRow[] = [];
  readonly coverage: Coverage;
  readonly #noticed = new Set<string>();
  #count = 0;
  #dated = NO_TIME;

  constructor(coverage: Coverage) {
    this.coverage = coverage;
  }

  get notice(): LateNotice | undefined {
    return this.#count === 0
      ? undefined
      : { timeMs: this.coverage.timeMs, late: this.#count, dated: this.#dated };
  }

  /** Counts a match if it is late, and returns the partition's updated run of late matches. */
  add(partition: string, run: Run | undefined, arrival: Arrival): Run | undefined {
    if (!this.#isLate(arrival)) return run;
    const { writtenMs, eventMs } = arrival;
    const continues =
      run !== undefined &&
      Math.abs(writtenMs - run.lastMs) < Math.min(this.coverage.overMs, PAUSE_MS_MAX) &&
      writtenMs - run.noticedMs < RUN_MS_MAX;
    if (!continues) this.#noticed.add(partition);
    if (this.#noticed.has(partition)) {
      this.#count++;
      this.#dated = joinTimes(this.#dated, { fromMs: eventMs, toMs: eventMs });
      if (this.samples.length < SAMPLES_MAX) this.samples.push(arrival.row());
    } else this.continued++;
    return { noticedMs: continues ? run.noticedMs : writtenMs, lastMs: writtenMs };
  }

  #isLate({ writtenMs, eventMs }: Arrival): boolean {
    const { overMs, intervalMs, timeMs, previousMs, countedFromMs } = this.coverage;
    if (eventMs >= countedFromMs) return eventMs > timeMs + Math.min(overMs, LEAD_MS_MAX);
    // The event time is before the counted window. A line written before the previous check is late only if it was
    // already too old, when written, to be counted within one interval.
    return writtenMs >= previousMs || eventMs < writtenMs + Math.min(intervalMs, overMs / 2) - overMs;
  }
}
