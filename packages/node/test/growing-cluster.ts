// Nodes in this process that begin as one, and join it one by one.
import { join } from 'node:path';
import { type Client, type ClientOptions, createClient } from '@mendlog/client';
import { createNode, type MendlogNode, type NodeOptions } from '@mendlog/node';
import { temporaryFolder } from './temporary-folder.js';
import { freePorts } from './test-cluster.js';

export class GrowingCluster implements AsyncDisposable {
  readonly #folder = temporaryFolder();
  readonly #options = new Map<string, NodeOptions>();
  readonly #nodes = new Map<string, MendlogNode>();
  readonly #clients: Client[] = [];

  /** A node keeps its first options across restarts. `changes` are of this start alone. */
  async start(id: string, changes: Partial<NodeOptions> = {}): Promise<MendlogNode> {
    const [port] = await freePorts(1);
    const seeds = [...this.#nodes.values()].map(({ url }) => url);
    const options = this.#options.get(id) ?? {
      id,
      dataDir: this.pathOf(id),
      listen: `127.0.0.1:${port}`,
      writeTimeoutMs: 10_000,
      readTimeoutMs: 10_000,
      ...(seeds.length > 0 && { join: seeds }),
    };
    this.#options.set(id, options);
    const node = await createNode({ ...options, ...changes });
    this.#nodes.set(id, node);
    return node;
  }

  /** Starts the nodes, and adds all but the first. */
  async form(ids: readonly string[], changes: Partial<NodeOptions> = {}): Promise<Client> {
    for (const id of ids) await this.start(id, changes);
    const client = this.client(ids[0] ?? '', changes.secret === undefined ? {} : { secret: changes.secret });
    await client.cluster.change({ add: ids.slice(1) });
    return client;
  }

  async stop(id: string): Promise<void> {
    await this.node(id).close();
    this.#nodes.delete(id);
  }

  node(id: string): MendlogNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`${id} is not running`);
    return node;
  }

  /** A client that is given only this node. */
  client(id: string, options: Partial<ClientOptions> = {}): Client {
    const client = createClient({ nodes: [this.node(id).url], timeoutMs: 20_000, ...options });
    this.#clients.push(client);
    return client;
  }

  async recordsOn(id: string): Promise<number> {
    const [summary] = await this.node(id).service.summary();
    return summary?.partitions.reduce((sum, { records }) => sum + records, 0) ?? 0;
  }

  pathOf(name: string): string {
    return join(this.#folder.path, name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    await Promise.all([...this.#nodes.values()].map((node) => node.close()));
    this.#folder[Symbol.dispose]();
  }
}
