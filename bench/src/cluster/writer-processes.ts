/**
 * A closed loop whose callers are divided among processes. Clients in one process share a generator of append
 * keys, so only separate processes show what independent writers cost the store.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Child } from '@mendlog/testing/child';
import type { Run } from '../harness/run.ts';
import { Loop } from '../load/loop.ts';
import type { TimeSlot } from '../load/time-slots.ts';
import { THIS_CHECKOUT } from './checkout.ts';

export interface WriterLoad {
  readonly urls: readonly string[];
  /** A name of `MODES`. */
  readonly mode: string;
  readonly outstanding: number;
  readonly partitions: number;
  readonly clients: number;
  /** The time slot for the calls. */
  readonly turn?: TimeSlot | undefined;
}

/** The calls that have ended since the last report. */
export interface WriterReport {
  readonly latenciesMs: Float64Array;
  readonly errors: readonly (readonly [code: string, count: number])[];
}

export class WriterProcesses extends Loop implements AsyncDisposable {
  readonly #children: Child[];
  readonly #signal: AbortSignal;

  /** The load starts at once. Losing a process aborts the run. */
  constructor(
    run: Run,
    load: WriterLoad,
    { count, checkout = THIS_CHECKOUT }: { count: number; checkout?: string | undefined },
  ) {
    super();
    this.#signal = run.signal;
    this.#children = Array.from({ length: count }, (_, i) => {
      const share: WriterLoad = { ...load, outstanding: Math.floor((load.outstanding + i) / count) };
      // Detached, so that Ctrl-C reaches only the benchmark.
      const child = fork(join(import.meta.dirname, 'writer-process.ts'), [JSON.stringify(share), checkout], {
        detached: true,
        serialization: 'advanced',
      });
      if (child.pid !== undefined) this.pids.push(child.pid);
      child.on('message', (report: WriterReport) => this.#record(report));
      return new Child(child).onLost(() =>
        run.stopping.abort(new Error('a writer process exited unexpectedly')),
      );
    });
  }

  /** Resolves when every process has started its loop. */
  async started(): Promise<void> {
    for (const child of this.#children) await once(child.process, 'message', { signal: this.#signal });
  }

  /** Resolves when every process has exited after `stop`. */
  async run(): Promise<void> {
    await Promise.all(this.#children.map(({ exited }) => exited));
  }

  override stop(): void {
    for (const child of this.#children) void child.stop('SIGTERM');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stop();
    await this.run();
  }

  #record({ latenciesMs, errors }: WriterReport): void {
    for (const latencyMs of latenciesMs) this.latencies.record(latencyMs);
    for (const [code, count] of errors) this.countErrors(code, count);
  }
}
