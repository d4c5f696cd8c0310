/** In-process client connections. They take the normal request path, without a network socket. */
import { createServer } from 'node:http';
import { type Duplex, duplexPair } from 'node:stream';
import type { Login } from '../access/login.ts';
import type { RequestRouter } from './request-router.ts';

/** What access control reads from the socket of a caller. */
export interface CallerSocket {
  readonly remoteAddress: string | undefined;
  readonly localAddress?: string | undefined;
  readonly encrypted: boolean;
  readonly login?: Login | undefined;
}

export const LOCAL_SOCKET: CallerSocket = { remoteAddress: '127.0.0.1', encrypted: false };

export class LocalConnections {
  /**
   * The HTTP server that parses these connections. Its checks are lax, because a forwarded request has already passed
   * those of the application's server, which may be laxer than the defaults.
   */
  readonly #server = createServer({ requireHostHeader: false, maxHeaderSize: 1024 * 1024 });
  readonly #ends = new Set<Duplex>();
  readonly #logins = new WeakMap<Duplex, Login | undefined>();
  #isClosed = false;

  constructor({ answer, upgrade }: Pick<RequestRouter, 'answer' | 'upgrade'>) {
    this.#server.on('request', (request, response) =>
      answer(request, response, this.#logins.get(request.socket)),
    );
    this.#server.on('upgrade', (request, socket, head) =>
      upgrade(request, socket, head, this.#logins.get(socket)),
    );
  }

  /** Returns the client's end of a new connection, or undefined after close(). */
  connect(): Duplex | undefined {
    if (this.#isClosed) return undefined;
    const [near, far] = duplexPair();
    near.once('close', () => far.destroy());
    far.once('close', () => near.destroy());
    this.accept(Object.assign(far, { bytesRead: 0 }), LOCAL_SOCKET);
    return near;
  }

  /** Serves a stream as if it were the caller's socket. */
  accept(stream: Duplex & { readonly bytesRead: number }, { login, ...caller }: CallerSocket): void {
    if (this.#isClosed) return void stream.destroy();
    this.#logins.set(stream, login);
    this.#ends.add(stream);
    stream.once('close', () => this.#ends.delete(stream));
    this.#server.emit('connection', Object.assign(stream, caller));
  }

  close(): void {
    this.#isClosed = true;
    for (const end of this.#ends) end.destroy();
  }
}
