/** Logs each of a fixed set of warnings at most once in ten seconds, however often callers cause it. */
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from './log.ts';

const INTERVAL_MS = 10_000;

export class ThrottledLog {
  readonly #clock: Pick<Runtime, 'now'>;
  readonly #log: Log;
  readonly #nextMs = new Map<string, number>();

  constructor(clock: Pick<Runtime, 'now'>, log: Log) {
    this.#clock = clock;
    this.#log = log;
  }

  warn(message: string, fields: Readonly<Record<string, unknown>>): void {
    if (this.#clock.now() < (this.#nextMs.get(message) ?? 0)) return;
    this.#nextMs.set(message, this.#clock.now() + INTERVAL_MS);
    this.#log.warn(message, fields);
  }
}
