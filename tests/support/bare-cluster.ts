// A cluster of nodes in this process, for tests that reach into nodes and their data folders. Each node has a fixed
// port, without a proxy, and stops cleanly. To kill, pause or isolate nodes, use startCluster() of @mendlog/testing.

import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, type ClientOptions, createClient } from '@mendlog/client';
import { encodePacked, type PackedGroup, toMendlogError } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import {
  clusterSecret,
  createNode,
  type MendlogNode,
  type NodeCalls,
  type NodeOptions,
  peerToken,
  type Service,
} from '@mendlog/node';
import { freePort, freePorts } from '@mendlog/node/free-ports';
import { restoreBackup } from '@mendlog/transfer/offline';
import { Connection } from '@mendlog/transport/connection';
import { soon } from './eventually.ts';
import { temporaryFolder } from './temporary-folder.ts';

const HOST = '127.0.0.1';
const START_ATTEMPTS_MAX = 5;
/** Puts every call in the control lane, where it carries no send time, which older protocols reject. */
const WITHOUT_SEND_TIMES = Object.assign(new Map<string, 'control'>(), { get: () => 'control' as const });

export async function contentsOf(
  client: Client,
  partition: string,
  consistency: 'QUORUM' | 'ALL',
): Promise<string[]> {
  const found: string[] = [];
  for await (const { key, value } of client.partition(partition).scan({ consistency }))
    if (value !== undefined) found.push(key === undefined ? `${value}` : `${key}=${value}`);
  return found.sort();
}

export type Create = (options: NodeOptions) => Promise<MendlogNode>;

export class BareCluster implements AsyncDisposable {
  /** The nodes of the peer list. */
  readonly ids: readonly string[];
  readonly #folder = temporaryFolder();
  readonly urls: Readonly<Record<string, string>>;
  /** The protocol versions that `ask` offers. Set them while the nodes run a release that this build refuses. */
  protocols: readonly string[] | undefined;
  readonly #nodes = new Map<string, MendlogNode>();
  readonly #joiners = new Map<string, Pick<NodeOptions, 'listen' | 'join'>>();
  readonly #clients: Client[] = [];
  readonly #options: Partial<NodeOptions>;
  readonly #createNode: Create;

  private constructor(ports: readonly number[], options: Partial<NodeOptions>, create: Create) {
    this.#options = options;
    this.#createNode = create;
    this.ids = ports.map((_, i) => `n${i + 1}`);
    this.urls = Object.fromEntries(this.ids.map((id, i) => [id, `http://${HOST}:${ports[i]}`]));
  }

  /** Resolves when every node sees every other one. */
  static async start(
    count = 3,
    options: Partial<NodeOptions> = {},
    create: Create = createNode,
  ): Promise<BareCluster> {
    for (let attempt = 1; ; attempt++) {
      const cluster = new BareCluster(await freePorts(count), options, create);
      try {
        await Promise.all(cluster.ids.map((id) => cluster.start(id)));
        await cluster.allSeen();
        return cluster;
      } catch (error) {
        await cluster[Symbol.asyncDispose]();
        // Between being found free and being used, a port may go to another test.
        if (toMendlogError(error).code !== 'BAD_CONFIG' || attempt >= START_ATTEMPTS_MAX) throw error;
      }
    }
  }

  /** A cluster with a peer list, none of whose nodes has been started. */
  static async stopped(count = 3, options: Partial<NodeOptions> = {}): Promise<BareCluster> {
    return new BareCluster(await freePorts(count), options, createNode);
  }

  /** A cluster without a peer list: the first node that is started founds it, and later ones wait to be added. */
  static empty(): BareCluster {
    return new BareCluster(
      [],
      { writeTimeoutMs: 10_000, readTimeoutMs: 10_000, reconciliation: {} },
      createNode,
    );
  }

