/**
 * A TCP proxy from one node to another, with a gate in each direction. Held data backs up into the sender's
 * buffers, as on a real network. A close is queued behind the data before it.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { forward } from './forward.ts';
import type { LinkGate } from './link-gate.ts';

export { LinkGate, type LinkMode } from './link-gate.ts';

const HOST = '127.0.0.1';
const CONNECTIONS_MAX = 1000;

export interface Gates {
  /** The direction from the caller to the target node. */
  readonly out: LinkGate;
  readonly back: LinkGate;
}

export class Link {
  readonly #server: Server;
  readonly #gates: Gates;
  readonly #clientGates: Gates | undefined;
  readonly #sockets = new Map<Socket, Gates>();
  #targetPort = 0;

  /**
   * Creates a proxy whose `gates` apply to connections from nodes. Clients also learn this address from the nodes, and
   * use `clientGates` if given.
   */
  constructor(gates: Gates, clientGates?: Gates) {
    this.#gates = gates;
    this.#clientGates = clientGates;
    this.#server = createServer(
      { allowHalfOpen: true, noDelay: true },
      (socket) => void this.#accept(socket),
    );
    this.#server.maxConnections = CONNECTIONS_MAX;
  }

  async listen(): Promise<number> {
    this.#server.listen({ port: 0, host: HOST, exclusive: true });
    await once(this.#server, 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  /** Sets the node's current port, or 0 while it is stopped. */
  setTarget(port: number): void {
    this.#targetPort = port;
  }

  /** Destroys the connections whose gates are set to refuse. */
  enforce(): void {
    for (const [socket, gates] of this.#sockets) if (isRefused(gates)) socket.destroy();
  }

  /** Destroys the current connections. */
  disconnect(): void {
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  close(): void {
    this.#server.close();
    this.disconnect();
  }

  async #accept(caller: Socket): Promise<void> {
    this.#track(caller, this.#gates);
    const gates = await this.#gatesOf(caller);
    if (caller.destroyed) return;
    if (this.#targetPort === 0 || isRefused(gates)) {
      caller.resetAndDestroy();
      return;
    }
    const node = connect({ port: this.#targetPort, host: HOST, allowHalfOpen: true, noDelay: true });
    this.#track(caller, gates);
    this.#track(node, gates);
    void forward(caller, node, gates.out);
    void forward(node, caller, gates.back);
  }

  async #gatesOf(caller: Socket): Promise<Gates> {
    if (this.#clientGates === undefined || (await isNode(caller))) return this.#gates;
    return this.#clientGates;
  }

  #track(socket: Socket, gates: Gates): void {
    if (!this.#sockets.has(socket)) {
      socket.on('close', () => this.#sockets.delete(socket));
      // The loop that reads the socket handles the error.
      socket.on('error', () => {});
    }
    this.#sockets.set(socket, gates);
  }
}

function isRefused({ out, back }: Gates): boolean {
  return out.isRefused || back.isRefused;
}

/**
 * Whether a connection comes from a node, judged by the bearer credential in its first bytes. A client's credential, if
 * it has one, starts with `mendlog_`.
 */
async function isNode(caller: Socket): Promise<boolean> {
  await new Promise((resolve) => caller.once('readable', resolve).once('close', resolve));
  const head: unknown = caller.read();
  if (!Buffer.isBuffer(head)) return false;
  caller.unshift(head);
  return /\r\nauthorization: bearer (?!mendlog_)/i.test(head.toString('latin1'));
}
