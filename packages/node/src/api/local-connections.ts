/** In-process client connections. They take the normal request path, without a network socket. */
import { createServer } from 'node:http';
import { type Duplex, duplexPair } from 'node:stream';
import type { RequestRouter } from './request-router.js';

export class LocalConnections {
  readonly #server = createServer();
  readonly #ends = new Set<Duplex>();
  #isClosed = false;

  constructor({ answer, upgrade }: Pick<RequestRouter, 'answer' | 'upgrade'>) {
    this.#server.on('request', answer);
    this.#server.on('upgrade', upgrade);
  }

  /** Returns the client's end of a new connection, or undefined after close(). */
  connect(): Duplex | undefined {
    if (this.#isClosed) return undefined;
    const [near, far] = duplexPair();
    near.once('close', () => far.destroy());
    this.#ends.add(far);
    far.once('close', () => {
      this.#ends.delete(far);
      near.destroy();
    });
    this.#server.emit('connection', Object.assign(far, { remoteAddress: '127.0.0.1', bytesRead: 0 }));
    return near;
  }

  close(): void {
    this.#isClosed = true;
    for (const end of this.#ends) end.destroy();
  }
}
