/**
 * The address of one node as seen from another one: a TCP proxy that passes bytes on as both ways allow. What is
 * held stays with the sender's side, whose buffers fill as they do on a real network; the end of a connection
 * waits its turn like bytes.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { LinkGate } from './link-gate.js';

export { LinkGate, type Passage } from './link-gate.js';

const HOST = '127.0.0.1';
const CONNECTIONS_MAX = 1000;

export interface Ways {
  /** From who connects to the node that is connected to. */
  readonly out: LinkGate;
  readonly back: LinkGate;
}

export class Link {
  readonly #server: Server;
  readonly #ways: Ways;
  readonly #clientWays: Ways | undefined;
  readonly #sockets = new Map<Socket, Ways>();
  #targetPort = 0;

  /** `clientWays`: for connections that are not between nodes, which nodes tell this address too. */
  constructor(ways: Ways, clientWays?: Ways) {
    this.#ways = ways;
    this.#clientWays = clientWays;
    this.#server = createServer(
      { allowHalfOpen: true, noDelay: true },
      (socket) => void this.#accept(socket),
    );
    this.#server.maxConnections = CONNECTIONS_MAX;
  }

  async listen(): Promise<number> {
    this.#server.listen(0, HOST);
    await once(this.#server, 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  /** Where the node listens now; 0 while it does not run. */
  setTarget(port: number): void {
    this.#targetPort = port;
  }

  /** Breaks what is connected, where a way says so. */
  enforce(): void {
    for (const [socket, ways] of this.#sockets) if (isRefused(ways)) socket.destroy();
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  async #accept(caller: Socket): Promise<void> {
    this.#keep(caller, this.#ways);
    const ways = await this.#waysOf(caller);
    if (caller.destroyed) return;
    if (this.#targetPort === 0 || isRefused(ways)) {
      caller.resetAndDestroy();
      return;
    }
    const node = connect({ port: this.#targetPort, host: HOST, allowHalfOpen: true, noDelay: true });
    this.#keep(caller, ways);
    this.#keep(node, ways);
    void passOn(caller, node, ways.out);
    void passOn(node, caller, ways.back);
  }

  async #waysOf(caller: Socket): Promise<Ways> {
    if (this.#clientWays === undefined || (await isNode(caller))) return this.#ways;
    return this.#clientWays;
  }

  #keep(socket: Socket, ways: Ways): void {
    if (!this.#sockets.has(socket)) {
      socket.on('close', () => this.#sockets.delete(socket));
      // Whoever reads from it is told too.
      socket.on('error', () => {});
    }
    this.#sockets.set(socket, ways);
  }
}

function isRefused({ out, back }: Ways): boolean {
  return out.isRefused || back.isRefused;
}

/** A node proves with the first bytes that it knows the secret; on loopback clients do not. */
async function isNode(caller: Socket): Promise<boolean> {
  await new Promise((resolve) => caller.once('readable', resolve).once('close', resolve));
  const head: unknown = caller.read();
  if (!Buffer.isBuffer(head)) return false;
  caller.unshift(head);
  return /\r\nauthorization:/i.test(head.toString('latin1'));
}

/** Ends when the source does. Each end is passed on by the one that reads it, so that it too comes only when it may. */
async function passOn(source: Socket, sink: Socket, gate: LinkGate): Promise<void> {
  try {
    // A source that has ended can still be written to.
    for await (const bytes of source.iterator({ destroyOnReturn: false })) {
      await gate.pass();
      await written(sink, bytes);
    }
    await gate.pass();
    sink.end();
  } catch {
    await gate.pass();
    sink.destroy();
  }
}

function written(sink: Socket, bytes: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    sink.write(bytes, (error) => (error ? reject(error) : resolve()));
  });
}
