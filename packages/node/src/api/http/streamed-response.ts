/** Sends a response in parts, no faster than the client reads them. */

import { once } from 'node:events';
import type { ServerResponse } from 'node:http';

export class StreamedResponse {
  /** Aborts when the response has ended or its client has left. */
  readonly signal: AbortSignal;
  readonly #response: ServerResponse;
  readonly #type: string;
  #drained: Promise<unknown> | undefined;

  constructor(response: ServerResponse, type: string) {
    const closed = new AbortController();
    if (response.closed) closed.abort();
    response.once('close', () => closed.abort());
    [this.signal, this.#response, this.#type] = [closed.signal, response, type];
  }

  /** The first call also sends the headers. Rejects if the client has left. */
  async write(text: string): Promise<void> {
    const response = this.#response;
    this.signal.throwIfAborted();
    if (!response.headersSent)
      response.writeHead(200, { 'content-type': this.#type, 'x-accel-buffering': 'no' }).flushHeaders();
    if (text === '' || response.write(text)) return;
    this.#drained ??= once(response, 'drain', { signal: this.signal }).finally(() => {
      this.#drained = undefined;
    });
    await this.#drained;
  }
}
