/** The machines of a run, their network, and production clients that connect to them. */
import type { Client, ClientOptions } from '@mendlog/client';
import { createClientOn } from '@mendlog/client/internal';
import { preferenceList } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { Connection } from '@mendlog/transport/connection';
import type { Scenario } from '../scenario.js';
import { Network } from '../world/network.js';
import { SimProcess } from '../world/process.js';
import type { World } from '../world/world.js';
import { Machine, type NodeObserver } from './machine.js';

const SECRET = 'the secret of a simulated cluster';

export class Cluster {
  readonly world: World;
  readonly scenario: Scenario;
  readonly network: Network;
  readonly machines: readonly Machine[];
  readonly clientHosts: string[] = [];
  readonly #preferred = new Map<string, Machine[]>();
  readonly #urls: Readonly<Record<string, string>>;

  constructor(world: World, scenario: Scenario) {
    const { nodeIds, callsMax } = scenario;
    const peers = Object.fromEntries(nodeIds.map((id, i) => [id, `http://127.0.0.1:${7001 + i}`]));
    const network = new Network(world, (url) => nodeIds.find((id) => peers[id] === url) ?? url);
    this.world = world;
    this.scenario = scenario;
    this.network = network;
    this.#urls = peers;
    this.machines = Object.entries(peers).map(([id, url]) => {
      const node = { ...scenario.node, id, listen: new URL(url).host, peers, secret: SECRET };
      return new Machine({ world, network, node, callsMax });
    });
  }

  /** It applies to the processes that start from now on. */
  observeWith(observer: NodeObserver): void {
    for (const machine of this.machines) machine.observer = observer;
  }

  /** By default with the cluster's replication factor. */
  replicasOf(partition: string, replicationFactor = this.scenario.node.replicationFactor): Machine[] {
    const { nodeIds } = this.scenario;
    const preferred =
      this.#preferred.get(partition) ??
      preferenceList(partition, nodeIds, nodeIds.length).primaries.flatMap((id) =>
        this.machines.filter((machine) => machine.id === id),
      );
    this.#preferred.set(partition, preferred);
    return preferred.slice(0, replicationFactor);
  }

  /** By the catalog of one node. */
  currentReplicasOf(partition: string, machine = this.machines[0]): Machine[] {
    return this.replicasOf(
      partition,
      machine?.disk.contents.catalog.get(partition)?.options.replicationFactor,
    );
  }

  othersThan(machine: Machine): Machine[] {
    return this.machines.filter((other) => other !== machine);
  }

  /** A connection to one node, from a host that no fault cuts off. */
  connectTo({ id }: Machine, token: string): Connection<NodeCalls> {
    const ports = this.network.portsOf(new SimProcess(this.world, `probe of ${id}`));
    return new Connection({ url: this.#urls[id] ?? '', token }, ports);
  }

  /** A client in a process of its own. Without a token it has the cluster secret. */
  connect(host: string, options: Pick<ClientOptions, 'token'> = {}): Client {
    this.clientHosts.push(host);
    return createClientOn(this.network.portsOf(new SimProcess(this.world, host)), {
      nodes: Object.values(this.#urls),
      secret: SECRET,
      timeoutMs: this.scenario.clientTimeoutMs,
      ...options,
    });
  }
}
