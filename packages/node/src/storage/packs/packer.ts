/**
 * Compresses the log in the background, in arrival order. An entry is due after 20 to 40 seconds, or once
 * 8 MiB are uncompressed. LMDB files never shrink, so writes are slowed if compression falls far behind them.
 *
 *   entries --one commit--> pack          then, in the index: blocks --one commit--> packed range
 *
 * Neither commit changes what the store holds, so a crash at any point only leaves work for the next start.
 */
import type { Timer } from '@mendlog/transport/runtime';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { runCooperatively } from '../../common/run-cooperatively.js';
import type { ArrivedEntry } from '../index/entry-usages.js';
import type { IndexFollower } from '../index/index-follower.js';
import type { VersionIndex } from '../index/version-index.js';
import type { Cooperative } from '../index/work-slices.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import type { Partitions } from '../partitions.js';
import { lastArrivalOf, packOf } from './addresses.js';
import { packThread } from './pack-thread.js';
import { isWorthPacking } from './packable.js';

const TICK_MS = 20_000;
const RECENT_BYTES = 8 * 1024 ** 2;
const BACKLOG_BYTES_MAX = 24 * 1024 ** 2;
/** Well below the write timeout: a larger file is better than a failed write. */
const WAIT_MS_MAX = 400;
/** An incomplete pack is rewritten for each addition, so smaller additions wait. */
const ADDITION_BYTES_MIN = 256 * 1024;
/** Bytes of entries examined between two yields. */
const SLICE_BYTES = 1024 * 1024;
/** Under load, the index is packed and the progress is saved after this many packs. */
const ROUND_PACKS = 8;
/** Under load, the index then gets at most this many steps, so that writes do not wait for a long search. */
const ROUND_STEPS = 32;

interface PackerOptions {
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
  readonly follower: IndexFollower;
  readonly partitions: Partitions;
  /** The arrival number up to which everything is flushed or rejected. */
  readonly flushed: () => number;
  /** If false, only finish() compresses. */
  readonly isAutomatic: boolean;
  readonly onFailure: ((cause: unknown) => void) | undefined;
}

interface Pass {
  /** Leaves no work in the index. */
  readonly endsRound?: boolean;
  readonly additionBytesMin?: number;
}

export class Packer {
  readonly #options: PackerOptions;
  readonly #timer: Timer;
  /** Entries up to this arrival number are compressed, or were found unsuitable. */
  #doneTo: number;
  /** Entries up to this one are old enough. */
  #dueTo = 0;
  #flushedAtTick: number;
  /** Bytes written and not yet matched by bytes examined. A backlog from before the start does not count. */
  #backlogBytes = 0;
  #packsInRound = 0;
  /** By partition, the lowest counter from which index blocks may be ready to pack. */
  readonly #unpackedFrom = new Map<number, number>();
  /** Packs to rewrite, because their filters are corrupt. */
  readonly #outdated = new Set<number>();
  readonly #blockedWrites: (() => void)[] = [];
  #waitTimer: Timer | undefined;
  #working: Promise<void> | undefined;
  /** After a failure, during a backup or on a nearly full disk: until the next tick. */
  #isPaused = false;
  #isStopped = false;

