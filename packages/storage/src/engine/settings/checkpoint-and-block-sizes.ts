/** The engine's thresholds. The simulator makes them tiny, so that a few records reach every path. */

export interface EngineSettings {
  /** The unit of journal writes, which is part of the format. A torn write harms no other page. */
  readonly pageBytes: number;
  /** Journal bytes per checkpoint. A segment file ends at half of it. */
  readonly checkpointBytes: number;
  /** Changed rows that start a checkpoint. */
  readonly checkpointRows: number;
  /** The longest time between checkpoints while anything changes. */
  readonly checkpointMs: number;
  /** Frame bytes at which a block ends. */
  readonly blockBytes: number;
  /** Frame bytes at which a block ends if it will be compressed. */
  readonly compressedBlockBytes: number;
  /** Smaller blocks are merged with their neighbours. */
  readonly smallBytes: number;
  /** A checkpoint with fewer bytes of blocks is not worth a file or compression. Its blocks wait in the database. */
  readonly inlineBytes: number;
  /** Digest rows per step of a trim or purge. */
  readonly stepRows: number;
  /** Bytes of rows per step of shrinking the database. */
  readonly shrinkStepBytes: number;
  /** Runs in a row of append keys. Further keys with its prefix get a row each. */
  readonly bucketRunsMax: number;
  /** For each of the caches: rows, decoded blocks, block directories, heads and search listings. Filters get twice as much. */
  readonly cacheBytes: number;
  /** Bytes of commands that wait for the journal. */
  readonly queueBytesMax: number;
  /** With less free space, the reserve is held in a file, so that other programs cannot take it. */
  readonly plentyBytes: number;
}

const KIB = 1024;
const MIB = 1024 * KIB;
export const JOURNAL_PAGE_BYTES = 4 * KIB;

/** The journal and the reserve take five checkpoints, so checkpoints are smaller on a small disk. */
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
    queueBytesMax: 256 * MIB,
    plentyBytes: 2048 * MIB,
  };
}
