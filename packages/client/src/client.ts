/** The cluster client. It keeps one connection to each node. */

import { checkNames, checkPartitionName, decodeSecret, MendlogError, namesOf } from '@mendlog/core';
import { KeyModifier } from '@mendlog/core/extensions';
import type { Level } from '@mendlog/core/quorum';
import type { HealthCheck } from '@mendlog/node';
import type { QueryResult } from '@mendlog/query';
import type { ConnectionKey } from '@mendlog/transport/connection';
import { ownerProof, pskOf } from '@mendlog/transport/psk';
import type { NetworkPorts } from '@mendlog/transport/socket';
import type { ReadyOptions } from '@mendlog/transport/waiting';
import { systemNetwork } from '@mendlog/transport/websocket';
import { ClusterAdmin } from './admin/cluster-admin.ts';
import { clusterHealth, clusterReady } from './admin/cluster-health.ts';
import { ensurePartition } from './admin/ensure-partition.ts';
import { type ErasedMatches, type EraseMatchesOptions, eraseMatches } from './admin/erase.ts';
import { PartitionAdmin } from './admin/partition-admin.ts';
import {
  CHANGE_OPTION_NAMES,
  type ChangeOptions,
  type CreatePartitionOptions,
  type EnsurePartitionOptions,
  type ListPartitionsOptions,
  type PartitionDetails,
  type PartitionTotals,
} from './admin/partition-options.ts';
import { RetentionAdmin } from './admin/retention-admin.ts';
import {
  type CreatedToken,
  type CreateTokenOptions,
  createToken,
  listTokens,
  type RevokedToken,
  revokeToken,
  type Token,
} from './admin/token-admin.ts';
import { type Codec, codecOf, type Schema, type SchemaWithInput } from './codec.ts';
import { ConditionalWrites } from './conditions/conditional-writes.ts';
import type { CircuitEvent } from './connections/circuit-breaker.ts';
import { type LocalNode, NodePool } from './connections/pick-and-pool-nodes.ts';
import { ConsumerAdmin } from './consumers/consumer-admin.ts';
import { ConsumerGroup } from './consumers/consumer-group.ts';
import {
  type ConsumePatternOptions,
  checkedPatterns,
  GROUP_OPTION_NAMES,
  groupSettings,
} from './consumers/group-options.ts';
import {
  type ConsumeContext,
  type ConsumeHandler,
  type Handling,
  handlingBatches,
  handlingRecords,
  type RecordHandler,
} from './consumers/handlers.ts';
import { runningConsumersOf } from './consumers/running-consumers.ts';
import { copyOptions } from './copy-options.ts';
import { Partition } from './partition.ts';
import { batchingIdReads } from './reads/id-read-batcher.ts';
import { KeyReadBatcher } from './reads/key-read-batcher.ts';
import type { ConsumedRecord, TailedRecord } from './reads/record-decoder.ts';
import { type QueryOptions, Searches, type SearchHit, type SearchOptions } from './reads/search.ts';
import { TAIL_PATTERN_OPTION_NAMES, type TailPatternOptions, tailRecords } from './reads/tail-options.ts';
import { KeyedAppends } from './writes/idempotency-key-appends.ts';
import { PendingWrites } from './writes/pending-writes.ts';
import { type AppendRetries, DEFAULT_RETRIES } from './writes/retry-limits-and-backoff.ts';
import { SeenCounters } from './writes/seen-counters.ts';
import { WriteBatcher } from './writes/write-batcher.ts';

