/**
 * Sends the messages of one turn in one write. The first message of a turn corks the socket under the
 * WebSocket, and setImmediate uncorks it, after everything that arrived in that turn has been looked at.
 * Much in one turn goes out in parts, so that the receiver begins while the sender goes on.
 *
 * Corking costs no copy. Joining messages into one WebSocket message instead was measured: it saves a tenth
 * of a microsecond for messages of 100 bytes, and doubles the cost from 10 KB on, since it copies them.
 */

import type { Writable } from 'node:stream';
import type { WebSocket } from 'ws';
import { systemRuntime } from './system-runtime.js';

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
