/** Decides when to write a checkpoint, and how much compaction goes with it. */

import { crc32 } from 'node:zlib';
import { codeOf, MendlogError, toMendlogError } from '@mendlog/core';
import type { DiskWatch } from '../../disk/disk-watch.ts';
import type { SegmentFile } from '../blocks/segment-files.ts';
import type { Partition } from '../indexes/partition.ts';
import { type CheckpointOptions, writeCheckpoint } from './checkpoint.ts';
import { rewriteBlock } from './compact-blocks.ts';
import { compressFullBlocks } from './encode-blocks.ts';

export interface CheckpointerOptions extends CheckpointOptions {
  readonly storeId: () => string;
  readonly watch: Pick<DiskWatch, 'refused'> | undefined;
  /** Called for the first of consecutive checkpoint failures. Nothing is lost, and the checkpoint is retried. */
  readonly onFailure: (cause: unknown) => void;
}

/** Dead bytes that segment files may keep, as a share of the live ones. */
const DEAD_SHARE_MAX = 0.05;
const RETRY_MS = 1000;
/** Underfilled blocks are merged at this rate, in the time between checkpoints. It takes a few percent of a core. */
const MERGE_BYTES_PER_MS = 1000;

/**
 * Returns the time after which a store writes a checkpoint of its changes: between two thirds of `longestMs` and all of
 * it. Stores differ in this, so that replicas do not all slow down at once, which would delay every quorum.
 */
export function checkpointIntervalMs(storeId: string, longestMs: number): number {
  return longestMs * (1 - crc32(storeId) / 2 ** 32 / 3);
}

export class Checkpointer {
  /**
   * Set while a wipe rewrites many blocks. The rewrite then pauses after each block, long enough for a write to get all
   * the event-loop iterations that it needs.
   */
  isGentle = false;
  readonly #options: CheckpointerOptions;
  #running: Promise<void> | undefined;
  #endedMs: number;
  #failure: { readonly cause: unknown } | undefined;
  #isStopped = false;

  constructor(options: CheckpointerOptions) {
    this.#options = options;
    this.#endedMs = options.runtime.now();
  }

  /** Whether the disk has room for rewritten blocks beside a checkpoint. */
  get canCompact(): boolean {
    return this.#budgetBytes > 0;
  }