  constructor(options: PackerOptions) {
    this.#options = options;
    this.#doneTo = options.log.packedTo;
    this.#flushedAtTick = options.flushed();
    if (this.#doneTo > 0) for (const { id } of options.partitions.logged()) this.#unpackedFrom.set(id, 0);
    this.#timer = systemRuntime.setInterval(() => this.#tick(), TICK_MS).unref();
  }

  /** Accounts for a flushed commit. */
  written(bytes: number): void {
    this.#backlogBytes += bytes;
    if (this.#backlogBytes > RECENT_BYTES) this.#start();
  }

  /** Backpressure: a promise if the write must wait. */
  room(): Promise<void> | undefined {
    if (this.#working === undefined || this.#backlogBytes <= BACKLOG_BYTES_MAX) return undefined;
    this.#waitTimer ??= systemRuntime.setTimeout(() => this.#admit(), WAIT_MS_MAX);
    return new Promise((resolve) => this.#blockedWrites.push(resolve));
  }

  rebuildFilters(pack: number): void {
    this.#outdated.add(pack);
  }

  /** Compresses everything that is flushed, however new or little. Rejects like a commit. */
  async finish(): Promise<void> {
    while (this.#working !== undefined) await this.#working;
    this.#dueTo = this.#options.flushed();
    this.#isPaused = false;
    await this.#run({ endsRound: true, additionBytesMin: 0 });
  }

  /** Stops after the pack in progress. The follower must be stopped too, because a step may wait for it. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    systemRuntime.clearInterval(this.#timer);
    await this.#working;
  }

  #tick(): void {
    this.#dueTo = Math.max(this.#dueTo, this.#flushedAtTick);
    this.#flushedAtTick = this.#options.flushed();
    this.#isPaused = false;
    this.#start({ endsRound: true });
  }

  #start(pass: Pass = {}): void {
    if (!this.#options.isAutomatic || this.#working !== undefined || this.#isPaused || this.#isStopped)
      return;
    this.#run(pass).catch((cause: unknown) => {
      if (!this.#isStopped) this.#options.onFailure?.(cause);
    });
  }

  #run(pass: Pass): Promise<void> {
    const running = this.#work(pass);
    this.#working = running
      .catch(() => {
        this.#isPaused = true;
      })
      .then(() => {
        this.#working = undefined;
        this.#admit();
      });
    return running;
  }

  #admit(): void {
    if (this.#waitTimer !== undefined) systemRuntime.clearTimeout(this.#waitTimer);
    this.#waitTimer = undefined;
    for (const resolve of this.#blockedWrites.splice(0)) resolve();
  }

  async #work({ endsRound = false, additionBytesMin = ADDITION_BYTES_MIN }: Pass): Promise<void> {
    // The debt of a pause is forgiven, or writes would wait for all of it.
    this.#backlogBytes = Math.min(this.#backlogBytes, BACKLOG_BYTES_MAX);
    while (await this.#packNext(additionBytesMin)) {
      if (this.#backlogBytes <= BACKLOG_BYTES_MAX) this.#admit();
      if (++this.#packsInRound >= ROUND_PACKS) await this.#endRound();
    }
    // What is still counted is in an incomplete pack, or has been removed from the log.
    if (this.#backlogBytes > RECENT_BYTES) this.#backlogBytes = 0;
    if (!endsRound) return;
    for (const pack of this.#outdated) {
      this.#outdated.delete(pack);
      await this.#changeLog(() => this.#write(pack, []));
    }
    await this.#endRound();
  }

  /** Takes the due entries of one pack. Returns false if nothing is left to do for now. */
  async #packNext(additionBytesMin: number): Promise<boolean> {
    const { log, flushed } = this.#options;
    const completeTo = this.#backlogBytes > RECENT_BYTES ? lastArrivalOf(packOf(flushed() + 1) - 1) : 0;
    const dueTo = Math.max(this.#dueTo, completeTo);
    if (this.#doneTo >= dueTo) return false;
    return await this.#changeLog(async () => {
      await log.checkpoint();
      const pack = packOf(Math.min(dueTo, log.nextUnpacked(this.#doneTo) ?? dueTo));
      const upTo = Math.min(dueTo, lastArrivalOf(pack));
      const { entries, bytes } = await runCooperatively(systemRuntime, this.#examine(upTo));
      if (upTo < lastArrivalOf(pack) && bytes < additionBytesMin) return false;
      if (entries.length > 0) await this.#write(pack, entries, upTo);
      this.#doneTo = upTo;
      this.#backlogBytes = Math.max(0, this.#backlogBytes - bytes);
      return true;
    });
  }

  /** Returns false without running `change` if the packer has to pause. */
  async #changeLog(change: () => Promise<boolean>): Promise<boolean> {
    const { index, follower } = this.#options;
    if (index.isShort || follower.compaction.isHeld) this.#isPaused = true;
    return !this.#isPaused && !this.#isStopped && (await follower.compaction.exclusively(change));
  }

  /** Returns the entries up to this arrival number that can be compressed, and the size of all. */
  *#examine(upTo: number): Cooperative<{ entries: ArrivedEntry[]; bytes: number }> {
    const { log } = this.#options;
    const entries: ArrivedEntry[] = [];
    let [bytes, yieldedAt] = [0, 0];
    for (let arrival = this.#doneTo + 1; arrival <= upTo; arrival++) {
      const peeked = log.peek(arrival);
      if (peeked === undefined) arrival = (log.nextUnpacked(arrival) ?? upTo + 1) - 1;
      bytes += peeked?.bytes.length ?? 0;
      const entry = peeked !== undefined && isWorthPacking(peeked) ? log.readWhole(arrival) : undefined;
      if (entry !== undefined) entries.push({ arrival, entry });
      if (bytes - yieldedAt < SLICE_BYTES) continue;
      yieldedAt = bytes;
      yield;
    }
    return { entries, bytes };
  }

  /** Moves entries into their pack. One with a corrupt block is left alone, and false is returned. */
  async #write(pack: number, offered: readonly ArrivedEntry[], doneTo = this.#doneTo): Promise<boolean> {
    const { log, partitions } = this.#options;
    const { table } = log.packs;
    const old = await runCooperatively(systemRuntime, log.packs.readAll(pack));
    if (old.hasLoss) return false;
    const { encoded, corrupt } = await packThread.build({
      intact: old.entries,
      unverified: offered,
      tagKeyOf: (id) => partitions.byId(id)?.tagKey,
      checksumKey: table.checksumKey,
    });
    if (encoded === undefined) return false;
    const added = offered.filter(({ arrival }) => !corrupt.includes(arrival));
    const replace = table.replacing(pack, encoded);
    await log.commitUncounted(() => {
      log.keepLastArrival();
      log.putPackedTo(doneTo);
      for (const { arrival } of added) log.removeEntry(arrival);
      replace();
    });
    for (const { entry } of added) {
      for (const { partitionId, from } of entry.groups()) {
        const lowest = this.#unpackedFrom.get(partitionId) ?? Number.POSITIVE_INFINITY;
        this.#unpackedFrom.set(partitionId, Math.min(lowest, entry.counter(from)));
      }
    }
    return true;
  }

  async #endRound(): Promise<void> {
    const { log, index, follower } = this.#options;
    const doneTo = this.#doneTo;
    this.#packsInRound = 0;
    if (this.#isPaused || this.#isStopped) return;
    if (packOf(doneTo) >= packOf(log.packedTo) + ROUND_PACKS)
      await log.commitUncounted(() => log.putPackedTo(doneTo));
    if (this.#unpackedFrom.size === 0) return;
    let steps = 0;
    await follower.alone(doneTo, async () => {
      await index.packRanges(this.#unpackedFrom);
      return this.#unpackedFrom.size > 0 && (++steps < ROUND_STEPS || this.#backlogBytes <= RECENT_BYTES);
    });
  }
}
