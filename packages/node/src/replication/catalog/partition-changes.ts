/**
 * Changes of whole partitions: create, configure, trim and drop. The first live primary carries them
 * out, one after another for each partition; any other node forwards to it.
 *
 * Options and floors are entries of the catalog, which are in force once a majority has accepted them
 * (core/catalog/catalog-paxos.ts). A trim goes to every live primary and must be flushed on a majority of
 * them: every quorum then knows the watermark, and each later version is above it. To drop is an entry whose
 * floor is the head: the next write begins the partition anew, above the counters that were used, on
 * whichever replicas it then has.
 */

import {
  checkPartitionOptions,
  configuredEntry,
  createdEntry,
  droppedEntry,
  MendlogError,
  majorityOf,
  NO_VOTE,
  type PartitionOptions,
  type PartitionSettings,
  type Store,
} from '@mendlog/core';
import { KeyedMutex } from '../../common/keyed-mutex.js';
import type { PartitionSurvey } from '../coordinator/partition-survey.js';
import type { Peers } from '../membership/peer-liveness.js';
import type { Placement } from '../membership/placement.js';
import type { PartitionChange, PartitionDetails } from '../protocol/partition-details.js';
import type { Catalog } from './catalog.js';
import type { CatalogProposer } from './catalog-proposer.js';
import { partitionTotals } from './partition-totals.js';

export interface PartitionChangesOptions {
  readonly store: Store;
  readonly catalog: Catalog;
  readonly peers: Peers;
  readonly placement: Placement;
  readonly survey: Pick<PartitionSurvey, 'isKnown'>;
  /** The highest counter that this node knows of, or NO_VOTE. */
  readonly reportHead: (partition: string) => number;
  readonly entries: CatalogProposer;
}

export class PartitionChanges {
  readonly #options: PartitionChangesOptions;
  /** Each change of a partition sees what the previous one did. */
  readonly #mutex = new KeyedMutex();

  constructor(options: PartitionChangesOptions) {
    this.#options = options;
  }

  async carryOut(change: PartitionChange): Promise<PartitionDetails> {
    switch (change.change) {
      case 'create':
        return await this.create(change.partition, change.options);
      case 'configure':
        return await this.configure(change.partition, change.options);
      case 'trim':
        return await this.trim(change.partition, change.to);
      case 'drop':
        return await this.drop(change.partition);
    }
  }

