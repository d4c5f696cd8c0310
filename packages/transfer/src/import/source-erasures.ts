/**
 * Keeps erased records out of an import or the restore of a partition. It reads the cluster's receipts and the erasers
 * of the source (the partition that the records came from) and of the target, and any receipts that the caller has.
 *
 * It is not enough that a partition refuses an erased record by its append key. A partition of another name lacks the
 * erasers, a mirror's archive lacks the keys, and even a refused record would put wiped bytes back into the journal.
 *
 * Only erasers show what a node erased without a receipt. They take one scan of each partition, which is spared
 * as long as the import has only counters that the partition has
 * trimmed or never reached, as is usual for an archive, another cluster's export, or a new target.
 */
import {
  type ErasedRecord,
  EraserSet,
  frameCounter,
  type IndexRange,
  MendlogError,
  readFrame,
  type TimedErasedRecord,
} from '@mendlog/core';
import { RECEIPT_PREFIX } from '@mendlog/core/extensions';

/** Reads the partitions of the store or cluster that is imported into. */
export interface SourceReader {
  /** Set if this reads a stopped node of a larger cluster, whose other nodes may know of more erasures. */
  readonly mayMissErasures?: boolean;
  /** The counters from a partition's trim watermark, exclusive, to its head. */
  countersOf(partition: string): Promise<IndexRange>;
  /** Yields at least the intact frames with these counters, including erasers. */
  pagesOf(partition: string, counters: IndexRange): AsyncIterable<readonly Uint8Array[]>;
  /** Yields the frames of the live keys with this prefix in the consumers' partition. */
  internalKeys(prefix: string): AsyncIterable<readonly Uint8Array[]>;
}

interface ErasureSources {
  readonly source: string;
  /** Set if `source` is not the real name, so that the receipts of all partitions apply. */
  readonly isSourceUnknown?: boolean;
  readonly target: string;
  readonly receipts?: ((partition: string) => AsyncIterable<ErasedRecord>) | undefined;
}

/** What is known about the erasures of one partition. */
interface PartitionErasures {
  readonly name: string;
  readonly erasers: EraserSet;
  /** The partition's counters before the import stored anything. */
  counters?: IndexRange;
  isScanned?: boolean;
  /** Why the partition could not be read. The import continues, since it may be replacing that very partition. */
  failure?: string;
  leftOut: number;
}

export class SourceErasures {
  readonly #reader: SourceReader;
  readonly #source: PartitionErasures;
  /** The source, and the target if that is another partition. */
  readonly #partitions: readonly PartitionErasures[];
  readonly #sources: ErasureSources;
  #areReceiptsRead = false;

  constructor(reader: SourceReader, sources: ErasureSources) {
    const { source, target, receipts } = sources;
    // Under its own name, a partition gets the erasers of the other nodes by repair.
    if (reader.mayMissErasures && source !== target && receipts === undefined)
      throw new MendlogError(
        'BAD_REQUEST',
        `a stopped node may have missed erasures in ${source}: import with --cluster, or name the cluster's backups with --backups (receipts)`,
      );
    const unread = (name: string): PartitionErasures => ({ name, erasers: new EraserSet(), leftOut: 0 });
    this.#reader = reader;
    this.#source = unread(source);
    this.#partitions = target === source ? [this.#source] : [this.#source, unread(target)];
    this.#sources = sources;
  }

  /** Returns the frames without those that were erased. Rejects if the receipts cannot be read. */
  async filter(frames: readonly Uint8Array[]): Promise<readonly Uint8Array[]> {
    if (!this.#areReceiptsRead) await this.#readReceipts();
    this.#areReceiptsRead = true;
    let kept = frames;
    for (const partition of this.#partitions) {
      await this.#scanIfNeeded(partition, kept).catch((thrown: unknown) => {
        if (!(thrown instanceof MendlogError)) throw thrown;
        partition.failure = thrown.message;
      });
      const given = kept.length;
      kept = kept.filter((frame) => !partition.erasers.erases(frame));
      partition.leftOut += given - kept.length;
    }
    return kept;
  }

  *warnings(): Generator<string> {
    for (const { name, leftOut, failure } of this.#partitions) {
      if (leftOut > 0) yield `erased records of ${name} that were left out: ${leftOut}`;
      if (failure !== undefined)
        yield `${name} could not be read (${failure}): if you have erased records from it, erase them from the import too`;
    }
  }

  async #readReceipts(): Promise<void> {
    const { source, isSourceUnknown, receipts } = this.#sources;
    for await (const record of receipts?.(source) ?? []) this.#source.erasers.addVictim(record);
    for (const { name, erasers } of this.#partitions) {
      const isOfAll = isSourceUnknown && name === source;
      for await (const frames of this.#reader.internalKeys(RECEIPT_PREFIX + (isOfAll ? '' : `${name}/`)))
        for (const frame of frames) {
          const receipt: { records: TimedErasedRecord[] } = JSON.parse(
            Buffer.from(readFrame(frame).value).toString(),
          );
          // A version alone can recur in another partition, and no record has the time -1.
          for (const record of receipt.records)
            erasers.addVictim(isOfAll ? { timeMs: -1, ...record } : record);
        }
    }
  }

  async #scanIfNeeded(partition: PartitionErasures, frames: readonly Uint8Array[]): Promise<void> {
    if (partition.isScanned || partition.failure !== undefined) return;
    partition.counters ??= await this.#reader.countersOf(partition.name);
    const { from, to } = partition.counters;
    if (!frames.some((frame) => frameCounter(frame) >= from && frameCounter(frame) <= to)) return;
    for await (const page of this.#reader.pagesOf(partition.name, partition.counters))
      for (const frame of page) partition.erasers.add(frame);
    partition.isScanned = true;
  }
}
