/**
 * The network of a cluster, and what passes on it. Each node has an address for clients, and each start of a node gets
 * addresses of its own for the others:
 *
 *   client --> door of node1 --> node1 --> link to node2 --> node2
 *
 * What was killed is so cut off for good, though it goes on in this process for a moment: nothing leads from it any more.
 * Nodes tell clients the addresses that they know. So clients come through links too, and are not cut off with the nodes.
 */
import { Link } from './link.js';
import { LinkGate, type Passage } from './link-gate.js';

/** isolated: without the others, and there for clients; paused: it says nothing to anybody. */
export type NodeState = 'running' | 'isolated' | 'paused' | 'killed';

interface OpenLink {
  readonly link: Link;
  /** Undefined where a node was killed that it was made for. */
  from: string | undefined;
  readonly to: string;
  readonly forNodes: LinkGate;
  readonly forClients: LinkGate;
}

const HOST = '127.0.0.1';

export class Network {
  readonly #states = new Map<string, NodeState>();
  readonly #ports = new Map<string, number>();
  readonly #links = new Set<OpenLink>();
  readonly #doors = new Map<string, string>();

  /** No node runs at first. */
  async open(ids: readonly string[]): Promise<void> {
    for (const id of ids) this.#states.set(id, 'killed');
    await Promise.all(ids.map(async (id) => this.#doors.set(id, await this.#open(id, id))));
  }

  /** Where clients find a node, whatever becomes of it. */
  doorOf(id: string): string {
    return this.#doors.get(id) ?? '';
  }

  stateOf(id: string): NodeState {
    return this.#states.get(id) ?? 'killed';
  }

  /** The addresses of all nodes for one that starts, and is to listen on this port. */
  async connect(id: string, port: number): Promise<Record<string, string>> {
    this.#ports.set(id, port);
    const urls = await Promise.all(
      [...this.#doors].map(async ([to, door]) => [to, to === id ? door : await this.#open(id, to)]),
    );
    this.setState(id, 'running');
    return Object.fromEntries(urls);
  }

  /** Holds on return. */
  setState(id: string, state: NodeState): void {
    this.#states.set(id, state);
    if (state === 'killed') {
      this.#ports.delete(id);
      for (const open of this.#links) if (open.from === id && open.to !== id) open.from = undefined;
    }
    for (const open of this.#links) this.#apply(open);
  }

  close(): void {
    for (const id of this.#states.keys()) this.setState(id, 'killed');
    for (const { link } of this.#links) link.close();
  }

  async #open(from: string, to: string): Promise<string> {
    const [forNodes, forClients] = [new LinkGate(), new LinkGate()];
    const link = new Link({ out: forNodes, back: forNodes }, { out: forClients, back: forClients });
    const open: OpenLink = { link, from, to, forNodes, forClients };
    this.#links.add(open);
    this.#apply(open);
    return `http://${HOST}:${await link.listen()}`;
  }

  #apply({ link, from, to, forNodes, forClients }: OpenLink): void {
    const [caller, called] = [from === undefined ? 'killed' : this.stateOf(from), this.stateOf(to)];
    forNodes.set(passageBetween(caller, called));
    forClients.set(passageBetween('running', called === 'isolated' ? 'running' : called));
    link.setTarget(this.#ports.get(to) ?? 0);
    link.enforce();
  }
}

const PASSAGES: Readonly<Record<NodeState, Passage>> = {
  running: 'open',
  paused: 'hold',
  isolated: 'refuse',
  killed: 'refuse',
};

/** The worse of what the two allow. */
function passageBetween(caller: NodeState, called: NodeState): Passage {
  const both = [PASSAGES[caller], PASSAGES[called]];
  return both.find((one) => one === 'refuse') ?? both.find((one) => one === 'hold') ?? 'open';
}
