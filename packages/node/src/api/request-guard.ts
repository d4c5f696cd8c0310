/** Finds out for each request, and each connection, who asks, what answers that one, and how much it may ask for. */

import type { IncomingHttpHeaders } from 'node:http';
import { TLSSocket } from 'node:tls';
import { MendlogError, toMendlogError } from '@mendlog/core';
import type { Refusal } from '@mendlog/transport/connection-faults';
import { isLoopback } from '@mendlog/transport/psk';
import type { Clock } from '@mendlog/transport/runtime';
import type { Access } from '../access/authentication.js';
import { countedAddress } from '../access/rate-limit-address.js';
import { type LimitOptions, RateLimiter } from '../access/rate-limiter.js';
import type { CallContext, HandlerTable } from '../calls/call-pipeline.js';
import { type GatewayHandlers, handlerTableOf, type NodeHandlers } from '../calls/handler-table.js';
import type { PlaintextFrom } from '../common/cluster-secret.js';
import { carriesToken } from '../common/cluster-secret.js';
import { ANYONE, type Identity, NOBODY, PEER } from '../replication/protocol/identity.js';

export interface RequestGuardOptions {
  readonly answers: NodeHandlers | GatewayHandlers;
  /** What other nodes show. */
  readonly token: string;
  readonly plaintext?: PlaintextFrom | undefined;
  /** Everybody may do everything unless this says less. */
  readonly access?: Access | undefined;
  /** The answers for somebody who may not do everything. */
  readonly answersFor?: ((identity: Identity) => NodeHandlers | GatewayHandlers) | undefined;
  readonly limits?: LimitOptions | undefined;
}

/** What the guard reads of an HTTP request or a WebSocket handshake. */
export interface GuardedRequest extends Closable {
  readonly headers: IncomingHttpHeaders;
  readonly socket: Closable & { readonly remoteAddress?: string | undefined; readonly bytesRead: number };
}

interface Closable {
  once(event: 'close', listener: () => void): unknown;
}

export type CallerContext = Pick<CallContext, 'answers' | 'identity' | 'address' | 'refusal' | 'spend'>;

const WRONG_SECRET: Refusal = {
  reason: 'wrong-secret',
  status: '401 Unauthorized',
  why: 'this node has another cluster secret',
};

const PLAINTEXT: Refusal = {
  reason: 'plaintext',
  status: '401 Unauthorized',
  why: 'off loopback this endpoint needs TLS with the cluster secret: give the client its secret',
};

export class RequestGuard {
  readonly #options: RequestGuardOptions;
  readonly #allowances: RateLimiter;
  readonly #answers: HandlerTable;
  /** WebSockets of clients, by address. */
  readonly #connections = new Map<string, number>();
  /** How much of what a socket has brought is paid for. */
  readonly #paidBytes = new WeakMap<GuardedRequest['socket'], number>();
  /** Who has begun a connection. */
  readonly #callers = new WeakMap<GuardedRequest, Identity>();
  readonly #answersOf = new WeakMap<Identity, HandlerTable>();

  constructor(options: RequestGuardOptions, clock: Clock) {
    this.#options = options;
    this.#allowances = new RateLimiter({ ...options.limits, nowMs: () => clock.now() });
    this.#answers = handlerTableOf(options.answers);
  }

