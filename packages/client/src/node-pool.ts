/**
 * The client's connections: one to each node of the cluster, found through any of the given addresses,
 * and the choice of the node that a partition's calls go to: the first of its primaries that is
 * connected and not silent, since that is the one that coordinates.
 */

import type { Duplex } from 'node:stream';
import { MendlogError, preferenceList, toMendlogError } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { Connection, type ConnectionKey } from '@mendlog/transport/connection';
import { isLoopback } from '@mendlog/transport/psk';
import type { Runtime } from '@mendlog/transport/runtime';
import type { NetworkPorts } from '@mendlog/transport/socket';
import { CircuitBreaker, type CircuitEvent } from './circuit-breaker.js';

export type NodeConnection = Connection<NodeCalls>;

export interface PoolNode {
  readonly id: string;
  readonly connection: NodeConnection;
  /** Resolves when the first attempt to connect has ended, well or not. */
  readonly attempted: Promise<void>;
}

/** A node in this process: its client reaches it without the network. */
export interface LocalNode {
  readonly id: string;
  readonly url: string;
  connect(): Duplex | undefined;
}

function isLocal(node: unknown): node is LocalNode {
  return typeof node === 'object' && node !== null && 'connect' in node;
}

interface NodePoolOptions {
  readonly network: NetworkPorts;
  readonly timeoutMs: number;
  /** What connections show: the first that a node takes. */
  readonly keys: readonly ConnectionKey[];
  /** Told when a node is asked no longer, or again. */
  readonly onCircuit?: ((event: CircuitEvent) => void) | undefined;
}

interface Layout {
  readonly replicationFactor: number;
  readonly nodes: readonly { readonly id: string; readonly url: string }[];
}

/** One text for all ways to write a node's URL, the path under which a proxy has it included. */
function addressOf(url: string): string {
  const { origin, pathname } = new URL(url);
  return origin + pathname.replace(/\/+$/, '');
}

const PRIMARIES_REMEMBERED_MAX = 65_536;
const RETRY_MS = 50;
const READ_ATTEMPTS_MAX = 3;

export class NodePool {
  readonly runtime: Runtime;
  readonly #network: NetworkPorts;
  readonly #connections = new Map<string, NodeConnection>();
  readonly #breakers = new Map<NodeConnection, CircuitBreaker>();
  readonly #onCircuit: (event: CircuitEvent) => void;
  readonly #attempts = new Map<string, Promise<void>>();
  readonly #primaries = new Map<string, readonly NodeConnection[]>();
  #lastPartition: string | undefined;
  #lastPrimaries: readonly NodeConnection[] = [];
  readonly #timeoutMs: number;
  readonly #keys: readonly ConnectionKey[];
  /** Addresses on the network that were given. */
  readonly #given: string[] = [];
  /** By id: others may know the node by another address. */
  readonly #localUrls = new Map<string, string>();
  #layout: Layout | undefined;
  #ready: Promise<void> | undefined;
  #closed = false;

