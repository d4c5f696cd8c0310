/**
 * Connection pool: one connection to each node of the cluster, discovered through any seed address. A partition's calls
 * are routed to the first replica that is responsive and has not stepped aside (declined to coordinate because of a
 * fault), because that replica is the coordinator.
 */

import type { Duplex } from 'node:stream';
import { type ErrorCode, isDraining, MendlogError, rankedMembers, toMendlogError } from '@mendlog/core';
import { replacementOf } from '@mendlog/core/cluster';
import type { Layout, NodeCalls } from '@mendlog/node';
import { Connection, type ConnectionKey } from '@mendlog/transport/connection';
import { ExpectedCluster } from '@mendlog/transport/expected-cluster';
import { SUSPECT_AFTER_MS_DEFAULT } from '@mendlog/transport/protocol';
import { isLoopback } from '@mendlog/transport/psk';
import type { Runtime, Timer } from '@mendlog/transport/runtime';
import type { NetworkPorts } from '@mendlog/transport/socket';
import { CircuitBreaker, type CircuitEvent } from './circuit-breaker.ts';
import { Failover } from './failover.ts';
import { SlowLinks } from './slow-links.ts';

export type NodeConnection = Connection<NodeCalls>;

export interface PoolNode {
  readonly id: string;
  readonly connection: NodeConnection;
  /** Resolves when the first connection attempt has succeeded or failed. */
  readonly attempted: Promise<void>;
}

/** A node in this process. The client connects to it without using the network. */
export interface LocalNode {
  readonly id: string;
  readonly url: string;
  /** Opens an in-process connection. Returns undefined once the node is closed. */
  connect(): Duplex | undefined;
}

function isLocal(node: unknown): node is LocalNode {
  return typeof node === 'object' && node !== null && 'connect' in node;
}

interface NodePoolOptions {
  readonly network: NetworkPorts;
  readonly timeoutMs: number;
  readonly suspectAfterMs?: number | undefined;
  /** Credentials, tried in order until a node accepts one. */
  readonly keys: readonly ConnectionKey[];
  /** Called when a node's circuit breaker changes state. */
  readonly onCircuit?: ((event: CircuitEvent) => void) | undefined;
}

/** Normalizes a node's URL, keeping any path prefix that a proxy serves it under. */
function addressOf(url: string): string {
  const { origin, pathname } = new URL(url);
  return origin + pathname.replace(/\/+$/, '');
}

function membersIn(layout: Layout | undefined): Layout['nodes'] {
  return [...(layout?.nodes ?? []), ...(layout?.joining ?? [])];
}

const REPLICA_SETS_CACHED_MAX = 65_536;
const RETRY_MS = 50;
const RETIRED_MS = 10_000;
/**
 * How long all reachable nodes may report an older membership epoch than the client knows, before the client assumes
 * that they were all restored from older backups.
 */
const REPLACED_MS = 2000;
const OTHERS_MS = 500;
const READ_ATTEMPTS_MAX = 3;
/**
 * Error codes which mean that the node did not execute the call, for a reason that other nodes may not share, such as a
 * restart.
 */
const ELSEWHERE: ReadonlySet<ErrorCode> = new Set(['UNREACHABLE', 'UNAVAILABLE', 'NO_VOTE', 'CLOSED']);

export function mayWorkElsewhere({ code }: MendlogError): boolean {
  return ELSEWHERE.has(code);
}

function clientClosed(): MendlogError {
  return new MendlogError('CLOSED', 'the client is closed');
}

function orThrow(picked: NodeConnection | MendlogError): NodeConnection {
  if (picked instanceof MendlogError) throw picked;
  return picked;
}

