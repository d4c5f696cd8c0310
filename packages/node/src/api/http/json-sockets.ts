/**
 * WebSocket endpoint for standard tRPC clients and pages.
 *
 * A dead connection is detected with ping frames, to which every WebSocket replies automatically. A page cannot see
 * those, so it asks for beats instead: a text that says when the next is due. It needs no reply, which would cost more
 * than the beat, and TCP finds out if the page is gone. The sockets take turns, so that many cost no more than a few.
 */

import type { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { LIMITS, MendlogError } from '@mendlog/core';
import type { ConnectionFaults } from '@mendlog/transport/connection-faults';
import type { Runtime } from '@mendlog/transport/runtime';
import type { AnyTRPCRouter } from '@trpc/server';
import { applyWSSHandler, type CreateWSSContextFnOptions } from '@trpc/server/adapters/ws';
import { WebSocket, WebSocketServer } from 'ws';
import type { CallContext } from '../calls/call-pipeline.ts';
import type { CallOutput } from './call-context.ts';
import { JsonSocket } from './json-socket.ts';
import { JsonSocketBuffers } from './json-socket-buffers.ts';
import { refuseSocket } from './malformed-request.ts';
import { offHeap } from './off-heap.ts';
import { type SpreadPeers, spreadViewers } from './spread-viewers.ts';
import { StandIns } from './stand-ins.ts';
import { PING_TURN_MS, StreamPings } from './stream-pings.ts';
import { spacedPingMs } from './viewer-connections.ts';

export interface JsonSocketsOptions {
  readonly runtime: Runtime;
  readonly router: AnyTRPCRouter;
  readonly createContext: (options: CreateWSSContextFnOptions) => CallContext | Promise<CallContext>;
  readonly faults: ConnectionFaults;
  readonly outputOf: (socket: Duplex) => CallOutput;
  readonly connectionsMax: number;
  /** The nodes with which this one shares its viewers. */
  readonly peers?: SpreadPeers | undefined;
  readonly pingMs?: number | undefined;
}

/** The time between two pings of a socket, while there are few. Beats come twice as often. */
const PING_MS = 10_000;
/** Consecutive missed pings before a connection is closed. */
const MISSED_PINGS_MAX = 2;

/**
 * A WebSocket that queues long text messages outside the heap. It ignores send options, since tRPC sends only text and
 * passes none.
 */
class TextSocket extends WebSocket {
  readonly standIns = new StandIns();

  override send(data: Parameters<WebSocket['send']>[0]): void {
    super.send(typeof data === 'string' ? offHeap(this.standIns.fill(data)) : data, { binary: false });
  }
}

export class JsonSockets {
  readonly #options: JsonSocketsOptions;
  readonly #server = new WebSocketServer({
    noServer: true,
    WebSocket: TextSocket,
    maxPayload: LIMITS.jsonBodyBytesMax,
  });
  readonly #connections = new Map<WebSocket, JsonSocket>();
  readonly #buffers = new JsonSocketBuffers();
  readonly #spreading: Disposable | undefined;
  readonly #pings: StreamPings;

  constructor(options: JsonSocketsOptions) {
    this.#options = options;
    applyWSSHandler({
      wss: this.#server,
      router: options.router,
      createContext: async (given) => {
        const context = { ...(await options.createContext(given)), standIns: given.res.standIns };
        return this.#connections.get(given.res)?.contextFor(context) ?? context;
      },
    });
    const { runtime, peers, pingMs = PING_MS } = options;
    this.#spreading = peers && spreadViewers(runtime, peers, this.#connections);
    this.#pings = new StreamPings(runtime, (PING_TURN_MS * pingMs) / PING_MS);
  }

  get connections(): number {
    return this.#connections.size;
  }

  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const { connectionsMax, faults } = this.#options;
    const { remoteAddress } = request.socket;
    if (this.connections >= connectionsMax) {
      faults.record('too-many-connections', remoteAddress);
      refuseSocket(new MendlogError('OVERLOADED', `too many connections (limit ${connectionsMax})`), socket);
      return;
    }
    this.#server.handleUpgrade(request, socket, head, (webSocket) => {
      this.#connections.set(webSocket, new JsonSocket(webSocket, request, this.#options.outputOf(socket)));
      this.#buffers.watch(webSocket, socket, () => {
        faults.record('too-many-connections', remoteAddress);
        webSocket.terminate();
      });
      const wantsBeats = /[?&]beats=1/.test(request.url ?? '');
      const pinging = wantsBeats ? this.#sendBeats(webSocket, socket) : this.#sendPings(webSocket);
      webSocket.on('close', () => {
        this.#connections.delete(webSocket);
        pinging[Symbol.dispose]();
      });
      this.#server.emit('connection', webSocket, request);
    });
  }

  /** Closes the connections whose handshake request matches the predicate. */
  closeWhere(shouldClose: (request: IncomingMessage) => boolean): void {
    for (const [webSocket, { request }] of this.#connections) {
      const isOpen = webSocket.readyState === webSocket.OPEN;
      if (!isOpen || !shouldClose(request)) continue;
      this.#options.faults.record('no-token', request.socket.remoteAddress);
      webSocket.close(1008, 'the token is expired or revoked');
    }
  }

  /** Resolves when every connection has answered its calls in flight and closed. */
  async drain(timeoutMs: number): Promise<void> {
    await Promise.all([...this.#connections.values()].map((socket) => socket.drain(timeoutMs)));
  }

  close(): void {
    this.#spreading?.[Symbol.dispose]();
    for (const webSocket of this.#connections.keys()) webSocket.terminate();
    this.#server.close();
  }

  /** A page that gets nothing for the time in a beat should send a PING. */
  #sendBeats(webSocket: WebSocket, socket: Duplex): Disposable {
    const { pingMs = PING_MS } = this.#options;
    const intervalMs = (): number => Math.max(pingMs / 2, spacedPingMs(this.connections));
    const beat = (): void => webSocket.send(`PONG ${Math.ceil(intervalMs() + PING_TURN_MS)}`);
    if (socket instanceof Socket) socket.setKeepAlive(true, 2 * PING_MS);
    beat();
    return this.#pings.every(intervalMs, () => webSocket.bufferedAmount === 0 && beat());
  }

  #sendPings(webSocket: WebSocket): Disposable {
    const { runtime, faults, pingMs = PING_MS } = this.#options;
    const intervalMs = (): number => Math.max(pingMs, spacedPingMs(this.connections));
    let missed = 0;
    const markAlive = (): void => {
      missed = 0;
    };
    const ping = (): void => {
      if (missed++ < MISSED_PINGS_MAX) webSocket.ping();
      else {
        faults.record('silent', undefined);
        webSocket.terminate();
      }
    };
    webSocket.on('pong', markAlive).on('message', markAlive);
    // Read pending input first, so that a stall in this process does not make clients look dead.
    return this.#pings.every(intervalMs, () => runtime.setImmediate(ping));
  }
}