  constructor(
    nodes: readonly (string | LocalNode)[],
    { network, timeoutMs, keys, onCircuit = () => {} }: NodePoolOptions,
  ) {
    if (!Array.isArray(nodes) || nodes.length === 0)
      throw new MendlogError('BAD_CONFIG', 'nodes is empty or no list: give a list of at least one URL');
    this.#timeoutMs = timeoutMs;
    this.#keys = keys;
    this.#network = network;
    this.runtime = network.runtime;
    this.#onCircuit = onCircuit;
    for (const node of nodes) {
      const local = isLocal(node) ? node : undefined;
      const url = local?.url ?? String(node);
      if (!/^https?:\/\/[^?#]+$/.test(url) || !URL.canParse(url))
        throw new MendlogError('BAD_CONFIG', `nodes holds "${url}": a URL looks like http://127.0.0.1:8081`);
      if (local === undefined) this.#given.push(url);
      else this.#localUrls.set(local.id, url);
      this.#connect(url, local && (() => local.connect()));
    }
  }

  get isReady(): boolean {
    return this.#layout !== undefined;
  }

  /** How many nodes hold a partition that has no other number; 0 until `ready` has resolved. */
  get replicationFactor(): number {
    return this.#layout?.replicationFactor ?? 0;
  }

  /** A connection that is open and leads to none of the nodes by their own addresses: it was given as a gateway's. */
  get openGateway(): NodeConnection | undefined {
    const ofNodes = new Set(this.#layout?.nodes.map(({ url }) => addressOf(url)));
    return [...this.#connections].find(([url, { isOpen }]) => isOpen && !ofNodes.has(url))?.[1];
  }

  /** Resolves once the layout is known. Rejects with UNREACHABLE when no node answers in time. */
  async ready(): Promise<void> {
    if (this.#layout !== undefined) return;
    this.#ready ??= this.#learnLayout().finally(() => {
      this.#ready = undefined;
    });
    await this.#ready;
  }

  /** The connection for a partition's calls. Throws UNREACHABLE or CLOSED: nothing was sent. */
  pick(partition: string): NodeConnection {
    return this.#pick(partition, this.#lets);
  }

  /** The one that pick() would choose now, where nothing is sent yet: a node that is to be tried out stays so. */
  look(partition: string): NodeConnection {
    return this.#pick(partition, this.#wouldLet);
  }

  #pick(partition: string, lets: (connection: NodeConnection) => boolean): NodeConnection {
    if (this.#closed) throw new MendlogError('CLOSED', 'the client is closed');
    const primaries = this.#replicaSetOf(partition);
    for (const connection of primaries) if (connection.isResponsive && lets(connection)) return connection;
    // Where no node is of any use, the usual one says best why.
    const best = this.#anyOpen(lets) ?? this.#anyOpen();
    if (best !== undefined) return best;
    throw this.#noneOpen('no node can be reached');
  }

  /** Asks the node for a partition's calls, and notes what became of that. */
  async ask<Answer>(
    partition: string,
    ask: (connection: NodeConnection) => Promise<Answer>,
  ): Promise<Answer> {
    await this.ready();
    const connection = this.pick(partition);
    try {
      const answer = await ask(connection);
      this.answered({ connection });
      return answer;
    } catch (thrown) {
      this.answered({ connection, error: toMendlogError(thrown) });
      throw thrown;
    }
  }

  /** As `ask`. Reads change nothing, so one that a dying node took along is asked of the next node. */
  async read<Answer>(
    partition: string,
    ask: (connection: NodeConnection) => Promise<Answer>,
    signal?: AbortSignal,
  ): Promise<Answer> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.ask(partition, ask);
      } catch (thrown) {
        const isOver = attempt >= READ_ATTEMPTS_MAX || signal?.aborted === true;
        if (isOver || toMendlogError(thrown).code !== 'CONNECTION_LOST') throw thrown;
      }
    }
  }

  /** What became of a request: of one that failed in parts, undefined. */
  answered({ connection, error }: { connection: NodeConnection; error?: MendlogError | undefined }): void {
    const breaker = this.#breakers.get(connection);
    if (error === undefined) breaker?.succeeded();
    else breaker?.failed(error, this.runtime.now());
  }

  readonly #lets = (connection: NodeConnection): boolean =>
    this.#tripped(connection)?.lets(this.runtime.now()) ?? true;

  readonly #wouldLet = (connection: NodeConnection): boolean =>
    this.#tripped(connection)?.wouldLet(this.runtime.now()) ?? true;

