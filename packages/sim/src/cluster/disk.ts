/**
 * A node's simulated data directory. Writes are atomic and flushed in order, in group commits. A write is visible and
 * acknowledged only once it is flushed. A crash loses the unflushed writes, or keeps the first few of them without
 * acknowledging them.
 */

import { formatVersion, MendlogError, type Version } from '@mendlog/core';
import type { KnownLayout, TokenEntry } from '@mendlog/core/cluster';
import type { ClusterIdentity, SeenPositions, StoreRun } from '@mendlog/core/repair';
import { MemoryDisk, MemoryStore, type MemoryStoreOptions } from '@mendlog/engine/memory-store';
import { loadKernel } from '@mendlog/merkle';
import type { MembershipNote } from '@mendlog/node';
import { BlockVolume } from '../storage/block-volume.ts';
import type { SimProcess } from '../world/process.ts';
import type { World } from '../world/world.ts';

/** The node metadata that a data directory holds beside the store. */
export interface Metadata {
  storeId: string;
  /** How many writes were flushed. */
  changes: number;
  runs: readonly StoreRun[];
  seen?: SeenPositions | undefined;
  cluster?: ClusterIdentity | undefined;
  isRenewed?: boolean;
  hasData?: boolean;
  partitionChangedMs?: number;
  backupMs?: number | undefined;
  recoveryOrigins?: readonly string[];
  layout?: KnownLayout;
  membership?: MembershipNote;
  trustedMs?: number | undefined;
  tokens?: readonly TokenEntry[];
  areTokensPartial?: boolean;
}

export interface StoredRecord {
  readonly partition: string;
  readonly version: Version;
  /** The formatted version, if already known, which saves formatting it again. */
  readonly name?: string;
}

interface PendingWrite {
  readonly apply: (store: MemoryStore) => Promise<unknown>;
  readonly acknowledge: () => void;
}

export const kernel = loadKernel();
const TAG_KEY = kernel.deriveKey('mendlog simulator', new Uint8Array(32));
export const FLUSH_MS_MAX = 8;

export class Disk {
  readonly meta: Metadata;
  readonly contents: MemoryDisk;
  readonly storeOptions: MemoryStoreOptions;
  /** The flushed state, including corrupt records. Checks read it; nodes do not. */
  readonly flushed: MemoryStore;
  /** The records that are corrupt on this disk, by `recordName`. */
  readonly corrupt = new Map<string, StoredRecord>();
  /** The text of each file beside the store. */
  readonly sideFiles: Map<string, string>;
  /** How many records were added to this disk, by their source. Replayed hints count as `write`. */
  readonly gained = { write: 0, repair: 0, replica: 0 };
  /** Whether the disk was rolled back, and its node has not noticed yet. */
  isStale = false;
  /** When another disk replaced this one, in virtual time. Infinity while it is in use. */
  lostMs = Number.POSITIVE_INFINITY;
  /** The block store's files and database, if the node runs the block store. `contents` then mirrors that store. */
  volume: BlockVolume | undefined;
  hasFlippedBits = false;
  isFull = false;
  /** How often a fault has filled the disk. */
  fillings = 0;
  /** The maximum extra latency of a flush, while the disk is slow. */
  slowMsMax = 0;
  readonly #world: World;
  #pending: PendingWrite[] = [];
  #isFlushing = false;
  #hangs = 0;
  /** Completion callbacks that are held back while the disk hangs. */
  readonly #stalled: (() => void)[] = [];
  #waiters: (() => void)[] = [];

  constructor(world: World, source?: Disk) {
    const meta =
      source === undefined
        ? { storeId: world.randomOf('IDs').uuid(), changes: 0, runs: [] }
        : { ...source.meta };
    this.#world = world;
    this.meta = meta;
    this.contents = source?.contents.copy() ?? new MemoryDisk();
    this.sideFiles = new Map(source?.sideFiles);
    this.volume = source?.volume && new BlockVolume(world, source.volume);
    this.storeOptions = {
      get storeId() {
        return meta.storeId;
      },
      kernel,
      tagKeyOf: () => TAG_KEY,
    };
    this.flushed = new MemoryStore(this.storeOptions, this.contents);
    for (const [name, record] of source?.corrupt ?? []) this.corrupt.set(name, record);
  }

  get isInSync(): boolean {
    return !this.isStale && this.flushed.voteNote()?.storeId === this.meta.storeId;
  }

  holds({ partition, version, name = formatVersion(version) }: StoredRecord): boolean {
    return this.contents.partitions.get(partition)?.records.has(name) === true;
  }

  isCorrupt(record: StoredRecord): boolean {
    return this.corrupt.size > 0 && this.corrupt.has(recordName(record)) && this.holds(record);
  }

  /** Takes a new store id and lowers the fences, as the real store does when it may have lost something. */
  renew(): void {
    this.isStale = false;
    Object.assign(this.meta, {
      storeId: this.#world.randomOf('IDs').uuid(),
      isRenewed: true,
      recoveryOrigins: [],
    });
    // A block store lowers its fences itself, with its next command.
    if (this.volume !== undefined) return;
    for (const partition of this.contents.partitions.values()) partition.fencedTo = partition.purgedTo;
  }

  expectSpace(): void {
    if (this.isFull) throw new MendlogError('DISK_FULL', 'the disk is full: nothing was written');
  }

  /** Hangs the disk: flushes neither complete nor fail until the returned function is called, even across a restart. */
  hang(): () => void {
    this.#hangs++;
    return () => {
      this.#hangs--;
      for (const complete of this.#stalled.splice(0)) this.after(0, complete);
    };
  }

  /** Completes an operation after its duration, or when the disk no longer hangs. */
  after(durationMs: number, complete: () => void): void {
    this.#world.scheduler.after(durationMs, () => {
      if (this.#hangs > 0) this.#stalled.push(complete);
      else complete();
    });
  }

  /** Applies a write to `store` when it is flushed, and settles then. */
  write<Result>(
    { process, store }: { readonly process: SimProcess; readonly store: MemoryStore },
    apply: (store: MemoryStore) => Promise<Result>,
  ): Promise<Result> {
    return new Promise((resolve) => {
      // Promise callbacks of a process can still run after its exit.
      if (process.hasExited) return;
      this.#pending.push({ apply, acknowledge: () => resolve(apply(store)) });
      this.#flush(process);
      this.announceWrite();
    });
  }

  announceWrite(): void {
    for (const waiter of this.#waiters.splice(0)) waiter();
  }

  /** Resolves when the next write starts to wait for its flush. */
  nextWrite(): Promise<void> {
    return new Promise((resolve) => void this.#waiters.push(resolve));
  }

  /**
   * Simulates the death of the node's process. The first `kept` unflushed writes reach the disk, and the rest are lost.
   */
  crash(kept: number): void {
    this.volume?.crash(kept === 0);
    for (const { apply } of this.#pending.splice(0).slice(0, kept)) apply(this.flushed).catch(() => {});
    this.#isFlushing = false;
  }

  #flush(process: SimProcess): void {
    if (this.#isFlushing || this.#pending.length === 0) return;
    const random = this.#world.randomOf(`disk ${process.host}`);
    const count = this.#pending.length;
    this.#isFlushing = true;
    this.after(0.1 + random.unit() * FLUSH_MS_MAX + random.unit() * this.slowMsMax, () =>
      process.run(() => {
        for (const { acknowledge } of this.#pending.splice(0, count)) acknowledge();
        this.#isFlushing = false;
        this.#flush(process);
      }),
    );
  }
}

export function recordName({ partition, version }: StoredRecord): string {
  return `${partition}/${formatVersion(version)}`;
}
