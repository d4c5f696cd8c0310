/**
 * Fills batches with records from the log files. Logs are read round-robin, and the generations of each log (its
 * contents between two rotations) in order.
 */
import { BATCH } from '../batch-writer.ts';
import { byOrigin, type Generation } from './generation.ts';
import type { LogFile } from './log-file.ts';
import { partitionFor } from './partition-names.ts';
import { type ReadOptions, RecordReader } from './record-reader.ts';

/** The part of a batch that goes to one partition. */
export interface BatchPart {
  readonly partition: string;
  readonly values: Uint8Array[];
  /** The offsets to save once the values are acknowledged. */
  readonly ends: Map<Generation, number>;
}

export interface BatchOptions extends ReadOptions {
  /** The partition name, which may contain placeholders such as {name}. */
  readonly partition: string;
}

type Turn = [generation: Generation, file: LogFile, hasSuccessor: boolean];

export class BatchReader {
  readonly #options: BatchOptions;
  readonly #readers = new WeakMap<Generation, RecordReader>();
  /**
   * The logs not yet read in this round-robin pass, each as a list of its generations. The next log is the last entry.
   */
  #round: Generation[][] = [];
  #lastGzip: Generation | undefined;

  constructor(options: BatchOptions) {
    this.#options = options;
  }

  async read(generations: readonly Generation[]): Promise<BatchPart[]> {
    const parts = new Map<string, BatchPart>();
    let [bytes, records] = [0, 0];
    for (const [generation, file, hasSuccessor] of this.#turns(generations)) {
      const reader = this.#readers.getOrInsertComputed(
        generation,
        () => new RecordReader(generation, this.#options),
      );
      const read = await reader.read(file, BATCH.records - records, hasSuccessor);
      if (read === undefined) continue;
      const partition = partitionFor(this.#options.partition, generation.name, generation.origin);
      const part = parts.getOrInsertComputed(partition, () => ({ partition, values: [], ends: new Map() }));
      part.values.push(...read.values);
      part.ends.set(generation, generation.offset);
      bytes += read.bytes;
      records += read.values.length;
      if (bytes >= BATCH.bytes || records >= BATCH.records || parts.size >= BATCH.partitions) break;
    }
    return [...parts.values()];
  }

  /** Yields the files to read: those left in the current round-robin pass, and then those of one more pass. */
  *#turns(generations: readonly Generation[]): Generator<Turn> {
    yield* this.#restOfRound();
    this.#round = unreadLogs(generations).reverse();
    yield* this.#restOfRound();
  }

  *#restOfRound(): Generator<Turn> {
    for (let log = this.#round.pop(); log !== undefined; log = this.#round.pop())
      for (const generation of log) {
        const { source } = generation;
        if (source === undefined || !generation.hasUnread) continue;
        // Each decompression keeps a window in memory, so finish one log's gzip file before starting another log's.
        const busy = this.#lastGzip;
        if (source.isGzip && busy?.source?.isDecompressing && !log.includes(busy)) break;
        if (source.isGzip) this.#lastGzip = generation;
        yield [generation, source, generation !== log.at(-1)];
        if (generation.isSearching) break;
      }
  }
}

function unreadLogs(generations: readonly Generation[]): Generation[][] {
  const logs = byOrigin(generations.filter(({ hasUnread }) => hasUnread));
  // Sort each log's live file last, because a rotated file can be discovered later than the file that replaced it.
  const rank = ({ isRotated, main }: Generation): number => Number(!isRotated && main.status === 'listed');
  return [...logs.values()].map((log) => log.sort((a, b) => rank(a) - rank(b)));
}