/** The options of `createClient()`. */
export interface ClientOptions {
  /** One or more seed nodes: URLs, or in-process nodes from `createNode`. The others are discovered. */
  readonly nodes: readonly (string | LocalNode)[];
  /**
   * The cluster secret, as a string or the bytes of its file. Nodes that are not on loopback are reached over
   * TLS keyed with this secret, and reject clients without it.
   */
  readonly secret?: string | Uint8Array | undefined;
  /** Access token from `mendlog token create`, if the cluster requires one. Not needed with `secret`. */
  readonly token?: string | undefined;
  /** Default consistency level. If unset, the partition's level applies, then the node's (QUORUM). */
  readonly consistency?: Level | undefined;
  /**
   * Timeout in milliseconds of each attempt of a call, and of the initial connection. Defaults to 5000; may be
   * Infinity.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * How long a node may leave a ping unanswered, in milliseconds, before calls move to another node. Defaults to 400.
   */
  readonly suspectAfterMs?: number | undefined;
  /** Called when the circuit breaker of a repeatedly failing node opens, half-opens or closes. */
  readonly onCircuit?: ((event: CircuitEvent) => void) | undefined;
}

/** How a partition's values are stored and validated. */
export interface ValueOptions<T> {
  /** Converts values to bytes and back. Defaults to JSON. */
  readonly codec?: Codec<T> | undefined;
  /** Validates values before they are encoded, and after they are decoded. */
  readonly schema?: Schema<T> | undefined;
}

/**
 * A client of a cluster. It connects to every node and batches concurrent calls, so create one and reuse it.
 */
