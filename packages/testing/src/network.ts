/**
 * The network of a test cluster. Each node has a fixed URL for clients, and gets new links to its peers on
 * every start:
 *
 *   client --> URL of node1 --> node1 --> link to node2 --> node2
 *
 * A killed instance therefore stays disconnected, although it runs in this process a little longer.
 * Nodes advertise their peer addresses, so clients use links too. Isolating a node does not cut them off.
 */
import { Link } from './link.ts';
import { LinkGate, type LinkMode } from './link-gate.ts';

/**
 * The state of a node in a test cluster. An `isolated` node is cut off from its peers, but reachable by clients. A
 * `paused` one responds to no one.
 */
export type NodeState = 'running' | 'isolated' | 'paused' | 'killed';

interface OpenLink {
  readonly link: Link;
  /** The source node, or undefined once that instance has been killed. */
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
  readonly #clientUrls = new Map<string, string>();

  /** Opens a client URL for each of these nodes. The nodes begin in the state `killed`. */
  async open(ids: readonly string[]): Promise<void> {
    for (const id of ids) this.#states.set(id, 'killed');
    await Promise.all(ids.map(async (id) => this.#clientUrls.set(id, await this.#open(id, id))));
  }

  /** Forgets a node that was removed from the cluster. Its ID is not used again. */
  remove(id: string): void {
    this.setState(id, 'killed');
    this.#clientUrls.delete(id);
  }

  /** Returns the node's URL for clients, which survives restarts. */
  clientUrlOf(id: string): string {
    return this.#clientUrls.get(id) ?? '';
  }

  stateOf(id: string): NodeState {
    return this.#states.get(id) ?? 'killed';
  }

  /** Returns the peer URLs for a node that is about to start on this port. */
  async connect(id: string, port: number): Promise<Record<string, string>> {
    this.#ports.set(id, port);
    const urls = await Promise.all(
      [...this.#clientUrls].map(async ([to, url]) => [to, to === id ? url : await this.#open(id, to)]),
    );
    this.setState(id, 'running');
    return Object.fromEntries(urls);
  }

  /** Sets a node's state, and applies it to all links synchronously. */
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
    forNodes.set(linkStateBetween(caller, called));
    forClients.set(linkStateBetween('running', called === 'isolated' ? 'running' : called));
    link.setTarget(this.#ports.get(to) ?? 0);
    link.enforce();
  }
}

const LINK_STATES: Readonly<Record<NodeState, LinkMode>> = {
  running: 'open',
  paused: 'hold',
  isolated: 'refuse',
  killed: 'refuse',
};

/** Returns the more restrictive of the two nodes' link states. */
function linkStateBetween(caller: NodeState, called: NodeState): LinkMode {
  const both = [LINK_STATES[caller], LINK_STATES[called]];
  return both.find((one) => one === 'refuse') ?? both.find((one) => one === 'hold') ?? 'open';
}
