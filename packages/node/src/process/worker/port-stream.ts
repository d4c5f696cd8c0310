/**
 * A byte stream between two threads, with backpressure. A message is a chunk, the number of bytes that the
 * reader has taken, or null for the end of the stream.
 */
import { Duplex } from 'node:stream';
import type { MessagePort } from 'node:worker_threads';

/** A write completes once fewer bytes than this are unread. */
export const WINDOW_BYTES = 256 * 1024;

export class PortStream extends Duplex {
  /** The total bytes received, like a socket's `bytesRead`. The rate limiter reads it. */
  bytesRead = 0;
  readonly #port: MessagePort;
  /** Bytes sent, and not yet taken by the other end. */
  #unread = 0;
  /** Bytes received, and not yet reported to the other end. */
  #taken = 0;
  #finishWrite: (() => void) | undefined;

  constructor(port: MessagePort) {
    super({ allowHalfOpen: false });
    this.#port = port;
    port.on('message', (message: Uint8Array | number | null) => {
      if (typeof message === 'number') this.#onTaken(message);
      else if (message === null) this.push(null);
      else this.#onChunk(message);
    });
    // What has arrived is still read, as from a socket that the other end has closed.
    port.once('close', () => {
      this.push(null);
      this.#onTaken(Number.POSITIVE_INFINITY);
    });
  }

  #onChunk({ buffer, length }: Uint8Array): void {
    this.bytesRead += length;
    this.#taken += length;
    if (this.push(Buffer.from(buffer, 0, length))) this._read();
  }

  #onTaken(bytes: number): void {
    this.#unread -= bytes;
    const finish = this.#finishWrite;
    if (this.#unread >= WINDOW_BYTES || finish === undefined) return;
    this.#finishWrite = undefined;
    finish();
  }

  override _read(): void {
    if (this.#taken < WINDOW_BYTES / 2) return;
    this.#port.postMessage(this.#taken);
    this.#taken = 0;
  }

  override _writev(chunks: { chunk: Uint8Array }[], finish: () => void): void {
    // A copy, because a chunk may share its memory with other buffers.
    const bytes = Buffer.allocUnsafeSlow(chunks.reduce((sum, { chunk }) => sum + chunk.length, 0));
    let end = 0;
    for (const { chunk } of chunks) {
      bytes.set(chunk, end);
      end += chunk.length;
    }
    this.#port.postMessage(bytes, [bytes.buffer]);
    this.#finishWrite = finish;
    this.#onTaken(-end);
  }

  override _final(finish: () => void): void {
    this.#port.postMessage(null);
    finish();
  }

  override _destroy(error: Error | null, finish: (error: Error | null) => void): void {
    this.#port.close();
    finish(error);
  }
}
