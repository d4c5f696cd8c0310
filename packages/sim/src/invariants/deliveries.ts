/**
 * Checks what one tail or consumer has delivered, in all its restarts and processes, against the ledger.
 *
 * Order (I44): if a majority had acknowledged A before B began, and B is a majority write too, A comes first.
 * Completeness (I14, I21): every acknowledged record comes, unless it was replaced or the reader was told that it is gone.
 * Gaps (I45): what a reader is told is true. Otherwise a reader could excuse any record.
 */
import { frameIsEraser, type LostRecord, type TailGap } from '@mendlog/core';
import type { Cluster } from '../cluster/cluster.ts';
import { recordName, type StoredRecord } from '../cluster/disk.ts';
import { losesData } from '../scenario.ts';
import type { WorkloadContext } from '../workloads/workload.ts';
import { compareClaims, type LedgerRecord, type RecordLedger } from './record-ledger.ts';

interface Promises {
  /** False for a reader at ONE. */
  readonly isOrdered?: boolean;
  /** False for a pattern tail, which knows nothing of a partition until it reads it. */
  readonly reportsGaps?: boolean;
}

export class Deliveries {
  /** Whether a record is after the reader's start. */
  isWanted: (record: LedgerRecord) => boolean = () => true;
  readonly #reader: string;
  readonly #cluster: Cluster;
  readonly #ledger: RecordLedger;
  readonly #promises: Required<Promises>;
  /** The position of each record's first delivery, by `recordName`. */
  readonly #positions = new Map<string, number>();
  readonly #gaps: TailGap[] = [];
  readonly #lost = new Set<string>();
  /** How far each partition was purged at its first delivery. Those deletions concern no key that the reader knows. */
  readonly #purgedBefore = new Map<string, number>();
  /** The records that had been removed when the reader began. Undefined until then. */
  #removedBefore: Set<LedgerRecord> | undefined;

  constructor(reader: string, { cluster, monitors }: WorkloadContext, promises: Promises = {}) {
    this.#reader = reader;
    this.#cluster = cluster;
    this.#ledger = monitors.ledger;
    this.#promises = { isOrdered: true, reportsGaps: true, ...promises };
  }

