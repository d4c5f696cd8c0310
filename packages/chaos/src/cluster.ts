/** Three nodes, the network between them, and the currently active faults. */
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { ChaosNode } from './chaos-node.ts';
import { type Fault, NODE_IDS, type NodeId } from './fault.ts';
import { linkStatesUnder } from './link-states.ts';
import { Network } from './network.ts';

export interface ClusterOptions {
  /** Parent of the nodes' data directories. */
  readonly folder: string;
  /** The library that injects disk faults. Undefined for no disk faults. */
  readonly failingDisk: string | undefined;
  /** Called if a process exits unexpectedly. */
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
      await network.setLinkStates(linkStatesUnder([]));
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

  /** Resolves once the fault is in effect. */
  async begin(fault: Fault): Promise<void> {
    this.#active.add(fault);
    const nodes = this.#nodesOf(fault);
    switch (fault.kind) {
      case 'kill':
      case 'kill-all':
        await Promise.all(nodes.map((node) => node.kill()));
        for (const node of nodes) node.snapshot();
        break;
      case 'restart':
        for (const node of nodes) await node.kill('SIGTERM');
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
      // Wait for pending starts: a node rightly fails to start if its directory is locked or unwritable.
      case 'disk':
      case 'hung-disk':
      case 'slow-disk':
        await this.#started();
        for (const node of nodes) node.setDiskFault(fault);
        break;
      case 'twin':
        await this.#started();
        for (const node of nodes) node.startTwin(fault.folder);
        break;
      default:
        await this.#setLinkStates();
    }
  }

  /** Ends a fault. Killed nodes restart in the background, so the next fault can hit one during startup. */
  async end(fault: Fault): Promise<void> {
    this.#active.delete(fault);
    const nodes = this.#nodesOf(fault);
    switch (fault.kind) {
      case 'kill':
      case 'restart':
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
      case 'hung-disk':
      case 'slow-disk':
        for (const node of nodes) node.setDiskFault(undefined);
        break;
      case 'twin':
        await Promise.all(nodes.map((node) => node.endTwin()));
        break;
      default:
        await this.#setLinkStates();
    }
  }

  /** Ends all faults and waits for restarting nodes. */
  async heal(): Promise<void> {
    for (const fault of [...this.#active]) await this.end(fault);
    await this.#started();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // SIGKILL also ends a paused process.
    await Promise.all(this.nodes.map((node) => Promise.allSettled([node.kill(), node.endTwin()])));
    await this.network[Symbol.asyncDispose]();
  }

  /**
   * Kills a node, and wipes, restores or rolls back its data. The data is left alone if another node is still
   * recovering from such a loss, because records that only the lost disks held are not guaranteed to survive.
   */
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
    // A node detects its rollback only if the first peer that it meets saw its later state. So unless all peers did,
    // start it with `recover`.
    else node.rollBack({ recover: witnesses.includes(false) });
  }

  /** Gives each node the offset of its latest active clock fault. */
  #setClocks(): void {
    for (const node of this.nodes) {
      const faults = [...this.#active].filter(
        ({ kind, nodes }) => kind === 'clock' && nodes.includes(node.id),
      );
      node.shiftClock(faults.at(-1)?.shiftMs ?? 0);
    }
  }

  async #setLinkStates(): Promise<void> {
    await this.network.setLinkStates(linkStatesUnder([...this.#active]));
  }

  /** Resolves when no node is starting. */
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

/** Returns the node whose network links a client shares. Clients are spread evenly over the nodes. */
export function neighbourOf(client: number): NodeId {
  return NODE_IDS[client % NODE_IDS.length] ?? 'node1';
}
