/**
 * Records a run's history in memory for the checks, and streams it to a file so that an aborted run leaves
 * its history behind. The size is bounded: the run ends when the history is full.
 */
import { once } from 'node:events';
import { createWriteStream, type WriteStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { encodeLine, HISTORY_LIMITS, type History, HistoryCollector, type HistoryLine } from '@mendlog/sim';

/** Lines reserved for calls in flight when the history fills up, and for the final reads. */
const RESERVED = 1000;

export class Recorder implements AsyncDisposable {
  readonly #collector = new HistoryCollector();
  readonly #file: WriteStream;
  readonly #ended: Promise<unknown>;
  readonly #startNs = process.hrtime.bigint();
  #lines = 0;

  /** Rejects if the file cannot be written. */
  static async open(path: string): Promise<Recorder> {
    const handle = await open(path, 'w');
    return new Recorder(createWriteStream(path, { fd: handle }));
  }

  private constructor(file: WriteStream) {
    this.#file = file;
    this.#ended = once(file, 'close');
    // The error surfaces on the next write or on close.
    this.#ended.catch(() => {});
  }

  get isFull(): boolean {
    return this.#lines >= HISTORY_LIMITS.linesMax - RESERVED;
  }

  /** Nanoseconds since the start, on a clock shared by all clients. */
  now(): number {
    return Number(process.hrtime.bigint() - this.#startNs);
  }

  /** Resolves when the file can accept more data. */
  async add(line: HistoryLine): Promise<void> {
    this.#collector.add(line);
    this.#lines++;
    if (this.#file.errored !== null) throw this.#file.errored;
    if (!this.#file.write(`${encodeLine(line)}\n`)) await once(this.#file, 'drain');
  }

  history(): History {
    return this.#collector.history();
  }

  /** Resolves when everything is written to the file. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#file.end();
    await this.#ended;
  }
}
