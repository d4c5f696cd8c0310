/**
 * Polls the replicas on behalf of all idle tails of a client, in batched requests once a second. A tail runs its own
 * full replica comparison only if its serving replica is silent, cut off or behind, and otherwise in round-robin order.
 */
import { chunksOf, LIMITS, toMendlogError } from '@mendlog/core';
import { untilSilent } from '@mendlog/transport/abort-signals';
import type { TailWatch, WatchedTail } from '@mendlog/transport/tail';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { routeTo } from '../connections/node-routes.ts';
import { perPool } from '../connections/per-pool.ts';
import type { NodePool, PoolNode } from '../connections/pick-and-pool-nodes.ts';

/** One node's highest counter for each partition. Null where the node is not known to be an in-sync replica. */
type Heads = Map<string, number | null>;

const POLL_MS = 1000;

class IdleTails implements TailWatch {
  readonly #pool: NodePool;
  readonly #all = new Set<WatchedTail>();
  /** The idle tails, in the round-robin order of their next full comparison. */
  readonly #idle = new Set<WatchedTail>();
  #task: Task | undefined;

  constructor(pool: NodePool) {
    this.#pool = pool;
  }

  add(tail: WatchedTail): void {
    this.#all.add(tail);
    this.#idle.delete(tail);
  }

  takeOver(tail: WatchedTail): boolean {
    if (this.#all.size <= LIMITS.probedTailsMax) return false;
    this.#idle.add(tail);
    this.#task ??= tasksOf(this.#pool.runtime)
      .every('idle-tail-probes', POLL_MS, () => this.#poll())
      .withoutBackoff()
      .unref();
    return true;
  }

  delete(tail: WatchedTail): void {
    this.#all.delete(tail);
    this.#idle.delete(tail);
    if (this.#idle.size > 0) return;
    this.#task?.stop();
    this.#task = undefined;
  }

  async #poll(): Promise<void> {
    if (this.#pool.layout === undefined) return;
    const partitions = [...new Set(Array.from(this.#idle, ({ partition }) => partition))];
    const asked = this.#pool
      .nodesFor('')
      .map(async (node) => [node.id, await this.#headsAt(node, partitions)] as const);
    const heads = new Map(await Promise.all(asked));
    for (const [turn, tail] of [...this.#idle].entries()) {
      const hasTurn = turn < LIMITS.probedTailsMax;
      if (hasTurn && this.#idle.delete(tail)) this.#idle.add(tail);
      if (hasTurn || isDoubtful(tail, heads)) tail.probe();
    }
  }

  /** Fetches a node's highest counter for each partition. Omits those that a busy or silent node has not sent. */
  async #headsAt(node: PoolNode, all: readonly string[]): Promise<Heads> {
    const route = routeTo(this.#pool, node);
    const heads: Heads = new Map();
    try {
      for (const partitions of chunksOf(all, LIMITS.rangesMax)) {
        const found = await untilSilent(this.#pool.runtime, route.isResponsive, (signal) =>
          route.calls().heads.query({ partitions }, { signal }),
        );
        for (const [i, partition] of partitions.entries()) heads.set(partition, found[i] ?? null);
      }
    } catch (thrown) {
      // A node that has been cut off for longer than `tokenLeaseMs` refuses the call.
      if (toMendlogError(thrown).code === 'UNAVAILABLE')
        for (const partition of all) heads.set(partition, null);
    }
    return heads;
  }
}

function isDoubtful({ partition, serving }: WatchedTail, heads: ReadonlyMap<string, Heads>): boolean {
  const own = heads.get(serving.id)?.get(partition);
  if (own === null || !heads.has(serving.id) || !serving.isResponsive()) return true;
  return own !== undefined && [...heads.values()].some((other) => (other.get(partition) ?? 0) > own);
}

export const idleTailsOf: (pool: NodePool) => TailWatch = perPool((pool) => new IdleTails(pool));
