/**
 * Decides which matches are late: dated so that the check after their arrival did not count them. Those that arrive
 * in a partition without a pause are a run, such as an old file or a sender's backlog, and a run gets one notice.
 */
import { joinTimes, NO_TIME } from '@mendlog/query';
import { type LateNotice, SAMPLES_MAX } from './rule.js';

export interface Arrival {
  readonly writtenMs: number;
  readonly eventMs: number;
  text(): string;
}

/** In write times. */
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

/** A line that is dated less far ahead is counted soon enough. */
const LEAD_MS_MAX = 60_000;
const PAUSE_MS_MAX = 60_000;
/** A host in the wrong zone may never pause. */
const RUN_MS_MAX = 3_600_000;

/** The late matches that one check finds. */
export class LateLines {
  /** The number of late lines that belong to runs that an earlier check has announced. */
  continued = 0;
  readonly samples: string[] = [];
  readonly #coverage: Coverage;
  readonly #noticed = new Set<string>();
  #count = 0;
  #dated = NO_TIME;

  constructor(coverage: Coverage) {
    this.#coverage = coverage;
  }

  get notice(): LateNotice | undefined {
    return this.#count === 0
      ? undefined
      : { timeMs: this.#coverage.timeMs, late: this.#count, dated: this.#dated };
  }

  /** Returns the partition's run after this match. */
  add(partition: string, run: Run | undefined, arrival: Arrival): Run | undefined {
    if (!this.#isLate(arrival)) return run;
    const { writtenMs, eventMs } = arrival;
    const continues =
      run !== undefined &&
      Math.abs(writtenMs - run.lastMs) < Math.min(this.#coverage.overMs, PAUSE_MS_MAX) &&
      writtenMs - run.noticedMs < RUN_MS_MAX;
    if (!continues) this.#noticed.add(partition);
    if (this.#noticed.has(partition)) {
      this.#count++;
      this.#dated = joinTimes(this.#dated, { fromMs: eventMs, toMs: eventMs });
      if (this.samples.length < SAMPLES_MAX) this.samples.push(arrival.text());
    } else this.continued++;
    return { noticedMs: continues ? run.noticedMs : writtenMs, lastMs: writtenMs };
  }

  #isLate({ writtenMs, eventMs }: Arrival): boolean {
    const { overMs, intervalMs, timeMs, previousMs, countedFromMs } = this.#coverage;
    if (eventMs >= countedFromMs) return eventMs > timeMs + Math.min(overMs, LEAD_MS_MAX);
    // A line that arrived before the previous check was due to be counted within an interval.
    return writtenMs >= previousMs || eventMs < writtenMs + Math.min(intervalMs, overMs / 2) - overMs;
  }
}
