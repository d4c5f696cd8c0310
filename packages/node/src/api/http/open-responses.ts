/** The HTTP responses that have not been sent completely, so that a shutdown can wait for them. */

import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { Waiters } from '@mendlog/transport/timed-waits';

/** A connection's last response, until it is sent. Those to earlier, pipelined requests are sent before it. */
interface Connection {
  last: ServerResponse | undefined;
}

export class OpenResponses {
  /** An entry lasts as long as its connection, because a map that changes with each request makes garbage collection slow. */
  readonly #connections = new Map<Socket, Connection>();
  /** Subscriptions, which never end by themselves. */
  readonly #endless = new WeakSet<ServerResponse>();
  /** The number of connections with an unsent response. */
  #busy = 0;
  readonly #waiters = new Waiters();

  add(response: ServerResponse): void {
    const { socket } = response.req;
    if (socket.destroyed) return;
    const connection = this.#connections.get(socket) ?? this.#watch(socket);
    if (connection.last === undefined) this.#busy++;
    connection.last = response;
    response.on('close', () => {
      if (connection.last === response) this.#markIdle(connection);
    });
  }

  markEndless(response: ServerResponse): void {
    this.#endless.add(response);
  }

  /** Resolves when all responses have been sent. Those that take longer than the timeout are cut off. */
  async drain(timeoutMs: number): Promise<void> {
    for (const { last: response } of this.#connections.values()) {
      if (response === undefined) continue;
      if (this.#endless.has(response)) response.destroy();
      else if (!response.headersSent) response.setHeader('connection', 'close');
    }
    if (await this.#waiters.until(systemRuntime, timeoutMs, () => this.#busy === 0)) return;
    for (const [socket, { last }] of this.#connections) if (last !== undefined) socket.destroy();
  }

  #watch(socket: Socket): Connection {
    const connection: Connection = { last: undefined };
    this.#connections.set(socket, connection);
    // A response that is queued behind another has no close event if the connection ends.
    socket.once('close', () => {
      this.#connections.delete(socket);
      this.#markIdle(connection);
    });
    return connection;
  }

  #markIdle(connection: Connection): void {
    if (connection.last === undefined) return;
    connection.last = undefined;
    if (--this.#busy === 0) this.#waiters.check();
  }
}
