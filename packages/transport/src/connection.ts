/**
 * A connection to one node, whose calls are binary messages on a WebSocket.
 *
 * It reconnects by itself, with jittered backoff, and never queues for a closed socket: a call on a
 * connection that is not open is refused at once as UNREACHABLE (or UNAUTHORIZED where the node refuses the
 * proof of the secret), and has not been sent. A call whose
 * answer does not come before its deadline, or before the socket closes, ends as CONNECTION_LOST:
 * it may or may not have been carried out. So does one that its caller aborts. The node is told that nobody
 * waits any more, and stops. Calls under way are bounded in number and bytes by what the node grants: one
 * more is refused as OVERLOADED, and not sent.
 */

import type { Duplex } from 'node:stream';
import { type Backoff, backoffMs, LIMITS, MendlogError } from '@mendlog/core';
import { callsOver } from './calls.js';
import {
  decodeResponse,
  encodeRequest,
  ITEM_OVERHEAD_BYTES,
  type RequestMessage,
  type ResponseMessage,
} from './messages.js';
import type { Outcome, OutgoingCall, SendCall, SentCall } from './outgoing-call.js';
import { PendingCalls } from './pending-calls.js';
import { TRACED_PROTOCOL } from './protocol.js';
import type { Timer } from './runtime.js';
import { Silence } from './silence-detector.js';
import type { Dial, MessageSocket, NetworkPorts } from './socket.js';
import { systemNetwork } from './websocket.js';

export interface ConnectionKey {
  /** Proof of the cluster secret, for the peer procedures. */
  readonly token?: string | undefined;
  /** The key of the cluster (`pskOf`): with it a node that is not on loopback is reached by TLS. */
  readonly psk?: Uint8Array | undefined;
}

export interface ConnectionOptions extends ConnectionKey {
  /** `http://host:port` of a node. */
  readonly url: string;
  /** A way to a node in this process; where it gives nothing, the network is the way. */
  readonly connect?: (() => Duplex | undefined) | undefined;
  /** Path of the binary endpoint. */
  readonly path?: string;
  /** Tried in turn where the node refuses the key before. */
  readonly otherKeys?: readonly ConnectionKey[];
  /** Whether TLS is spoken on loopback too. */
  readonly tls?: 'off-loopback' | 'always';
  readonly timeoutMs?: number;
  /** Versions of the protocol, the latest first: all that this build speaks, unless told. */
  readonly protocols?: readonly string[];
  readonly onOpen?: () => void;
  /** After each socket that closed, also one that never opened. */
  readonly onClose?: () => void;
}

const TIMEOUT_MS_DEFAULT = 5000;
const BACKOFF: Backoff = { firstMs: 50, maxMs: 1000 };

export class Connection<Calls extends object> {
  readonly url: string;
  /** The calls that the node answers. */
  readonly call: Calls;
  readonly #options: ConnectionOptions;
  #keys: readonly ConnectionKey[];
  readonly #pending: PendingCalls;
  readonly #silence: Silence;
  readonly #openWaiters = new Set<() => void>();
  readonly #ports: NetworkPorts;
  #attempt: ReturnType<Dial> | undefined;
  /** Set while it is open. */
  #socket: MessageSocket | undefined;
  #isTraced = false;
  #closed = false;
  #failures = 0;
  #refusal: MendlogError | undefined;
  #unreachable: MendlogError | undefined;
  #nextId = 1;
  #reconnectTimer: Timer | undefined;

