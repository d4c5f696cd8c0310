/**
 * Checks the invariants that no client can observe, by inspecting the disks at the moment when a node responds.
 *
 *   I1   when a write is acknowledged, enough replicas have flushed it or a record that supersedes it
 *   I4   when a scan with blocking repair responds, enough replicas have what it returns, unless a disk was full
 *   I5   a key never goes back to an older record, and no scan returns what was trimmed before it began
 *   I10  a coordinator gives ascending versions to the writes that reach it one after another
 *   I13  a purge removes no live record, and the purge watermark rises only if the replica has every live record and
 *        no deleted one below it; a replica that has lost data counts toward quorums only when it has the acknowledged
 *        records again
 */

import {
  compareVersions,
  decodePacked,
  frameAppendKeyAt,
  frameKey,
  frameVersion,
  isSerialPartition,
  itemsOf,
  type PackedGroup,
} from '@mendlog/core';
import {
  acknowledgementsNeeded,
  type Level,
  majorityOf,
  responsesNeeded,
  type WriteOutcome,
} from '@mendlog/core/quorum';
import { type Disk, recordName, type StoredRecord } from '../cluster/disk.ts';
import type { Machine } from '../cluster/machine.ts';
import { outcomeOf } from '../history/error-outcome.ts';
import { kindOfPartition } from '../scenario.ts';
import { Monitor } from './monitor.ts';
import { compareClaims, type LedgerRecord } from './record-ledger.ts';

interface Acknowledgement extends Pick<LedgerRecord, 'requestedMs' | 'hasMajority' | 'isCausal'> {
  readonly needed: number;
  /** Whether a hint is enough. */
  readonly isCarried: boolean;
}

export class ReplicaMonitor extends Monitor {
  /** The record that last held each key on each disk, by `LedgerRecord.rivals`: one array that a key's records share. */
  readonly #holders = new WeakMap<Disk, Map<unknown, LedgerRecord>>();
  /** Acknowledged writes by coordinator and partition. */
  readonly #pipelines = new Map<string, { readonly arrival: number; readonly counter: number }[]>();
  /** When the first request with each idempotency key reached a node. */
  readonly #keysMs = new Map<string, number>();
  #arrivals = 0;

  stored(disk: Disk, record: LedgerRecord): void {
    const { partition, rivals } = record;
    if (
      record.isTombstone &&
      disk.holds(record) &&
      record.version.counter <= disk.flushed.purgedTo(partition)
    )
      this.world.violated('I5', `the purged tombstone ${recordName(record)} is back`, partition);
    const holders = this.#holders.getOrInsertComputed(disk, () => new Map<unknown, LedgerRecord>());
    const [before, now] = [holders.get(rivals), rivals.find((rival) => disk.holds(rival))];
    if (now !== undefined) holders.set(rivals, now);
    if (before === undefined || now === undefined || compareClaims(before, now) <= 0) return;
    if (before.version.counter > disk.flushed.trimmedTo(partition))
      this.world.violated(
        'I5',
        `a replica held ${recordName(before)} and then ${recordName(now)}, of the same key`,
        partition,
      );
  }

  /** Forgets which records a disk held of a discarded partition, because a node that gets it back starts empty. */
  discarded(disk: Disk, partition: string): void {
    const holders = this.#holders.get(disk);
    for (const [key, record] of holders ?? []) if (record.partition === partition) holders?.delete(key);
  }

