/**
 * Keeps erased records out of an import. It reads the erasers of the source (the partition that the records came from)
 * and of the target, and any receipts that the caller has.
 *
 * It is not enough that a partition refuses an erased record by its append key. A partition of another name lacks the
 * erasers, a mirror's archive lacks the keys, and even a refused record would put wiped bytes back into the journal.
 *
 * That takes one scan of each partition. It is spared as long as the import has only counters that the partition has
 * trimmed or never reached, as is usual for an archive, another cluster's export, or a new target.
 */
import { type ErasedRecord, EraserSet, frameCounter, type IndexRange, MendlogError } from '@mendlog/core';

/** Reads the partitions of the store or cluster that is imported into. */
export interface SourceReader {
  /** Set if this reads a stopped node of a larger cluster, whose other nodes may know of more erasures. */
  readonly isOneOfSeveralNodes?: boolean;
  /** The counters from a partition's trim watermark, exclusive, to its head. */
  countersOf(partition: string): Promise<IndexRange>;
  /** Yields at least the intact frames with these counters, including erasers. */
  pagesOf(partition: string, counters: IndexRange): AsyncIterable<readonly Uint8Array[]>;
}

interface ErasureSources {
  readonly source: string;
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

const REPEAT = 'erase them from the import too';

export class SourceErasures {
  readonly #reader: SourceReader;
  readonly #source: PartitionErasures;
  /** The source, and the target if that is another partition. */
  readonly #partitions: readonly PartitionErasures[];
  readonly #receipts: ErasureSources['receipts'];
  #areReceiptsRead = false;
  /** Whether the import has records that the source has trimmed, perhaps with their erasers. */
  #hasTrimmedRecords = false;
  #unnamedFolder: string | undefined;

  constructor(reader: SourceReader, { source, target, receipts }: ErasureSources) {
    const unread = (name: string): PartitionErasures => ({ name, erasers: new EraserSet(), leftOut: 0 });
    this.#reader = reader;
    this.#source = unread(source);
    this.#partitions = target === source ? [this.#source] : [this.#source, unread(target)];
    this.#receipts = receipts;
  }

  /** Returns the frames without those that were erased. Rejects if the receipts cannot be read. */
  async filter(frames: readonly Uint8Array[]): Promise<readonly Uint8Array[]> {
    if (!this.#areReceiptsRead)
      for await (const record of this.#receipts?.(this.#source.name) ?? [])
        this.#source.erasers.addVictim(record);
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
    const first = this.#source.counters?.from ?? 0;
    this.#hasTrimmedRecords ||= kept.some((frame) => frameCounter(frame) < first);
    return kept;
  }

  /** Adds a warning that the files in `from` may come from another partition than the source, whose erasers were used. */
  warnOfUnknownSource(from: string): void {
    this.#unnamedFolder = from;
  }

  outcome(): { readonly warnings?: readonly string[] } {
    const warnings = [...this.#warnings()];
    return warnings.length === 0 ? {} : { warnings };
  }

  *#warnings(): Generator<string> {
    for (const { name, leftOut, failure } of this.#partitions) {
      if (leftOut > 0) yield `erased records of ${name} that were left out: ${leftOut}`;
      if (failure !== undefined)
        yield `${name} could not be read (${failure}): if you have erased records from it, ${REPEAT}`;
    }
    if (this.#unnamedFolder !== undefined)
      yield `${this.#unnamedFolder} does not show which partition its files came from: if you have erased records from that, ${REPEAT} (with --partition NAME, an import leaves them out)`;
    // Under its own name, a partition refuses trimmed records, and gets the erasers of the other nodes by repair.
    const isRenamed = this.#partitions.length > 1;
    if (!isRenamed) return;
    const { name } = this.#source;
    const remedy =
      this.#receipts === undefined
        ? `if you have erased records from it, ${REPEAT} (with --backups LOCATION, an import leaves out those that have receipts)`
        : `if you have erased records from it without saving receipts, ${REPEAT}`;
    if (this.#hasTrimmedRecords)
      yield `${name} was trimmed or dropped, and no longer shows what was erased: ${remedy}`;
    else if (this.#reader.isOneOfSeveralNodes)
      yield `a stopped node may have missed erasures in ${name}: ${remedy}`;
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
