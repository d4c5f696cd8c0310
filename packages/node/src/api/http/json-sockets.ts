/**
 * WebSocket endpoint for standard tRPC clients. It shares the client connection limit with the binary
 * endpoint. Dead connections are detected with ping frames, to which every WebSocket replies automatically.
 */

import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { LIMITS, MendlogError } from '@mendlog/core';
import type { ConnectionFaults } from '@mendlog/transport/connection-faults';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { AnyTRPCRouter } from '@trpc/server';
import { applyWSSHandler, type CreateWSSContextFnOptions } from '@trpc/server/adapters/ws';
import { WebSocket, WebSocketServer } from 'ws';
import type { CallContext } from '../calls/call-pipeline.ts';
import type { CallOutput } from './call-context.ts';
import { JsonSocketCalls } from './json-socket-calls.ts';
import { refuseSocket } from './malformed-request.ts';
import { offHeap } from './off-heap.ts';

export interface JsonSocketsOptions {
  readonly runtime: Runtime;
  readonly router: AnyTRPCRouter;
  readonly createContext: (options: CreateWSSContextFnOptions) => CallContext | Promise<CallContext>;
  readonly faults: ConnectionFaults;
  readonly outputOf: (socket: Duplex) => CallOutput;
  /** The number of client connections on the binary endpoint. */
  readonly otherClients: () => number;
  readonly connectionsMax?: number | undefined;
  readonly pingMs?: number | undefined;
}

const PING_MS = 10_000;
/** Consecutive missed pings before a connection is closed. */
const MISSED_PINGS_MAX = 2;

/**
 * A WebSocket that queues long text messages outside the heap. It ignores send options, since tRPC sends only text and
 * passes none.
 */
class TextSocket extends WebSocket {
  override send(data: Parameters<WebSocket['send']>[0]): void {
    super.send(typeof data === 'string' ? offHeap(data) : data, { binary: false });
  }
}

export class JsonSockets {
  readonly #options: JsonSocketsOptions;
  readonly #server = new WebSocketServer({
    noServer: true,
    WebSocket: TextSocket,
    maxPayload: LIMITS.jsonBodyBytesMax,
  });
  /** Pings sent since each socket was last active. */
  readonly #missedPings = new Map<WebSocket, number>();
  readonly #requests = new WeakMap<WebSocket, IncomingMessage>();
  readonly #calls = new Map<WebSocket, JsonSocketCalls>();
  readonly #pings: Task;

  constructor(options: JsonSocketsOptions) {
    this.#options = options;
    applyWSSHandler({
      wss: this.#server,
      router: options.router,
      createContext: async (given) => {
        const context = await options.createContext(given);
        return this.#calls.get(given.res)?.contextFor(context) ?? context;
      },
    });
    this.#pings = tasksOf(options.runtime)
      .every('json-pings', options.pingMs ?? PING_MS, () => {
        // Read pending input first, so that a stall in this process does not make clients look dead.
        options.runtime.setImmediate(() => this.#ping());
      })
      .withoutBackoff()
      .unref();
  }

  get connections(): number {
    return this.#missedPings.size;
  }

  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const { connectionsMax = LIMITS.connectionsMax, faults, otherClients } = this.#options;
    const { remoteAddress } = request.socket;
    if (this.connections + otherClients() >= connectionsMax) {
      faults.record('too-many-connections', remoteAddress);
      refuseSocket(new MendlogError('OVERLOADED', `too many connections (limit ${connectionsMax})`), socket);
      return;
    }
    this.#server.handleUpgrade(request, socket, head, (webSocket) => {
      const markAlive = () => this.#missedPings.set(webSocket, 0);
      markAlive();
      this.#requests.set(webSocket, request);
      this.#calls.set(webSocket, new JsonSocketCalls(webSocket, socket, this.#options.outputOf(socket)));
      webSocket.on('pong', markAlive);
      webSocket.on('message', markAlive);
      webSocket.on('close', () => {
        this.#missedPings.delete(webSocket);
        this.#calls.delete(webSocket);
      });
      this.#server.emit('connection', webSocket, request);
    });
  }

  /** Closes the connections whose handshake request matches the predicate. */
  closeWhere(shouldClose: (request: IncomingMessage) => boolean): void {
    for (const webSocket of this.#missedPings.keys()) {
      const request = this.#requests.get(webSocket);
      const isOpen = webSocket.readyState === webSocket.OPEN;
      if (!isOpen || request === undefined || !shouldClose(request)) continue;
      this.#options.faults.record('no-token', request.socket.remoteAddress);
      webSocket.close(1008, 'the token is expired or revoked');
    }
  }

  /** Resolves when every connection has answered its calls in flight and closed. */
  async drain(timeoutMs: number): Promise<void> {
    await Promise.all([...this.#calls.values()].map((calls) => calls.drain(timeoutMs)));
  }

  close(): void {
    this.#pings.stop();
    for (const webSocket of this.#missedPings.keys()) webSocket.terminate();
    this.#server.close();
  }

  #ping(): void {
    for (const [webSocket, pings] of this.#missedPings) {
      if (pings >= MISSED_PINGS_MAX) {
        this.#options.faults.record('silent', undefined);
        webSocket.terminate();
        continue;
      }
      this.#missedPings.set(webSocket, pings + 1);
      webSocket.ping();
    }
  }
}
