/**
 * The WebSocket of standard tRPC clients. Its connections have the room of clients together with the binary ones, and one
 * whose other side is gone ends: each is pinged now and then, by frames that every WebSocket answers by itself.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { LIMITS } from '@mendlog/core';
import type { ConnectionFaults } from '@mendlog/transport/connection-faults';
import type { Timer } from '@mendlog/transport/runtime';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { applyWSSHandler, type CreateWSSContextFnOptions } from '@trpc/server/adapters/ws';
import { type WebSocket, WebSocketServer } from 'ws';
import { router } from '../calls/all-calls.js';
import type { CallContext } from '../calls/call-pipeline.js';
import { rawResponse } from './malformed-request.js';

export interface JsonSocketsOptions {
  readonly createContext: (options: CreateWSSContextFnOptions) => CallContext | Promise<CallContext>;
  readonly faults: ConnectionFaults;
  /** Connections of clients that are not these. */
  readonly otherClients: () => number;
  readonly connectionsMax?: number | undefined;
  readonly pingMs?: number | undefined;
}

const PING_MS = 10_000;
/** Pings in a row that may stay without an answer. */
const SILENT_PINGS_MAX = 2;

export class JsonSockets {
  readonly #options: JsonSocketsOptions;
  readonly #server = new WebSocketServer({ noServer: true, maxPayload: LIMITS.jsonBodyBytesMax });
  /** Pings since each was last heard of. */
  readonly #silent = new Map<WebSocket, number>();
  readonly #requests = new WeakMap<WebSocket, IncomingMessage>();
  readonly #timer: Timer;

  constructor(options: JsonSocketsOptions) {
    this.#options = options;
    applyWSSHandler({ wss: this.#server, router, createContext: options.createContext });
    this.#timer = systemRuntime.setInterval(
      // What arrived while this process was busy is read before anyone is taken for silent.
      () => systemRuntime.setImmediate(() => this.#ping()),
      options.pingMs ?? PING_MS,
    );
    this.#timer.unref();
  }

  get connections(): number {
    return this.#silent.size;
  }

  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const { connectionsMax = LIMITS.connectionsMax, faults, otherClients } = this.#options;
    const { remoteAddress } = request.socket;
    if (this.connections + otherClients() >= connectionsMax) {
      faults.record('too-many-connections', remoteAddress);
      socket.end(rawResponse(503, 'text/plain', `there are ${connectionsMax} connections already\n`));
      return;
    }
    this.#server.handleUpgrade(request, socket, head, (webSocket) => {
      const heard = () => this.#silent.set(webSocket, 0);
      heard();
      this.#requests.set(webSocket, request);
      webSocket.on('pong', heard);
      webSocket.on('message', heard);
      webSocket.on('close', () => this.#silent.delete(webSocket));
      this.#server.emit('connection', webSocket, request);
    });
  }

  /** Ends those of which this is true, by the request that each began with. */
  endWhere(isOver: (request: IncomingMessage) => boolean): void {
    for (const webSocket of this.#silent.keys()) {
      const request = this.#requests.get(webSocket);
      const isOpen = webSocket.readyState === webSocket.OPEN;
      if (!isOpen || request === undefined || !isOver(request)) continue;
      this.#options.faults.record('no-token', request.socket.remoteAddress);
      webSocket.close(1008, 'the token has ended');
    }
  }

  close(): void {
    systemRuntime.clearInterval(this.#timer);
    for (const webSocket of this.#silent.keys()) webSocket.terminate();
    this.#server.close();
  }

  #ping(): void {
    for (const [webSocket, pings] of this.#silent) {
      if (pings >= SILENT_PINGS_MAX) {
        this.#options.faults.record('silent', undefined);
        webSocket.terminate();
        continue;
      }
      this.#silent.set(webSocket, pings + 1);
      webSocket.ping();
    }
  }
}
