/**
 * The servers and clients of one system. An unexpected exit aborts the run. They are killed rather than shut
 * down, because their data is discarded and a server may wait minutes for a departing quorum.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { processSeconds } from '../cluster/process-usage.ts';

const OUTPUT_CHARACTERS_MAX = 3000;
const START_TIMEOUT_MS = 180_000;
const POLL_MS = 500;

export class Processes implements AsyncDisposable {
  readonly stopping: AbortController;
  readonly #name: string;
  readonly #pids: number[] = [];
  readonly #children: { kill(): unknown; freeze(): unknown }[] = [];
  readonly #stops: (() => PromiseLike<unknown>)[] = [];
  readonly #environments: readonly NodeJS.ProcessEnv[];
  #output = '';

  /** Processes are numbered from 0 as they start. `environments` has additional variables for the first ones. */
  constructor(name: string, stopping: AbortController, environments: readonly NodeJS.ProcessEnv[] = []) {
    this.#environments = environments;
    this.#name = name;
    this.stopping = stopping;
  }

  start(command: string, args: readonly string[]): ChildProcessWithoutNullStreams {
    this.stopping.signal.throwIfAborted();
    const child = spawn(command, args, {
      env: { ...process.env, ...this.#environments[this.#children.length] },
    });
    const keep = (text: unknown) => {
      this.#output = `${this.#output}${text}`.slice(-OUTPUT_CHARACTERS_MAX);
    };
    for (const stream of [child.stdout, child.stderr]) stream.on('data', keep);
    child.stdin.on('error', keep);
    child.on('error', keep);
    const lost = () => this.stopping.abort(this.#failure('has lost a process'));
    const closed = new Promise((resolve) => child.once('close', lost).once('close', resolve));
    const kill = () => {
      child.off('close', lost).kill('SIGKILL');
      return closed;
    };
    this.#children.push({ kill, freeze: () => child.kill('SIGSTOP') });
    this.adopt(child.pid === undefined ? [] : [child.pid], kill);
    return child;
  }

  /** Kills or suspends one process, without aborting the run. */
  halt(number: number, how: 'kill' | 'freeze'): void {
    const child = this.#children[number];
    if (child === undefined) throw new TypeError(`${this.#name} has no process ${number}`);
    child[how]();
  }

  /** Processes that were started in another way. */
  adopt(pids: readonly number[], stop: () => PromiseLike<unknown>): void {
    this.#pids.push(...pids);
    this.#stops.push(stop);
  }

  /** Retries until the servers are ready and the attempt succeeds. */
  async until<Result>(attempt: () => Promise<Result>): Promise<Result> {
    const deadlineMs = performance.now() + START_TIMEOUT_MS;
    for (;;) {
      try {
        return await attempt();
      } catch (thrown) {
        if (performance.now() > deadlineMs) throw this.#failure(`did not start: ${thrown}`);
        await delay(POLL_MS, undefined, { signal: this.stopping.signal });
      }
    }
  }

  cpuSeconds(): number {
    return this.#pids.reduce((sum, pid) => sum + processSeconds(pid), 0);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#stops.map((stop) => stop()));
  }

  #failure(what: string): Error {
    return new Error(`${this.#name} ${what}; its last output:\n${this.#output}`);
  }
}
