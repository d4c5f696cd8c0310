/** Connections of clients in the same process: they come in as all others do, and no network carries them. */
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

  /** The client's end. Undefined once this is closed. */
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
