/**
 * Keeps erased records out of an import, by reading the erasers of the source: the partition that the records came from.
 *
 * It is not enough that a partition refuses an erased record by its append key. A partition of another name lacks the
 * erasers, a mirror's archive lacks the keys, and even a refused record would put wiped bytes back into the journal.
 *
 * That takes one scan of the source. It is spared as long as the import has only counters that the source has trimmed
 * or never reached, as is usual for an archive or another cluster's export.
 */
import { EraserSet, frameCounter, type IndexRange, MendlogError } from '@mendlog/core';

/** Reads the partitions of the store or cluster that is imported into. */
export interface SourceReader {
  /** The counters from a partition's trim watermark, exclusive, to its head. */
  countersOf(partition: string): Promise<IndexRange>;
  /** Yields at least the intact frames with these counters, including erasers. */
  pagesOf(partition: string, counters: IndexRange): AsyncIterable<readonly Uint8Array[]>;
}

export class SourceErasures {
  readonly #reader: SourceReader;
  readonly #source: string;
  readonly #erasers = new EraserSet();
  #counters: IndexRange | undefined;
  #isScanned = false;
  #leftOut = 0;
  /** Why the source could not be read. The import continues, since it may be replacing that very partition. */
  #failure: string | undefined;
  #unnamedFolder: string | undefined;

  constructor(reader: SourceReader, source: string) {
    this.#reader = reader;
    this.#source = source;
  }

  /** Returns the frames without those that were erased from the source. */
  async filter(frames: readonly Uint8Array[]): Promise<readonly Uint8Array[]> {
    if (!this.#isScanned && this.#failure === undefined)
      await this.#scanIfNeededFor(frames).catch((thrown: unknown) => {
        if (!(thrown instanceof MendlogError)) throw thrown;
        this.#failure = thrown.message;
      });
    const kept = frames.filter((frame) => !this.#erasers.erases(frame));
    this.#leftOut += frames.length - kept.length;
    return kept;
  }

  /** Adds a warning that the files in `from` may come from another partition than the source, whose erasers were used. */
  warnOfUnknownSource(from: string): void {
    this.#unnamedFolder = from;
  }

  outcome(): { readonly warnings?: readonly string[] } {
    const warnings: string[] = [];
    if (this.#leftOut > 0)
      warnings.push(`erased records of ${this.#source} that were left out: ${this.#leftOut}`);
    if (this.#failure !== undefined)
      warnings.push(
        `${this.#source} could not be read (${this.#failure}): if you have erased records from it, erase them from the import too`,
      );
    if (this.#unnamedFolder !== undefined)
      warnings.push(
        `${this.#unnamedFolder} does not show which partition its files came from: if you have erased records from that, erase them from the import too (with --partition NAME, an import leaves them out)`,
      );
    return warnings.length === 0 ? {} : { warnings };
  }

  async #scanIfNeededFor(frames: readonly Uint8Array[]): Promise<void> {
    this.#counters ??= await this.#reader.countersOf(this.#source);
    const { from, to } = this.#counters;
    if (!frames.some((frame) => frameCounter(frame) >= from && frameCounter(frame) <= to)) return;
    for await (const page of this.#reader.pagesOf(this.#source, this.#counters))
      for (const frame of page) this.#erasers.add(frame);
    this.#isScanned = true;
  }
}
