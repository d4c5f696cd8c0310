/** The client: partitions of one cluster, over one connection to each of its nodes. */

import { checkPartitionName, type Level, MendlogError, secretReadings } from '@mendlog/core';
import type { ConnectionKey } from '@mendlog/transport/connection';
import { ownerProof, pskOf } from '@mendlog/transport/psk';
import type { NetworkPorts } from '@mendlog/transport/socket';
import { systemNetwork } from '@mendlog/transport/websocket';
import type { CircuitEvent } from './circuit-breaker.js';
import { type Codec, jsonCodec, type Schema } from './codec.js';
import { GetBatcher } from './get-batcher.js';
import { type LocalNode, NodePool } from './node-pool.js';
import { checkNames, namesOf } from './option-names.js';
import { OrderedAppends } from './ordered-appends.js';
import { Partition } from './partition.js';
import { PartitionChanges } from './partition-changes.js';
import {
  CHANGE_OPTION_NAMES,
  type ChangeOptions,
  type CreatePartitionOptions,
  type PartitionDetails,
  type PartitionTotals,
} from './partition-options.js';
import { ReadBatcher } from './read-batcher.js';
import { newRetryBudget } from './retry-budget.js';
import { SeenCounters } from './seen-counters.js';
import { type CreateTokenOptions, TOKEN_OPTION_NAMES, type Token, TokenChanges } from './token-changes.js';
import { WriteBatcher } from './write-batcher.js';

export interface ClientOptions {
  /** One or more nodes, by URL or as `createNode` returns them in this process; the others are found through them. */
  readonly nodes: readonly (string | LocalNode)[];
  /**
   * The cluster secret, as text or as the bytes of its file: nodes that are not on loopback are reached by TLS with it, and
   * refuse a client without.
   */
  readonly secret?: string | Uint8Array | undefined;
  /** Where the cluster wants one: `mendlog token create` makes it. With the secret none is needed. */
  readonly token?: string | undefined;
  /** For calls that name no level; by default that of the partition, else of the node (QUORUM). */
  readonly consistency?: Level | undefined;
  /** How long an attempt of a call may take, and how long the first one waits for a node; Infinity: as long as it takes. */
  readonly timeoutMs?: number | undefined;
  /** Told when a node that fails again and again is asked no longer, when it is tried out, and when it is asked again. */
  readonly onCircuit?: ((event: CircuitEvent) => void) | undefined;
}

export type ValueOptions<T> =
  | { readonly codec: Codec<T>; readonly schema?: never }
  | { readonly schema: Schema<T>; readonly codec?: never };

export interface Client extends AsyncDisposable {
  /** Values are JSON unless a codec says otherwise; a schema types and checks them. */
  partition(name: string): Partition<unknown>;
  partition<T>(name: string, options: ValueOptions<T>): Partition<T>;
  /** All partitions, in order of name. Throws UNAVAILABLE where nodes are away that may hold others. */
  partitions(options?: ChangeOptions): AsyncGenerator<PartitionTotals, void, undefined>;
  /**
   * Creates a partition with options of its own; one without begins by itself with its first write. Rejects with
   * PARTITION_EXISTS. WRITE_TIMEOUT and CONNECTION_LOST: it may still take effect.
   */
  createPartition(name: string, options?: CreatePartitionOptions): Promise<PartitionDetails>;
  /**
   * Makes a token that may do no more than this client, and live no longer. `token` is what programs show, and is told this
   * once. Rejects with FORBIDDEN.
   */
  createToken(name: string, options: CreateTokenOptions): Promise<Token & { readonly token: string }>;
  /** Those that this client may revoke, the oldest first. */
  tokens(options?: ChangeOptions): Promise<Token[]>;
  /** Ends a token, and all that it has made. Rejects with NOT_FOUND, and with WRITE_TIMEOUT where few nodes know it so far. */
  revokeToken(id: string, options?: ChangeOptions): Promise<Token>;
  close(): Promise<void>;
}

