/** An in-process cluster of real nodes for tests, with fault injection. */
import { type Client, createClient } from '@mendlog/client';
import { checkNames, MendlogError, toMendlogError } from '@mendlog/core';
import { ClusterFolder, removeAbandoned } from './cluster-folder.ts';
import { ClusterNode, type TestNode, type TestNodeOptions } from './cluster-node.ts';
import { differences, notNoticed, untilNothingIsMissing } from './healing.ts';
import { Network, type NodeState } from './network.ts';

/** The options of `startCluster()`. The node options apply to every node. */
export interface ClusterOptions extends TestNodeOptions {
  /** Number of nodes, from 1 to 9. Defaults to 3. Their ids are node1, node2 and so on. */
  readonly nodes?: number | undefined;
}

/** The node options whose value the cluster would replace. */
const REPLACED_OPTIONS = ['id', 'dataDir', 'listen', 'peers', 'join', 'advertise'];
const NODES_MAX = 9;
const NOTICE_MS = 4000;
/**
 * The default timeout of `untilHealed()`. It is below the 5 s default timeout of Jest and Vitest, so that a test fails
 * with the actual reason.
 */
const HEALING_MS = 4000;
/** The client's timeout. It lets a request to a paused node fail over within a test's default timeout of 5 s. */
const CLIENT_TIMEOUT_MS = 2000;

/** Starts a cluster and waits until all nodes see each other. Rejects like createNode, after cleaning up. */
export function startCluster(options: ClusterOptions = {}): Promise<TestCluster> {
  return TestCluster.start(options);
}

/** A running test cluster, returned by `startCluster()`. */
export class TestCluster implements AsyncDisposable {
  readonly #folder = ClusterFolder.make();
  readonly #network = new Network();
  #nodes: readonly ClusterNode[];
  readonly #options: TestNodeOptions;
  #lastNumber: number;
  #client: Client | undefined;
  #closing: Promise<void> | undefined;