export class NodePool {
  readonly runtime: Runtime;
  readonly #network: NetworkPorts;
  readonly #connections = new Map<string, NodeConnection>();
  readonly #breakers = new Map<NodeConnection, CircuitBreaker>();
  readonly #onCircuit: (event: CircuitEvent) => void;
  readonly #attempts = new Map<string, Promise<void>>();
  readonly #replicaSets = new Map<string, readonly NodeConnection[]>();
  #lastPartition: string | undefined;
  #lastReplicaSet: readonly NodeConnection[] = [];
  readonly timeoutMs: number;
  readonly #suspectAfterMs: number | undefined;
  readonly #slowLinks: SlowLinks;
  readonly #failover: Failover;
  readonly #keys: readonly ConnectionKey[];
  /** Seed URLs, excluding in-process nodes. */
  readonly #seedUrls: string[] = [];
  /** URLs of in-process nodes by ID. The cluster may know such a node by another address. */
  readonly #localUrls = new Map<string, string>();
  /** The addresses of all seeds. */
  readonly #given = new Set<string>();
  readonly #cluster: ExpectedCluster;
  #layout: Layout | undefined;
  /** Whether `#layout` is that of a cluster which has been replaced. */
  #isLayoutForeign = false;
  /** The ID of each member, by its address. */
  #memberIds = new Map<string, string>();
  /** The connections to former members, each with the timer that closes it once its calls have had time to end. */
  readonly #retired = new Map<NodeConnection, Timer>();
  /** Connections on which the layout is being fetched, and whether another membership notice has arrived meanwhile. */
  readonly #refreshing = new Map<NodeConnection, boolean>();
  /** The open connections whose node has sent a membership notice, which shows that its epoch is above 0. */
  readonly #noticed = new WeakSet<NodeConnection>();
  /** The last membership epoch that each open connection has reported. */
  readonly #reported = new WeakMap<NodeConnection, number>();
  #ready: Promise<void> | undefined;
  #replacementTimer: Timer | undefined;
  #nextIteration: Promise<void> | undefined;
  #closed = false;