  constructor(options: ConnectionOptions, ports: NetworkPorts = systemNetwork) {
    const { runtime } = ports;
    this.#ports = ports;
    this.url = options.url;
    this.#options = options;
    this.#keys = [options, ...(options.otherKeys ?? [])];
    this.#pending = new PendingCalls(options.url, {
      runtime,
      onTimeout: (id) => this.#tell({ id, type: 'cancel' }),
    });
    this.#silence = new Silence({
      runtime,
      isWaiting: () => this.#pending.isWaiting,
      ping: () => this.#socket?.ping(),
    });
    const send: SendCall = (call, outcome) => this.#send(call, outcome);
    this.call = callsOver<Calls>(send, options.timeoutMs ?? TIMEOUT_MS_DEFAULT);
    this.#connect();
  }

  get isOpen(): boolean {
    return this.#socket !== undefined && !this.#closed;
  }

  /** It is open, and the node is not silent while calls wait for it: stopped, or cut off. */
  get isResponsive(): boolean {
    return this.isOpen && !this.#silence.isSilent;
  }

  /** What the node said when it refused the last attempt to connect: UNAUTHORIZED, or UNREACHABLE. */
  get refusal(): MendlogError | undefined {
    return this.#refusal;
  }

  /** Why the connection is not open: what the node said, else what the network did. */
  get failure(): MendlogError | undefined {
    return this.#refusal ?? this.#unreachable;
  }

  /** Resolves to whether the connection is open, as soon as it is or when time is up. */
  async waitUntilOpen(timeoutMs: number): Promise<boolean> {
    if (this.isOpen || this.#closed) return this.isOpen;
    await new Promise<void>((resolve) => {
      const done = () => {
        this.#ports.runtime.clearTimeout(timer);
        this.#openWaiters.delete(done);
        resolve();
      };
      const timer = this.#ports.runtime.setTimeout(done, timeoutMs);
      this.#openWaiters.add(done);
    });
    return this.isOpen;
  }

  /** Drops the socket of a node that no longer answers; the connection then tries anew. */
  reset(): void {
    this.#attempt?.terminate();
  }

  close(): void {
    this.#closed = true;
    this.#ports.runtime.clearTimeout(this.#reconnectTimer);
    this.#attempt?.terminate();
    this.#silence.stop();
    this.#pending.failAll('CLOSED', 'the connection was closed');
    for (const done of [...this.#openWaiters]) done();
  }

  #connect(): void {
    this.#reconnectTimer = undefined;
    const { path = '/trpc/binary', tls = 'off-loopback', protocols, connect } = this.#options;
    const [key, ...others] = this.#keys;
    this.#attempt = this.#ports.dial(
      { url: this.url, path, token: key?.token, psk: key?.psk, tls, protocols, stream: connect?.() },
      {
        onRefused: (refusal) => {
          this.#refusal = refusal;
          if (key !== undefined && refusal.code === 'UNAUTHORIZED') this.#keys = [...others, key];
        },
        onUnreachable: (error) => {
          this.#unreachable = error;
        },
        onOpen: (socket, { grant, protocol }) => {
          this.#socket = socket;
          this.#pending.grant = grant;
          this.#isTraced = protocol === TRACED_PROTOCOL;
          this.#failures = 0;
          this.#refusal = undefined;
          this.#unreachable = undefined;
          this.#options.onOpen?.();
          for (const done of [...this.#openWaiters]) done();
        },
        onPong: () => this.#silence.heard(),
        onMessage: (bytes) => this.#receive(bytes),
        onClose: (code, reason) => {
          // An end with this code is for whoever may not ask any more.
          if (code === 1008)
            this.#refusal = new MendlogError(
              'UNAUTHORIZED',
              `${this.url} has ended the connection: ${reason}`,
            );
          this.#onSocketClosed();
        },
      },
    );
  }

  #onSocketClosed(): void {
    this.#socket = undefined;
    this.#silence.stop();
    this.#pending.failAll('CONNECTION_LOST', `the connection to ${this.url} ended before the answer came`);
    this.#options.onClose?.();
    if (this.#closed) return;
    this.#failures++;
    const waitMs = backoffMs(BACKOFF, this.#failures, this.#ports.runtime.random());
    this.#reconnectTimer = this.#ports.runtime.setTimeout(() => this.#connect(), waitMs);
  }

  /** Ends the pause before the next attempt: the node is known to be there. */
  connectNow(): void {
    if (this.#closed || this.#reconnectTimer === undefined) return;
    this.#ports.runtime.clearTimeout(this.#reconnectTimer);
    this.#connect();
  }

  #receive(bytes: Uint8Array): void {
    this.#silence.heard();
    let answer: ResponseMessage;
    try {
      answer = decodeResponse(bytes);
    } catch {
      this.#socket?.close(1007, 'malformed answer');
      return;
    }
    this.#pending.settle(answer, bytes.length + ITEM_OVERHEAD_BYTES);
  }

  #tell(message: RequestMessage): void {
    this.#socket?.send(encodeRequest(message));
  }

  /** Throws where nothing was sent. */
  #send(call: OutgoingCall, outcome: Outcome): SentCall {
    if (this.#closed) throw new MendlogError('CLOSED', 'the connection was closed');
    const socket = this.#socket;
    if (socket === undefined)
      throw new MendlogError(
        this.failure?.code ?? 'UNREACHABLE',
        this.failure?.message ?? `no connection to ${this.url}`,
      );
    const id = this.#nextId++;

    const bytes = encodeRequest({ id, ...call, ...(this.#isTraced ? {} : { traceparent: undefined }) });
    if (bytes.length > LIMITS.messageBytesMax) {
      throw new MendlogError(
        'TOO_LARGE',
        `a message of ${bytes.length} bytes is over the limit of ${LIMITS.messageBytesMax}`,
      );
    }
    this.#pending.makeRoomFor(bytes.length);
    const nowMs = this.#ports.runtime.now();
    const timeoutMs = call.type === 'subscription' ? Number.POSITIVE_INFINITY : call.timeoutMs;
    this.#pending.add(
      {
        id,
        path: call.path,
        bytes: bytes.length,
        timeoutMs,
        deadlineMs: nowMs + timeoutMs,
        resolve: outcome.resolve,
        reject: outcome.reject,
        onItem: outcome.onItem,
      },
      nowMs,
    );
    this.#silence.watch();
    socket.send(bytes);
    return {
      cancel: () => {
        if (this.#pending.drop(id)) this.#tell({ id, type: 'cancel' });
      },
      grant: (creditBytes) => {
        if (this.#pending.has(id)) this.#tell({ id, type: 'credit', creditBytes });
      },
    };
  }
}