  /** Call once the reader has its start. What is removed later must be reported to it. */
  readonly onBegin = (): void => {
    this.#removedBefore ??= new Set(
      this.#ledger.partitions.flatMap((partition) =>
        this.#ledger.all(partition).filter(this.#removal(partition)),
      ),
    );
  };

  readonly onGap = (gap: TailGap): void => {
    const { cause, partition, from, to } = gap;
    const text = `is told of a ${cause} of ${partition} from ${from} to ${to}`;
    const removedTo = this.#watermarks(partition)[cause];
    this.#gaps.push(gap);
    this.#note('gap reported', text);
    if (to > removedTo)
      this.#cluster.world.violated(
        'I45',
        `a ${this.#reader} ${text}, but it ends at ${removedTo}`,
        partition,
      );
  };

  readonly onLost = ({ partition, version }: LostRecord): void => {
    const name = `${partition}/${version}`;
    const record = this.#ledger.all(partition).find((one) => recordName(one) === name);
    // The faults leave an intact copy of each record that a majority has held.
    if (record?.hasMajority && this.#isOwed(record) && !this.#removal(partition)(record))
      this.#cluster.world.violated('I45', `a ${this.#reader} is told that ${name} is lost`, partition);
    this.#lost.add(name);
    this.#note('loss reported', `is told of the loss of ${name}`);
  };

  add(partition: string, version: string): void {
    this.#purgedBefore.getOrInsertComputed(partition, () => this.#watermarks(partition).purge);
    this.#positions.getOrInsert(`${partition}/${version}`, this.#positions.size);
    this.#note(`record of a ${this.#reader}`, `gets ${partition}/${version}`);
  }

  has(record: StoredRecord): boolean {
    return this.#positions.has(recordName(record));
  }

  /** Describes the records that the reader has yet to deliver, if there are any. */
  missing(partitions: readonly string[]): string | undefined {
    const names = partitions.flatMap((partition) => {
      const [all, isRemoved] = [this.#ledger.all(partition), this.#removal(partition)];
      return all
        .filter((record) => !this.has(record) && this.#isOwed(record))
        .filter((record) => !isRemoved(record) || this.#needsGap(record, all))
        .map(recordName);
    });
    return names.length === 0 ? undefined : `a ${this.#reader} lacks ${names.slice(0, 5)}`;
  }

  checkOrder(partitions: readonly string[]): void {
    const { world } = this.#cluster;
    const positionOf = (record: LedgerRecord): number => this.#positions.get(recordName(record)) ?? -1;
    for (const partition of this.#promises.isOrdered ? partitions : []) {
      /** The delivered record with the latest request time so far. */
      let latest: LedgerRecord | undefined;
      const delivered = this.#ledger.all(partition).filter((record) => positionOf(record) >= 0);
      for (const record of delivered.sort((a, b) => positionOf(a) - positionOf(b))) {
        if (!record.hasMajority) continue;
        if (latest !== undefined && this.#isOwed(record)) {
          world.count('order checked');
          const why = `a ${this.#reader} gets ${recordName(latest)} before ${record.name}, which was acknowledged before that began`;
          if (record.acknowledgedMs < latest.requestedMs) world.violated('I44', why, partition);
        }
        // A request that is answered with a record that was stored before it says nothing of when that began.
        const isTimed = !record.isCausal && record.requestedMs <= record.storedMs;
        if (isTimed && record.requestedMs > (latest?.requestedMs ?? 0)) latest = record;
      }
    }
  }

  #isOwed(record: LedgerRecord): boolean {
    const { partition, version, rivals } = record;
    const isReported = ({ from, to, cause, ...gap }: TailGap): boolean =>
      gap.partition === partition &&
      from <= version.counter &&
      version.counter <= to &&
      (cause === 'trim' || record.isTombstone);
    return (
      (record.hasMajority ||
        (Number.isFinite(record.acknowledgedMs) && !losesData(this.#cluster.scenario))) &&
      this.isWanted(record) &&
      rivals.every((rival) => compareClaims(rival, record) <= 0) &&
      !frameIsEraser(record.frame) &&
      this.#removedBefore?.has(record) !== true &&
      !this.#lost.has(recordName(record)) &&
      !this.#gaps.some(isReported)
    );
  }

  /** A record that lands below a reader and is removed unread is lost silently. That takes a concurrent write above it. */
  #needsGap(record: LedgerRecord, all: readonly LedgerRecord[]): boolean {
    const { isOrdered, reportsGaps } = this.#promises;
    const purgedBefore = this.#purgedBefore.get(record.partition) ?? this.#watermarks(record.partition).purge;
    if (record.isTombstone && record.version.counter <= purgedBefore) return false;
    const hasOvertaken = (other: LedgerRecord): boolean =>
      other !== record &&
      other.version.counter >= record.version.counter &&
      other.storedMs <= record.acknowledgedMs;
    return isOrdered && reportsGaps && record.hasMajority && !all.some(hasOvertaken);
  }

  /** Returns a test of whether any replica has trimmed or purged a record by now. */
  #removal(partition: string): (record: LedgerRecord) => boolean {
    const { trim, purge } = this.#watermarks(partition);
    return ({ version, isTombstone }) => version.counter <= Math.max(trim, isTombstone ? purge : 0);
  }

  #watermarks(partition: string): Record<TailGap['cause'], number> {
    return {
      trim: this.#cluster.removedTo(partition),
      purge: Math.max(...this.#cluster.disks.map(({ flushed }) => flushed.purgedTo(partition))),
    };
  }

  #note(event: string, text: string): void {
    this.#cluster.world.count(event);
    this.#cluster.world.trace.note(this.#reader, text);
  }
}
