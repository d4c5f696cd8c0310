/** A tail's view of the replica set: its members, which are reachable, and each one's latest position. */
import { type MendlogError, toMendlogError } from '@mendlog/core';
import { untilSilent } from '../abort-signals.ts';
import type { TailEnd, TailEndQuery } from './tail-messages.ts';
import type { TailNode, TailNodes } from './tail-nodes.ts';

type EndQuery = Omit<TailEndQuery, 'partition'>;

export class TailReplicas {
  readonly #nodes: TailNodes;
  readonly #partition: string;
  #replicaIds: readonly string[] | undefined;

  constructor(nodes: TailNodes, partition: string) {
    this.#nodes = nodes;
    this.#partition = partition;
  }

  /** The replicas in order of preference, or all nodes until one has reported the replica set. */
  get known(): readonly TailNode[] {
    const { all } = this.#nodes;
    const replicas = all.filter(({ id }) => this.#replicaIds?.includes(id) ?? true);
    // The replicas that were reported may all have been removed since.
    return replicas.length > 0 ? replicas : all;
  }

  /** Learns the replica set from a NOT_REPLICA error. Returns whether it was one. */
  learnFrom({ code, details: { primaries } }: MendlogError): boolean {
    if (code !== 'NOT_REPLICA' || !Array.isArray(primaries)) return false;
    this.#replicaIds = primaries;
    return true;
  }

  /** Discovers the replica set, and waits for the first connection attempt to each replica. */
  async discover(): Promise<void> {
    for (const node of this.#nodes.all) {
      if (this.#replicaIds !== undefined) break;
      await this.#endIfAny(node);
    }
    await Promise.all(this.known.map((node) => node.connect?.()));
  }

  /** Queries every replica's end, omitting those that fail. Rejects if an error is permanent. */
  async ends(query?: EndQuery, onEnd?: (node: string, end: TailEnd) => void): Promise<Map<string, TailEnd>> {
    const ends = new Map<string, TailEnd>();
    await Promise.all(
      this.known.map(async (node) => {
        const end = await this.#endIfAny(node, query);
        if (end === undefined) return;
        ends.set(node.id, end);
        onEnd?.(node.id, end);
      }),
    );
    return ends;
  }

  async end(node: TailNode, query: EndQuery = {}): Promise<TailEnd> {
    const end = await untilSilent(
      this.#nodes.runtime,
      () => node.isResponsive(),
      (signal) => node.end({ partition: this.#partition, ...query }, signal),
    );
    this.#replicaIds = end.primaries;
    return end;
  }

  async #endIfAny(node: TailNode, query?: EndQuery): Promise<TailEnd | undefined> {
    try {
      return await this.end(node, query);
    } catch (thrown) {
      const error = toMendlogError(thrown);
      if (!this.learnFrom(error) && error.code === 'FORBIDDEN') throw error;
      return undefined;
    }
  }
}

export function isTransient(error: MendlogError): boolean {
  return error.retryable || error.code === 'CONNECTION_LOST';
}
