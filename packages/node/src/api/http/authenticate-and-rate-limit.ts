/** Authenticates each request and connection, selects the caller's handlers and applies rate limits. */

import type { IncomingHttpHeaders } from 'node:http';
import { MendlogError, toMendlogError } from '@mendlog/core';
import type { Refusal } from '@mendlog/transport/connection-faults';
import { isLoopback } from '@mendlog/transport/psk';
import type { Clock } from '@mendlog/transport/runtime';
import { carriesToken, type PlaintextFrom } from '../../common/cluster-secret.ts';
import { ANYONE, type Identity, NOBODY, PEER } from '../../protocol/identity.ts';
import type { LimitOptions } from '../../settings/server-settings.ts';
import type { Authenticator } from '../access/authentication.ts';
import type { Login } from '../access/login.ts';
import type { CallContext, HandlerTable } from '../calls/call-pipeline.ts';
import { handlerTableOf, type ReplicaHandlers } from '../calls/handler-table.ts';
import { rateLimitAddress } from '../overload/rate-limit-address.ts';
import { RateLimiter } from '../overload/rate-limiter.ts';
import type { TrustedProxies } from './trusted-proxies.ts';

export interface RequestGuardOptions {
  readonly answers: ReplicaHandlers;
  /** The bearer token that other nodes present. */
  readonly token: string;
  readonly plaintext?: PlaintextFrom | undefined;
  /** Access control. If omitted, every caller has full access. */
  readonly access?: Authenticator | undefined;
  /** Returns the handlers restricted to an identity's permissions. */
  readonly answersFor?: ((identity: Identity) => ReplicaHandlers) | undefined;
  readonly limits?: LimitOptions | undefined;
  readonly proxies?: TrustedProxies | undefined;
}

/** What the guard reads of an HTTP request or a WebSocket handshake. */
export interface GuardedRequest extends Closable {
  readonly headers: IncomingHttpHeaders;
  readonly socket: Closable & {
    readonly remoteAddress?: string | undefined;
    readonly encrypted?: boolean;
    readonly bytesRead: number;
  };
}

interface Closable {
  once(event: 'close', listener: () => void): unknown;
}

export type CallerContext = Pick<
  CallContext,
  'handlers' | 'identity' | 'address' | 'refusal' | 'spend' | 'noteRefusal'
>;

const WRONG_SECRET: Refusal = {
  reason: 'wrong-secret',
  status: '401 Unauthorized',
  why: 'this node has a different cluster secret',
};

const PLAINTEXT: Refusal = {
  reason: 'plaintext',
  status: '401 Unauthorized',
  why: 'non-loopback connections require TLS with the cluster secret: set the secret option of the client',
};

export class RequestGuard {
  readonly #options: RequestGuardOptions;
  readonly #rateLimiter: RateLimiter;
  readonly #handlers: HandlerTable;
  /** Open client WebSockets, by address. */
  readonly #connections = new Map<string, number>();
  /** Bytes already charged to the rate limiter, by socket. */
  readonly #chargedBytes = new WeakMap<GuardedRequest['socket'], number>();
  /** The identity that opened each connection. */
  readonly #callers = new WeakMap<GuardedRequest, Identity>();
  /** Requests whose token could not be looked up. */
  readonly #failedLookups = new WeakSet<GuardedRequest>();
  readonly #logins = new WeakMap<GuardedRequest, Identity>();
  readonly #handlersByIdentity = new WeakMap<Identity, HandlerTable>();

  constructor(options: RequestGuardOptions, clock: Clock) {
    this.#options = options;
    this.#rateLimiter = new RateLimiter({ ...options.limits, nowMs: () => clock.now() });
    this.#handlers = handlerTableOf(options.answers);
  }

  /**
   * Attaches the embedding application's login to a request. The login replaces any credentials in the request, and the
   * TLS checks are skipped, since transport security is then the application's concern.
   */
  assignLogin(request: GuardedRequest, login: Login | undefined): void {
    if (login !== undefined) this.#logins.set(request, this.#options.access?.identifyLogin(login) ?? NOBODY);
  }

