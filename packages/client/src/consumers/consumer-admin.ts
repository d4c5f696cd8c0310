/** Lists, resets, restricts and removes consumers. */

import { checkNames, cursorPages, isDraining, type MendlogError } from '@mendlog/core';
import { CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import type { ConsumerState } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import { type ChangeOptions, signalOf } from '../admin/partition-options.ts';
import { POSITION_WORDS, timeOf } from '../call-options.ts';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';

/** The state of a named consumer of a partition. */
export interface Consumer {
  /** The partition that the consumer reads. */
  readonly partition: string;
  /** The name under which it runs. */
  readonly name: string;
  /** Whether a process is running the consumer now. */
  readonly isActive: boolean;
  /** The highest record counter that the consumer has handled. */
  readonly position: number;
  /** An upper bound on the number of records after `position`. Absent while no replica responds. */
  readonly lag?: number | undefined;
  /** An upper bound on the records that were trimmed before a stopped consumer handled them. Absent if there are none. */
  readonly missed?: number | undefined;
  /**
   * The IDs of the tokens that may run the consumer, as set by `restrict()`. Absent if it is not restricted.
   */
  readonly tokens?: readonly string[] | undefined;
}

/** Manages consumers. Available as `client.consumers`. */
export class ConsumerAdmin {
  readonly #pool: NodePool;

  /** Not for direct use: get the instance from `client.consumers`. */
  constructor(pool: NodePool) {
    this.#pool = pool;
  }

  /** Lists all consumers, or those of one partition. */
  async list(options: { readonly partition?: string | undefined } & ChangeOptions = {}): Promise<Consumer[]> {
    checkNames('consumers.list', options, new Set(['partition', 'signal']));
    const { partition, signal } = options;
    const all: Consumer[] = [];
    const pages = cursorPages((cursor) => {
      const input = { partitionId: partition, cursor, limit: 1000 };
      return untilAborted(signal, () =>
        this.#pool.read(
          CONSUMERS_PARTITION,
          ({ call }) => call.consumers.list.query(input, { signal }),
          signal,
        ),
      );
    });
    for await (const { consumers } of pages) all.push(...consumers.map(consumerOf));
    return all;
  }

  /**
   * Moves a consumer to the `start` or the `end` (or `now`) of its partition, or to a write time, creating the consumer
   * if it does not exist. A running consumer continues from the new position.
   */
  async reset(
    partition: string,
    name: string,
    options: { readonly to: 'start' | 'end' | 'now' | Date } & ChangeOptions,
  ): Promise<Consumer> {
    checkNames('consumers.reset', options, new Set(['to', 'signal']));
    const { to, signal } = options;
    const place = typeof to === 'string' ? to : new Date(timeOf('to', to, POSITION_WORDS)).toISOString();
    const input = { partitionId: partition, name, to: place };
    return consumerOf(await this.#change(({ reset }) => reset.mutate(input, { signal }), signal));
  }

  /**
   * Restricts a consumer so that only the tokens with these IDs, or the cluster secret, can run it. The consumer need
   * not exist yet. The restriction stays until you pass `tokens: null`.
   */
  async restrict(
    partition: string,
    name: string,
    options: { readonly tokens: readonly string[] | null } & ChangeOptions,
  ): Promise<void> {
    checkNames('consumers.restrict', options, new Set(['tokens', 'signal']));
    const { tokens, signal } = options;
    const input = { partitionId: partition, name, tokens: structuredClone(tokens) };
    await this.#change(({ restrict }) => restrict.mutate(input, { signal }), signal);
  }

  /**
   * Removes a consumer and its committed position. Rejects with NOT_FOUND if it does not exist, or with BAD_REQUEST
   * while a process is running it.
   */
  async remove(partition: string, name: string, options: ChangeOptions = {}): Promise<void> {
    const signal = signalOf('consumers.remove', options);
    const input = { partitionId: partition, name };
    await this.#change(({ remove }) => remove.mutate(input, { signal }), signal);
  }

  #change<Result>(
    send: (calls: NodeConnection['call']['consumers']) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    return untilAborted(signal, () =>
      this.#pool.request(CONSUMERS_PARTITION, ({ call }) => send(call.consumers), isUnavailable),
    );
  }
}

/** Whether an error means that the node is shutting down or cut off, and has changed nothing. */
function isUnavailable(error: MendlogError): boolean {
  return isDraining(error) || error.code === 'UNAVAILABLE';
}

function consumerOf({ partitionId, ...rest }: ConsumerState): Consumer {
  return { partition: partitionId, ...rest };
}
