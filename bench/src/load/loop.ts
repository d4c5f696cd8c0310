/** A source of load that runs until it is stopped, and counts the latencies and errors of its calls. */
import { LatencyHistogram } from '@mendlog/node/latency-histogram';
import { sum } from '../harness/statistics.ts';

export abstract class Loop {
  readonly latencies = new LatencyHistogram();
  /** The number of failed calls by error code. */
  readonly errors = new Map<string, number>();
  /** Other processes that make the calls. Their CPU counts as the client's. */
  readonly pids: number[] = [];
  protected isStopped = false;

  /** Resolves when every call has ended that was begun before `stop`. */
  abstract run(): Promise<void>;

  get failed(): number {
    return sum(this.errors.values());
  }

  /** Discards the counts from the warm-up. */
  forget(): void {
    this.latencies.clear();
    this.errors.clear();
  }

  stop(): void {
    this.isStopped = true;
  }

  protected countErrors(code: string, count = 1): void {
    this.errors.set(code, (this.errors.get(code) ?? 0) + count);
  }
}