  /**
   * Calls `proceed` once `callerOf` can validate the request's token: at once, unless the token must first be looked up
   * on a majority of the nodes.
   */
  afterLookup(
    request: GuardedRequest,
    proceed: () => void,
    authorization = request.headers.authorization,
  ): void {
    const lookup = this.#logins.has(request)
      ? undefined
      : this.#options.access?.lookUp(withCanonicalScheme(authorization));
    if (lookup === undefined) proceed();
    else
      void lookup.then((isAnswered) => {
        if (!isAnswered) this.#failedLookups.add(request);
        proceed();
      });
  }

  /**
   * Authenticates a request, and returns the caller's identity, handlers and rate limiter. A failure is returned in
   * `refusal`, not thrown. `authorization` is the Authorization header, or the connection parameter that replaces it.
   */
  callerOf(
    request: GuardedRequest,
    authorization = request.headers.authorization,
    channel: 'messages' | 'request' | 'socket' = 'messages',
  ): CallerContext {
    const address = this.#addressOf(request);
    try {
      const identity =
        this.#logins.get(request) ?? this.#identify(request, withCanonicalScheme(authorization));
      if (channel !== 'request') this.#callers.set(request, identity);
      const spend = this.#spendFor(identity, request, channel);
      const noteRefusal = identity === NOBODY ? () => this.noteRefusal(request) : undefined;
      return { identity, address, handlers: this.#handlersFor(identity), spend, noteRefusal };
    } catch (thrown) {
      const refusal = toMendlogError(thrown);
      return { identity: NOBODY, address, handlers: this.#handlersFor(NOBODY), refusal, spend: () => {} };
    }
  }

  /** Reports a request that was refused because the cluster is not open. */
  noteRefusal(request: GuardedRequest): void {
    this.#options.access?.noteRefusal(this.#addressOf(request));
  }

  /** Charges a caller for the bytes by which its request grew when it was decompressed and decoded. */
  charge({ identity, address }: CallerContext, bytes: number): void {
    if (bytes > 0 && !identity.isPeer) this.#rateLimiter.charge(rateLimitKey(identity, address), bytes);
  }

  /** Rejects plaintext HTTP from other machines in token mode, so that tokens are not sent in the clear. */
  refusalOf(request: GuardedRequest): MendlogError | undefined {
    const { access, plaintext } = this.#options;
    const isOpen = access?.mode !== 'tokens' || plaintext === 'anywhere' || !isPlain(request.socket);
    if (isOpen || this.#logins.has(request)) return undefined;
    const message = 'non-loopback requests require HTTPS, so that tokens are not sent in the clear';
    return new MendlogError('FORBIDDEN', message);
  }

  isPeer(request: GuardedRequest): boolean {
    if (this.#logins.has(request)) return false;
    const { access, token } = this.#options;
    const authorization = withCanonicalScheme(request.headers.authorization);
    return access?.isPeer(authorization) ?? carriesToken(authorization, token);
  }

  /** Returns the reason to reject a binary connection, if any. */
  refusalOfConnection(request: GuardedRequest): Refusal | undefined {
    if (this.#logins.has(request)) return undefined;
    const { socket, headers } = request;
    if (isPlain(socket) && this.#options.plaintext !== 'anywhere') return PLAINTEXT;
    const authorization = withCanonicalScheme(headers.authorization);
    if (this.isPeer(request)) return undefined;
    if (authorization !== undefined && !authorization.startsWith('Bearer mendlog_')) return WRONG_SECRET;
    const { identity, refusal, noteRefusal } = this.callerOf(request);
    if (refusal === undefined && identity !== NOBODY) return undefined;
    noteRefusal?.();
    const why = refusal?.message ?? 'this cluster needs a token';
    const status = refusal?.code === 'UNAVAILABLE' ? '503 Service Unavailable' : '401 Unauthorized';
    return { reason: 'no-token', status, why };
  }

  /** Whether the token that opened the connection has ended, or it has none and the cluster is no longer open. */
  isRevoked(request: GuardedRequest): boolean {
    const identity = this.#callers.get(request);
    return identity !== undefined && this.#options.access?.isValid(identity) === false;
  }

  /** Returns false if the address is at its WebSocket limit. Otherwise counts the socket until it closes. */
  admitConnection(request: GuardedRequest): boolean {
    const limit = this.#options.limits?.connectionsPerAddress || Number.POSITIVE_INFINITY;
    const { socket } = request;
    const address = rateLimitAddress(this.#addressOf(request));
    const open = this.#connections.get(address) ?? 0;
    if (this.isPeer(request)) return true;
    if (open >= limit) return false;
    this.#connections.set(address, open + 1);
    socket.once('close', () => {
      const left = (this.#connections.get(address) ?? 1) - 1;
      if (left === 0) this.#connections.delete(address);
      else this.#connections.set(address, left);
    });
    return true;
  }

  #addressOf({ socket: { remoteAddress }, headers }: GuardedRequest): string | undefined {
    return this.#options.proxies?.addressOf(remoteAddress, headers['x-forwarded-for']) ?? remoteAddress;
  }

  #identify(request: GuardedRequest, authorization: string | undefined): Identity {
    const { access, token } = this.#options;
    if (access !== undefined)
      return access.identify(authorization, this.#failedLookups.has(request), this.#addressOf(request));
    return carriesToken(authorization, token) ? PEER : ANYONE;
  }

  #handlersFor(identity: Identity): HandlerTable {
    const { answersFor } = this.#options;
    if (answersFor === undefined) return this.#handlers;
    return this.#handlersByIdentity.getOrInsertComputed(identity, () => {
      const handlers = answersFor(identity);
      return handlers === this.#options.answers ? this.#handlers : handlerTableOf(handlers);
    });
  }

  /**
   * Returns the function that revalidates the caller's token and charges a call to its rate limit. That function
   * charges the declared length, or the bytes read from the socket for chunked bodies and JSON sockets.
   */
  #spendFor(
    identity: Identity,
    request: GuardedRequest,
    channel: 'messages' | 'request' | 'socket',
  ): CallerContext['spend'] {
    if (identity.isPeer) return () => {};
    if (!this.#rateLimiter.isLimited) return () => this.#options.access?.expectValid(identity);
    const { socket, headers } = request;
    const key = rateLimitKey(identity, this.#addressOf(request));
    const isChunked = channel === 'request' && headers['transfer-encoding'] !== undefined;
    const arrived = () => {
      const bytes = socket.bytesRead - (this.#chargedBytes.get(socket) ?? 0);
      this.#chargedBytes.set(socket, socket.bytesRead);
      return bytes;
    };
    if (channel === 'request')
      request.once('close', () => {
        const bytes = arrived();
        // Charge for the rest of the body, which counts against the caller's next request.
        if (isChunked) this.#rateLimiter.charge(key, bytes);
      });
    return (bytes) => {
      this.#options.access?.expectValid(identity);
      this.#rateLimiter.spend(key, isChunked || channel === 'socket' ? arrived() : bytes);
    };
  }
}

/**
 * Normalizes an Authorization header to `Bearer <token>`. The scheme is case-insensitive, and may be followed by
 * several spaces (RFC 9110, 11.4). A token that is the password of Basic authentication counts as a bearer token,
 * whatever the user name. So does an Elasticsearch API key, which is the token itself or is encoded like a password.
 */
function withCanonicalScheme(authorization: string | undefined): string | undefined {
  if (authorization === undefined || authorization.startsWith('Bearer mendlog_')) return authorization;
  const [, basic] = /^(?:basic +|apikey +(?! |mendlog_))(.*)$/i.exec(authorization) ?? [];
  if (basic === undefined) return authorization.replace(/^(?:bearer|apikey) +/i, 'Bearer ');
  const [, token] = /^[^:]*:(mendlog_.*)$/s.exec(Buffer.from(basic, 'base64').toString()) ?? [];
  return token === undefined ? authorization : `Bearer ${token.trimEnd()}`;
}

function rateLimitKey({ token }: Identity, address: string | undefined): string {
  return token?.id ?? rateLimitAddress(address);
}

function isPlain(socket: GuardedRequest['socket']): boolean {
  return socket.encrypted !== true && !isLoopback(socket.remoteAddress ?? '');
}