export interface Client extends AsyncDisposable {
  /** Returns a partition handle. Values are JSON by default; pass a `codec` to change that, and a `schema` to validate. */
  partition<T = unknown>(name: string): Partition<T>;
  partition<T, Input>(
    name: string,
    options: {
      readonly schema: SchemaWithInput<T, Input>;
      readonly codec?: Codec<unknown, NoInfer<T>> | undefined;
    },
  ): Partition<T, Input>;
  partition<T>(name: string, options: ValueOptions<T>): Partition<T>;
  /** Lists partitions by name. Throws UNAVAILABLE if unreachable nodes could make the list incomplete. */
  partitions(options?: ListPartitionsOptions): AsyncGenerator<PartitionTotals, void, undefined>;
  /**
   * Runs a consumer over partitions, given as names or `prefix*` patterns, including those that are created later.
   * Processes that use the same name share the partitions. Resolves and rejects like `partition.consumeEach()`,
   * except that a partition that the token may not consume is reported to `onError`, and tried again each minute.
   *
   * Each process counts `attemptsMax` by itself. In a partition that is newer than the consumer, any record that is
   * trimmed before it is handled is a gap. Removing a position makes the next run a first one in all partitions
   * without a position: earlier trims there are no gaps, and if no position is left, `from` applies again. One name can
   * run with 256 KiB of different names and patterns over time, and then gets TOO_LARGE.
   */
  consumeEach<T = unknown>(
    partitions: string | readonly string[],
    name: string,
    handler: RecordHandler<ConsumedRecord<T>>,
    options?: ConsumePatternOptions<T>,
  ): Promise<void>;
  /** Like `consumeEach()`, but calls the handler with batches, as `partition.consume()` does. */
  consume<T = unknown>(
    partitions: string | readonly string[],
    name: string,
    handler: ConsumeHandler<ConsumedRecord<T>, ConsumeContext>,
    options?: ConsumePatternOptions<T>,
  ): Promise<void>;
  /**
   * Streams the records of all partitions that match names or `prefix*` patterns, including those that are created
   * later. Each partition's records come in order. A record's cursor resumes by time, and repeats about ten seconds,
   * or the whole backlog if the tail had not caught up. Records that were removed meanwhile are reported as a gap, unless
   * all their replicas have restarted since.
   * Throws like `partition.tail()`.
   */
  tail<T = unknown>(
    partitions: string | readonly string[],
    options?: TailPatternOptions<T>,
  ): AsyncGenerator<TailedRecord<T>, void, undefined>;
  /**
   * Runs a query, which is a filter followed by optional pipes, on the fields detected in log lines.
   * Partitions are names or `prefix*` patterns. Returns a page of the newest rows, or all rows of an
   * aggregate.
   *
   * If its node stops responding, the query moves to another. If all do, it waits for the client's `timeoutMs`.
   */
  query<Row = Record<string, unknown>>(
    partitions: string | readonly string[],
    query: string,
    options?: QueryOptions,
  ): Promise<QueryResult<Row>>;
  /**
   * Yields the records that match a filter, latest event time first. Partitions are names or `prefix*`
   * patterns. `timeoutMs` does not apply; a signal or leaving the loop cancels the search.
   *
   * The filter is that of `query()`, without pipes. The records are as they were stored, decoded by a codec.
   */
  search<T = unknown>(
    partitions: string | readonly string[],
    query: string,
    options?: SearchOptions<T>,
  ): AsyncGenerator<SearchHit<T>, void, undefined>;
  /**
   * Erases the appended records that match a filter of the query language, as `partition.erase()` does. Safe to
   * repeat. Rejects with BAD_REQUEST if the filter is empty, has pipes or draws a warning,
   * with NOT_FOUND if a name or pattern matches no partition, and with CONFLICT if keys match or other copies are left,
   * after erasing the rest. That error's `details` has the `keys`, the partition of each in `partitions`, and `copies`.
   */
  erase(
    partitions: string | readonly string[],
    filter: string,
    options?: EraseMatchesOptions,
  ): Promise<ErasedMatches>;
  /**
   * Creates a partition with its own options. Without this, the first write creates it with the defaults. Rejects with
   * PARTITION_EXISTS if it exists. After WRITE_TIMEOUT or CONNECTION_LOST it may still take effect.
   */
  createPartition(name: string, options?: CreatePartitionOptions): Promise<PartitionDetails>;
  /**
   * Creates a partition unless it exists, and waits for the cluster if necessary. Any number of processes may call
   * it at once. Rejects with PARTITION_EXISTS if a given option differs, unless `update` is set. After
   * UNAVAILABLE at the timeout, the change may still take effect.
   */
  ensurePartition(name: string, options?: EnsurePartitionOptions): Promise<PartitionDetails>;
  /**
   * Resolves once the client is connected and every partition has a quorum. Rejects with UNAUTHORIZED or CLOSED,
   * or at the timeout with UNAVAILABLE and the reason.
   */
  ready(options?: ReadyOptions): Promise<void>;
  /** Returns whether the client is ready now, and the state of the cluster. Rejects only if it is aborted. */
  health(options?: ChangeOptions): Promise<HealthCheck>;
  /**
   * Creates an access token, which cannot exceed this client's permissions or outlive its token. The secret value,
   * `token`, is returned only this once. Rejects with FORBIDDEN if this client may not create such a token.
   */
  createToken(name: string, options: CreateTokenOptions): Promise<CreatedToken>;
  /** Lists the tokens that this client may revoke, oldest first. */
  tokens(options?: ChangeOptions): Promise<Token[]>;
  /**
   * Revokes a token and all tokens created with it. Rejects with NOT_FOUND, or with WRITE_TIMEOUT if too few
   * nodes have stored the revocation so far.
   */
  revokeToken(id: string, options?: ChangeOptions): Promise<RevokedToken>;
  /** Lists, previews and changes the retention rules. */
  readonly retention: RetentionAdmin;
  /** Lists, resets and removes consumers. */
  readonly consumers: ConsumerAdmin;
  /** Shows and changes the members of the cluster. */
  readonly cluster: ClusterAdmin;
  /** Resolves once every write called so far has settled, retries included. Never rejects. */
  flush(): Promise<void>;
  /**
   * Stops any consumers and lets them commit. Then rejects new writes, waits for pending ones, and disconnects. Each
   * wait lasts up to `timeoutMs`. Writes that are still pending then reject, before this call resolves. Do not await
   * it in a consumer's handler, whose work would then be repeated.
   */
  close(): Promise<void>;
}

