/** The HTTP responses that have not been sent completely, so that a shutdown can wait for them. */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { systemRuntime } from '@mendlog/transport/system-runtime';

export class OpenResponses {
  /** Each connection's last response. Those to earlier, pipelined requests are sent before it. */
  readonly #last = new Map<Socket, ServerResponse>();
  readonly #watched = new WeakSet<Socket>();
  /** Subscriptions, which never end by themselves. */
  readonly #endless = new WeakSet<ServerResponse>();
  #onIdle: (() => void) | undefined;

  add(response: ServerResponse): void {
    const { socket } = response.req;
    if (socket.destroyed) return;
    this.#last.set(socket, response);
    response.on('close', () => {
      if (this.#last.get(socket) === response) this.#remove(socket);
    });
    if (this.#watched.has(socket)) return;
    this.#watched.add(socket);
    // A response that is queued behind another has no close event if the connection ends.
    socket.once('close', () => this.#remove(socket));
  }

  markEndless(response: ServerResponse): void {
    this.#endless.add(response);
  }

  /** Resolves when all responses have been sent. Those that take longer than the timeout are cut off. */
  async drain(timeoutMs: number): Promise<void> {
    for (const response of this.#last.values()) {
      if (this.#endless.has(response)) response.destroy();
      else if (!response.headersSent) response.setHeader('connection', 'close');
    }
    if (this.#last.size === 0) return;
    await new Promise<void>((resolve) => {
      const timer = systemRuntime.setTimeout(() => {
        for (const socket of this.#last.keys()) socket.destroy();
        resolve();
      }, timeoutMs);
      this.#onIdle = () => {
        systemRuntime.clearTimeout(timer);
        resolve();
      };
    });
  }

  #remove(socket: Socket): void {
    this.#last.delete(socket);
    if (this.#last.size === 0) this.#onIdle?.();
  }
}
