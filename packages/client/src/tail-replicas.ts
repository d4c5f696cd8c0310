/** A tail's view of the replica set: its members, which are reachable, and where their arrivals end. */
import { type ArrivalCursor, MendlogError, toMendlogError } from '@mendlog/core';
import type { NodePool, PoolNode } from './node-pool.js';
import type { ReplicaEnd } from './tail-cursor.js';

export class TailReplicas {
  readonly #pool: NodePool;
  readonly #partition: string;
  /** Undefined until a node has reported the replica set. */
  #replicaIds: readonly string[] | undefined;
  /** Replicas whose store was replaced after the tail read from it. */
  readonly #wiped = new Set<string>();

  constructor(pool: NodePool, partition: string) {
    this.#pool = pool;
    this.#partition = partition;
  }

  get count(): number {
    return this.#replicaIds?.length ?? 0;
  }

  /** The replicas that can serve, in order of preference. Throws CLOSED, or BAD_REQUEST if all are wiped. */
  candidates(): readonly PoolNode[] {
    const replicas = this.#known();
    const left = replicas.filter(({ id }) => !this.#wiped.has(id));
    if (replicas.length > 0 && left.length === 0)
      throw new MendlogError(
        'BAD_REQUEST',
        `the stores of ${this.#partition} that this tail read no longer exist: restart from 'start' or 'now'`,
        { details: { wiped: [...this.#wiped] } },
      );
    return left;
  }

  markWiped(node: string): void {
    this.#wiped.add(node);
  }

  learn(replicaIds: readonly string[]): void {
    this.#replicaIds = replicaIds;
  }

  /** Discovers the replica set and waits for the first connection attempt to each replica. */
  async attempted(): Promise<void> {
    if (this.#replicaIds === undefined) await this.#learnFromAny();
    await Promise.all(this.#known().map(({ attempted }) => attempted));
  }

  /** Queries every replica's end, omitting those that fail. The serving one also checks its position. */
  async ends(serving?: { node: string; place: ArrivalCursor }): Promise<Map<string, ReplicaEnd>> {
    if (this.#replicaIds === undefined) await this.#learnFromAny();
    const ends = new Map<string, ReplicaEnd>();
    await Promise.all(
      this.#known().map(async (node) => {
        const end = await this.end(node, node.id === serving?.node ? serving.place : undefined).catch(
          () => undefined,
        );
        if (end !== undefined && !this.#wiped.has(node.id)) ends.set(node.id, end);
      }),
    );
    return ends;
  }

  async end({ connection }: PoolNode, after: ArrivalCursor | undefined): Promise<ReplicaEnd> {
    const { primaries, ...end } = await connection.call.batches.tailEnd.query({
      partition: this.#partition,
      after,
    });
    this.#replicaIds = primaries;
    return end;
  }

  /** The replicas, or all nodes while the replica set is unknown. */
  #known(): readonly PoolNode[] {
    const replicaIds = this.#replicaIds;
    const nodes = this.#pool.nodesFor(this.#partition);
    return replicaIds === undefined ? nodes : nodes.filter(({ id }) => replicaIds.includes(id));
  }

  async #learnFromAny(): Promise<void> {
    for (const node of this.#pool.nodesFor(this.#partition)) {
      try {
        await this.end(node, undefined);
        return;
      } catch (thrown) {
        const replicaIds = replicaSetFrom(toMendlogError(thrown));
        if (replicaIds === undefined) continue;
        this.#replicaIds = replicaIds;
        return;
      }
    }
  }
}

/** Returns the replica set carried by a NOT_REPLICA error. */
export function replicaSetFrom({ code, details }: MendlogError): readonly string[] | undefined {
  const { primaries } = details;
  return code === 'NOT_REPLICA' && Array.isArray(primaries) ? primaries : undefined;
}
