/** The engine's thresholds. The simulator makes them tiny, so that a few records reach every path. */

export interface EngineSettings {
  /** The unit of journal writes, which is part of the format. A torn write harms no other page. */
  readonly pageBytes: number;
  /** Journal bytes per checkpoint. A segment file is limited to about half this size. */
  readonly checkpointBytes: number;
  /** The number of changed rows that triggers a checkpoint. */
  readonly checkpointRows: number;
  /** The longest time between checkpoints while anything changes. */
  readonly checkpointMs: number;
  /** Frame bytes at which a block ends. */
  readonly blockBytes: number;
  /** Frame bytes at which a block ends if it will be compressed. */
  readonly compressedBlockBytes: number;
  /** The size, in frame bytes, below which a block is merged with its neighbours. */
  readonly smallBytes: number;
  /**
   * The memtable size below which a checkpoint is not worth a segment file or compression. Its blocks are stored in the
   * database until more accumulate.
   */
  readonly inlineBytes: number;
  /** Digest rows per step of a trim or purge. */
  readonly stepRows: number;
  /** Bytes of rows per step of shrinking the database. */
  readonly shrinkStepBytes: number;
  /**
   * The most runs of append keys in one bucket (the database row for a key prefix). Further keys with that prefix get a
   * row each.
   */
  readonly bucketRunsMax: number;
  /**
   * The size of each cache: rows, decoded blocks, block directories, columnar block headers and search listings. The
   * cache of Bloom filters gets twice as much.
   */
  readonly cacheBytes: number;
  /** The most partitions whose indexes are in memory, not counting those with corrupt records. */
  readonly loadedPartitionsMax: number;
  /** The limit on the bytes of commands that wait for the journal. Beyond it, writes fail with OVERLOADED. */
  readonly queueBytesMax: number;
  /**
   * The free disk space below which the reserve for maintenance is allocated as files, so that other programs cannot
   * take it.
   */
  readonly plentyBytes: number;
}

const KIB = 1024;
const MIB = 1024 * KIB;
export const JOURNAL_PAGE_BYTES = 4 * KIB;

/**
 * Returns the default settings for a disk of this size. Checkpoints are smaller on a small disk, because the journal
 * and the reserved space together take five times `checkpointBytes`.
 */
export function settingsForDisk(diskBytes: number): EngineSettings {
  return {
    pageBytes: JOURNAL_PAGE_BYTES,
    checkpointBytes: Math.min(8 * MIB, Math.max(256 * KIB, Math.floor(diskBytes / 64))),
    checkpointRows: 65_536,
    checkpointMs: 30_000,
    blockBytes: 128 * KIB,
    compressedBlockBytes: MIB,
    smallBytes: 16 * KIB,
    inlineBytes: 32 * KIB,
    stepRows: 32,
    shrinkStepBytes: MIB,
    bucketRunsMax: 512,
    cacheBytes: 32 * MIB,
    loadedPartitionsMax: 4096,
    queueBytesMax: 256 * MIB,
    plentyBytes: 2048 * MIB,
  };
}