  /** Resolves after a checkpoint that includes every command executed so far. */
  async runFresh(): Promise<void> {
    if (this.#running !== undefined) await this.#running;
    await this.run();
  }

  /** Joins the running checkpoint or starts one. Soon after a failure, it rejects with that failure instead. */
  run(): Promise<void> {
    if (this.#running !== undefined) return this.#running;
    if (this.#isStopped) return Promise.reject(new MendlogError('CLOSED', 'the store is closed'));
    if (this.#failure !== undefined && this.idleMs < RETRY_MS) return Promise.reject(this.#failure.cause);
    this.#running = this.#cycle();
    return this.#running;
  }

  /**
   * Runs a checkpoint now if that would free disk space: that of trimmed records, or that budgeted for changed rows.
   * Never rejects.
   */
  async reclaim(): Promise<void> {
    await this.#running?.catch(() => {});
    if (this.#hasGarbage || this.#options.state.tables.changedRows > 0) await this.run().catch(() => {});
  }

  /**
   * Compresses full blocks, and starts a checkpoint if the journal or the changed rows are at their limit. Call after
   * each commit.
   */
  runIfFull(): void {
    const { journal, state } = this.#options;
    const { memtable } = state.storage;
    if (!this.#isStopped && memtable.full.length > 0) compressFullBlocks(this.#options, memtable);
    if (journal.needsCheckpoint || state.tables.changedRows >= state.settings.checkpointRows) this.#start();
  }

  /**
   * Compresses idle blocks. Starts a checkpoint if changes have waited too long, the last one failed, or disk space needs
   * attention. Call every second.
   */
  runIfDue(): void {
    const { reserve, state } = this.#options;
    state.storage.memtable.closeIdle();
    if (!this.#isStopped) compressFullBlocks(this.#options, state.storage.memtable);
    const isOld = this.#hasChanges && (this.#isTimeUp || this.#isShort || reserve.isExposed);
    if (isOld || this.#failure !== undefined || reserve.needsAdjusting || this.#hasGarbage) this.#start();
  }

  /**
   * Stops checkpointing. With `saves`, writes a last checkpoint, so that the next start needs no replay. Never rejects.
   */
  async stop(saves: boolean): Promise<void> {
    this.#isStopped = true;
    await this.#running?.catch(() => {});
    if (saves && this.#hasChanges) await writeCheckpoint(this.#options, []).catch(this.#options.onFailure);
  }

  /** The time since the last checkpoint. */
  get idleMs(): number {
    return this.#options.runtime.now() - this.#endedMs;
  }

  get #isTimeUp(): boolean {
    const { storeId, state } = this.#options;
    return this.idleMs >= checkpointIntervalMs(storeId(), state.settings.checkpointMs);
  }

  get #hasChanges(): boolean {
    const { state, journal } = this.#options;
    return state.row.sequence > journal.checkpointed || state.tables.changedRows > 0;
  }

  get #isShort(): boolean {
    return !this.#options.reserve.admits(this.#options.state.settings.checkpointBytes);
  }

  /**
   * Whether enough compaction is pending to start a checkpoint for it. A small amount waits for a regular checkpoint,
   * because overwriting puts creates some all the time.
   */
  get #hasGarbage(): boolean {
    const { storage, settings } = this.#options.state;
    const isDue = this.#isShort || this.#isTimeUp;
    if (storage.toRewrite.size > 0 && (isDue || this.#hasMuchToRewrite)) return true;
    if (storage.toMerge.size > 0 && this.idleMs >= settings.checkpointMs / 2 && !this.#isShort) return true;
    const files = [...storage.segments.dead(), ...this.#filesToCompact()];
    const deadBytes = files.reduce((sum, { bytes, liveBytes }) => sum + bytes - liveBytes, 0);
    return files.length > 0 && (isDue || deadBytes >= settings.checkpointBytes / 8);
  }

  get #hasMuchToRewrite(): boolean {
    const { storage, settings } = this.#options.state;
    let bytes = 0;
    for (const [id, { blocks }] of storage.toRewrite) {
      bytes += blocks.get(id)?.frameBytes ?? 0;
      if (bytes >= settings.checkpointBytes / 2) return true;
    }
    return false;
  }

  #start(): void {
    if (this.#running === undefined) this.run().catch(() => {});
  }

  async #cycle(): Promise<void> {
    const { runtime, reserve, onFailure } = this.#options;
    let compacted: SegmentFile<Partition>[] = [];
    try {
      await this.#rewriteBlocks();
      // A failed command may have left the state half changed.
      if (this.#isStopped) return;
      compacted = this.#filesToCompact();
      await reserve.beforeShrink(() => writeCheckpoint(this.#options, compacted));
      this.#failure = undefined;
      await reserve.adjust();
    } catch (cause) {
      if (this.#failure === undefined) onFailure(cause);
      // Turn WRITE_TIMEOUT into DISK_FAILED: even if the checkpoint's outcome is unknown, the commands that wait for it
      // were certainly not written.
      const isDoubtful = codeOf(cause) === 'WRITE_TIMEOUT';
      this.#failure = {
        cause: isDoubtful
          ? new MendlogError('DISK_FAILED', 'the disk refuses writes: nothing was written', { cause })
          : cause,
      };
      this.#options.watch?.refused(
        'checkpoint',
        toMendlogError(cause),
        () => this.#failure === undefined || this.#isStopped,
      );
      throw this.#failure.cause;
    } finally {
      this.#running = undefined;
      this.#endedMs = runtime.now();
    }
    if (compacted.length > 0 && this.#filesToCompact().length > 0) this.#start();
    else this.runIfFull();
  }

  /**
   * The bytes that compaction may add to a checkpoint. 0 after a failure, so that the checkpoint is retried without
   * compaction.
   */
  get #budgetBytes(): number {
    const { reserve, state } = this.#options;
    const { checkpointBytes } = state.settings;
    return this.#failure === undefined
      ? Math.max(0, Math.min(2 * checkpointBytes, reserve.roomBytes - checkpointBytes / 4))
      : 0;
  }

  async #rewriteBlocks(): Promise<void> {
    const { runtime, state } = this.#options;
    const { toRewrite, toMerge, memtable } = state.storage;
    state.storage.limitDatabase();
    let [leftBytes, turnBytes] = [this.#budgetBytes, 0];
    const merges = this.#isShort
      ? 0
      : Math.floor((MERGE_BYTES_PER_MS * this.idleMs) / state.settings.compressedBlockBytes);
    for (const [id, partition] of [...toRewrite, ...(merges > 0 ? [...toMerge].slice(0, merges) : [])]) {
      if (leftBytes <= 0 || this.#isStopped) return;
      if (!toRewrite.has(id) && !toMerge.has(id)) continue;
      const [before, startMs] = [memtable.bytes, runtime.now()];
      rewriteBlock(state, partition, id);
      leftBytes -= memtable.bytes - before;
      turnBytes += memtable.bytes - before + state.settings.smallBytes;
      if (turnBytes < state.settings.blockBytes) continue;
      turnBytes = 0;
      await (this.isGentle && this.#options.journal.hasRoom(true)
        ? runtime.pause((runtime.now() - startMs) / 2)
        : runtime.nextIteration());
    }
  }

  #filesToCompact(): SegmentFile<Partition>[] {
    const { storage, settings } = this.#options.state;
    const { segments } = storage;
    let leftBytes = this.#budgetBytes;
    const files = segments
      .toCompact(this.#isShort ? 0 : DEAD_SHARE_MAX * segments.liveBytes + settings.checkpointBytes)
      .filter(({ liveBytes }) => {
        if (liveBytes > leftBytes) return false;
        leftBytes -= liveBytes;
        return true;
      });
    // A small file has to be merged with another, or it would be copied for ever.
    return files.length > 1 ? files : files.filter(({ bytes, liveBytes }) => liveBytes < bytes);
  }
}
