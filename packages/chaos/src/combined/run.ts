/** The state shared by the parts of a combined chaos run. The run ends at the first violation. */
import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '@mendlog/core';
import { until } from '../polling.ts';

export class Run {
  readonly folder: string;
  /** The path of the `mendlog` program that the nodes run. */
  readonly command: string;
  readonly counts = new Map<string, number>();
  /** The longest pause in acknowledged appends, by kind of fault. */
  readonly pausesMs = new Map<string, number>();
  failure: string | undefined;
  readonly #ended = new AbortController();
  readonly signal: AbortSignal = this.#ended.signal;

  constructor(folder: string, command: string, interrupted: AbortSignal) {
    this.folder = folder;
    this.command = command;
    interrupted.addEventListener('abort', () => this.end());
  }

  count(what: string, more = 1): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + more);
  }

  say(line: string): void {
    console.log(`${(performance.now() / 1000).toFixed(1).padStart(7)} s  ${line}`);
  }

  readonly fail = (why: unknown): void => {
    if (!this.signal.aborted) this.failure = messageOf(why);
    this.end();
  };

  end(): void {
    this.#ended.abort();
  }

  pause(ms: number): Promise<void> {
    return delay(ms, undefined, { signal: this.signal });
  }

  /** Repeats an attempt until it neither rejects nor returns false. The run fails if that takes too long. */
  async until<Result>(
    what: string,
    attempt: () => Result | false | Promise<Result | false>,
  ): Promise<Result> {
    return await until(what, attempt, { signal: this.signal }).catch((thrown: unknown) => {
      this.fail(thrown);
      throw thrown;
    });
  }
}
