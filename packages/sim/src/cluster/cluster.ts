/** The machines of a run, their network, and production clients that connect to them. */
import type { Client, ClientOptions } from '@mendlog/client';
import { createClientOn } from '@mendlog/client/internal';
import { rankedMembers } from '@mendlog/core';
import { type Membership, membersOf } from '@mendlog/core/cluster';
import type { NodeCalls } from '@mendlog/node';
import { Connection } from '@mendlog/transport/connection';
import type { Scenario } from '../scenario.ts';
import { Network } from '../world/network.ts';
import { SimProcess } from '../world/process.ts';
import type { World } from '../world/world.ts';
import type { Disk } from './disk.ts';
import { Machine, type NodeObserver } from './machine.ts';

const SECRET = 'the secret of a simulated cluster';

export class Cluster {
  readonly world: World;
  readonly scenario: Scenario;
  readonly network: Network;
  readonly machines: readonly Machine[];
  readonly clientHosts: string[] = [];
  /** The latest membership that any node has adopted. */
  #membership: Membership;
  readonly #preferred = new Map<string, Machine[]>();
  /** The IDs of all nodes that are or ever were members. */
  readonly #added = new Set<string>();
  readonly #urls: Readonly<Record<string, string>>;

  constructor(world: World, scenario: Scenario) {
    const { nodeIds, members } = scenario;
    const peers = Object.fromEntries(nodeIds.map((id, i) => [id, `http://127.0.0.1:${7001 + i}`]));
    const network = new Network(world, (url) => nodeIds.find((id) => peers[id] === url) ?? url);
    this.world = world;
    this.scenario = scenario;
    this.network = network;
    this.#urls = peers;
    const founders = Object.entries(peers).slice(0, members?.founders);
    const roster = {
      members: founders.map(([id, url]) => ({ id, url, joined: 0 })),
      replicationFactor: scenario.node.replicationFactor,
    };
    this.#membership = { epoch: 0, base: 0, roster };
    this.machines = Object.entries(peers).map(([id, url], i) => {
      const place =
        i < founders.length
          ? { peers: Object.fromEntries(founders) }
          : { join: Object.values(peers).filter((one) => one !== url) };
      const node = {
        ...scenario.node,
        ...place,
        id,
        listen: new URL(url).host,
        zone: members?.zones[id],
        secret: SECRET,
      };
      return new Machine({ world, network, node, scenario, isRemoved: () => this.isRemoved(id) });
    });
    this.membership = this.#membership;
  }

  get membership(): Membership {
    return this.#membership;
  }

  set membership(membership: Membership) {
    this.#membership = membership;
    this.#preferred.clear();
    for (const { id } of membersOf(membership)) this.#added.add(id);
  }

  /** The machines that are members in the latest membership epoch, including those that are joining. */
  get members(): readonly Machine[] {
    if (this.scenario.members === undefined) return this.machines;
    const members = membersOf(this.#membership);
    return this.machines.filter((machine) => members.some(({ id }) => id === machine.id));
  }

  isRemoved(id: string): boolean {
    return this.#added.has(id) && !this.members.some((machine) => machine.id === id);
  }

  /** Sets the observer of the processes that start from now on. */
  observeWith(observer: NodeObserver): void {
    for (const machine of this.machines) machine.observer = observer;
  }

  /**
   * Returns a partition's replicas in order of preference, by default for the cluster's replication factor. During a
   * membership change, these are the old replicas.
   */
  replicasOf(partition: string, replicationFactor = this.#membership.roster.replicationFactor): Machine[] {
    const preferred = this.#preferred.getOrInsertComputed(partition, () =>
      rankedMembers(partition, this.#membership.roster.members).flatMap((id) =>
        this.machines.filter((machine) => machine.id === id),
      ),
    );
    return preferred.slice(0, replicationFactor);
  }

  /** Returns a partition's replicas for the replication factor that is in the catalog on `machine`'s disk. */
  currentReplicasOf(partition: string, machine = this.members[0]): Machine[] {
    return this.replicasOf(
      partition,
      machine?.disk.contents.catalog.get(partition)?.options.replicationFactor,
    );
  }

  /** Every disk that a machine has or has had. */
  get disks(): Disk[] {
    return this.machines.flatMap(({ disk, lostDisks }) => [disk, ...lostDisks]);
  }

  /** Returns the highest trim watermark that any disk has flushed. */
  trimmedTo(partition: string): number {
    return Math.max(...this.disks.map(({ flushed }) => flushed.trimmedTo(partition)));
  }

  /** Like `trimmedTo`, but includes a drop that is so far only in a catalog. */
  removedTo(partition: string): number {
    const floors = this.disks.map(({ contents }) => contents.catalog.get(partition)?.floor ?? 0);
    return Math.max(this.trimmedTo(partition), ...floors);
  }

  othersThan(machine: Machine): Machine[] {
    return this.members.filter((other) => other !== machine);
  }

  /** Lets a host connect only to the nodes `ids`. */
  confine(host: string, ids: readonly string[]): void {
    const others = this.scenario.nodeIds.filter((id) => !ids.includes(id));
    this.network.refuse(others.map((id) => `${host}=>${id}` as const));
  }

  /** Opens a connection to one node, from a host that no fault cuts off. */
  connectTo({ id }: Machine, token: string): Connection<NodeCalls> {
    const ports = this.network.portsOf(new SimProcess(this.world, `probe of ${id}`));
    return new Connection({ url: this.#urls[id] ?? '', token }, ports);
  }

  /** Creates a client in a simulated process of its own. Without a token, it authenticates with the cluster secret. */
  connect(
    host: string,
    options: Partial<Pick<ClientOptions, 'token' | 'nodes' | 'consistency'>> = {},
  ): Client {
    this.clientHosts.push(host);
    return createClientOn(this.network.portsOf(new SimProcess(this.world, host)), {
      nodes: Object.values(this.#urls),
      secret: SECRET,
      timeoutMs: this.scenario.clientTimeoutMs,
      ...options,
    });
  }
}
