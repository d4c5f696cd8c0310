/**
 * Coalesces the messages of one event-loop iteration into one write. The first message corks the underlying
 * socket, and setImmediate uncorks it once that iteration's input has been processed. Large output is flushed
 * in parts, so that the receiver can start while the sender continues.
 *
 * Corking copies nothing. Joining messages into one WebSocket message would save 0.1 microseconds for
 * 100-byte messages, but the copy doubles the cost from 10 KB up.
 */

import type { Writable } from 'node:stream';
import type { WebSocket } from 'ws';
import { systemRuntime } from './system-runtime.ts';

const PART_BYTES = 65_536;

export class CorkedWriter {
  readonly #webSocket: WebSocket;
  readonly #stream: Writable;
  #corked = false;
  #bytes = 0;

  constructor(webSocket: WebSocket, stream: Writable) {
    this.#webSocket = webSocket;
    this.#stream = stream;
  }

  send(bytes: Uint8Array): void {
    if (!this.#corked) {
      this.#corked = true;
      this.#stream.cork();
      systemRuntime.setImmediate(this.#flush);
    }
    this.#webSocket.send(bytes);
    this.#bytes += bytes.length;
    if (this.#bytes < PART_BYTES) return;
    this.#bytes = 0;
    this.#stream.uncork();
    this.#stream.cork();
  }

  readonly #flush = (): void => {
    this.#corked = false;
    this.#bytes = 0;
    this.#stream.uncork();
  };
}
