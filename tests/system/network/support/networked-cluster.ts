// Three `mendlog serve` processes, each on a host of its own, that know each other by name. The test, its clients and
// the name server are on a fourth host. Use it only in an isolatedTest().
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, createClient } from '@mendlog/client';
import { preferenceList } from '@mendlog/core';
import type { Health } from '@mendlog/node';
import { type Command, MAIN, startCommand } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { NODE_IDS, type NodeId } from '@mendlog/test-support/nodes';
import { type Host, Network } from '../../support/namespaces.ts';
import { NameServer } from './name-server.ts';

const PORT = 8081;
const SECRET = '6f1d0c9a4be37852'.repeat(4);

export const nameOf = (nodeId: NodeId): string => `${nodeId}.mendlog.test`;
const urlOf = (nodeId: NodeId): string => `http://${nameOf(nodeId)}:${PORT}`;

/** A partition whose first replica is this node. */
export function partitionOf(nodeId: NodeId): string {
  for (let i = 0; ; i++) if (preferenceList(`p${i}`, NODE_IDS, 3).primaries[0] === nodeId) return `p${i}`;
}

export class NetworkedCluster implements AsyncDisposable {
  readonly network = new Network();
  readonly ownHost = this.network.addHost(process.pid);
  readonly names = new NameServer();
  readonly hosts: Record<NodeId, Host> = {
    node1: this.network.addHost(),
    node2: this.network.addHost(),
    node3: this.network.addHost(),
  };
  readonly #folder: string;
  readonly #commands = new Map<NodeId, Command>();

  private constructor(folder: string) {
    this.#folder = folder;
  }

  static async start(folder: string): Promise<NetworkedCluster> {
    const cluster = new NetworkedCluster(folder);
    await cluster.names.listen(cluster.ownHost.address);
    cluster.useNameServers(cluster.ownHost);
    cluster.publishAddresses();
    await cluster.startNodes(...NODE_IDS);
    await cluster.waitUntilHealthy();
    return cluster;
  }

  useNameServers(...hosts: Host[]): void {
    const lines = hosts.map(({ address }) => `nameserver ${address}\n`);
    writeFileSync(join(this.#folder, 'resolv.conf'), lines.join(''));
  }

  /** Points the name of each node at its entry in `hosts`. */
  publishAddresses(): void {
    for (const nodeId of NODE_IDS) this.names.addresses.set(nameOf(nodeId), this.hosts[nodeId].address);
  }

  client(options: { timeoutMs?: number } = {}): Client {
    return createClient({ nodes: NODE_IDS.map(urlOf), secret: SECRET, ...options });
  }

  /** Resolves when they listen. */
  async startNodes(...nodeIds: NodeId[]): Promise<void> {
    const commands = nodeIds.map((nodeId) => this.#spawn(nodeId));
    await eventually(
      `${nodeIds.join(', ')} to listen`,
      () => commands.map(({ stdout, stderr }) => stdout + stderr),
      (outputs) => outputs.every((output) => output.includes(' listens on ')),
    );
  }

  signal(nodeId: NodeId, signal: NodeJS.Signals): void {
    this.#commands.get(nodeId)?.kill(signal);
  }

  async stopNodes(signal: NodeJS.Signals, ...nodeIds: NodeId[]): Promise<void> {
    for (const nodeId of nodeIds) this.signal(nodeId, signal);
    await Promise.all(nodeIds.map((nodeId) => this.#commands.get(nodeId)?.ended));
  }

  logOf(nodeId: NodeId): string {
    return this.#commands.get(nodeId)?.stderr ?? '';
  }

  /** Asks by address, so that it works whatever the names say. */
  async healthAt(nodeId: NodeId): Promise<Health> {
    const url = `http://${this.hosts[nodeId].address}:${PORT}/api/health`;
    const response = await fetch(url, { signal: AbortSignal.timeout(5000) });
    return JSON.parse(await response.text());
  }

  async waitUntilHealthy(): Promise<void> {
    for (const nodeId of NODE_IDS)
      await eventually(
        `${nodeId} to report that all nodes are up and coordinate`,
        () => this.healthAt(nodeId),
        ({ status, nodes }) => status === 'UP' && nodes.every(({ steppedAside }) => !steppedAside),
      );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stopNodes('SIGKILL', ...NODE_IDS);
    this.names[Symbol.dispose]();
    this.network[Symbol.dispose]();
  }

  #spawn(nodeId: NodeId): Command {
    const { namespace, address } = this.hosts[nodeId];
    const command = startCommand(
      'ip',
      [
        ...['netns', 'exec', namespace, process.execPath, MAIN, 'serve'],
        ...['--id', nodeId, '--data', nodeId, '--listen', `${address}:${PORT}`],
        ...NODE_IDS.flatMap((id) => ['--peer', `${id}=${urlOf(id)}`]),
      ],
      { cwd: this.#folder, env: { MENDLOG_CLUSTER_SECRET: SECRET, MENDLOG_ACCESS: 'open' } },
    );
    this.#commands.set(nodeId, command);
    return command;
  }
}
