/**
 * Compares partitions that are being written, whose roots say nothing: by the digest of all records up to what the head was some
 * turns ago. Puts and trims change that too, so a difference counts when the next turn finds the very same one. Each turn
 * begins with one more partition.
 */
import { type DigestKernel, prefixDigest, type Store } from '@mendlog/core';
import type { Peers } from '../membership/peers.js';

export interface PrefixProbesOptions {
  readonly store: Store;
  readonly kernel: DigestKernel;
  readonly peers: Peers;
}

interface Probe {
  readonly upTo: number;
  readonly dueTurn: number;
  /** What the turn before has found. */
  readonly difference?: string;
}

/** By then writes up to a head have ended, and are in the index, whose digests are at hand. */
const SETTLE_TURNS = 3;
const IN_TIME = { timeoutMs: 1000 };

export class PrefixProbes {
  readonly #options: PrefixProbesOptions;
  readonly #peersOf: (partition: string) => readonly string[];
  readonly #probes = new Map<string, Probe>();
  #turn = 0;

  constructor(options: PrefixProbesOptions, peersOf: (partition: string) => readonly string[]) {
    this.#options = options;
    this.#peersOf = peersOf;
  }

  /** Resolves to the partitions whose replicas differ. */
  async turn(written: readonly string[]): Promise<string[]> {
    const turn = this.#turn++;
    const differing: string[] = [];
    for (const [partition, { upTo, dueTurn, difference: before }] of [...this.#probes]) {
      if (dueTurn > turn) continue;
      this.#probes.delete(partition);
      const difference = await this.#differenceOf(partition, upTo);
      if (difference === undefined) continue;
      if (before === undefined) this.#probes.set(partition, { upTo, dueTurn, difference });
      else if (difference === before) differing.push(partition);
    }
    const next = written[turn % written.length];
    if (next !== undefined && !this.#probes.has(next))
      this.#probes.set(next, { upTo: this.#options.store.head(next), dueTurn: turn + SETTLE_TURNS });
    return differing;
  }

  /** The digests of the live replicas, as text; undefined where all are the same. */
  async #differenceOf(partition: string, upTo: number): Promise<string | undefined> {
    const { store, kernel, peers } = this.#options;
    const told = await Promise.all(
      this.#peersOf(partition)
        .filter((nodeId) => peers.isAlive(nodeId))
        .map((nodeId) =>
          peers.connectionTo(nodeId).call.peer.purgeDigest.query({ partition, upTo }, IN_TIME),
        ),
    );
    const digests = [prefixDigest(store, kernel, { partition, upTo }), ...told.map(({ digest }) => digest)];
    const texts = digests.map((digest) => digest?.join());
    return new Set(texts).size === 1 ? undefined : texts.join(' ');
  }
}