  /**
   * Called when a group of writes, still without versions, reaches a node. Pass the outcome to the returned function.
   *
   * The order of arrival (I10) is checked only with `isCoordinated`. A group that the node forwards is exempt, even if
   * it comes back from a draining coordinator.
   */
  writing(
    machine: Machine,
    group: PackedGroup,
    { isCoordinated = false, settles = false, isCausal = false, idempotencyKey = '' },
  ): (outcome: WriteOutcome) => void {
    const { partition } = group;
    const arrival = this.#arrivals++;
    const replicasBefore = this.#fewestReplicas(partition);
    const requestedMs = this.world.scheduler.nowMs;
    // The first request with a key may have stamped the record that a repeat is acknowledged with.
    const beganMs = idempotencyKey
      ? this.#keysMs.getOrInsert(`${partition}/${idempotencyKey}`, requestedMs)
      : requestedMs;
    const epoch = machine.node?.replica.view.epoch;
    const { trueMs } = this.world;
    // A serial partition also answers the copy of an acknowledged first attempt with that attempt's version.
    const isCopy = (draft: Uint8Array): boolean =>
      isSerialPartition(partition) &&
      frameAppendKeyAt(draft, 0) > 0 &&
      this.ledger.acknowledgedMs(partition, draft) <= requestedMs;
    const isRetry =
      settles || [...itemsOf(group)].some((draft) => (frameKey(draft)?.attempt ?? 0) > 0 || isCopy(draft));
    return (outcome) => {
      if (!outcome.ok) {
        // The coordinator has filled in the versions in place, so the ledger can recognize these records if one is stored.
        if (outcomeOf('put', outcome.error.code) === 'fail')
          for (const draft of itemsOf(group)) this.ledger.rejected(partition, draft);
        return;
      }
      const { firstCounter, origin, level } = outcome;
      const replicas = Math.min(replicasBefore, this.#fewestReplicas(partition));
      const needed = acknowledgementsNeeded(level, replicas);
      // The only replica may get company before it has passed the record on.
      const hasMajority = level !== 'ANY' && level !== 'ONE' && needed >= majorityOf(replicas);
      for (let i = 0; i < group.ends.length; i++)
        this.#acknowledged(
          { partition, version: { counter: firstCounter + i, origin } },
          {
            needed,
            requestedMs: isRetry ? 0 : beganMs,
            isCarried: level === 'ANY',
            hasMajority,
            isCausal,
          },
        );
      // A retry may be acknowledged at the version of an earlier attempt.
      if (isRetry || origin !== machine.node?.replica.incarnation) return;
      const first = this.ledger.find(partition, { counter: firstCounter, origin });
      // In a serial partition, a first attempt that arrives after its retry is acknowledged at the retry's version.
      if (first !== undefined && first.attempt > 0) return;
      if (first !== undefined) first.writtenMs = Math.max(first.writtenMs, trueMs);
      // A write that a new epoch has refused is routed again.
      if (!isCoordinated || epoch !== machine.node.replica.view.epoch) return;
      const name = `${origin} ${partition}`;
      const pipeline = this.#pipelines.get(name) ?? [];
      if (pipeline.some((other) => other.arrival < arrival !== other.counter < firstCounter))
        this.world.violated(
          'I10',
          `${machine.id} gave ${partition}/${firstCounter} out of the order of arrival`,
          partition,
        );
      this.#pipelines.set(name, [...pipeline.slice(-20), { arrival, counter: firstCounter }]);
    };
  }

  /** Like `writing()`, for a group to settle. What a majority has acknowledged must be found, and keeps its version (I37). */
  settling(machine: Machine, group: PackedGroup): (outcome: WriteOutcome) => void {
    const { partition } = group;
    const { nowMs } = this.world.scheduler;
    const onOutcome = this.writing(machine, group, { settles: true });
    return (outcome) => {
      if (outcome.ok) return onOutcome(outcome);
      if (!outcome.error.details?.isMissing || kindOfPartition(partition) !== 'strict') return;
      if ([...itemsOf(group)].every((draft) => this.ledger.acknowledgedMs(partition, draft) < nowMs))
        this.world.violated('I37', `${machine.id} does not find appends that were acknowledged`, partition);
    };
  }

  /**
   * Called when a scan reaches a node. Pass the page that the node returns to the returned function, which checks it.
   * That function returns whether a full disk has left one of the records unrepaired.
   */
  scanning(machine: Machine, partition: string, level: Level): (frames: readonly Uint8Array[]) => boolean {
    const replicas = this.#replicasKnownTo(machine, partition);
    const needed = responsesNeeded(level, replicas.length);
    // Whichever replicas the scan reads, at least one of them has trimmed up to `trimmedTo`.
    const watermarks = replicas.map(({ disk }) => (disk.isInSync ? disk.flushed.trimmedTo(partition) : 0));
    const trimmedTo = watermarks.sort((a, b) => a - b)[needed - 1] ?? 0;
    const { membership } = this.cluster;
    const isBlocking = (this.cluster.scenario.node.readRepair ?? 'blocking') === 'blocking';
    const disks = replicas.map(({ disk }) => ({ disk, wasFull: disk.isFull, fillings: disk.fillings }));
    return (frames) => {
      const wasAnyFull = disks.some(({ disk, wasFull, fillings }) => wasFull || disk.fillings > fillings);
      let isUnrepaired = false;
      const isMoved =
        this.cluster.membership !== membership ||
        this.#replicasKnownTo(machine, partition).length !== replicas.length;
      for (const version of frames.map(frameVersion)) {
        const stored = { partition, version };
        const holders = this.#holdersOf(stored);
        if (version.counter <= trimmedTo && !isMoved)
          this.world.violated(
            'I5',
            `a scan returns ${recordName(stored)}, trimmed to ${trimmedTo} before it began`,
            partition,
          );
        if (wasAnyFull && holders.length < needed) isUnrepaired = true;
        else if (isBlocking && !isMoved && holders.length < needed)
          this.world.violated(
            'I4',
            `a scan returns ${recordName(stored)}, which ${needed} must have, and [${holders}] have`,
            partition,
          );
      }
      return isUnrepaired;
    };
  }

  /**
   * Checks that a node that counts toward this partition's quorums has the acknowledged live records of its lost disks.
   */
  inSync({ id, disk, lostDisks }: Machine, partition: string): void {
    const trimmedTo = this.cluster.trimmedTo(partition);
    const missing = this.ledger
      .live(partition, trimmedTo)
      .find(
        (record) =>
          !disk.holds(record) &&
          lostDisks.some((lost) => lost.holds(record) && record.acknowledgedMs < lost.lostMs),
      );
    if (missing !== undefined)
      this.world.violated(
        'I13',
        `${id} is in sync without ${recordName(missing)}, which it had acknowledged`,
        partition,
      );
  }

