/**
 * Bounds what JSON WebSockets buffer outside the budgets: unfinished requests, and unsent error responses. Every socket
 * may hold a little of each, and only as many as there can be binary connections may hold much.
 */
import type { Duplex } from 'node:stream';
import { LIMITS } from '@mendlog/core';
import type { WebSocket } from 'ws';

const SMALL_BYTES = 16 * 1024;
/** The amount of unsent output above which a socket stops reading requests. */
const PAUSE_BYTES = 1024 * 1024;
/** The header of a ping or pong from a client. */
const CONTROL_BYTES = 6;

export class JsonSocketBuffers {
  readonly #large = new Set<WebSocket>();

  /** `stream` is the connection under the WebSocket. `disconnect` is called if there is no room for its request. */
  watch(socket: WebSocket, stream: Duplex, disconnect: () => void): void {
    let unfinishedBytes = 0;
    const mayHoldMuch = (): boolean =>
      this.#large.has(socket) || (this.#large.size < LIMITS.connectionsMax && !!this.#large.add(socket));
    const release = (): void => {
      if (unfinishedBytes <= SMALL_BYTES && stream.writableLength <= SMALL_BYTES) this.#large.delete(socket);
    };
    stream.prependListener('data', ({ length }: Buffer) => {
      unfinishedBytes += length;
    });
    stream.on('data', () => {
      if (unfinishedBytes > SMALL_BYTES && !mayHoldMuch()) disconnect();
    });
    const onControl = ({ length }: Buffer): void => {
      unfinishedBytes = Math.max(0, unfinishedBytes - CONTROL_BYTES - length);
    };
    socket.on('ping', onControl).on('pong', onControl);
    socket.on('message', () => {
      unfinishedBytes = 0;
      if (!stream.writableNeedDrain) release();
      else if (stream.writableLength > PAUSE_BYTES || !mayHoldMuch()) socket.pause();
    });
    stream.on('drain', () => {
      release();
      if (socket.isPaused) socket.resume();
    });
    socket.on('close', () => this.#large.delete(socket));
  }
}
