/**
 * Decides when a read queries an extra replica because a response is late (Dean and Barroso, "The Tail at
 * Scale", CACM 2013; Cassandra's speculative retry). It does so after the 99th percentile response time, and
 * in at most a tenth of all rounds, so that a uniformly slow cluster does not get twice the load. A replica
 * that has not responded to any request for a while is silent rather than slow; replacing it does not count
 * against the budget.
 */
import { RetryBudget } from '../common/retry-budget.ts';
import { ResponseTimes } from './response-times.ts';

/** The delay after which a response is late, until there are enough samples for a percentile. */
const LATE_FIRST_MS = 50;
/** The shortest wait before another replica is asked. A timer of under a millisecond costs more than it saves. */
const LATE_MS_MIN = 2;
/** A replica counts as silent once a request has waited this long without the replica responding to any other. */
const SILENT_MS = 50;
/** The budget for speculative queries: a tenth of all read rounds, with bursts of up to ten. */
const BUDGET = { earned: 0.1, tokensMax: 10 };

export interface PendingRequest {
  readonly node: string;
  readonly sinceMs: number;
}

export class SpeculativeReads {
  readonly #times = new ResponseTimes();
  /** When each node last responded. */
  readonly #heardMs = new Map<string, number>();
  readonly #budget = new RetryBudget(BUDGET);
  #count = 0;

  /** Total number of rounds that queried an extra replica. */
  get made(): number {
    return this.#count;
  }

  /** The delay after which a response is late. */
  get lateAfterMs(): number {
    return Math.max(LATE_MS_MIN, this.#times.p99Ms ?? LATE_FIRST_MS);
  }

  /** Adds to the budget for speculative queries. Call it at the start of each read round. */
  begun(): void {
    this.#budget.earn();
  }

  answered({ node, sinceMs }: PendingRequest, nowMs: number): void {
    this.#heardMs.set(node, nowMs);
    this.#times.record(nowMs - sinceMs);
  }

  /** Records an abandoned request's elapsed time, so that the estimate is not biased to fast responses. */
  givenUp({ sinceMs }: PendingRequest, nowMs: number): void {
    this.#times.record(nowMs - sinceMs);
  }

  /**
   * Whether a round that is waiting for these requests should query one more replica. A true result is counted and,
   * unless a replica is silent, spends from the budget.
   */
  isDue(waiting: Iterable<PendingRequest>, nowMs: number): boolean {
    let isSilent = false;
    for (const { node, sinceMs } of waiting)
      if (nowMs - sinceMs >= SILENT_MS && (this.#heardMs.get(node) ?? 0) < sinceMs) isSilent = true;
    if (!isSilent && !this.#budget.spend()) return false;
    this.#count++;
    return true;
  }
}