  /** `options` apply only to this start. */
  async start(id: string, options: Partial<NodeOptions> = {}): Promise<MendlogNode> {
    const node = await this.#createNode({
      id,
      dataDir: this.dataDirOf(id),
      ...(this.ids.includes(id)
        ? { listen: new URL(this.urlOf(id)).host, peers: this.urls }
        : await this.#joiner(id)),
      writeTimeoutMs: 5000,
      readTimeoutMs: 5000,
      // Else a test of hints or of read repair would pass without them, some seconds later.
      reconciliation: { intervalMs: 0 },
      ...this.#options,
      ...options,
    });
    this.#nodes.set(id, node);
    return node;
  }

  /** A node keeps its port and its seeds across restarts. */
  async #joiner(id: string): Promise<Pick<NodeOptions, 'listen' | 'join'>> {
    const listen = `${HOST}:${await freePort()}`;
    const seeds = this.running.map(({ url }) => url);
    const options = this.#joiners.get(id) ?? { listen, ...(seeds.length > 0 && { join: seeds }) };
    this.#joiners.set(id, options);
    return options;
  }

  /**
   * Restarts the first node with `join`, without which it cannot grow. Its later starts omit that, like those of a
   * cluster that grew under an earlier release.
   */
  async restartToGrow(id: string, options: Partial<NodeOptions> = {}): Promise<void> {
    const join = this.running.map(({ url }) => url);
    await this.stop(id);
    await this.start(id, { join, ...options });
    await using client = createClient({ nodes: [this.node(id).url], secret: options.secret });
    await soon(
      'the other nodes to announce themselves',
      () => client.cluster.status(),
      ({ nodes }) => nodes.length === join.length,
    );
  }

  /** Starts the nodes of an empty cluster, and adds all but the first. */
  async form(ids: readonly string[], options: Partial<NodeOptions> = {}): Promise<Client> {
    for (const id of ids) await this.start(id, options);
    await this.restartToGrow(ids[0] ?? '', options);
    const client = this.client(ids[0] ?? '', { secret: options.secret });
    await client.cluster.change({ add: ids.slice(1) });
    return client;
  }

  /** A client that is given only this node, and is closed with the cluster. */
  client(id: string, options: Partial<ClientOptions> = {}): Client {
    const client = createClient({ nodes: [this.node(id).url], timeoutMs: 20_000, ...options });
    this.#clients.push(client);
    return client;
  }

  async recordsOn(id: string): Promise<number> {
    const [summary] = await this.node(id).service.summary();
    return summary?.partitions.reduce((sum, { records }) => sum + records, 0) ?? 0;
  }

  /** The first sample of a node's metric, or NaN if there is none. */
  async metric(id: string, name: string): Promise<number> {
    const text = await this.node(id).service.metrics();
    return Number(new RegExp(`^${name}\\{.*\\} (.+)$`, 'm').exec(text)?.[1]);
  }

  dataDirOf(id: string): string {
    return join(this.#folder.path, id);
  }

  async stop(id: string): Promise<void> {
    const node = this.node(id);
    this.#nodes.delete(id);
    await node.close();
    // The others may not know a node that is not in the peer list.
    if (!this.ids.includes(id)) return;
    // The others notice a closed connection at once, but not in the same turn.
    for (const other of this.running) {
      await soon(
        `${other.id} to see that ${id} is down`,
        () => statusesSeenBy(other),
        (statuses) => statuses.get(id) === 'DOWN',
      );
    }
  }

  async startAll(options: Partial<NodeOptions> = {}, ids = this.ids): Promise<void> {
    const starts = await Promise.allSettled(ids.map((id) => this.start(id, options)));
    for (const start of starts) if (start.status === 'rejected') throw start.reason;
  }

  /** Founds a cluster without the data of `absent`. That takes all peers, so an empty node briefly stands in for it. */
  async foundWithout(absent: string): Promise<void> {
    await Promise.all(
      this.ids.map((id) => this.start(id, id === absent ? { dataDir: this.dataDirOf('stand-in') } : {})),
    );
    await this.allSeen();
    await this.stop(absent);
  }

  async stopAll(): Promise<void> {
    await Promise.all(this.running.map((node) => node.close()));
    this.#nodes.clear();
  }

  wipe(id: string): void {
    rmSync(this.dataDirOf(id), { recursive: true, force: true });
  }

  /** Restarts a node without its data, as after its disk was replaced. */
  async restartEmpty(id: string): Promise<void> {
    await this.stop(id);
    this.wipe(id);
    await this.start(id);
  }

  /** Replaces a directory of the cluster's folder with a copy of another one. */
  copy(from: string, to: string): void {
    this.wipe(to);
    cpSync(this.dataDirOf(from), this.dataDirOf(to), { recursive: true });
  }

  backUp(id: string, name: string) {
    return this.node(id).backup(this.dataDirOf(name));
  }

  async restore(name: string, id: string): Promise<void> {
    this.wipe(id);
    await restoreBackup({ from: this.dataDirOf(name), to: this.dataDirOf(id), nodeId: id, tokens: true });
  }

  /** A client of the running nodes, for the length of `use`. */
  async withClient<Result>(use: (client: Client) => Promise<Result>): Promise<Result> {
    await using client = createClient({ nodes: this.running.map(({ url }) => url) });
    return await use(client);
  }

  /** The live records of a partition, sorted: `key=value`, or an appended value. */
  contents(partition: string, consistency: 'QUORUM' | 'ALL' = 'QUORUM'): Promise<string[]> {
    return this.withClient((client) => contentsOf(client, partition, consistency));
  }

  /** Fences and purges on the running nodes, as the purger does once they are equal. */
  async purge(partition: string): Promise<void> {
    await this.converged();
    const ids = this.running.map(({ id }) => id);
    const [
      {
        heads: [counter = 0],
      },
      { purgedTo },
    ] = await this.ask(ids[0] ?? '', ({ peer }) =>
      Promise.all([peer.heads.query({ partitions: [partition] }), peer.root.query({ partition })]),
    );
    for (const id of ids)
      await this.ask(id, ({ peer }) => peer.fence.mutate({ partition, counter, purgedTo }));
    for (const id of ids) await this.ask(id, ({ peer }) => peer.purge.mutate({ partition, counter }));
  }

  /** Waits until every running node sees all the others as up and in sync. */
  async allSeen(): Promise<void> {
    for (const node of this.running) {
      await soon(
        `${node.id} to see ${this.running.map(({ id }) => id).join(', ')}`,
        () => statusesSeenBy(node),
        (statuses) => this.running.every(({ id }) => statuses.get(id) === 'UP and votes'),
      );
    }
  }

  get running(): readonly MendlogNode[] {
    return [...this.#nodes.values()];
  }

  get services(): readonly Service[] {
    return this.running.map(({ service }) => service);
  }

  node(id: string): MendlogNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`${id} is not running`);
    return node;
  }

  urlOf(id: string): string {
    return this.urls[id] ?? '';
  }

  /** Stores groups on one replica alone, past every coordinator: a divergence made to measure. */
  async storeOnlyOn(id: string, groups: readonly PackedGroup[]): Promise<void> {
    for (const group of groups)
      await this.ask(id, (call) => call.peer.store.mutate({ packed: encodePacked([group]) }));
  }

  /** Asks one node as a peer does. */
  async ask<Answer>(
    id: string,
    question: (call: Connection<NodeCalls>['call']) => Promise<Answer>,
  ): Promise<Answer> {
    const { protocols } = this;
    const token = peerToken(loadKernel(), clusterSecret(undefined, HOST));
    const connection = new Connection<NodeCalls>({
      url: this.urlOf(id),
      token,
      ...(protocols && { protocols, lanes: WITHOUT_SEND_TIMES }),
    });
    try {
      await connection.waitUntilOpen(5000);
      return await question(connection.call);
    } finally {
      connection.close();
    }
  }

  /** The root of each node over all its partitions. */
  async roots(): Promise<string[]> {
    const summaries = await Promise.all(this.services.map((service) => service.summary()));
    return summaries.map(([summary]) => summary?.root ?? 'none');
  }

  /** Waits until all running replicas hold the same records. */
  async converged(): Promise<void> {
    await soon(
      'equal roots',
      () => this.roots(),
      (roots) => new Set(roots).size === 1,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    await this.stopAll();
    this.#folder[Symbol.dispose]();
  }
}

async function statusesSeenBy(node: MendlogNode): Promise<Map<string, string>> {
  const { nodes } = await node.service.health();
  return new Map(
    nodes.map(({ id, status, withoutVote }) => [
      id,
      status === 'UP' && withoutVote === undefined ? 'UP and votes' : status,
    ]),
  );
}
