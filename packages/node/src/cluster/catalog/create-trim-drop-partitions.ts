/**
 * Creates, configures, trims and drops partitions. The first live replica executes these changes, one at a
 * time per partition; other nodes forward to it.
 *
 * A partition's options and its floor (the counter up to which a drop has deleted its records) form its catalog entry,
 * committed once a majority has accepted it (core's catalog-change.ts). A trim goes to every live replica and must be
 * flushed on a majority: every quorum then knows the watermark, and each later version is above it. A drop sets the
 * floor to the head (the highest counter): the next write recreates the partition above the used counters, on the
 * replicas it then has.
 */

import { MendlogError, type Store, toMendlogError } from '@mendlog/core';
import {
  type CatalogEntry,
  checkPartitionMove,
  checkPartitionOptions,
  configuredEntry,
  createdEntry,
  droppedEntry,
  type EntryContent,
  type PartitionOptions,
  type PartitionSettings,
  type SettingsPatch,
  updatedEntry,
} from '@mendlog/core/cluster';
import { expectNotBallots, RULES_ENTRY } from '@mendlog/core/extensions';
import { majorityOf, NOT_IN_SYNC, type ReplicaSet } from '@mendlog/core/quorum';
import { compileFormat, timeZoneNamed } from '@mendlog/query';
import { KeyedMutex } from '../../common/keyed-mutex.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import { isMajorityAlive } from '../../peers/peer-heartbeats.ts';
import type { Placement } from '../../peers/replica-set-cache.ts';
import { canSpareOne } from '../../protocol/call-routing.ts';
import type { PartitionChange, PartitionDetails, PartitionTotals } from '../../protocol/partition-details.ts';
import type { PartitionSurvey } from '../../quorum/partition-survey.ts';
import { adoptTrim } from '../../repair/anti-entropy/adopt-trim.ts';
import type { Catalog } from './catalog.ts';
import type { CatalogProposer, Decide } from './catalog-proposer.ts';
import type { SharedRequests } from './shared-requests.ts';

export interface PartitionChangesOptions extends CommonParts<'store' | 'peers' | 'placement'> {
  readonly catalog: Catalog;
  readonly requests: SharedRequests;
  readonly survey: Pick<PartitionSurvey, 'isKnown'>;
  /** Returns the highest counter that this node knows of, or NOT_IN_SYNC if its replica is not in sync. */
  readonly reportHead: (partition: string) => number;
  readonly entries: CatalogProposer;
  readonly guard: () => PartitionGuard;
}

/** Lets a feature hold back the changes of the partitions that it manages. */
export interface PartitionGuard {
  /** Lowers a counter to one up to which the partition may be trimmed or fenced now. */
  removableTo(partition: string, counter: number): Promise<number>;
  /** Resolves to the counter up to which a drop removes the partition. `readHead` reads the highest on its replicas. */
  headToDrop(partition: string, readHead: () => Promise<number>): Promise<number>;
  /** Removes what the feature keeps for an empty partition, and all of it if its replicas may change. Never rejects. */
  release(partition: string, how: { readonly mayMove: boolean }): Promise<void>;
}

export class PartitionChanges {
  readonly #options: PartitionChangesOptions;
  /** Serializes the changes of each partition, so that each sees the result of the previous one. */
  readonly #mutex = new KeyedMutex();

  constructor(options: PartitionChangesOptions) {
    this.#options = options;
  }

  async execute(change: PartitionChange): Promise<PartitionDetails> {
    if (change.partition === RULES_ENTRY)
      throw new MendlogError('BAD_REQUEST', `${RULES_ENTRY} is internal, and cannot be changed`);
    expectNotBallots(change.partition);
    switch (change.change) {
      case 'create':
        return await this.create(change.partition, change.options);
      case 'configure':
        return await this.configure(change.partition, change.options);
      case 'update':
        return await this.update(change.partition, change.patch);
      case 'trim':
        return await this.trim(change.partition, change.to);
      case 'drop':
        return await this.drop(change.partition);
    }
  }

