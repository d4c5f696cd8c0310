/** What all parts of a run share: virtual time, the seed's randomness, the trace, and the results. */
import { Random } from './random.ts';
import { Scheduler } from './scheduler.ts';
import { Trace } from './trace.ts';

export interface Violation {
  readonly invariant: string;
  readonly message: string;
  readonly atMs: number;
  /** What to look for in the trace, usually a partition. */
  readonly subject: string;
}

/** How often each kind of fault, operation and decision happened. */
export type Counts = Record<string, number>;

/** True time when a run begins. */
const START_MS = 1_800_000_000_000;
const DEADLINE_MS = 60_000;
const POLL_MS = 100;
const VIOLATIONS_PER_INVARIANT_MAX = 10;

export class World {
  readonly scheduler = new Scheduler();
  readonly seed: number;
  readonly trace: Trace;
  readonly counts: Counts = {};
  readonly violations: Violation[] = [];
  /** If set, called with each violation. */
  onViolation: ((violation: Violation) => void) | undefined;
  readonly #streams = new Map<string, Random>();

  constructor(seed: number, isTraced: boolean) {
    this.seed = seed;
    this.trace = new Trace(isTraced, this.scheduler);
  }

  /** Milliseconds since 1970 on a perfect clock. */
  get trueMs(): number {
    return START_MS + this.scheduler.nowMs;
  }

  /**
   * Returns the random stream of one part of the run, such as a fault, a client, a link or a process. A part that draws
   * one number more, because the code sends another message, then leaves the choices of all other parts as they were.
   */
  randomOf(part: string): Random {
    return this.#streams.getOrInsertComputed(part, () => new Random(this.seed, part));
  }

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  /**
   * Polls `problem` until it returns undefined, and resolves with true. If a problem remains at the deadline, it
   * records a violation of `invariant` and resolves with false.
   */
  async eventually(
    invariant: string,
    problem: () => Promise<string | undefined> | string | undefined,
    timeoutMs = DEADLINE_MS,
  ): Promise<boolean> {
    const deadlineMs = this.scheduler.nowMs + timeoutMs;
    for (let found = await problem(); found !== undefined; found = await problem()) {
      if (this.scheduler.nowMs > deadlineMs) {
        this.violated(invariant, `after ${timeoutMs} ms without a fault, ${found}`);
        return false;
      }
      await this.scheduler.sleep(POLL_MS);
    }
    return true;
  }

  violated(invariant: string, message: string, subject = '', atMs = this.scheduler.nowMs): void {
    const violation = { invariant, message, atMs, subject };
    if (this.violations.filter((one) => one.invariant === invariant).length < VIOLATIONS_PER_INVARIANT_MAX)
      this.violations.push(violation);
    this.onViolation?.(violation);
  }
}