  /** Only of these the clock is asked: each write comes by twice. */
  #tripped(connection: NodeConnection): CircuitBreaker | undefined {
    const breaker = this.#breakers.get(connection);
    return breaker?.isClosed === false ? breaker : undefined;
  }

  /** All nodes, the partition's primaries first. Throws CLOSED. */
  nodesFor(partition: string): readonly PoolNode[] {
    if (this.#closed) throw new MendlogError('CLOSED', 'the client is closed');
    const { nodes = [] } = this.#layout ?? {};
    const urlOf = new Map(nodes.map(({ id, url }) => [id, addressOf(url)]));
    return preferenceList(partition, [...urlOf.keys()], nodes.length).primaries.flatMap((id) => {
      const url = urlOf.get(id) ?? '';
      const [connection, attempted] = [this.#connections.get(url), this.#attempts.get(url)];
      return connection === undefined || attempted === undefined ? [] : [{ id, connection, attempted }];
    });
  }

  close(): void {
    this.#closed = true;
    for (const connection of this.#connections.values()) connection.close();
  }

  /** Each node with what is wrong; one that is there and does not take this client says most. */
  #noneOpen(what: string): MendlogError {
    const causes = [...this.#connections.values()].flatMap(({ failure }) => failure ?? []);
    const refused = causes.find(({ code }) => code !== 'UNREACHABLE');
    if (refused !== undefined) return new MendlogError(refused.code, refused.message);
    const nodes = [...this.#connections].map(([url, { failure }]) => failure?.message ?? url);
    return new MendlogError('UNREACHABLE', `${what}: ${nodes.join(', ')}`, { cause: causes[0] });
  }

  /** One that answers, if there is any, else one that is at least connected. */
  #anyOpen(isWanted = (_: NodeConnection) => true): NodeConnection | undefined {
    let silent: NodeConnection | undefined;
    for (const connection of this.#connections.values()) {
      if (!connection.isOpen || !isWanted(connection)) continue;
      if (connection.isResponsive) return connection;
      if (connection.isOpen) silent ??= connection;
    }
    return silent;
  }

  #tellCircuit(event: CircuitEvent): void {
    try {
      this.#onCircuit(event);
    } catch (thrown) {
      process.emitWarning(`onCircuit has thrown: ${toMendlogError(thrown).message}`);
    }
  }

  /**
   * Nodes tell each other's addresses without HTTPS: whoever was given it goes on with it. Whoever was given none, but a node in
   * this process, shows nothing in the clear to others that it has not named.
   */
  #asGiven(url: string): string {
    const isEncrypted = this.#keys.some(({ psk }) => psk !== undefined) || isLoopback(new URL(url).hostname);
    const isSecured =
      this.#given.length > 0 ? this.#given.every((given) => given.startsWith('https:')) : !isEncrypted;
    return isSecured ? url.replace(/^http:/, 'https:') : url;
  }

  #connect(url: string, connect?: LocalNode['connect']): void {
    const key = addressOf(url);
    if (this.#connections.has(key)) return;
    const attempted = new Promise<void>((resolve) => {
      const [shown, ...otherKeys] = this.#keys;
      const how = {
        timeoutMs: this.#timeoutMs,
        ...shown,
        otherKeys,
        connect,
        onOpen: resolve,
        onClose: resolve,
      };
      const connection: NodeConnection = new Connection({ url: key, ...how }, this.#network);
      this.#connections.set(key, connection);
      // What a listener throws is none of the call's that has told it.
      const tell = (event: CircuitEvent) => this.runtime.queueMicrotask(() => this.#tellCircuit(event));
      const breaker = new CircuitBreaker(this.runtime, (state, error) => tell({ url: key, state, error }));
      this.#breakers.set(connection, breaker);
    });
    this.#attempts.set(key, attempted);
  }

  #replicaSetOf(partition: string): readonly NodeConnection[] {
    if (this.#layout === undefined) return [];
    // A write asks twice.
    if (partition === this.#lastPartition) return this.#lastPrimaries;
    let connections = this.#primaries.get(partition);
    if (connections === undefined) {
      const { nodes, replicationFactor } = this.#layout;
      const urlOf = new Map(nodes.map(({ id, url }) => [id, addressOf(url)]));
      const { primaries } = preferenceList(partition, [...urlOf.keys()], replicationFactor);
      connections = primaries.flatMap((id) => this.#connections.get(urlOf.get(id) ?? '') ?? []);
      if (this.#primaries.size >= PRIMARIES_REMEMBERED_MAX) this.#primaries.clear();
      this.#primaries.set(partition, connections);
    }
    this.#lastPartition = partition;
    this.#lastPrimaries = connections;
    return connections;
  }

  async #learnLayout(): Promise<void> {
    const deadline = this.runtime.now() + this.#timeoutMs;
    for (;;) {
      if (this.#closed) throw new MendlogError('CLOSED', 'the client is closed');
      const leftMs = deadline - this.runtime.now();
      if (leftMs <= 0) {
        throw this.#noneOpen('no node answered');
      }
      const open = await this.#firstOpen(leftMs);
      const layout = await open?.call.cluster.layout
        .query(undefined, { timeoutMs: leftMs })
        .catch(() => undefined);
      if (layout !== undefined) {
        const nodes = layout.nodes.map(({ id, url }) => ({
          id,
          url: this.#localUrls.get(id) ?? this.#asGiven(url),
        }));
        this.#layout = { ...layout, nodes };
        for (const { url } of nodes) this.#connect(url);
        return;
      }
      await new Promise<void>((resolve) => this.runtime.setTimeout(resolve, Math.min(RETRY_MS, leftMs)));
    }
  }

  async #firstOpen(timeoutMs: number): Promise<NodeConnection | undefined> {
    const connections = [...this.#connections.values()];
    await Promise.any(
      connections.map(async (connection) => {
        if (!(await connection.waitUntilOpen(timeoutMs))) throw new Error('not open');
      }),
    ).catch(() => undefined);
    return this.#anyOpen();
  }
}