  /** Rejects with PARTITION_EXISTS where it was created already, or has records. */
  async create(partition: string, options: PartitionOptions): Promise<PartitionDetails> {
    checkPartitionOptions(options, this.#cluster());
    return await this.#mutex.run(partition, async () => {
      await this.#options.entries.change(partition, async (before) => {
        if (await this.isKnown(partition))
          throw new MendlogError('PARTITION_EXISTS', `there is a partition ${partition} already`);
        const floor = before?.floor ?? (await this.#forgottenFloor(partition));
        return { ...createdEntry(before, options), floor };
      });
      return this.#details(partition);
    });
  }

  /** Sets all settings: one that is not named follows the cluster's default again. */
  async configure(partition: string, settings: PartitionSettings): Promise<PartitionDetails> {
    return await this.#mutex.run(partition, async () => {
      await this.#expectKnown(partition);
      await this.#options.entries.change(partition, async (before) => {
        const content = configuredEntry(before, settings);
        checkPartitionOptions(content.options, this.#cluster());
        return content;
      });
      return this.#details(partition);
    });
  }

  async details(partition: string): Promise<PartitionDetails> {
    await this.#expectKnown(partition);
    return this.#details(partition);
  }

  /** Removes every record with a counter at or below `to`. Later records are above the head, so it goes no further. */
  async trim(partition: string, to: number): Promise<PartitionDetails> {
    return await this.#mutex.run(partition, async () => {
      await this.#expectKnown(partition);
      const primaries = this.#options.placement.replicaSet(partition);
      const head = await this.#head(partition, primaries);
      // One that begins with its first write would be gone with its last record: it is to stay.
      if (to >= head && !this.#options.catalog.exists(partition)) {
        await this.#options.entries.change(partition, async (before) =>
          createdEntry(before, before?.options ?? {}),
        );
      }
      const counter = Math.min(to, head);
      if (counter > 0) await this.trimReplicas(partition, counter);
      return this.#details(partition);
    });
  }

  /**
   * Writes that are under way at the same time may come after it: they then begin the partition anew, where it was. It has
   * the default number of replicas again once nothing was written since.
   */
  async drop(partition: string): Promise<PartitionDetails> {
    const { catalog, entries, placement } = this.#options;
    return await this.#mutex.run(partition, async () => {
      await this.#expectKnown(partition);
      await entries.change(partition, async (before) => {
        const primaries = placement.replicaSet(partition);
        const head = await this.#head(partition, primaries);
        await this.#fence(partition, head, primaries);
        return droppedEntry(before, head);
      });
      if (catalog.optionsOf(partition).replicationFactor !== undefined)
        await entries.forgetOptions(partition);
      return this.#details(partition);
    });
  }

  /** Ends what is undecided about the partition's entry. */
  async settle(partition: string, isDisputed: boolean): Promise<void> {
    await this.#mutex.run(partition, () => this.#options.entries.settle(partition, isDisputed));
  }

  /** It was created, or holds records on a quorum's replicas. */
  async isKnown(partition: string): Promise<boolean> {
    return this.#options.catalog.exists(partition) || (await this.#options.survey.isKnown(partition));
  }

  /** Rejects with OVERLOADED if the options have changed and this node did not know, as after it was cut off. */
  async expectCurrentOptions(partition: string): Promise<void> {
    if (!(await this.#options.entries.isCurrent(partition)))
      throw new MendlogError('OVERLOADED', `the options of ${partition} have changed: nothing was trimmed`);
  }

  /**
   * Raises the watermark on the live primaries; a majority of them must have done it. This node does it when that makes the
   * majority: else nothing would be gone now, and all of it when the others can be reached again.
   */
  async trimReplicas(partition: string, counter: number): Promise<void> {
    const { peers, placement, store } = this.#options;
    const primaries = placement.replicaSet(partition);
    this.#expectMajority(primaries, partition);
    const others = primaries.filter((nodeId) => nodeId !== peers.self);
    const done = await this.#onLive(others, async (nodeId) => {
      await peers.connectionTo(nodeId).call.peer.trim.mutate({ partition, counter });
    });
    if (primaries.includes(peers.self) && done.size + 1 >= majorityOf(primaries.length)) {
      await store.trim(partition, counter);
      done.add(peers.self);
    }
    this.#expectDone(primaries, done, `the trim of ${partition}`);
  }

  /** Replicas that it did not have before have to know which counters are used up. */
  async #forgottenFloor(partition: string): Promise<number> {
    const { catalog, placement } = this.#options;
    return catalog.forgottenTo === 0 ? 0 : await this.#head(partition, placement.replicaSet(partition));
  }

  #cluster(): { nodes: number; replicationFactor: number } {
    const { peers, placement } = this.#options;
    return { nodes: peers.nodeIds.length, replicationFactor: placement.replicationFactor };
  }

  async #expectKnown(partition: string): Promise<void> {
    if (!(await this.isKnown(partition)))
      throw new MendlogError('NOT_FOUND', `there is no partition ${partition}`);
  }

  /** The highest counter that a majority of the primaries knows of. */
  async #head(partition: string, primaries: readonly string[]): Promise<number> {
    const { reportHead, peers } = this.#options;
    this.#expectMajority(primaries, partition);
    let head = 0;
    const headAt = async (nodeId: string): Promise<number> => {
      if (nodeId === peers.self) return reportHead(partition);
      const { heads } = await peers.connectionTo(nodeId).call.peer.heads.query({ partitions: [partition] });
      return heads[0] ?? NO_VOTE;
    };
    const done = await this.#onLive(primaries, async (nodeId) => {
      const told = await headAt(nodeId);
      if (told === NO_VOTE) throw new MendlogError('NO_VOTE', `${nodeId} has no vote on ${partition}`);
      head = Math.max(head, told);
    });
    this.#expectDone(primaries, done, `the head of ${partition}`);
    return head;
  }

  /**
   * What is acknowledged from now on lies above the counter: whatever becomes of the drop, and whenever, it does not take that
   * with it.
   */
  async #fence(partition: string, counter: number, primaries: readonly string[]): Promise<void> {
    const { peers, store } = this.#options;
    if (counter === 0) return;
    const done = await this.#onLive(primaries, async (nodeId) => {
      if (nodeId === peers.self) {
        await store.fence(partition, counter, store.summary(partition)?.purgedTo ?? 0);
        return;
      }
      const { fence, purgeDigest } = peers.connectionTo(nodeId).call.peer;
      const { purgedTo } = await purgeDigest.query({ partition });
      const { raised } = await fence.mutate({ partition, counter, purgedTo });
      if (!raised) throw new MendlogError('OVERLOADED', `${nodeId} purges ${partition} at the same time`);
    });
    if (done.size < majorityOf(primaries.length))
      throw new MendlogError('UNAVAILABLE', `too few replicas of ${partition} answered: it was not dropped`);
  }

  #details(partition: string): PartitionDetails {
    const { consistency, retention } = this.#options.catalog.optionsOf(partition);
    const totals = partitionTotals(this.#options, partition);
    return { ...totals, replicationFactor: totals.primaries.length, consistency, retention };
  }

  /** Which of the nodes did it; those that are not alive are not asked. */
  async #onLive(nodeIds: readonly string[], act: (nodeId: string) => Promise<void>): Promise<Set<string>> {
    const done = new Set<string>();
    const live = nodeIds.filter((nodeId) => this.#options.peers.isAlive(nodeId));
    await Promise.allSettled(live.map(async (nodeId) => await act(nodeId).then(() => done.add(nodeId))));
    return done;
  }

  #expectMajority(nodeIds: readonly string[], partition: string): void {
    const missing = nodeIds.filter((nodeId) => !this.#options.peers.isAlive(nodeId));
    if (nodeIds.length - missing.length >= majorityOf(nodeIds.length)) return;
    throw new MendlogError(
      'UNAVAILABLE',
      `${missing.join(', ')} cannot be reached: ${partition} was not changed`,
      { details: { missing } },
    );
  }

  #expectDone(nodeIds: readonly string[], done: ReadonlySet<string>, what: string): void {
    const acks = nodeIds.filter((nodeId) => done.has(nodeId)).length;
    const needed = majorityOf(nodeIds.length);
    if (acks >= needed) return;
    throw new MendlogError(
      'WRITE_TIMEOUT',
      `outcome unknown: ${acks} of ${needed} nodes answered for ${what}`,
      {
        details: { acks, needed },
      },
    );
  }
}