  constructor(
    nodes: readonly (string | LocalNode)[],
    { network, timeoutMs, suspectAfterMs, keys, onCircuit = () => {} }: NodePoolOptions,
  ) {
    if (!Array.isArray(nodes) || nodes.length === 0)
      throw new MendlogError('BAD_CONFIG', 'nodes must be an array of at least one URL');
    this.timeoutMs = timeoutMs;
    this.#suspectAfterMs = suspectAfterMs;
    this.#keys = keys;
    this.#network = network;
    this.runtime = network.runtime;
    this.#onCircuit = onCircuit;
    this.#slowLinks = new SlowLinks(this.runtime, suspectAfterMs ?? SUSPECT_AFTER_MS_DEFAULT);
    this.#cluster = new ExpectedCluster({
      runtime: this.runtime,
      sightings: () =>
        Array.from(this.#connections, ([url, { sighting }]) => ({
          ...sighting,
          isGiven: this.#given.has(url),
        })),
      onChosen: (isReplacement) => {
        this.#isLayoutForeign ||= isReplacement;
        for (const connection of this.#connections.values()) connection.recheckCluster();
        for (const connection of isReplacement ? this.#open : []) void this.#refresh(connection);
      },
    });
    // With fewer than three replicas, no quorum is left without the node.
    this.#failover = new Failover(this.runtime, this.#slowLinks, () =>
      Math.min(this.replicationFactor, membersIn(this.#layout).length) < 3
        ? []
        : this.#open.filter((other) => this.#belongs(other)),
    );
    for (const node of nodes) {
      const local = isLocal(node) ? node : undefined;
      const url = local?.url ?? String(node);
      if (!/^https?:\/\/[^?#]+$/.test(url) || !URL.canParse(url))
        throw new MendlogError(
          'BAD_CONFIG',
          `nodes contains "${url}": expected a URL like http://127.0.0.1:8081`,
        );
      if (local === undefined) this.#seedUrls.push(url);
      else this.#localUrls.set(local.id, url);
      this.#given.add(addressOf(url));
      this.#connect(url, local && (() => local.connect()));
    }
  }

  get isReady(): boolean {
    return this.#layout !== undefined;
  }

  /** The cluster's default replication factor, or 0 until `ready()` has resolved. */
  get replicationFactor(): number {
    return this.#layout?.replicationFactor ?? 0;
  }

  /**
   * The cluster layout, for detecting changes by identity: each change yields a new object. Undefined once the pool is
   * closed.
   */
  get layout(): object | undefined {
    return this.#closed ? undefined : this.#layout;
  }

  get epoch(): number {
    return this.#layout?.epoch ?? 0;
  }

  /**
   * Whether most nodes of a multi-node cluster have shut down gracefully, which neither a fault nor a rolling restart
   * causes.
   */
  get isClusterStopped(): boolean {
    const { nodes = [] } = this.#layout ?? {};
    const stopped = nodes.filter(({ url }) => this.#connections.get(addressOf(url))?.hasShutDown);
    return nodes.length > 1 && stopped.length > nodes.length / 2;
  }

  /** Resolves once the cluster layout is known. Rejects with UNREACHABLE if no node responds in time. */
  async ready(): Promise<void> {
    // Without a connection, the call that follows fails unsent: see rejectLater().
    if (this.#layout !== undefined)
      return this.#anyOpen() === undefined ? this.#yieldToEventLoop() : undefined;
    this.#ready ??= this.#learnLayout().finally(() => {
      this.#ready = undefined;
    });
    await this.#ready;
  }

  /**
   * Rejects in the next event-loop iteration, for a call that may have failed without any I/O. Otherwise a caller
   * that retries in a loop would block the event loop, and no connection could open and no queue could drain.
   */
  readonly rejectLater = (thrown: unknown): Promise<never> =>
    this.#yieldToEventLoop().then(() => {
      throw thrown;
    });

  #yieldToEventLoop(): Promise<void> {
    this.#nextIteration ??= this.runtime.nextIteration().then(() => {
      this.#nextIteration = undefined;
    });
    return this.#nextIteration;
  }

  /** Throws CLOSED if the client is closed. */
  expectOpen(): void {
    if (this.#closed) throw clientClosed();
  }

  /** Picks the connection for a partition's calls. Throws UNREACHABLE or CLOSED; nothing was sent. */
  pick(partition: string): NodeConnection {
    return orThrow(this.#pick(partition, this.#allows));
  }

  /** Like `pick()`, but does not use up a circuit breaker's trial request. */
  peek(partition: string): NodeConnection {
    return orThrow(this.tryPeek(partition));
  }

  /** Like `peek()`, but returns the error instead of throwing it. */
  tryPeek(partition: string): NodeConnection | MendlogError {
    return this.#pick(partition, this.#wouldAllow);
  }

  #pick(partition: string, allows: (connection: NodeConnection) => boolean): NodeConnection | MendlogError {
    if (this.#closed) return clientClosed();
    const replicas = this.#replicaSetOf(partition);
    for (const connection of replicas)
      if (this.#isPreferred(connection) && allows(connection)) return connection;
    for (const connection of replicas)
      if (this.#isUsable(connection) && allows(connection)) return connection;
    // If every circuit is open, use a node anyway: its error is the best explanation.
    const best = this.#anyOpen(allows) ?? this.#anyOpen();
    if (best !== undefined) return best;
    return this.#noneOpen(
      this.#open.length === 0
        ? 'no node can be reached'
        : 'no node can be reached that knows the last membership change (if the cluster was replaced by a single node, create a new client)',
    );
  }

  #isUsable(connection: NodeConnection): boolean {
    return connection.isResponsive && !this.isBypassed(connection) && this.#belongs(connection);
  }

  #isPreferred(connection: NodeConnection): boolean {
    return connection.aside === undefined && this.#isUsable(connection);
  }

  /**
   * Whether the node is avoided because it is silent, lacks a quorum or is behind a slow link, while another responds.
   */
  isBypassed(connection: NodeConnection): boolean {
    return this.#failover.isBypassed(connection);
  }

  /** The ID of a node that is behind a slow link, so that the others should not forward writes to it. */
  get slowNode(): string | undefined {
    const { latest } = this.#slowLinks;
    return (
      latest &&
      membersIn(this.#layout).find(({ url }) => this.#connections.get(addressOf(url)) === latest)?.id
    );
  }

  /** The IDs by which the client recognizes its cluster. Empty until a process has named them. */
  get founders(): readonly string[] {
    return this.#cluster.label?.founders ?? [];
  }

  /** The URL of a node that responds, preferably one without a fault. Seeds come first, in their order. */
  get workingUrl(): string | undefined {
    const open = this.#open;
    return (open.find((one) => this.#isPreferred(one)) ?? open.find((one) => one.isResponsive))?.url;
  }

  /**
   * Returns a seed's URL if it leads to the client's cluster, and otherwise one that does, as far as any is known.
   * Rejects with UNREACHABLE if the seeds lead to several clusters, and none has a majority of them.
   */
  async ownUrlFor(seed: string): Promise<string> {
    await this.#cluster.untilSettled(2 * OTHERS_MS);
    const { conflict } = this.#cluster;
    if (conflict !== undefined) throw conflict;
    await this.#attempts.get(addressOf(seed));
    return this.#connections.get(addressOf(seed))?.isOpen ? seed : (this.workingUrl ?? seed);
  }

  /** Throws UNREACHABLE for calls that were queued before their node was bypassed, so that they move too. */
  expectUsable(connection: NodeConnection, tried: readonly NodeConnection[] = []): void {
    if (tried.length === 0 && this.isBypassed(connection) && this.pickOther('', [connection]) !== undefined)
      throw new MendlogError('UNREACHABLE', `${connection.url} is silent or cut off: nothing was sent`);
  }

  get #open(): NodeConnection[] {
    return [...this.#connections.values()].filter(({ isOpen }) => isOpen);
  }

  /**
   * Picks a responsive node for a retry: never the last one in `tried`, and preferably one that is not in `tried` at
   * all.
   */
  pickOther(partition: string, tried: readonly NodeConnection[]): NodeConnection | undefined {
    const others = [...this.#replicaSetOf(partition), ...this.#connections.values()].filter(
      (connection) => connection.isResponsive && this.#belongs(connection) && connection !== tried.at(-1),
    );
    const untried = others.filter((connection) => !tried.includes(connection));
    return untried.find((connection) => this.#isPreferred(connection)) ?? untried[0] ?? others[0];
  }

  /** The node on which to repeat a failed read, if any. Reads are idempotent, so a lost one is repeated too. */
  pickForRetry(
    partition: string,
    tried: readonly NodeConnection[],
    error: MendlogError,
  ): NodeConnection | undefined {
    if (tried.length >= READ_ATTEMPTS_MAX) return undefined;
    if (error.code === 'CONNECTION_LOST') return this.pickOther(partition, tried) ?? this.pick(partition);
    // A node that is cut off during a read mistakes that for a failure of the other replicas.
    // @mutation cut-off-read-not-repeated
    const wasCutOff = error.code === 'READ_TIMEOUT' && tried.at(-1)?.aside === 'no quorum';
    return wasCutOff || mayWorkElsewhere(error) ? this.pickOther(partition, tried) : undefined;
  }

  /** Like `request()`, for a request without effects, which is repeated after other failures too. */
  read<Result>(
    partition: string,
    send: (connection: NodeConnection) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    return this.request(partition, send, () => signal?.aborted !== true);
  }

  /** Sends a request to the partition's node. By default, it tries another only if that one is shutting down. */
  async request<Result>(
    partition: string,
    send: (connection: NodeConnection) => Promise<Result>,
    mayRepeat: (error: MendlogError) => boolean = isDraining,
  ): Promise<Result> {
    await this.ready();
    const tried: NodeConnection[] = [];
    for (let connection = this.pick(partition); ;) {
      try {
        const result = await send(connection);
        this.recordOutcome(connection);
        return result;
      } catch (thrown) {
        const error = toMendlogError(thrown);
        this.recordOutcome(connection, error);
        tried.push(connection);
        const next = mayRepeat(error) ? this.pickForRetry(partition, tried, error) : undefined;
        if (next === undefined) return await this.rejectLater(thrown);
        connection = next;
      }
    }
  }

  /** Reports an outcome to the circuit breaker. `error` is undefined if any part of the request succeeded. */
  recordOutcome(connection: NodeConnection, error?: MendlogError): void {
    const breaker = this.#breakers.get(connection);
    if (error === undefined) breaker?.succeeded();
    else breaker?.failed(error, this.runtime.now());
    // Drop a seed node that was removed from the cluster before this client learned the layout.
    const address = error?.details.isRemoved === true ? addressOf(connection.url) : undefined;
    if (address !== undefined && !this.#memberIds.has(address)) this.#retire(address);
  }

  /**
   * Whether a connection leads to the known cluster. After a membership change (epoch above 0), its node must have sent
   * a membership notice: the cluster's first node, if it has lost its disk and knows no peers, runs as a cluster of its
   * own in epoch 0.
   */
  #belongs(connection: NodeConnection): boolean {
    return this.epoch === 0 || this.#noticed.has(connection);
  }

  readonly #allows = (connection: NodeConnection): boolean =>
    this.#tripped(connection)?.allows(this.runtime.now()) ?? true;

  readonly #wouldAllow = (connection: NodeConnection): boolean =>
    this.#tripped(connection)?.wouldAllow(this.runtime.now()) ?? true;

  /** Whether the node's circuit is open or half-open. */
  isTripped(connection: NodeConnection): boolean {
    return this.#tripped(connection) !== undefined;
  }

  /** The breaker, unless it is closed. Avoids a clock read on a path that every run of writes takes. */
  #tripped(connection: NodeConnection): CircuitBreaker | undefined {
    const breaker = this.#breakers.get(connection);
    return breaker?.isClosed === false ? breaker : undefined;
  }

  /** All nodes, starting with the partition's replicas. Throws CLOSED. */
  nodesFor(partition: string): readonly PoolNode[] {
    this.expectOpen();
    const { nodes = [] } = this.#layout ?? {};
    const urlOf = new Map(nodes.map(({ id, url }) => [id, addressOf(url)]));
    return rankedMembers(partition, nodes).flatMap((id) => {
      const url = urlOf.get(id) ?? '';
      const [connection, attempted] = [this.#connections.get(url), this.#attempts.get(url)];
      if (connection === undefined || attempted === undefined) return [];
      return connection.isOpen && !this.#belongs(connection) ? [] : [{ id, connection, attempted }];
    });
  }

  close(): void {
    this.#closed = true;
    this.#cluster.close();
    this.runtime.clearTimeout(this.#replacementTimer);
    for (const timer of this.#retired.values()) this.runtime.clearTimeout(timer);
    for (const connection of [...this.#connections.values(), ...this.#retired.keys()]) connection.close();
  }

  /** The error for a call that could not be sent on this connection. */
  whyClosed({ failure, url }: NodeConnection): MendlogError {
    if (this.#closed) return clientClosed();
    return failure ?? new MendlogError('UNREACHABLE', `no connection to ${url}`);
  }

  /** The error for when no connection is open: a node's rejection if any, else each node's failure. */
  #noneOpen(what: string): MendlogError {
    const causes = [...this.#connections.values()].flatMap(({ failure }) => failure ?? []);
    const refused = causes.find(({ code }) => code !== 'UNREACHABLE');
    if (refused !== undefined) return new MendlogError(refused.code, refused.message);
    const nodes = [...this.#connections].map(([url, { failure }]) => failure?.message ?? url);
    return new MendlogError('UNREACHABLE', `${what}: ${nodes.join(', ')}`, { cause: causes[0] });
  }

  /** A responsive connection if there is one, otherwise any open connection. */
  #anyOpen(isWanted = (_: NodeConnection) => true): NodeConnection | undefined {
    let silent: NodeConnection | undefined;
    for (const connection of this.#connections.values()) {
      if (!connection.isOpen || !this.#belongs(connection) || !isWanted(connection)) continue;
      if (connection.isResponsive && !this.isBypassed(connection)) return connection;
      silent ??= connection;
    }
    return silent;
  }

  async #conditionChanged(connection: NodeConnection, silentPeers: readonly string[]): Promise<void> {
    for (const { id, url } of membersIn(this.#layout)) {
      const silent = silentPeers.includes(id) && this.#connections.get(addressOf(url));
      // @mutation silent-node-report-ignored
      if (silent) this.#failover.reported(silent, connection);
    }
    if (!(await this.#failover.review(connection))) return;
    const error = new MendlogError('UNAVAILABLE', `${connection.url} cannot reach a quorum`);
    this.#breakers.get(connection)?.open(error, this.runtime.now());
  }

  #notifyCircuit(event: CircuitEvent): void {
    try {
      this.#onCircuit(event);
    } catch (thrown) {
      process.emitWarning(`onCircuit threw an error: ${toMendlogError(thrown).message}`);
    }
  }

  /**
   * Nodes advertise `http:` URLs. Upgrades one to `https:` if all seed URLs use it. With only in-process
   * seeds, upgrades it unless it is on loopback or secured by the cluster secret, to avoid plaintext.
   */
  #withSeedScheme(url: string): string {
    const isEncrypted = this.#keys.some(({ psk }) => psk !== undefined) || isLoopback(new URL(url).hostname);
    const isSecured =
      this.#seedUrls.length > 0 ? this.#seedUrls.every((seed) => seed.startsWith('https:')) : !isEncrypted;
    return isSecured ? url.replace(/^http:/, 'https:') : url;
  }

  #connect(url: string, connect?: LocalNode['connect']): void {
    const key = addressOf(url);
    if (this.#connections.has(key)) return;
    const attempted = new Promise<void>((resolve) => {
      const [firstKey, ...otherKeys] = this.#keys;
      const how = {
        timeoutMs: this.timeoutMs,
        suspectAfterMs: this.#suspectAfterMs,
        expectedNode: () => this.#memberIds.get(key),
        expectedCluster: this.#cluster,
        onSuspicion: () => void this.#failover.review(connection),
        onProgress: () => void this.#failover.reviewLink(connection),
        onCondition: (silentPeers: readonly string[]) => void this.#conditionChanged(connection, silentPeers),
        ...firstKey,
        otherKeys,
        connect,
        onOpen: () => {
          resolve();
          if (this.#isLayoutForeign) void this.#refresh(connection);
          this.#watchForReplacement();
        },
        onClose: () => {
          this.#noticed.delete(connection);
          this.#reported.delete(connection);
          this.#watchForReplacement();
          resolve();
        },
        onShutDown: () => {
          for (const other of this.#connections.values()) other.connectNow();
        },
        onNotice: () => {
          this.#noticed.add(connection);
          void this.#refresh(connection);
        },
      };
      const connection: NodeConnection = new Connection({ url: key, ...how }, this.#network);
      this.#connections.set(key, connection);
      // Deferred, so that an exception in the listener cannot fail the call that triggered it.
      const notify = (event: CircuitEvent) => this.runtime.queueMicrotask(() => this.#notifyCircuit(event));
      const breaker = new CircuitBreaker(this.runtime, (state, error) => notify({ url: key, state, error }));
      this.#breakers.set(connection, breaker);
    });
    this.#attempts.set(key, attempted);
  }

  #replicaSetOf(partition: string): readonly NodeConnection[] {
    if (this.#layout === undefined) return [];
    // A run of appends looks its partition up twice.
    if (partition === this.#lastPartition) return this.#lastReplicaSet;
    let connections = this.#replicaSets.get(partition);
    if (connections === undefined) {
      const { nodes, replicationFactor } = this.#layout;
      const urlOf = new Map(nodes.map(({ id, url }) => [id, addressOf(url)]));
      const replicas = rankedMembers(partition, nodes).slice(0, replicationFactor);
      connections = replicas.flatMap((id) => this.#connections.get(urlOf.get(id) ?? '') ?? []);
      if (this.#replicaSets.size >= REPLICA_SETS_CACHED_MAX) this.#replicaSets.clear();
      this.#replicaSets.set(partition, connections);
    }
    this.#lastPartition = partition;
    this.#lastReplicaSet = connections;
    return connections;
  }

  /**
   * Fetches and applies the cluster layout after a membership notice. Never rejects. A failed fetch is not retried,
   * because a notice from another node, or on the next connection, triggers another.
   */
  async #refresh(connection: NodeConnection): Promise<void> {
    const isInFlight = this.#refreshing.has(connection);
    this.#refreshing.set(connection, isInFlight);
    if (isInFlight) return;
    const layout = await connection.call.cluster.layout.query(undefined).catch(() => undefined);
    if (layout !== undefined) {
      this.#reported.set(connection, layout.epoch ?? 0);
      this.#follow(layout);
    }
    const isOutdated = this.#refreshing.get(connection);
    this.#refreshing.delete(connection);
    if (isOutdated) await this.#refresh(connection);
  }

  get #isAheadOfAll(): boolean {
    const open = this.#closed ? [] : this.#open;
    return open.length > 0 && open.every((connection) => (this.#reported.get(connection) ?? 0) < this.epoch);
  }

  #watchForReplacement(): void {
    if (this.#replacementTimer !== undefined || !this.#isAheadOfAll) return;
    const check = async (): Promise<void> => {
      if (this.#isAheadOfAll) await this.#followReplacement();
      this.#replacementTimer = undefined;
      this.#watchForReplacement();
    };
    this.#replacementTimer = this.runtime.setTimeout(() => void check(), REPLACED_MS).unref();
  }

  /**
   * Adopts the layout of a cluster that was restored to an earlier state, despite its lower epoch. The former members stay
   * connected, so that the client returns to their epoch if they were only down.
   */
  async #followReplacement(): Promise<void> {
    const layouts = await Promise.all(
      this.#open.map(({ call }) => call.cluster.layout.query(undefined).catch(() => [])),
    );
    const layout = this.#layout && replacementOf(this.#layout, layouts.flat());
    if (layout === undefined || !this.#isAheadOfAll) return;
    this.#isLayoutForeign = true;
    this.#follow(layout);
  }

  /**
   * Adopts a layout unless its epoch is older: connects to its members, and retires the connections to former members.
   */
  #follow(layout: Layout): void {
    if (this.#closed || !this.#cluster.isSettled) return;
    if (this.#isLayoutForeign)
      [this.#layout, this.#isLayoutForeign, this.#memberIds] = [undefined, false, new Map()];
    if ((layout.epoch ?? 0) < this.epoch) return;
    const known = new Map(membersIn(this.#layout).map(({ id, url }) => [id, url]));
    const reached = (node: Layout['nodes'][number]) => {
      // Nodes may know a member by different addresses, so one that works is kept.
      const kept = known.get(node.id);
      const isWorking = kept !== undefined && this.#connections.get(addressOf(kept))?.isOpen === true;
      return {
        ...node,
        url: isWorking ? kept : (this.#localUrls.get(node.id) ?? this.#withSeedScheme(node.url)),
      };
    };
    const before = this.#memberIds;
    this.#layout = { ...layout, nodes: layout.nodes.map(reached), joining: layout.joining?.map(reached) };
    this.#memberIds = new Map(membersIn(this.#layout).map(({ id, url }) => [addressOf(url), id]));
    for (const address of before.keys()) if (!this.#memberIds.has(address)) this.#retire(address);
    for (const address of this.#memberIds.keys()) this.#connect(address);
    this.#replicaSets.clear();
    this.#lastPartition = undefined;
  }

  #retire(address: string): void {
    const connection = this.#connections.get(address);
    if (connection === undefined) return;
    this.#connections.delete(address);
    this.#attempts.delete(address);
    this.#breakers.delete(connection);
    const close = (): void => {
      this.#retired.delete(connection);
      connection.close();
    };
    this.#retired.set(connection, this.runtime.setTimeout(close, RETIRED_MS));
  }

  async #learnLayout(): Promise<void> {
    const deadline = this.runtime.now() + this.timeoutMs;
    let refusal: MendlogError | undefined;
    for (;;) {
      this.expectOpen();
      const leftMs = deadline - this.runtime.now();
      if (leftMs <= 0) {
        throw (
          this.#cluster.conflict ??
          this.#noneOpen(`no node answered${refusal ? ` (${refusal.message})` : ''}`)
        );
      }
      await this.#cluster.untilSettled(leftMs);
      if (!this.#cluster.isSettled) continue;
      const open = await this.#firstOpen(leftMs);
      const layout = await open?.call.cluster.layout
        .query(undefined, { timeoutMs: leftMs })
        .catch((thrown: unknown) => {
          const error = toMendlogError(thrown);
          if (isDraining(error)) refusal = error;
        });
      if (layout !== undefined) {
        const waitMs = Math.min(leftMs, OTHERS_MS);
        if (layout.nodes.length === 1 && !layout.epoch) await this.#askOthers(open, waitMs);
        this.#follow(layout);
        // A removed node serves nothing but the layout.
        if (this.epoch > 0 && !this.#memberIds.has(open?.url ?? '')) await this.#askOthers(open, waitMs);
        return;
      }
      await new Promise<void>((resolve) => this.runtime.setTimeout(resolve, Math.min(RETRY_MS, leftMs)));
    }
  }

  /** Waits for the other connections, and follows the latest epoch that they know of. */
  async #askOthers(asked: NodeConnection | undefined, timeoutMs: number): Promise<void> {
    const others = [...this.#connections.values()].filter((connection) => connection !== asked);
    await Promise.allSettled(
      others.map(async (connection) => {
        await connection.waitUntilOpen(timeoutMs);
        const layout = await connection.call.cluster.layout.query(undefined, { timeoutMs });
        if (layout.epoch) this.#follow(layout);
      }),
    );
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
