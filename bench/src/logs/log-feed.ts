/** Feeds a log file to nodes over HTTP, and starts over at its end. Requests rotate through the partitions. */
import { setTimeout as delay } from 'node:timers/promises';
import { bodiesOf, sendBody } from './bodies.ts';

export const LOG_PARTITIONS: readonly string[] = ['logs-0', 'logs-1', 'logs-2', 'logs-3'];

interface Pace {
  readonly isDone: (lines: number) => boolean;
  /** The total for all senders. Defaults to as fast as possible. */
  readonly linesPerSecond?: number;
}

export class LogFeed implements AsyncDisposable {
  /** Receives each acknowledged body. */
  onSent: (body: Buffer) => void = () => {};
  readonly #bodies: AsyncGenerator<Buffer>;
  readonly #partitions: readonly string[];
  #requests = 0;

  constructor(path: string, partitions = LOG_PARTITIONS) {
    this.#partitions = partitions;
    this.#bodies = (async function* () {
      for (;;) yield* bodiesOf(path);
    })();
  }

  /** Sends at least this many lines, and resolves to their exact number. */
  sendLines(urls: readonly string[], wanted: number): Promise<number> {
    return this.send(urls, { isDone: (lines) => lines >= wanted });
  }

  /** Keeps one request in flight per URL. Resolves to the number of lines. */
  async send(urls: readonly string[], { isDone, linesPerSecond }: Pace): Promise<number> {
    const startedMs = performance.now();
    let lines = 0;
    const sender = async (url: string, index: number): Promise<void> => {
      for (let own = 0; !isDone(lines);) {
        const { value: body } = await this.#bodies.next();
        const partition = this.#partitions[this.#requests++ % this.#partitions.length];
        const sent = await sendBody(`${url}/api/ingest/${partition}`, body);
        this.onSent(body);
        [lines, own] = [lines + sent, own + sent];
        if (linesPerSecond === undefined) continue;
        // The senders are staggered, so that their requests do not arrive together.
        const dueMs = startedMs + (1000 * (own * urls.length + index * sent)) / linesPerSecond;
        await delay(Math.max(0, dueMs - performance.now()));
      }
    };
    await Promise.all(urls.map(sender));
    return lines;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#bodies.return(undefined);
  }
}
