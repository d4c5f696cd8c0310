/**
 * The nodes of a combined run: three permanent ones, and a fourth that is alternately added and removed. Only the
 * permanent nodes have faulty links and disks.
 */
import { join } from 'node:path';
import { type Client, createClient } from '@mendlog/client';
import { freePort, freePorts } from '@mendlog/node/free-ports';
import { FailingDisk } from '@mendlog/testing/failing-disk';
import { DISK_KINDS, type Fault, failDisk, NODE_IDS, type NodeId } from '../fault.ts';
import { linkStatesUnder } from '../link-states.ts';
import type { Network } from '../network.ts';
import type { Run } from './run.ts';
import { ServedNode } from './served-node.ts';

/** The most epochs that a membership change may take: four, and three more if a busy node makes it start over once. */
const EPOCHS_MAX = 7;

interface Hardware {
  readonly network: Network;
  /** The library that injects disk faults, or undefined for none. */
  readonly failingDisk: string | undefined;
}

export class Members implements AsyncDisposable {
  readonly founders: readonly ServedNode[];
  readonly client: Client;
  readonly #run: Run;
  readonly #network: Network;
  readonly #disks = new Map<string, FailingDisk>();
  #extra: ServedNode | undefined;
  #isAdding = false;
  #lastNumber = 3;

  static async create(run: Run, hardware: Hardware): Promise<Members> {
    const [node1 = 0, node2 = 0, node3 = 0] = await freePorts(3);
    const ports = { node1, node2, node3 };
    for (const id of NODE_IDS) await hardware.network.setPort(id, ports[id]);
    return new Members(run, hardware, ports);
  }

  private constructor(run: Run, { network, failingDisk }: Hardware, ports: Record<NodeId, number>) {
    const flags = NODE_IDS.flatMap((id) => ['--peer', `${id}=http://127.0.0.1:${ports[id]}`]);
    this.#run = run;
    this.#network = network;
    if (failingDisk !== undefined)
      for (const id of NODE_IDS)
        this.#disks.set(id, new FailingDisk(failingDisk, join(run.folder, `${id}-disk-fault`)));
    this.founders = NODE_IDS.map((id) => {
      const environment = { ...network.environmentFor(id, ports), ...this.#disks.get(id)?.environment };
      return new ServedNode(run, { id, port: ports[id], flags, environment });
    });
    this.client = createClient({ nodes: this.founders.map(({ url }) => url) });
  }

  /** Kills all nodes, deletes their data, and starts an empty cluster at the same addresses. */
  async found(): Promise<void> {
    await Promise.all([this.#dismissExtra(), ...this.founders.map((node) => node.stop())]);
    for (const node of this.founders) node.wipe();
    await Promise.all(this.founders.map((node) => node.start()));
    await this.healthy();
  }

  get dataDirs(): string[] {
    return [...this.founders, this.#extra].flatMap((node) => node?.dataDir ?? []);
  }

  async healthy(): Promise<void> {
    for (const node of this.founders) await this.#run.until('a healthy cluster', () => node.expectHealthy());
  }

  /** Replaces the current partial failure, or ends it if undefined. */
  async impair(fault: Fault | undefined): Promise<void> {
    for (const node of this.founders) node.setFrozen(fault?.kind === 'stop' && fault.nodes[0] === node.id);
    for (const [id, disk] of this.#disks)
      if (fault?.nodes[0] === id && DISK_KINDS.includes(fault.kind)) failDisk(disk, fault);
      else disk.work();
    await this.#network.setLinkStates(linkStatesUnder(fault === undefined ? [] : [fault]));
  }

  async planChange(): Promise<void> {
    this.#isAdding = this.#extra === undefined;
    if (!this.#isAdding) return;
    const flags = this.founders.flatMap(({ url }) => ['--join', url]);
    this.#extra = new ServedNode(this.#run, {
      id: `node${++this.#lastNumber}`,
      port: await freePort(),
      flags,
    });
    await this.#extra.start();
  }

  /** Begins the planned membership change if necessary. Unless it is committed, rejects with its current state. */
  async advance(): Promise<void> {
    const id = this.#extra?.id ?? '';
    const { change, epoch, nodes } = await this.client.cluster.status();
    const problems = nodes.flatMap((node) =>
      node.problem === undefined ? [] : `${node.id}: ${node.problem}`,
    );
    if (change !== undefined) throw new Error([`${change.phase} in epoch ${epoch}`, ...problems].join('; '));
    if (nodes.some((node) => node.id === id && node.role === 'member') === this.#isAdding) return;
    await this.client.cluster.change({
      [this.#isAdding ? 'add' : 'remove']: [id],
      signal: AbortSignal.timeout(2000),
    });
  }

  async finishChange(): Promise<void> {
    const epochOf = async () =>
      (await this.#run.until('the members', () => this.client.cluster.status())).epoch;
    const first = await epochOf();
    await this.#run.until('a membership change', () => this.advance());
    const epochs = (await epochOf()) - first;
    if (epochs > EPOCHS_MAX)
      throw new Error(`a membership change kept starting over without a fault, for ${epochs} epochs`);
    this.#run.count('membership changes');
    if (!this.#isAdding) await this.#dismissExtra();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([
      this.client.close(),
      this.#dismissExtra(),
      ...this.founders.map((node) => node[Symbol.asyncDispose]()),
    ]);
  }

  async #dismissExtra(): Promise<void> {
    const extra = this.#extra;
    this.#extra = undefined;
    await extra?.[Symbol.asyncDispose]();
  }
}
