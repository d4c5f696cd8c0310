/**
 * Notices within seconds that a replica lacks records of which no hint tells, and has a job queued.
 *
 *   each heartbeat: one sum (RootSums) --differs--> sums of buckets --> fingerprints of their partitions --> a job
 *
 * Partitions that are being written are in no sum: prefix-probes.ts looks at these. While hints are replayed or a new store is
 * filled, replicas are known to differ, and nobody looks.
 */
import { createHash } from 'node:crypto';
import {
  type ListedBucket,
  ROOT_BUCKETS,
  RootSums,
  type SideSummary,
  sideSummary,
  toMendlogError,
} from '@mendlog/core';
import type { Log } from '../log.js';
import type { ToldRoots } from '../membership/greeting.js';
import type { Placement } from '../membership/placement.js';
import type { PartitionLedger } from '../replica/partition-ledger.js';
import { Turns } from '../turns.js';
import { PrefixProbes, type PrefixProbesOptions } from './prefix-probes.js';

export interface RootWatchOptions extends PrefixProbesOptions {
  readonly ledger: PartitionLedger;
  readonly placement: Placement;
  readonly log: Log;
  /** This node is being filled, or has hints for a peer that is alive. */
  readonly isHealing: () => boolean;
  /** Jobs would have to wait. */
  readonly isHeld: () => boolean;
  /** Whether this node runs the partition's jobs. */
  readonly leads: (partition: string) => boolean;
  readonly repair: (partition: string) => Promise<unknown>;
}

interface WatchedPeer {
  told: ToldRoots;
  nextBucket: number;
  /** By partition: a difference that no job can end gets one job, and is left to the schedule then. */
  readonly reported: Map<string, string>;
}

const TURN_MS = 1000;

export class RootWatch {
  readonly #options: RootWatchOptions;
  readonly #sums: RootSums;
  readonly #probes: PrefixProbes;
  readonly #peers = new Map<string, WatchedPeer>();
  readonly #turns: Turns;
  #revision = 0;

  constructor(options: RootWatchOptions) {
    const { store, peers } = options;
    this.#options = options;
    this.#sums = new RootSums({
      peersOf: (partition) => this.#peersOf(partition),
      fingerprintOf: (partition) => fingerprintOf(partition, sideSummary(store, partition)),
    });
    this.#sumUp();
    this.#probes = new PrefixProbes(options, (partition) => this.#peersOf(partition));
    peers.onHeartbeat((nodeId, { roots: told }) => {
      const known = this.#peers.get(nodeId);
      if (told === undefined) this.#peers.delete(nodeId);
      else if (known === undefined) this.#peers.set(nodeId, { told, nextBucket: 0, reported: new Map() });
      else known.told = told;
    });
    this.#turns = new Turns(TURN_MS, () => this.#turn().catch(this.#failed));
  }

  readonly #failed = (thrown: unknown): void =>
    this.#options.log.debug('roots could not be compared', { error: toMendlogError(thrown).message });

  /** What a heartbeat tells this peer. */
  tell(nodeId: string): ToldRoots {
    const isQuiet = this.#sums.busy.size === 0;
    return { sum: this.#sums.sumsFor(nodeId).total, isQuiet, isHealing: this.#options.isHealing() };
  }

  /** As RootSums.listDiffering(). */
  listDiffering(nodeId: string, sums: readonly number[], first: number): ListedBucket[] {
    return this.#sums.listDiffering(nodeId, sums, first);
  }

  /** Whether all partitions were the same here and there a moment ago. */
  isEqualTo(nodeId: string): boolean {
    const [ours, theirs] = [this.tell(nodeId), this.#peers.get(nodeId)?.told];
    return ours.isQuiet && theirs?.isQuiet === true && ours.sum === theirs.sum;
  }

  async close(): Promise<void> {
    await this.#turns.close();
  }

  #sumUp(): void {
    const { revision, partitions } = this.#options.ledger.changedSince(this.#revision);
    this.#revision = revision;
    this.#sums.turn(new Set(partitions));
  }

  async #turn(): Promise<void> {
    const { peers, isHealing, isHeld, leads, repair } = this.#options;
    this.#sumUp();
    const alive = [...this.#peers].filter(([nodeId]) => peers.isAlive(nodeId));
    if (alive.length === 0 || isHeld() || isHealing() || alive.some(([, { told }]) => told.isHealing)) return;
    // A peer that fails keeps no other from being compared.
    await Promise.all(alive.map(([nodeId, peer]) => this.#compare(nodeId, peer).catch(this.#failed)));
    if (this.#turns.isClosed) return;
    const written = [...this.#sums.busy].filter(leads);
    for (const partition of await this.#probes.turn(written)) await repair(partition);
  }

  async #compare(nodeId: string, peer: WatchedPeer): Promise<void> {
    const { peers, leads, repair } = this.#options;
    const { total, buckets: sums } = this.#sums.sumsFor(nodeId);
    if (total === peer.told.sum) {
      peer.reported.clear();
      return;
    }
    const asked = { from: peers.self, sums, first: peer.nextBucket };
    const { buckets } = await peers
      .connectionTo(nodeId)
      .call.peer.buckets.query(asked, { timeoutMs: TURN_MS });
    peer.nextBucket = ((buckets.at(-1)?.bucket ?? 0) + 1) % ROOT_BUCKETS;
    const found = buckets
      .flatMap((bucket) => this.#sums.differences(nodeId, bucket))
      .filter(({ partition, state }) => leads(partition) && peer.reported.get(partition) !== state);
    // Together, so that one flush keeps many.
    await Promise.all(found.map(({ partition }) => repair(partition)));
    for (const { partition, state } of found) peer.reported.set(partition, state);
  }

  #peersOf(partition: string): readonly string[] {
    const { peers, placement } = this.#options;
    const primaries = placement.primaries(partition);
    return primaries.includes(peers.self) ? primaries.filter((nodeId) => nodeId !== peers.self) : [];
  }
}

/** A root is a sum of hashes that are keyed by its partition, so its first bytes will do where there is nothing else. */
function fingerprintOf(
  partition: string,
  { root, trimmedTo, purgedTo, retried = new Uint8Array(0) }: SideSummary,
): number {
  const isPlain = trimmedTo === 0 && purgedTo === 0 && retried.length === 0;
  const bytes = isPlain
    ? Buffer.from(root)
    : createHash('sha256')
        .update(`${partition} ${trimmedTo} ${purgedTo} `)
        .update(root)
        .update(retried)
        .digest();
  return bytes.readUIntLE(0, 6);
}