const CLIENT_OPTION_NAMES = namesOf<ClientOptions>({
  nodes: true,
  secret: true,
  token: true,
  consistency: true,
  timeoutMs: true,
  suspectAfterMs: true,
  onCircuit: true,
});
const VALUE_OPTION_NAMES = new Set(['codec', 'schema']);
const POOL = Symbol('pool');
const BATCHER = Symbol('batcher');
const TIMEOUT_MS_DEFAULT = 5000;
/** 100 years: stands in for Infinity in deadline arithmetic. */
const TIMEOUT_MS_MAX = 100 * 365 * 24 * 3600 * 1000;

/** Creates a client. It connects in the background; the first call waits for a node. Throws BAD_CONFIG. */
export function createClient(options: ClientOptions): Client {
  return createClientOn(systemNetwork, options);
}

/**
 * Creates a client with a custom retry policy for appends, so that they can be retried under the same deduplication key
 * for longer than with `createClient()`.
 */
export function createClientWithRetries(options: ClientOptions, retries: AppendRetries): Client {
  return createClientOn(systemNetwork, options, retries);
}

export function createClientOn(
  network: NetworkPorts,
  options: ClientOptions,
  retries: AppendRetries = DEFAULT_RETRIES,
): Client {
  checkNames('createClient', options, CLIENT_OPTION_NAMES);
  if (!((options.timeoutMs ?? 1) > 0))
    throw new MendlogError('BAD_CONFIG', `timeoutMs is ${options.timeoutMs}: expected a number above 0`);
  const { suspectAfterMs } = options;
  if (suspectAfterMs !== undefined && !(suspectAfterMs >= 50 && suspectAfterMs <= 3_600_000))
    throw new MendlogError(
      'BAD_CONFIG',
      `suspectAfterMs is ${suspectAfterMs}: expected a number from 50 to 3600000`,
    );
  const timeoutMs = Math.min(options.timeoutMs ?? TIMEOUT_MS_DEFAULT, TIMEOUT_MS_MAX);
  const pool = new NodePool(options.nodes, {
    network,
    timeoutMs,
    suspectAfterMs,
    keys: keysOf(options),
    onCircuit: options.onCircuit,
  });
  const consistency = copyOptions(options.consistency);
  const seen = new SeenCounters();
  const batcher = new WriteBatcher(pool, seen, retries);
  const changes = new PartitionAdmin(pool);
  const pending = new PendingWrites(network.runtime, batcher);
  const shared = {
    consistency,
    pool,
    batcher,
    keyed: new KeyedAppends(pool, { seen, batcher, retries }),
    conditional: new ConditionalWrites(pool, batcher, retries),
    modifier: new KeyModifier(network.runtime),
    pending,
    gets: new KeyReadBatcher(pool),
    reads: batchingIdReads(pool),
    seen,
    changes,
  };

  function partition<T>(name: string, values?: ValueOptions<T>): Partition<T> {
    checkNames('partition', values ?? {}, VALUE_OPTION_NAMES);
    return new Partition<T>(name, { codec: codecOf<T>(values ?? {}), ...shared });
  }

  function partitions(options: ListPartitionsOptions = {}): AsyncGenerator<PartitionTotals, void, undefined> {
    checkNames('partitions', options, CHANGE_OPTION_NAMES.list);
    return changes.list(options);
  }

  async function createPartition(
    name: string,
    options: CreatePartitionOptions = {},
  ): Promise<PartitionDetails> {
    checkPartitionName(name);
    checkNames('createPartition', options, CHANGE_OPTION_NAMES.create);
    return await changes.create(name, copyOptions(options));
  }

  const running = runningConsumersOf(pool);
  async function consume<T>(
    patterns: string | readonly string[],
    name: string,
    handling: Handling<ConsumedRecord<T>>,
    options: ConsumePatternOptions<T> = {},
  ): Promise<void> {
    checkNames(handling.isPerRecord ? 'consumeEach' : 'consume', options, GROUP_OPTION_NAMES);
    const settings = groupSettings(patterns, name, options);
    const codec = codecOf(options);
    const partsOf = (one: string) => Partition.deliveryOf(partition(one, { codec }), handling, settings);
    await running.run(settings.signal, (signal) =>
      new ConsumerGroup(pool, { ...settings, signal }, partsOf).run(),
    );
  }

  function tail<T>(patterns: string | readonly string[], options: TailPatternOptions<T> = {}) {
    checkNames('tail', options, TAIL_PATTERN_OPTION_NAMES);
    return tailRecords(checkedPatterns(patterns), { ...shared, codec: codecOf(options) }, options);
  }

  const searches = new Searches(pool, consistency);
  const closeOnce = async (): Promise<void> => {
    // Handlers may write through this client, so writes are accepted until they have returned.
    const stopping = running.stop(timeoutMs);
    if (stopping !== undefined) await stopping;
    await pending.close(timeoutMs, () => pool.close());
  };
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => (closing ??= closeOnce());
  const client: Client = {
    partition,
    partitions,
    consumeEach: async (patterns, name, handler, options) =>
      await consume(patterns, name, handlingRecords(handler, pool.runtime), options),
    consume: async (patterns, name, handler, options) =>
      await consume(patterns, name, handlingBatches(handler), options),
    tail,
    query: (names, query, options) => searches.query(names, query, options),
    search: (names, query, options) => searches.search(names, query, options),
    erase: (names, filter, options) => eraseMatches({ pool, searches }, names, filter, options),
    createPartition,
    ensurePartition: (name, options) => ensurePartition(pool, name, options),
    ready: (options) => clusterReady(pool, options),
    health: (options) => clusterHealth(pool, options),
    createToken: (name, options) => createToken(pool, name, options),
    tokens: (options) => listTokens(pool, options),
    revokeToken: (id, options) => revokeToken(pool, id, options),
    retention: new RetentionAdmin(pool),
    consumers: new ConsumerAdmin(pool),
    cluster: new ClusterAdmin(pool),
    flush: () => pending.flush(),
    close,
    [Symbol.asyncDispose]: close,
  };
  return Object.assign(client, { [POOL]: pool, [BATCHER]: batcher });
}

