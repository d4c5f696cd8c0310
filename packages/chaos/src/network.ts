/** The parent's handle to the network process: provides each node's peer URLs and sets link states. */
import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { MendlogError } from '@mendlog/core';
import { Child } from '@mendlog/testing/child';
import type { NodeId } from './fault.ts';
import type { LinkState } from './link-states.ts';
import type { LinkPorts, NetworkCommand } from './network-process.ts';

const NETWORK_PROCESS = fileURLToPath(new URL('./network-process.ts', import.meta.url));
const ROUTES = new URL('./routes.ts', import.meta.url).href;
const HOST = '127.0.0.1';

export class Network implements AsyncDisposable {
  readonly #child = new Child(
    fork(NETWORK_PROCESS, { detached: true, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] }),
  );
  readonly #ports: Record<NodeId, number> = { node1: 0, node2: 0, node3: 0 };
  #links: LinkPorts = [];
  #linkStates: readonly LinkState[] = [];
  /** Resolves when the last command has been acknowledged, or the process has exited. */
  #applied: Promise<unknown> = Promise.resolve();

  static async start(): Promise<Network> {
    const network = new Network();
    const links = await network.#child.nextMessage<LinkPorts>();
    if (links === undefined) throw new MendlogError('INTERNAL', 'the network process has exited');
    network.#links = links;
    return network;
  }

  private constructor() {}

  /**
   * Returns the URLs through which a node, and the clients that share its links, reach every node, including itself.
   */
  urlsFor(node: NodeId): Record<string, string> {
    const mine = this.#links.filter(({ from }) => from === node);
    return Object.fromEntries(mine.map(({ to, port }) => [to, `http://${HOST}:${port}`]));
  }

  /**
   * Environment variables that keep a node's connections on its own links (routes.ts). `ports` has the ports of nodes
   * that advertise their own address instead of a link's.
   */
  environmentFor(node: NodeId, ports: Partial<Record<NodeId, number>> = {}): Record<string, string> {
    const routes: Record<number, number> = {};
    for (const { to, port } of this.#links.filter(({ from }) => from === node)) {
      const links = this.#links.filter((link) => link.to === to).map((link) => link.port);
      for (const dialled of links.concat(ports[to] ?? [])) routes[dialled] = port;
    }
    return {
      NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import=${ROUTES}`,
      CHAOS_ROUTES: JSON.stringify(routes),
    };
  }

  /** Resolves once connections to the node are forwarded to this port. Use 0 if the node is down. */
  async setPort(node: NodeId, port: number): Promise<void> {
    this.#ports[node] = port;
    await this.#sync();
  }

  /** Resolves once the states are applied. */
  async setLinkStates(linkStates: readonly LinkState[]): Promise<void> {
    this.#linkStates = linkStates;
    await this.#sync();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#child.stop();
  }

  async #sync(): Promise<void> {
    const command: NetworkCommand = { ports: { ...this.#ports }, linkStates: this.#linkStates };
    if (!this.#child.process.connected) throw new MendlogError('INTERNAL', 'the network process has exited');
    this.#applied = this.#applied.then(() => {
      this.#child.process.send(command);
      return this.#child.nextMessage();
    });
    await this.#applied;
  }
}