  /** Creates a partition. Rejects with PARTITION_EXISTS if the partition was already created or has records. */
  async create(partition: string, options: PartitionOptions): Promise<PartitionDetails> {
    this.#checkOptions(partition, options);
    checkTimeZone(options);
    return await this.#mutex.run(partition, async () => {
      if (options.replicationFactor !== undefined)
        await this.#options.guard().release(partition, { mayMove: true });
      await this.#options.entries.change(partition, async (before) => {
        if (await this.isKnown(partition))
          throw new MendlogError('PARTITION_EXISTS', `partition ${partition} already exists`);
        const floor = before?.floor ?? (await this.#forgottenFloor(partition));
        return { ...createdEntry(before, options), floor };
      });
      return this.#details(partition);
    });
  }

  /** Replaces all settings: an omitted one reverts to the cluster's default. */
  async configure(partition: string, settings: PartitionSettings): Promise<PartitionDetails> {
    checkTimeZone(settings);
    return await this.#changeSettings(partition, (before) => configuredEntry(before, settings));
  }

  /** Changes only the settings that are named. */
  async update(partition: string, patch: SettingsPatch): Promise<PartitionDetails> {
    checkTimeZone(patch);
    return await this.#changeSettings(partition, (before) => updatedEntry(before, patch));
  }

  async #changeSettings(
    partition: string,
    contentOf: (before: CatalogEntry | undefined) => EntryContent,
  ): Promise<PartitionDetails> {
    return await this.#mutex.run(partition, async () => {
      await this.#expectKnown(partition);
      const decide: Decide = async (before) => {
        const content = contentOf(before);
        this.#checkOptions(partition, content.options);
        return content;
      };
      await this.#options.entries.change(partition, decide, { isRepeatable: true });
      return this.#details(partition);
    });
  }

  async details(partition: string): Promise<PartitionDetails> {
    const { peers, entries } = this.#options;
    // This node may have missed a change while it was paused. Without a majority, it reports what it knows.
    if (isMajorityAlive(peers, peers.voters)) await entries.refresh([partition]);
    await this.#expectKnown(partition);
    return this.#details(partition);
  }

  /** Removes every record with a counter at or below `to`, capped at the head so later writes survive. */
  async trim(partition: string, to: number): Promise<PartitionDetails> {
    return await this.#mutex.run(partition, async () => {
      await this.#expectKnown(partition);
      const { peers, placement } = this.#options;
      const head = await peers.view.retried(() => this.#head(partition, placement.replicaSet(partition)));
      // An implicitly created partition would vanish with its last record, so give it a catalog entry.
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
   * Drops a partition, which deletes all its records. Concurrent writes may be ordered after the drop, and then
   * recreate the partition on the same replicas. The replication factor reverts to the default only if nothing has been
   * written since.
   */
  async drop(partition: string): Promise<PartitionDetails> {
    const { catalog, entries, placement } = this.#options;
    return await this.#mutex.run(partition, async () => {
      await this.#expectKnown(partition);
      await entries.change(partition, async (before) => {
        const replicas = placement.replicaSet(partition);
        const head = await this.#options.guard().headToDrop(partition, () => this.#head(partition, replicas));
        await this.#fence(partition, head, replicas);
        return droppedEntry(before, head);
      });
      const mayMove = catalog.factorOf(partition) !== undefined;
      await this.#options.guard().release(partition, { mayMove });
      if (mayMove) await entries.forgetOptions(partition);
      return this.#details(partition);
    });
  }

  /** Resolves the partition's undecided catalog entry. */
  async settle(partition: string, isDisputed: boolean): Promise<void> {
    await this.#mutex.run(partition, () => this.#options.entries.settle(partition, isDisputed));
  }

  /** Whether the partition was created, or a quorum read finds records. */
  async isKnown(partition: string): Promise<boolean> {
    return this.#options.catalog.exists(partition) || (await this.#options.survey.isKnown(partition));
  }

  /**
   * Returns whether a majority confirms this node's options for the partition. False if this node missed a change, for
   * example while isolated.
   */
  hasCurrentOptions(partition: string): Promise<boolean> {
    return this.#options.entries.isCurrent(partition);
  }

  /** Rejects with OVERLOADED unless a majority confirms this node's options for the partition. */
  async expectCurrentOptions(partition: string): Promise<void> {
    if (!(await this.hasCurrentOptions(partition)))
      throw new MendlogError('OVERLOADED', `the options of ${partition} have changed: nothing was trimmed`);
  }

  /**
   * Raises the watermark on the live replicas; a majority must succeed. This node trims last, and only if
   * that completes a majority: otherwise a failed trim would take effect when the others are reachable again.
   */
  async trimReplicas(partition: string, counter: number): Promise<void> {
    // On a full disk, a first step may free the space that the guard needs to allow the rest.
    for (let done = 0; done < counter;) {
      const step = await this.removableTo(partition, counter);
      if (step <= done) return;
      await this.#options.peers.view.retried((epoch) => this.#trimReplicas(partition, step, epoch));
      done = step;
    }
  }

  /** Lowers a counter to one up to which the partition may be trimmed or fenced now. */
  removableTo(partition: string, counter: number): Promise<number> {
    return this.#options.guard().removableTo(partition, counter);
  }

  async #trimReplicas(partition: string, counter: number, epoch: number): Promise<void> {
    const { peers, placement, store } = this.#options;
    const replicas = placement.replicaSet(partition);
    this.#expectMajority(replicas, partition);
    const others = peers.worthWaitingFor(replicas).filter((nodeId) => nodeId !== peers.self);
    const done = await this.#onLive(others, async (nodeId) => {
      await peers
        .connectionTo(nodeId)
        .call.peer.trim.mutate({ partition, counter }, { mayAbandon: canSpareOne(replicas) });
    });
    if (replicas.includes(peers.self) && done.size + 1 >= majorityOf(replicas)) {
      await peers.view.within(epoch, () => adoptTrim(store, { partition, counter }));
      done.add(peers.self);
    }
    this.#expectDone(replicas, done, `the trim of ${partition}`);
  }

  /**
   * Returns the floor for a new partition whose name may have been dropped and then removed from the catalog: the head
   * on its replicas, or 0 if no entry was ever removed. New replicas must know which counters are already used.
   */
  async #forgottenFloor(partition: string): Promise<number> {
    const { catalog, placement } = this.#options;
    return catalog.forgottenTo === 0 ? 0 : await this.#head(partition, placement.replicaSet(partition));
  }

  /** Validates a partition's options. During a membership change, they must suit both the old and the new members. */
  #checkOptions(partition: string, options: PartitionOptions): void {
    const { peers, placement } = this.#options;
    if (options.logFormat !== undefined) compileFormat(options.logFormat);
    const { roster, move } = peers.view.current;
    const nodes = Math.min(roster.members.length, (move?.to ?? roster).members.length);
    checkPartitionOptions(options, {
      nodes,
      replicationFactor: Math.min(placement.replicationFactor, nodes),
    });
    try {
      if (move !== undefined) checkPartitionMove({ partition, options }, roster, move);
    } catch (cause) {
      if (toMendlogError(cause).code !== 'UNAVAILABLE') throw cause;
      const why = `${partition} would depend on a node that is being removed as lost: retry after that change of members`;
      throw new MendlogError('UNAVAILABLE', why, { cause });
    }
  }

  async #expectKnown(partition: string): Promise<void> {
    if (!(await this.isKnown(partition)))
      throw new MendlogError('NOT_FOUND', `there is no partition ${partition}`);
  }

  /** Returns the highest counter among a majority of the replicas, so no write acknowledged at QUORUM is above it. */
  async #head(partition: string, replicas: ReplicaSet): Promise<number> {
    const { reportHead, peers, requests } = this.#options;
    this.#expectMajority(replicas, partition);
    let head = 0;
    const done = await this.#onLive(replicas, async (nodeId) => {
      const reported = nodeId === peers.self ? reportHead(partition) : await requests.head(nodeId, partition);
      if (reported === NOT_IN_SYNC)
        throw new MendlogError('NO_VOTE', `${nodeId} is not in sync on ${partition}`);
      head = Math.max(head, reported);
    });
    this.#expectDone(replicas, done, `the head of ${partition}`);
    return head;
  }

  /** Forces later acknowledged writes above the counter, so that the drop can never delete them. */
  async #fence(partition: string, counter: number, replicas: ReplicaSet): Promise<void> {
    const { peers, store, catalog, requests } = this.#options;
    if (counter === 0) return;
    const done = await this.#onLive(replicas, async (nodeId) => {
      const isRaised = await (nodeId === peers.self
        ? catalog.writes.fence(partition, counter, store.purgedTo(partition))
        : requests.fence(nodeId, { partition, counter }, canSpareOne(replicas)));
      if (!isRaised) throw new MendlogError('OVERLOADED', `${nodeId} could not fence ${partition}`);
    });
    if (done.size < majorityOf(replicas))
      throw new MendlogError('UNAVAILABLE', `too few replicas of ${partition} responded: it was not dropped`);
  }

  #details(partition: string): PartitionDetails {
    const { consistency, retention, waitFor, timeZone, logFormat } =
      this.#options.catalog.optionsOf(partition);
    const totals = partitionTotals(this.#options, partition);
    return {
      ...totals,
      replicationFactor: totals.primaries.length,
      consistency,
      retention,
      ...(waitFor !== undefined && { waitFor }),
      ...(timeZone !== undefined && { timeZone }),
      ...(logFormat !== undefined && { logFormat }),
    };
  }

  /** Runs `act` for each live node, and returns the nodes for which it succeeded. */
  async #onLive(nodeIds: readonly string[], act: (nodeId: string) => Promise<void>): Promise<Set<string>> {
    const done = new Set<string>();
    const live = this.#options.peers.worthWaitingFor(nodeIds);
    await Promise.allSettled(live.map(async (nodeId) => await act(nodeId).then(() => done.add(nodeId))));
    return done;
  }

  #expectMajority(nodeIds: ReplicaSet, partition: string): void {
    const missing = nodeIds.filter((nodeId) => !this.#options.peers.isAlive(nodeId));
    if (nodeIds.length - missing.length >= majorityOf(nodeIds)) return;
    throw new MendlogError(
      'UNAVAILABLE',
      `${missing.join(', ')} cannot be reached: ${partition} was not changed`,
      { details: { missing } },
    );
  }

  #expectDone(nodeIds: ReplicaSet, done: ReadonlySet<string>, what: string): void {
    const acks = nodeIds.filter((nodeId) => done.has(nodeId)).length;
    const needed = majorityOf(nodeIds);
    if (acks >= needed) return;
    throw new MendlogError(
      'WRITE_TIMEOUT',
      `outcome unknown: ${acks} of ${needed} nodes responded for ${what}`,
      {
        details: { acks, needed },
      },
    );
  }
}

/** Throws BAD_REQUEST for an unknown time zone. */
function checkTimeZone({ timeZone }: Pick<SettingsPatch, 'timeZone'>): void {
  if (typeof timeZone === 'string') timeZoneNamed(timeZone);
}

/** The local totals of a partition, for lists and details. They are zero if this node does not hold it. */
export function partitionTotals(
  { store, placement }: { readonly store: Store; readonly placement: Placement },
  partition: string,
): PartitionTotals {
  const { bytes = 0, head = 0, records = 0, trimmedTo = 0 } = store.summary(partition) ?? {};
  const primaries = [...placement.oldReplicas(partition)];
  return { partitionId: partition, records, bytes, head, trimmedTo, primaries };
}
