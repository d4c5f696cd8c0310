/**
 * Lists and administers partitions. Any node forwards a change to the partition's coordinator. Changes are
 * never retried: after a lost connection the outcome is unknown, and the caller decides what to do.
 */

import { cursorPages, isDraining, MendlogError, Slots, unlessUnreachable } from '@mendlog/core';
import { mergePartitions } from '@mendlog/core/cluster';
import type { Partitions } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { NodeConnection, NodePool, PoolNode } from '../connections/pick-and-pool-nodes.ts';
import type {
  ChangeOptions,
  CreatePartitionOptions,
  ListPartitionsOptions,
  PartitionDetails,
  PartitionTotals,
  UpdateOptions,
} from './partition-options.ts';

/** How long to wait for a direct connection, whose first attempt takes seconds to fail if a firewall drops packets. */
const HEAD_START_MS = 250;
const PAGE_PARTITIONS = 1000;
/** Further calls wait in the client, where their timeouts do not run yet. */
const REQUESTS_AT_ONCE = 200;

type Calls = NodeConnection['call']['partitions'];
type Named = Omit<PartitionDetails, 'name'> & { readonly partitionId: string };

export class PartitionAdmin {
  readonly #pool: NodePool;
  readonly #slots = new Slots(REQUESTS_AT_ONCE);

  constructor(pool: NodePool) {
    this.#pool = pool;
  }

  create(partitionId: string, { signal, ...options }: CreatePartitionOptions): Promise<PartitionDetails> {
    return this.#request(partitionId, signal, (calls) =>
      calls.create.mutate({ partitionId, ...options }, { signal }),
    );
  }

  update(partitionId: string, { signal, ...patch }: UpdateOptions): Promise<PartitionDetails> {
    return this.#request(partitionId, signal, (calls) =>
      calls.update.mutate({ partitionId, ...patch }, { signal }),
    );
  }

  trim(partitionId: string, to: number, { signal }: ChangeOptions): Promise<PartitionDetails> {
    return this.#request(partitionId, signal, (calls) => calls.trim.mutate({ partitionId, to }, { signal }));
  }

  drop(partitionId: string, { signal }: ChangeOptions): Promise<PartitionDetails> {
    return this.#request(partitionId, signal, (calls) => calls.drop.mutate({ partitionId }, { signal }));
  }

  async details(partitionId: string, { signal }: ChangeOptions): Promise<PartitionDetails | undefined> {
    try {
      return await this.#request(partitionId, signal, (calls) =>
        calls.get.query({ partitionId }, { signal }),
      );
    } catch (thrown) {
      if (thrown instanceof MendlogError && thrown.code === 'NOT_FOUND') return undefined;
      throw thrown;
    }
  }

  /** Lists partitions by name, one page at a time. */
  async *list({
    prefix = '',
    signal,
  }: ListPartitionsOptions): AsyncGenerator<PartitionTotals, void, undefined> {
    if (typeof prefix !== 'string' || !/^[\w.@-]{0,200}$/.test(prefix))
      throw new MendlogError(
        'BAD_REQUEST',
        `prefix is ${String(prefix)}: expected the beginning of a partition name, without *`,
      );
    const pageAt = (cursor: string | undefined) => untilAborted(signal, () => this.#page(cursor));
    for await (const { partitions, next } of cursorPages(pageAt, cursorBefore(prefix))) {
      yield* partitions.filter(({ partitionId }) => partitionId.startsWith(prefix)).map(named);
      if (next !== undefined && next.slice(0, prefix.length) > prefix) return;
    }
  }

  #request(
    partition: string,
    signal: AbortSignal | undefined,
    send: (calls: Calls) => Promise<Named>,
  ): Promise<PartitionDetails> {
    return untilAborted(signal, async () => {
      await this.#slots.acquire('');
      try {
        signal?.throwIfAborted();
        return named(await this.#pool.request(partition, ({ call }) => send(call.partitions)));
      } finally {
        this.#slots.release();
      }
    });
  }

  /**
   * Fetches one page of partitions from all nodes and merges the results, because each node lists only the partitions
   * that it stores or that have options.
   */
  async #page(cursor: string | undefined): Promise<Partitions> {
    await this.#pool.ready();
    const { epoch } = this.#pool;
    const input = { limit: PAGE_PARTITIONS, cursor };
    const listAt = async ({ id, connection }: PoolNode): Promise<Partitions | undefined> => {
      if (connection.failure === undefined) await connection.waitUntilOpen(HEAD_START_MS);
      // A node's address may be out of this client's reach, or lead to another node while a DNS entry is stale.
      const isDirect = connection.isResponsive && (connection.node ?? id) === id;
      try {
        if (isDirect) return await connection.call.partitions.list.query(input);
        return await this.#pool.read('', ({ call }) => call.relay.partitions.query({ ...input, node: id }));
      } catch (thrown) {
        return isDraining(thrown) ? undefined : unlessUnreachable(thrown);
      }
    };
    const nodes = this.#pool.nodesFor('');
    const responses = await Promise.all(nodes.map(listAt));
    // The membership changed during the requests, so partitions may have moved between nodes.
    if (this.#pool.epoch !== epoch) return await this.#page(cursor);
    const missing = nodes.flatMap(({ id }, i) => (responses[i] === undefined ? id : [])).sort();
    const pages = responses.flatMap((page) => page ?? []);
    const lookUp = (partitionId: string) =>
      this.#pool.read(partitionId, ({ call }) => call.partitions.get.query({ partitionId }));
    if (missing.length < this.#pool.replicationFactor)
      return await mergePartitions(pages, { unreachable: missing, lookUp });
    const why = `${missing.join(', ')} cannot be reached, so the list of partitions may be incomplete`;
    throw new MendlogError('UNAVAILABLE', why, { details: { missing } });
  }
}

/** The cursor that sorts between the prefix and all lower names. `~` is above every character of a name. */
function cursorBefore(prefix: string): string | undefined {
  if (prefix === '') return undefined;
  return `${prefix.slice(0, -1)}${String.fromCharCode(prefix.charCodeAt(prefix.length - 1) - 1)}~`;
}

function named<Result extends { readonly partitionId: string }>({ partitionId, ...rest }: Result) {
  return { name: partitionId, ...rest };
}