  static async start({ nodes = 3, ...options }: ClusterOptions): Promise<TestCluster> {
    if (!Number.isInteger(nodes) || nodes < 1 || nodes > NODES_MAX)
      throw new MendlogError('BAD_CONFIG', `nodes is ${nodes}: expected an integer from 1 to ${NODES_MAX}`);
    const replaced = REPLACED_OPTIONS.find((name) => Reflect.get(options, name) !== undefined);
    if (replaced !== undefined)
      throw new MendlogError('BAD_CONFIG', `startCluster has no option ${replaced}: the cluster sets it`);
    const cluster = new TestCluster(nodes, options);
    try {
      await cluster.#network.open(cluster.#nodes.map(({ id }) => id));
      await Promise.all(cluster.#nodes.map((node) => node.start()));
      await cluster.#untilNoticed();
      return cluster;
    } catch (cause) {
      await cluster.close();
      throw cause;
    }
  }

  private constructor(count: number, options: TestNodeOptions) {
    this.#options = options;
    this.#lastNumber = count;
    const place = { network: this.#network, folder: this.#folder.path };
    this.#nodes = Array.from({ length: count }, (_, i) => new ClusterNode(`node${i + 1}`, place, options));
  }

  /** A client for all nodes. To create one with other options, use `urls`. */
  get client(): Client {
    this.#client ??= createClient({ nodes: this.urls, timeoutMs: CLIENT_TIMEOUT_MS });
    return this.#client;
  }

  /** The nodes with their current states. */
  get nodes(): readonly TestNode[] {
    return this.#nodes;
  }

  /** Node URLs for `createClient({ nodes })` in the application under test. A node keeps its URL. */
  get urls(): readonly string[] {
    return this.#nodes.map(({ url }) => url);
  }

  /**
   * Simulates SIGKILL: the node immediately stops responding and writing. Resolves once the other nodes have
   * detected the failure.
   */
  async kill(id: string): Promise<void> {
    this.#expect(id, ['running', 'isolated', 'paused']).kill();
    await this.#untilNoticed();
  }

  /** Restarts a killed node with the data it had. Resolves once it is back in sync. */
  async restart(id: string): Promise<void> {
    const wasAllDown = this.#nodes.every(({ state }) => state === 'killed');
    await this.#expect(id, ['killed']).start();
    await this.#untilNoticed();
    if (wasAllDown) await this.#untilClientReconnects();
  }

  /**
   * Starts another node and adds it to the cluster. Resolves once it holds its replicas. A single node is
   * restarted first.
   */
  async addNode(options: Pick<TestNodeOptions, 'zone'> = {}): Promise<TestNode> {
    checkNames('addNode', options, new Set(['zone']));
    const { zone } = options;
    const place = { network: this.#network, folder: this.#folder.path, isAdded: true };
    const node = new ClusterNode(`node${++this.#lastNumber}`, place, {
      ...this.#options,
      ...(zone && { zone }),
    });
    if (this.#nodes.length === 1) {
      await this.#expect(this.#nodes[0]?.id ?? '', ['running']).prepareToGrow();
      await this.#untilClientReconnects();
    }
    await this.#network.open([node.id]);
    this.#nodes = [...this.#nodes, node];
    try {
      await node.start();
      await this.client.cluster.change({ add: [node.id] });
    } catch (cause) {
      await this.#drop(node);
      throw cause;
    }
    await this.#untilNoticed();
    return node;
  }

  /** Removes a node from the cluster, even a killed one, and stops it. Rejects like `client.cluster.change`. */
  async removeNode(
    id: string,
    options: { readonly replicationFactor?: number | undefined } = {},
  ): Promise<void> {
    checkNames('removeNode', options, new Set(['replicationFactor']));
    const { replicationFactor } = options;
    const node = this.#expect(id, ['running', 'killed']);
    await this.client.cluster.change({
      [node.state === 'killed' ? 'gone' : 'remove']: [id],
      replicationFactor,
    });
    await this.#drop(node);
  }

  async #drop(node: ClusterNode): Promise<void> {
    this.#nodes = this.#nodes.filter((other) => other !== node);
    this.#network.remove(node.id);
    await node.close();
  }

  /** Simulates SIGSTOP: connections stay open but carry no data. Peers detect it in a second or two. */
  async pause(id: string): Promise<void> {
    this.#expect(id, ['running']);
    this.#network.setState(id, 'paused');
  }

  /** Lets a paused node continue. */
  async resume(id: string): Promise<void> {
    await this.#change(id, 'paused', 'running');
  }

  /**
   * Cuts the node off from its peers, but not from clients. Resolves once all nodes have detected it. A node that has
   * been running since before the last `addNode()` is restarted first.
   */
  async isolate(id: string): Promise<void> {
    const node = this.#expect(id, ['running']);
    if (!this.#nodes.every((other) => node.hasLinkTo(other.id))) {
      await this.kill(id);
      await this.restart(id);
    }
    await this.#change(id, 'running', 'isolated');
  }

  /** Ends the isolation of a node. Resolves once all nodes have detected that it is back. */
  async rejoin(id: string): Promise<void> {
    await this.#change(id, 'isolated', 'running');
  }

  /**
   * Triggers anti-entropy for partitions that differ, and resolves once all replicas are equal. On timeout,
   * rejects with READ_TIMEOUT and lists the differences.
   */
  async untilHealed(options: { readonly timeoutMs?: number | undefined } = {}): Promise<void> {
    checkNames('untilHealed', options, new Set(['timeoutMs']));
    const { timeoutMs = HEALING_MS } = options;
    for (const { id } of this.#nodes) this.#expect(id, ['running']);
    const nodes = this.#nodes.flatMap(({ node }) => node ?? []);
    await untilNothingIsMissing('the replicas still differ', timeoutMs, async () => {
      const unseen = await notNoticed(this.#nodes);
      return unseen.length > 0 ? unseen : await differences(nodes);
    });
  }

  /** Stops all nodes and deletes their data. `await using` calls this too. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    await this.#client?.close();
    this.#network.close();
    await Promise.all(this.#nodes.map((node) => node.close()));
    this.#folder.remove();
    removeAbandoned();
  }

  async #change(id: string, from: NodeState, to: NodeState): Promise<void> {
    this.#expect(id, [from]);
    this.#network.setState(id, to);
    await this.#untilNoticed();
  }

  async #untilNoticed(): Promise<void> {
    const what = 'the nodes still disagree about which nodes are up';
    await untilNothingIsMissing(what, NOTICE_MS, () => notNoticed(this.#nodes));
  }

  /**
   * Waits until the client has reconnected. Without any connection it fails calls at once, and it reconnects only after
   * a backoff.
   */
  async #untilClientReconnects(): Promise<void> {
    await untilNothingIsMissing('the client has not reconnected', NOTICE_MS, async () => {
      try {
        await this.#client?.partition('reconnect-probe').get('probe', { consistency: 'ONE' });
        return [];
      } catch (thrown) {
        const { code, message } = toMendlogError(thrown);
        return code === 'UNREACHABLE' || code === 'CONNECTION_LOST' ? [message] : [];
      }
    });
  }

  #expect(id: string, states: readonly NodeState[]): ClusterNode {
    const node = this.#nodes.find((one) => one.id === id);
    if (node === undefined)
      throw new TypeError(`unknown node ${id}: the nodes are ${this.#nodes.map((one) => one.id).join(', ')}`);
    if (this.#closing !== undefined) throw new TypeError('the cluster is closed');
    if (node.isStarting) throw new TypeError(`${id} is starting: wait for restart('${id}') first`);
    if (!states.includes(node.state))
      throw new TypeError(`${id} is ${node.state}: ${NEXT_STEPS[node.state].replaceAll('ID', id)}`);
    return node;
  }
}

/** How to leave each state, for error messages. */
const NEXT_STEPS: Readonly<Record<NodeState, string>> = {
  running: "only kill('ID'), pause('ID') or isolate('ID') changes that",
  killed: "call restart('ID') first",
  paused: "call resume('ID') first",
  isolated: "call rejoin('ID') first",
};
