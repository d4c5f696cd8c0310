/**
 * Counts what healing adds to this replica, at the one place that every mechanism passes: Store.apply(). The store
 * reports a record as new only once, however many senders deliver it.
 */
import {
  type ApplyResult,
  corruptVersionsAround,
  formatVersion,
  frameTimeAt,
  frameTimeMs,
  frameVersion,
  itemsOf,
  type PackedGroup,
  type Store,
} from '@mendlog/core';
import { counterSpan, type EntryKind, missingVersions, type PartitionCount } from '@mendlog/core/repair';
import type { HealingRecorder } from './healing-recorder.ts';

/**
 * The age up to which a write counts as in flight. A repair that brings a younger record to a healthy replica has
 * only overtaken its write.
 */
const IN_FLIGHT_MS = 2000;

interface CorruptFrame extends PartitionCount {
  readonly name: string;
}

export class DeliveryCounter {
  /**
   * The latest time at which this replica may have missed a write. A repaired record from before then counts as missed,
   * even if it is young enough to be in flight.
   */
  troubledMs = Number.POSITIVE_INFINITY;
  /** Whether a membership change is copying the partition to this node, which is no repair. */
  isMovingIn: (partition: string) => boolean = () => false;
  /** The records that Merkle repair has added since the start. */
  merkleRecords = 0;
  readonly #self: string;
  readonly #store: Store;
  readonly #recorder: HealingRecorder;
  /** Corrupt records whose intact copy is being stored. */
  readonly #replacing = new Set<string>();

  constructor(self: string, store: Store, recorder: HealingRecorder) {
    this.#self = self;
    this.#recorder = recorder;
    this.#store = store;
    store.hooks.repairing = (groups, source, apply) =>
      this.count(source === 'repair' ? 'read-repair' : 'merkle-repair', groups, apply);
  }

  /** Runs `apply`, and records what it has added or replaced. */
  async count(
    kind: EntryKind,
    groups: readonly PackedGroup[],
    apply: () => Promise<ApplyResult>,
  ): Promise<ApplyResult> {
    const elapsedMs = this.#recorder.stopwatch();
    const expected = this.#expected(kind, groups, this.#recorder.nowMs);
    const corrupt = this.#corruptAmong(groups).filter(({ name }) => !this.#replacing.has(name));
    for (const { name } of corrupt) this.#replacing.add(name);
    try {
      const result = await apply();
      const startMs = this.#recorder.nowMs - elapsedMs();
      if (kind === 'merkle-repair' && expected.length > 0) this.merkleRecords += result.added;
      // @mutation duplicates-count-as-delivered
      this.#record(kind, upTo(result.added, expected), startMs);
      if (corrupt.length === 0) return result;
      const left = new Set(this.#corruptAmong(groups).map(({ name }) => name));
      this.#record(
        'corruption-repaired',
        corrupt.filter(({ name }) => !left.has(name)),
        startMs,
      );
      return result;
    } finally {
      for (const { name } of corrupt) this.#replacing.delete(name);
    }
  }

  #record(kind: EntryKind, counts: readonly PartitionCount[], startMs: number): void {
    if (counts.length > 0) this.#recorder.event({ kind, node: this.#self, counts, startMs });
  }

  /** Returns, for each group, the most records that can count as repaired by storing it. */
  #expected(kind: EntryKind, groups: readonly PackedGroup[], nowMs: number): PartitionCount[] {
    const whole = ({ partition, ends, bytes }: PackedGroup): PartitionCount => ({
      partitionId: partition,
      records: ends.length,
      bytes: bytes.length,
    });
    // Count hinted groups in full: the sender has already left out the records that this replica holds.
    if (kind === 'hints-replayed') return groups.map(whole);
    const missedToMs = Math.max(nowMs - IN_FLIGHT_MS, this.troubledMs);
    // The store reports one total for all groups, so with several partitions each one's share must be looked up.
    const isMixed = groups.some(({ partition }) => partition !== groups[0]?.partition);
    try {
      return groups
        .filter(({ partition }) => !this.isMovingIn(partition))
        .map((group) => {
          const mayBeInFlight =
            missedToMs < nowMs &&
            group.ends.length > 0 &&
            frameTimeAt(group.bytes, group.ends.at(-2) ?? 0) > missedToMs;
          if (!mayBeInFlight && !(isMixed && this.#store.head(group.partition) > 0)) return whole(group);
          const missed = [...itemsOf(group)].filter(
            (frame) => !mayBeInFlight || frameTimeMs(frame) <= missedToMs,
          );
          return share(
            whole(group),
            missingVersions(this.#store, group.partition, missed.map(frameVersion)).length,
          );
        });
    } catch {
      // Store.apply() reports malformed frames and a failing disk.
      return groups.map(whole);
    }
  }

  #corruptAmong(groups: readonly PackedGroup[]): CorruptFrame[] {
    const damaged = this.#store.integrity.damagedBlocks();
    return [...new Set(damaged.map(({ partition }) => partition))].flatMap((partition) => {
      const frames = groups.flatMap((group) => (group.partition === partition ? [...itemsOf(group)] : []));
      const counters = counterSpan(frames.map(frameVersion));
      const corrupt = corruptVersionsAround(damaged, partition, counters);
      return frames.flatMap((frame) => {
        const version = formatVersion(frameVersion(frame));
        return corrupt.delete(version)
          ? { name: `${partition} ${version}`, partitionId: partition, records: 1, bytes: frame.length }
          : [];
      });
    });
  }
}

function share({ partitionId, records, bytes }: PartitionCount, part: number): PartitionCount {
  return { partitionId, records: part, bytes: Math.round((bytes * part) / Math.max(1, records)) };
}

function upTo(added: number, expected: readonly PartitionCount[]): PartitionCount[] {
  let left = added;
  return expected.flatMap((count) => {
    const records = Math.min(left, count.records);
    left -= records;
    return records > 0 ? share(count, records) : [];
  });
}