const CLIENT_OPTION_NAMES = namesOf<ClientOptions>({
  nodes: true,
  secret: true,
  token: true,
  consistency: true,
  timeoutMs: true,
  onCircuit: true,
});
const VALUE_OPTION_NAMES = new Set(['codec', 'schema']);
const TIMEOUT_MS_DEFAULT = 5000;
/** A hundred years: Infinity, as a time that can be added to others. */
const TIMEOUT_MS_MAX = 100 * 365 * 24 * 3600 * 1000;

/** Connects in the background; the first call waits until a node is reached. Throws BAD_CONFIG. */
export function createClient(options: ClientOptions): Client {
  return createClientOn(systemNetwork, options);
}

export function createClientOn(network: NetworkPorts, options: ClientOptions): Client {
  checkNames('createClient', options, CLIENT_OPTION_NAMES);
  if (!((options.timeoutMs ?? 1) > 0))
    throw new MendlogError('BAD_CONFIG', `timeoutMs is ${options.timeoutMs}: expected a number above 0`);
  const timeoutMs = Math.min(options.timeoutMs ?? TIMEOUT_MS_DEFAULT, TIMEOUT_MS_MAX);
  const pool = new NodePool(options.nodes, {
    network,
    timeoutMs,
    keys: keysOf(options),
    onCircuit: options.onCircuit,
  });
  const { consistency } = options;
  const seen = new SeenCounters();
  const batcher = new WriteBatcher(pool, seen, timeoutMs);
  const gets = new GetBatcher(pool, timeoutMs);
  const reads = new ReadBatcher(pool);
  const budget = newRetryBudget();
  const ordered = new OrderedAppends(network.runtime, batcher, () => pool.ready());
  const changes = new PartitionChanges(pool);
  const shared = { consistency, pool, batcher, ordered, gets, reads, seen, budget, changes };

  function partition(name: string): Partition<unknown>;
  function partition<T>(name: string, values: ValueOptions<T>): Partition<T>;
  function partition<T>(name: string, values?: ValueOptions<T>): Partition<unknown> | Partition<T> {
    checkNames('partition', values ?? {}, VALUE_OPTION_NAMES);
    if (values === undefined) return new Partition<unknown>(name, { ...shared, codec: jsonCodec<unknown>() });
    return new Partition<T>(name, { ...shared, codec: values.codec ?? jsonCodec(values.schema) });
  }

  function partitions(options: ChangeOptions = {}): AsyncGenerator<PartitionTotals, void, undefined> {
    checkNames('partitions', options, CHANGE_OPTION_NAMES.change);
    return changes.list(options);
  }

  async function createPartition(
    name: string,
    options: CreatePartitionOptions = {},
  ): Promise<PartitionDetails> {
    checkPartitionName(name);
    checkNames('createPartition', options, CHANGE_OPTION_NAMES.create);
    return await changes.create(name, options);
  }

  const tokenChanges = new TokenChanges(pool);

  async function createToken(name: string, options: CreateTokenOptions) {
    checkNames('createToken', options, TOKEN_OPTION_NAMES);
    return await tokenChanges.create(name, options);
  }

  const tokens = (options: ChangeOptions = {}) => tokenChanges.list(options);
  const revokeToken = (id: string, options: ChangeOptions = {}) => tokenChanges.revoke(id, options);
  const close = async () => pool.close();
  return {
    partition,
    partitions,
    createPartition,
    createToken,
    tokens,
    revokeToken,
    close,
    [Symbol.asyncDispose]: close,
  };
}

/**
 * What the connections show, in turn: the nodes may go on with the secret as an earlier version read it, and those of earlier
 * builds take no proof of it.
 */
function keysOf({ secret, token }: ClientOptions): ConnectionKey[] {
  if (token !== undefined && !/^mendlog_[0-9a-z_]+$/.test(token))
    throw new MendlogError(
      'BAD_CONFIG',
      'token is not one of Mendlog: these look like mendlog_3f9a0c12de5b_...',
    );
  if (secret === undefined) return [{ token }];
  const { meant, earlier } = secretReadings(secret);
  const psks = [meant, ...earlier].map((reading) => ({ psk: pskOf(reading), proof: ownerProof(reading) }));
  if (token !== undefined) return psks.map(({ psk }) => ({ psk, token }));
  return [...psks.map(({ psk, proof }) => ({ psk, token: proof })), ...psks.map(({ psk }) => ({ psk }))];
}
