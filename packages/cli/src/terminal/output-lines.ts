/** Buffers lines for stdout, with backpressure. Flushes every event-loop iteration, so none is delayed. */
import { once } from 'node:events';
import { outputFailure } from '../common/signals.ts';

const GATHERED_MAX = 64 * 1024;

export class OutputLines {
  readonly #signal: AbortSignal;
  #gathered: Uint8Array[] = [];
  #text = '';
  #bytes = 0;
  #scheduled = false;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  /**
   * Buffers a line, and resolves when stdout can take more. Rejects with the signal's reason, such as a broken pipe.
   */
  async add(line: string | Uint8Array): Promise<void> {
    if (typeof line === 'string') this.#text += `${line}\n`;
    else {
      this.#closeText();
      this.#gathered.push(line);
      this.#bytes += line.length;
      this.#text = '\n';
    }
    if (this.#bytes + this.#text.length >= GATHERED_MAX) {
      this.#signal.throwIfAborted();
      process.stdout.write(this.#take());
    } else if (!this.#scheduled) {
      this.#scheduled = true;
      setImmediate(() => {
        this.#scheduled = false;
        process.stdout.write(this.#take());
      });
    }
    if (process.stdout.writableNeedDrain) await this.#drained();
  }

  /** Flushes the buffer; call it after the last line. Rejects if the output could not be written. */
  async end(): Promise<void> {
    await toStandardOutput(this.#take());
  }

  async #drained(): Promise<void> {
    try {
      await once(process.stdout, 'drain', { signal: this.#signal });
    } catch (cause) {
      this.#signal.throwIfAborted();
      throw outputFailure('standard output', cause);
    }
  }

  #take(): Uint8Array {
    this.#closeText();
    const chunk = Buffer.concat(this.#gathered);
    this.#gathered = [];
    this.#bytes = 0;
    return chunk;
  }

  #closeText(): void {
    if (this.#text === '') return;
    const bytes = Buffer.from(this.#text);
    this.#gathered.push(bytes);
    this.#bytes += bytes.length;
    this.#text = '';
  }
}

export function toStandardOutput(chunk: string | Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    process.stdout.write(chunk, (cause) => {
      if (cause) reject(outputFailure('standard output', cause));
      else resolve();
    });
  });
}
