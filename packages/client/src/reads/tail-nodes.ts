/**
 * Adapts the client's connections to the TailNodes interface. A cursor refers to replicas by ID, so it is valid whether
 * they are reached directly or through a relay.
 */

import { MendlogError, toMendlogError } from '@mendlog/core';
import {
  isTransient,
  type TailEnd,
  type TailEndQuery,
  type TailItem,
  type TailNode,
  type TailNodes,
  type TailQuery,
  tailCallsOf,
} from '@mendlog/transport/tail';
import { leadsTo, type NodeRoute, routeTo, tryRoutes } from '../connections/node-routes.ts';
import type { NodePool, PoolNode } from '../connections/pick-and-pool-nodes.ts';
import { idleTailsOf } from './idle-tails.ts';

export function tailNodesOf(pool: NodePool, partition: string, windowBytes: number | undefined): TailNodes {
  const current = (): RoutedNode[] =>
    pool.nodesFor(partition).map((node) => new RoutedNode(pool, node, windowBytes));
  let { layout } = pool;
  let all = current();
  return {
    runtime: pool.runtime,
    watch: idleTailsOf(pool),
    get all() {
      if (pool.layout !== layout && pool.layout !== undefined) [layout, all] = [pool.layout, current()];
      return all;
    },
    expectAccess() {
      try {
        pool.peek(partition);
      } catch (thrown) {
        const error = toMendlogError(thrown);
        if (error.code === 'CLOSED' || !isTransient(error)) throw error;
      }
    },
    whyUnreachable() {
      const { relays } = pool;
      const reasons = [
        ...pool.nodesFor(partition).flatMap(({ connection }) => connection.failure?.message ?? []),
        ...relays.map(({ obstacle }) => obstacle),
      ];
      return new MendlogError('UNREACHABLE', ['no replica can be reached', ...reasons].join('; '));
    },
  };
}

/**
 * A node as one tail reaches it, directly or through a relay. The route is kept while calls are in flight: if the
 * tail's health probes took a different route than its pages, they would not notice that the pages have stopped.
 */
class RoutedNode implements TailNode {
  readonly id: string;
  readonly #pool: NodePool;
  readonly #node: PoolNode;
  readonly #windowBytes: number | undefined;
  #held: NodeRoute | undefined;
  #callsInFlight = 0;

  constructor(pool: NodePool, node: PoolNode, windowBytes: number | undefined) {
    this.id = node.id;
    this.#pool = pool;
    this.#node = node;
    this.#windowBytes = windowBytes;
  }

  connect(): Promise<void> {
    return tryRoutes(this.#pool, this.#node);
  }

  isOpen(): boolean {
    return this.#route().isOpen();
  }

  isResponsive(): boolean {
    return this.#route().isResponsive();
  }

  async end(query: TailEndQuery, signal: AbortSignal): Promise<TailEnd> {
    try {
      return await tailCallsOf(this.#hold().calls).end(query, signal);
    } finally {
      this.#release();
    }
  }

  /**
   * Streams the node's pages. A relayed stream ends once the node's own address responds, so the tail resumes directly.
   */
  async *pages(query: TailQuery, signal: AbortSignal): AsyncGenerator<TailItem> {
    const { calls, isRelayed } = this.#hold();
    try {
      for await (const page of tailCallsOf(calls, this.#windowBytes).pages(query, signal)) {
        yield page;
        if (isRelayed && leadsTo(this.#node.connection, this.id)) return;
      }
    } finally {
      this.#release();
    }
  }

  #route(): NodeRoute {
    return this.#held ?? routeTo(this.#pool, this.#node);
  }

  #hold(): NodeRoute {
    this.#callsInFlight++;
    this.#held = this.#route();
    return this.#held;
  }

  #release(): void {
    if (--this.#callsInFlight === 0) this.#held = undefined;
  }
}
