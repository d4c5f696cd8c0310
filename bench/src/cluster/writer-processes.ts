/**
 * A closed loop whose callers are divided among processes. Clients in one process share a generator of append
 * keys, so only separate processes show what independent writers cost the store.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { LatencyHistogram, MendlogError } from '@mendlog/core';
import type { Turn } from './turns.js';

const WRITER_PROCESS = new URL('./writer-process.js', import.meta.url);

export interface WriterLoad {
  readonly urls: readonly string[];
  /** A name of `MODES`. */
  readonly mode: string;
  readonly outstanding: number;
  readonly partitions: number;
  readonly clients: number;
  readonly turn: Turn | undefined;
}

/** The calls that have ended since the last report. */
export interface WriterReport {
  readonly latenciesMs: Float64Array;
  readonly errors: readonly (readonly [code: string, count: number])[];
}

export class WriterProcesses implements AsyncDisposable {
  readonly latencies = new LatencyHistogram();
  readonly errors = new Map<string, number>();
  readonly #children: ChildProcess[];
  readonly #exits: Promise<void>[];
  #stopped = false;

  /** The load starts at once. `onLost` is called if a process exits unexpectedly. */
  constructor(count: number, load: WriterLoad, onLost: (why: MendlogError) => void) {
    this.#children = Array.from({ length: count }, (_, i) => {
      const share: WriterLoad = { ...load, outstanding: Math.floor((load.outstanding + i) / count) };
      // Detached, so that Ctrl-C reaches only the benchmark.
      const child = fork(WRITER_PROCESS, [JSON.stringify(share)], {
        detached: true,
        serialization: 'advanced',
      });
      return child.on('message', (report: WriterReport) => this.#record(report));
    });
    const exited = () => {
      if (!this.#stopped) onLost(new MendlogError('UNAVAILABLE', 'a writer process exited unexpectedly'));
    };
    this.#exits = this.#children.map((child) => once(child, 'exit').then(exited, exited));
  }

  get pids(): number[] {
    return this.#children.flatMap(({ pid }) => pid ?? []);
  }

  /** Resolves when every process has started its loop. */
  async started(signal: AbortSignal): Promise<void> {
    for (const child of this.#children) await once(child, 'message', { signal });
  }

  /** Resolves when every process has exited after `stop`. */
  async run(): Promise<void> {
    await Promise.all(this.#exits);
  }

  /** Discards the counts from the warm-up. */
  forget(): void {
    this.latencies.clear();
    this.errors.clear();
  }

  stop(): void {
    this.#stopped = true;
    for (const child of this.#children) child.kill();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stop();
    await this.run();
  }

  #record({ latenciesMs, errors }: WriterReport): void {
    for (const latencyMs of latenciesMs) this.latencies.record(latencyMs);
    for (const [code, count] of errors) this.errors.set(code, (this.errors.get(code) ?? 0) + count);
  }
}