  /** Called before a purge or a partition discard. Call the returned function afterwards, to check what was removed. */
  removing(disk: Disk, partition: string): () => void {
    const trimmedTo = this.cluster.trimmedTo(partition);
    const live = this.ledger.live(partition, trimmedTo);
    const held = new Set(live.filter((record) => disk.holds(record)));
    const purgedBefore = disk.flushed.purgedTo(partition);
    return () => {
      const purgedTo = disk.flushed.purgedTo(partition);
      const isClaimed = ({ version }: StoredRecord): boolean =>
        purgedTo > purgedBefore && version.counter <= purgedTo;
      for (const record of live) {
        if (disk.holds(record) || !(held.has(record) || isClaimed(record))) continue;
        const what = held.has(record) ? 'discards' : `raises its purge watermark to ${purgedTo} without`;
        this.world.violated('I13', `a replica ${what} ${recordName(record)}, which is live`, partition);
      }
      for (const tombstone of this.ledger.all(partition)) {
        if (
          !tombstone.isTombstone ||
          tombstone.acknowledgedMs === Number.POSITIVE_INFINITY ||
          !isClaimed(tombstone)
        )
          continue;
        const deleted = tombstone.rivals.find(
          (rival) => disk.holds(rival) && compareClaims(rival, tombstone) < 0,
        );
        if (deleted !== undefined && tombstone.version.counter > trimmedTo)
          this.world.violated(
            'I13',
            `a replica has purged to ${purgedTo}, and keeps the deleted ${recordName(deleted)}`,
            partition,
          );
      }
    };
  }

  #acknowledged(stored: StoredRecord, { needed, isCarried, ...write }: Acknowledgement): void {
    const { partition, version } = stored;
    const record = this.ledger.find(partition, version);
    if (record !== undefined && record.acknowledgedMs === Number.POSITIVE_INFINITY)
      Object.assign(record, { ...write, acknowledgedMs: this.world.scheduler.nowMs });
    const holders = this.#holdersOf(stored);
    if (holders.length >= needed || (isCarried && this.cluster.disks.some((disk) => carries(disk, stored))))
      return;
    this.world.violated(
      'I1',
      `${recordName(stored)} is acknowledged, needs ${needed}, and [${holders}] have flushed it`,
      partition,
    );
  }

  /**
   * Returns the nodes that have flushed a record, or have trimmed, purged or superseded it. Disks that a node has lost
   * since count too.
   */
  #holdersOf(stored: StoredRecord): string[] {
    const { partition, version } = stored;
    const record = this.ledger.find(partition, version);
    const has = (disk: Disk): boolean => {
      if (disk.holds(record ?? stored)) return true;
      if (version.counter <= Math.max(disk.flushed.trimmedTo(partition), disk.flushed.purgedTo(partition)))
        return true;
      if (record === undefined) return false;
      const holder =
        record.rivals.find((rival) => disk.holds(rival)) ?? this.#holders.get(disk)?.get(record.rivals);
      return holder !== undefined && compareClaims(holder, record) > 0;
    };
    return this.cluster.machines
      .filter(({ disk, lostDisks }) => has(disk) || lostDisks.some(has))
      .map(({ id }) => id);
  }

  /**
   * Returns the replica set that a node uses for a partition. If its disk is slow, the node may act on a later catalog
   * entry that only other nodes have flushed so far.
   */
  #replicasKnownTo(machine: Machine, partition: string): Machine[] {
    const counterOn = ({ disk }: Machine): number =>
      disk.contents.catalog.get(partition)?.version.counter ?? 0;
    const used = machine.node?.replica.placement.replicaSet(partition).length;
    const later = this.cluster.machines
      .filter((other) => counterOn(other) > counterOn(machine))
      .map((other) => this.cluster.currentReplicasOf(partition, other));
    return later.find(({ length }) => length === used) ?? this.cluster.currentReplicasOf(partition, machine);
  }

  /**
   * Returns the smallest replica count in any node's catalog. Nodes disagree on it while a partition is being changed.
   */
  #fewestReplicas(partition: string): number {
    return Math.min(
      ...this.cluster.machines.map((machine) => this.cluster.currentReplicasOf(partition, machine).length),
    );
  }
}

/** Whether the record is in one of the disk's hints. */
function carries({ contents }: Disk, { partition, version }: StoredRecord): boolean {
  return contents.hints
    .flatMap(({ payload }) => (payload === undefined ? [] : decodePacked(payload)))
    .filter((group) => group.partition === partition)
    .some((group) =>
      [...itemsOf(group)].some((frame) => compareVersions(frameVersion(frame), version) === 0),
    );
}
