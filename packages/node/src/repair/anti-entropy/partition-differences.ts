/**
 * Finds the partitions in which this node and a peer differ, in rounds and bytes that grow with the differences. It
 * sends ever more symbols of a sketch (partition-sketches.ts), until the peer can decode them. Each request stands
 * alone, so writes between two of them do no harm. If the longest sketch fails too, or the peer runs the previous
 * release, the peer lists all its partitions instead.
 */

import { LIMITS } from '@mendlog/core';
import { EMPTY_REPLICA, type ReplicaSummary, replicaSummary, summariesAreEqual } from '@mendlog/core/repair';
import { partitionKey } from '@mendlog/merkle';
import { unlessUnknownCall } from '@mendlog/transport/previous-release';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { runCooperatively } from '../../common/run-cooperatively.ts';
import { reportUnlessCoded } from '../../common/task-errors.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import {
  PARTITION_SYMBOLS_MAX,
  type SketchDifference,
  type SketchRequest,
} from '../../protocol/peer-calls/repair-calls.ts';
import type { Backlog, ChangedPartitions } from './changed-partitions.ts';
import { PartitionSketches, TRIMS } from './partition-sketches.ts';

interface DifferencesParts extends CommonParts<'runtime' | 'kernel' | 'secret' | 'store' | 'placement'> {
  readonly peers: Pick<Peers, 'self' | 'connectionTo'>;
  readonly changedPartitions: ChangedPartitions;
}

type NamedSummary = [partition: string, summary: ReplicaSummary];

/** A partition that differs is two items, and an item needs about 1.4 symbols. */
const SYMBOL_COUNTS = [32, 256, 2048, PARTITION_SYMBOLS_MAX];
/** The name from which the hash key is derived. No partition has this name. */
const KEY_NAME = '*';
const UPDATE_MS = 10_000;

export class PartitionDifferences {
  readonly #parts: DifferencesParts;
  readonly #sketches: PartitionSketches;
  readonly #backlog: Backlog;
  readonly #updates: Task;
  /** The peers in each replica set that includes this node. Placement interns the sets. */
  readonly #peersIn = new WeakMap<readonly string[], readonly string[]>();

  constructor(parts: DifferencesParts) {
    const { runtime, kernel, secret, changedPartitions } = parts;
    this.#parts = parts;
    this.#sketches = new PartitionSketches(kernel, partitionKey(kernel, secret, KEY_NAME));
    this.#backlog = changedPartitions.follow();
    this.#updates = tasksOf(runtime)
      .every('partition-sketches', UPDATE_MS, () =>
        this.update().catch((thrown: unknown) => reportUnlessCoded(runtime, 'partition-sketches', thrown)),
      )
      .unref();
  }

  close(): Promise<void> {
    return this.#updates.close();
  }

  /** Applies the changes that the store has made before the call. */
  update(): Promise<void> {
    const { runtime, store } = this.#parts;
    const placed = (partition: string) => ({
      partition,
      summary: store.summary(partition),
      peers: this.#peersOf(partition),
    });
    return runCooperatively(
      runtime,
      this.#backlog.steps((partitions) => this.#sketches.update(partitions.map(placed))),
    );
  }

  /** Whether a partition had this fingerprint at the last update. */
  hasFingerprint(fingerprint: number): boolean {
    return this.#sketches.hasFingerprint(fingerprint);
  }

  /** Returns the partitions that this node shares with a live peer, and whose summaries differ. */
  async differingFrom(peerId: string): Promise<string[]> {
    const found = await this.#decodedBy(peerId, peerId);
    if (found === undefined) return await this.#differingByListing(peerId);
    // @mutation one-sided-partitions-overlooked
    const own = found.ids.flatMap((id) => this.#sketches.nameOf(id) ?? []);
    return [...new Set([...own, ...found.roots.map(({ partition }) => partition)])];
  }

  /** Yields pages of a live peer's summaries, which include all whose trims differ from this node's. */
  async *trimsOf(peerId: string): AsyncGenerator<NamedSummary[]> {
    const found = await this.#decodedBy(peerId, TRIMS);
    if (found === undefined) yield* summaryPagesOf(this.#parts.peers, peerId);
    else yield named(found.roots);
  }

  /** Decodes a peer's symbols. Resolves to undefined if that needs more of them. */
  async serve({ from = TRIMS, message, symbols }: SketchRequest): Promise<SketchDifference | undefined> {
    await this.update();
    const found = this.#sketches.isUsable ? this.#sketches.decode(from, message, symbols) : undefined;
    const withSummary = (partition: string) => ({
      partition,
      ...replicaSummary(this.#parts.store, partition),
    });
    return found && { roots: found.here.map(withSummary), ids: found.there };
  }

  async #decodedBy(peerId: string, scope: string): Promise<SketchDifference | undefined> {
    const { peers } = this.#parts;
    for (const symbols of SYMBOL_COUNTS) {
      await this.update();
      if (!this.#sketches.isUsable) break;
      const request = { symbols, message: this.#sketches.symbols(scope, symbols) };
      const response = await peers
        .connectionTo(peerId)
        .call.peer.differingRoots.query(scope === TRIMS ? request : { ...request, from: peers.self })
        .catch(unlessUnknownCall);
      if (response === undefined || response.found !== undefined) return response?.found;
    }
    return undefined;
  }

  async #differingByListing(peerId: string): Promise<string[]> {
    const { runtime, store, peers } = this.#parts;
    const [listed, differing] = [new Set<string>(), new Set<string>()];
    const compare = (partition: string, here: ReplicaSummary, there: ReplicaSummary): void => {
      if (!summariesAreEqual(here, there) && this.#peersOf(partition).includes(peerId))
        differing.add(partition);
    };
    for await (const [partition, there] of summariesOf(peers, peerId)) {
      listed.add(partition);
      compare(partition, replicaSummary(store, partition), there);
    }
    let walked = 0;
    for (const here of store.summaries()) {
      if (!listed.has(here.partition)) compare(here.partition, here, EMPTY_REPLICA);
      if (++walked % LIMITS.batchGroupsMax === 0) await runtime.nextIteration();
    }
    return [...differing];
  }

  #peersOf(partition: string): readonly string[] {
    const { peers, placement } = this.#parts;
    return this.#peersIn.getOrInsertComputed(placement.replicaSet(partition), (replicas) =>
      replicas.includes(peers.self) ? replicas.filter((nodeId) => nodeId !== peers.self) : [],
    );
  }
}

/** Yields the root and watermarks of each partition on a live peer. */
export async function* summariesOf(
  peers: Pick<Peers, 'connectionTo'>,
  peerId: string,
): AsyncGenerator<NamedSummary, void, undefined> {
  for await (const page of summaryPagesOf(peers, peerId)) yield* page;
}

async function* summaryPagesOf(
  peers: Pick<Peers, 'connectionTo'>,
  peerId: string,
): AsyncGenerator<NamedSummary[], void, undefined> {
  const limit = LIMITS.batchGroupsMax;
  for (let after = ''; ;) {
    const { roots } = await peers.connectionTo(peerId).call.peer.roots.query({ after, limit });
    yield named(roots);
    const last = roots.at(-1)?.partition;
    // Names must ascend, so the loop also ends if a peer repeats a page.
    if (last === undefined || last <= after || roots.length < limit) return;
    after = last;
  }
}

function named(roots: SketchDifference['roots']): NamedSummary[] {
  return roots.map((root) => [root.partition, root]);
}