/** Returns the batcher of a client, for a writer with append keys or a retry budget of its own. */
export function batcherOf(client: Client): WriteBatcher {
  return Reflect.get(client, BATCHER);
}

/** Returns the connection pool of a client, or of a shallow copy of one. Throws BAD_REQUEST for any other value. */
export function poolOf(client: Client): NodePool {
  const pool: unknown = Reflect.get(Object(client), POOL);
  if (pool instanceof NodePool) return pool;
  throw new MendlogError('BAD_REQUEST', 'the first argument must be a client from createClient()');
}

/** The credentials that a connection tries, in order. Nodes may still use the secret as an earlier release parsed it. */
function keysOf({ secret, token: given }: ClientOptions): ConnectionKey[] {
  // A token that was read from a file ends with a newline.
  const token = given === undefined ? undefined : String(given).trim();
  if (token !== undefined && !/^mendlog_[0-9a-z_]+$/.test(token))
    throw new MendlogError(
      'BAD_CONFIG',
      'token is not a Mendlog token: expected the form mendlog_3f9a0c12de5b_...',
    );
  if (secret === undefined) return [{ token }];
  const { meant, earlier } = decodeSecret(secret);
  return [meant, ...earlier].map((reading) => ({ psk: pskOf(reading), token: token ?? ownerProof(reading) }));
}

/** The first step of a client's `close()`. Returns undefined if it has no consumers to wait for. */
export function stopConsumers(client: Client): Promise<void> | undefined {
  const pool = poolOf(client);
  return runningConsumersOf(pool).stop(pool.timeoutMs);
}
