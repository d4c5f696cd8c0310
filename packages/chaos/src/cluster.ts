/** Three nodes and the network between them, and the faults that work on them now. */
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { ChaosNode } from './chaos-node.js';
import { type Fault, NODE_IDS, type NodeId } from './fault.js';
import { passagesUnder } from './link-states.js';
import { Network } from './network.js';

export interface ClusterOptions {
  /** A folder for each node is made in it. */
  readonly folder: string;
  /** See failing-disk.ts; undefined: no disk fails. */
  readonly failingDisk: string | undefined;
  /** Something has ended that nobody has ended. */
  readonly onLost: (why: MendlogError) => void;
}

export class Cluster implements AsyncDisposable {
  readonly network: Network;
  readonly nodes: readonly ChaosNode[];
  readonly #active = new Set<Fault>();
  readonly #starts = new Set<Promise<void>>();
  #lastWiped: ChaosNode | undefined;
  readonly #onLost: (why: MendlogError) => void;

  static async start(options: ClusterOptions): Promise<Cluster> {
    const network = await Network.start();
    const cluster = new Cluster(network, options);
    try {
      await network.setPassages(passagesUnder([]));
      await Promise.all(cluster.nodes.map((node) => node.start()));
      return cluster;
    } catch (cause) {
      await cluster[Symbol.asyncDispose]();
      throw cause;
    }
  }

  private constructor(network: Network, { folder, failingDisk, onLost }: ClusterOptions) {
    this.network = network;
    this.#onLost = onLost;
    this.nodes = NODE_IDS.map(
      (id) => new ChaosNode({ id, dataDir: join(folder, id), network, failingDisk, onLost }),
    );
  }

  /** Resolves when the fault works. */
  async begin(fault: Fault): Promise<void> {
    this.#active.add(fault);
    const nodes = this.#nodesOf(fault);
    switch (fault.kind) {
      case 'kill':
      case 'kill-all':
        await Promise.all(nodes.map((node) => node.kill()));
        for (const node of nodes) node.snapshot();
        break;
      case 'wipe':
      case 'restore':
      case 'rollback':
        for (const node of nodes) await this.#loseDisk(node, fault.kind);
        break;
      case 'stop':
        for (const node of nodes) node.stop();
        break;
      case 'clock':
        this.#setClocks();
        break;
      // A node that finds its folder taken, or cannot write when it starts, rightly does not.
      case 'disk':
        await this.#started();
        for (const node of nodes) node.refuseWrites(fault.refusal);
        break;
      case 'twin':
        await this.#started();
        for (const node of nodes) node.startTwin(fault.folder);
        break;
      default:
        await this.#setPassages();
    }
  }

  /** A node that was killed starts in the background: the next fault may meet it on its way. */
  async end(fault: Fault): Promise<void> {
    this.#active.delete(fault);
    const nodes = this.#nodesOf(fault);
    switch (fault.kind) {
      case 'kill':
      case 'kill-all':
      case 'wipe':
      case 'restore':
      case 'rollback':
        for (const node of nodes) this.#startAgain(node);
        break;
      case 'stop':
        for (const node of nodes) node.continue();
        break;
      case 'clock':
        this.#setClocks();
        break;
      case 'disk':
        for (const node of nodes) node.refuseWrites(undefined);
        break;
      case 'twin':
        await Promise.all(nodes.map((node) => node.endTwin()));
        break;
      default:
        await this.#setPassages();
    }
  }

  /** Ends all faults, and waits for nodes that start. */
  async heal(): Promise<void> {
    for (const fault of [...this.#active]) await this.end(fault);
    await this.#started();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // What is killed ends, stopped or not.
    await Promise.all(this.nodes.map((node) => Promise.allSettled([node.kill(), node.endTwin()])));
    await this.network[Symbol.asyncDispose]();
  }

  /** Of what only lost disks held nobody promises anything: while one has not been made good, no other is lost. */
  async #loseDisk(node: ChaosNode, kind: 'wipe' | 'restore' | 'rollback'): Promise<void> {
    const last = this.#lastWiped;
    const peers = this.nodes.filter((peer) => peer !== node);
    const [isRecovered, ...witnesses] = await Promise.all([
      last === undefined || last === node || last.isInSync(),
      ...peers.map((peer) => peer.sees(node.id)),
    ]);
    await node.kill();
    if (!isRecovered) return;
    this.#lastWiped = node;
    if (kind === 'wipe') node.wipe();
    else if (kind === 'restore') await node.restore();
    // Detection needs a peer that has seen the node further on, whichever of them it meets first.
    else node.rollBack({ recover: witnesses.includes(false) });
  }

  /** The last fault that has not ended says how wrong each is. */
  #setClocks(): void {
    for (const node of this.nodes) {
      const faults = [...this.#active].filter(
        ({ kind, nodes }) => kind === 'clock' && nodes.includes(node.id),
      );
      node.shiftClock(faults.at(-1)?.shiftMs ?? 0);
    }
  }

  async #setPassages(): Promise<void> {
    await this.network.setPassages(passagesUnder([...this.#active]));
  }

  /** Resolves when no node is on its way. */
  async #started(): Promise<void> {
    await Promise.all([...this.#starts]);
  }

  #startAgain(node: ChaosNode): void {
    const start = node
      .start()
      .catch((thrown: unknown) =>
        this.#onLost(thrown instanceof MendlogError ? thrown : new MendlogError('INTERNAL', String(thrown))),
      )
      .finally(() => this.#starts.delete(start));
    this.#starts.add(start);
  }

  #nodesOf({ nodes }: Fault): ChaosNode[] {
    return this.nodes.filter(({ id }) => nodes.includes(id));
  }
}

/** Clients are spread over the nodes: the network of one of them is theirs. */
export function neighbourOf(client: number): NodeId {
  return NODE_IDS[client % NODE_IDS.length] ?? 'node1';
}
