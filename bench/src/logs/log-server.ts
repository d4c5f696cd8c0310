/** A running node of either system. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { freePorts } from '@mendlog/node/free-ports';
import { processSeconds } from '../cluster/cpu-times.js';
import { bodiesOf, sendBody } from './bodies.js';
import { answerOf, type LogStore } from './stores.js';
import type { Question, Workload } from './workloads.js';

const IN_FLIGHT = 4;
const START_TIMEOUT_MS = 60_000;

export class LogServer {
  readonly #store: LogStore;
  readonly #folder: string;
  #child: ChildProcess | undefined;
  #url = '';

  constructor(store: LogStore, folder: string) {
    this.#store = store;
    this.#folder = folder;
  }

  async start(): Promise<void> {
    const address = `127.0.0.1:${await freePorts(1)}`;
    this.#url = `http://${address}`;
    this.#child = spawn(...this.#store.command(this.#folder, address), {
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    const signal = AbortSignal.timeout(START_TIMEOUT_MS);
    while ((await answerOf(this.#url + this.#store.readyPath).catch(() => undefined)) === undefined)
      await delay(100, undefined, { signal });
  }

  async stop(): Promise<void> {
    if (this.#child?.kill()) await once(this.#child, 'exit');
  }

  /** Returns the number of lines. */
  async ingest(path: string, workload: Workload): Promise<number> {
    const bodies = bodiesOf(path);
    let lines = 0;
    const send = async (): Promise<void> => {
      for await (const body of bodies) {
        const sent = await sendBody(this.#url + this.#store.ingestPath(workload), body);
        lines += sent;
      }
    };
    await Promise.all(Array.from({ length: IN_FLIGHT }, send));
    return lines;
  }

  ask(question: Question): Promise<number[]> {
    return this.#store.ask(this.#url, question);
  }

  get cpuSeconds(): number {
    return processSeconds(this.#child?.pid ?? 0);
  }

  get anonymousBytes(): number {
    return (
      1024 * Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${this.#child?.pid}/status`, 'utf8'))?.[1])
    );
  }

  get diskBytes(): number {
    return 1024 * Number.parseInt(execFileSync('du', ['-sk', this.#folder], { encoding: 'utf8' }), 10);
  }
}