  /** `shown` is what the request has in its Authorization header, or what came in place of one. */
  callerOf(
    request: GuardedRequest,
    shown = request.headers.authorization,
    way: 'messages' | 'request' | 'socket' = 'messages',
  ): CallerContext {
    const address = request.socket.remoteAddress;
    try {
      const identity = this.#identify(shown);
      if (way !== 'request') this.#callers.set(request, identity);
      const spend = this.#spending(identity, request, way);
      return { identity, address, answers: this.#answersFor(identity), spend };
    } catch (thrown) {
      const refusal = toMendlogError(thrown);
      return { identity: NOBODY, address, answers: this.#answersFor(NOBODY), refusal, spend: () => {} };
    }
  }

  /** Why an HTTP request is not answered: where tokens are, they are not to be sent in the clear. */
  refusalOf({ socket }: GuardedRequest): MendlogError | undefined {
    const { access, plaintext } = this.#options;
    const isOpen = access?.mode !== 'tokens' || plaintext === 'anywhere' || !isPlain(socket);
    if (isOpen) return undefined;
    const what = 'off loopback this process speaks HTTPS alone, so that nobody reads a token on its way';
    return new MendlogError('FORBIDDEN', what);
  }

  isPeer({ headers }: GuardedRequest): boolean {
    return carriesToken(headers.authorization, this.#options.token);
  }

  /** Why a binary connection is not taken. */
  refusalOfConnection(request: GuardedRequest): Refusal | undefined {
    const { socket, headers } = request;
    if (isPlain(socket) && this.#options.plaintext !== 'anywhere') return PLAINTEXT;
    const shown = headers.authorization;
    if (this.isPeer(request)) return undefined;
    if (shown !== undefined && !shown.startsWith('Bearer mendlog_')) return WRONG_SECRET;
    const { identity, refusal } = this.callerOf(request);
    if (refusal === undefined && identity !== NOBODY) return undefined;
    const why = refusal?.message ?? 'this cluster needs a token';
    return { reason: 'no-token', status: '401 Unauthorized', why };
  }

  /** Whether the token has ended that a connection began with. */
  isOver(request: GuardedRequest): boolean {
    const identity = this.#callers.get(request);
    return identity !== undefined && this.#options.access?.isValid(identity) === false;
  }

  /** Whether the address may have another WebSocket; it is counted until it ends. */
  takesConnection(request: GuardedRequest): boolean {
    const most = this.#options.limits?.connectionsPerAddress || Number.POSITIVE_INFINITY;
    const { socket } = request;
    const address = countedAddress(socket.remoteAddress);
    const open = this.#connections.get(address) ?? 0;
    if (this.isPeer(request)) return true;
    if (open >= most) return false;
    this.#connections.set(address, open + 1);
    socket.once('close', () => {
      const left = (this.#connections.get(address) ?? 1) - 1;
      if (left === 0) this.#connections.delete(address);
      else this.#connections.set(address, left);
    });
    return true;
  }

  #identify(shown: string | undefined): Identity {
    const { access, token } = this.#options;
    if (access !== undefined) return access.identify(shown);
    return carriesToken(shown, token) ? PEER : ANYONE;
  }

  #answersFor(identity: Identity): HandlerTable {
    const { answersFor } = this.#options;
    if (answersFor === undefined) return this.#answers;
    let table = this.#answersOf.get(identity);
    if (table === undefined) {
      const answers = answersFor(identity);
      table = answers === this.#options.answers ? this.#answers : handlerTableOf(answers);
      this.#answersOf.set(identity, table);
    }
    return table;
  }

  /** A message says how long it is, and a request unless it is sent in chunks; of the rest the socket knows what has come. */
  #spending(
    identity: Identity,
    request: GuardedRequest,
    way: 'messages' | 'request' | 'socket',
  ): CallerContext['spend'] {
    if (identity.isPeer) return () => {};
    const { socket, headers } = request;
    const who = identity.token?.id ?? countedAddress(socket.remoteAddress);
    const isChunked = way === 'request' && headers['transfer-encoding'] !== undefined;
    const arrived = () => {
      const bytes = socket.bytesRead - (this.#paidBytes.get(socket) ?? 0);
      this.#paidBytes.set(socket, socket.bytesRead);
      return bytes;
    };
    if (way === 'request' && this.#allowances.isLimited)
      request.once('close', () => {
        const bytes = arrived();
        // The rest of it is paid for by the next one.
        if (isChunked) this.#allowances.charge(who, bytes);
      });
    return (bytes) => {
      this.#options.access?.expectValid(identity);
      this.#allowances.spend(who, isChunked || way === 'socket' ? arrived() : bytes);
    };
  }
}

function isPlain(socket: GuardedRequest['socket']): boolean {
  return !(socket instanceof TLSSocket) && !isLoopback(socket.remoteAddress ?? '');
}
