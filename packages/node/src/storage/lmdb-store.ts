/**
 * The store on LMDB: a log-structured one in two environments, after Bitcask's shape (Sheehy and Smith,
 * "Bitcask: A Log-Structured Hash Table for Fast Key/Value Data", 2010).
 *
 *   apply() --> arrival log --flush--> acknowledged, in the overlay --in the background--> index
 *   reads  <-- index and overlay say where --> arrival log
 *
 * Payloads lie in the order in which they came, so that a write costs one sequential put whatever its
 * partitions; what scatters is the index, small and made in larger steps. The index follows the log and
 * can be made anew from it; docs/storage.md has the layout and what each part guarantees.
 */

import type { IntegrityStep, Placeholder } from '@mendlog/core';
import {
  type ApplyResult,
  type ArrivalCursor,
  type Arrived,
  type CatalogSlot,
  type ChangeTracking,
  type DigestKernel,
  type DiscardRecords,
  type FingerprintSource,
  type HintBatch,
  type Job,
  type KnownLayout,
  MendlogError,
  type PackedGroup,
  type RecordSource,
  type Store,
  type StoredHintBatch,
  type StoreIntegrity,
  type TailPage,
  type TailRange,
  type Version,
  type VoteNote,
} from '@mendlog/core';
import type { DiskTrouble } from '../common/disk-trouble.js';
import { Backups } from './backup/backups.js';
import type { BackupOptions } from './backup/create-backup.js';
import type { BackupManifest } from './backup/manifest.js';
import { type DataDirLock, lockDataDir } from './data-folder/data-dir-lock.js';
import { handOver } from './data-folder/folder-owner.js';
import { dataDirError, makeDataDir } from './data-folder/make-data-dir.js';
import type { VersionIndex } from './index/version-index.js';
import { IntegrityCheck } from './integrity/integrity-check.js';
import { type IntegrityReport, reportOf } from './integrity/integrity-report.js';
import { placeholdersOf } from './integrity/make-placeholders.js';
import type { ArrivalLog } from './log/arrival-log.js';
import { openParts, type StoreParts } from './open-parts.js';
import { StoreReads } from './reads/store-reads.js';
import type { StoreLineage } from './store-lineage.js';
import type { LmdbStoreOptions } from './store-options.js';

export class LmdbStore extends StoreReads implements Store {
  readonly #kernel: DigestKernel;
  readonly #lock: DataDirLock;
  readonly #parts: StoreParts;
  readonly #backups: Backups;
  /** Aborted when the store is closed. */
  readonly #closing: AbortController;

  /**
   * Throws LOG_DAMAGED for damage that was recognised, and for nothing else. `replace` is given that while the folder is
   * locked, and makes room for a store without records.
   */
  static open(options: LmdbStoreOptions, replace?: (damage: MendlogError) => void): LmdbStore {
    const { dataDir, nodeId, address } = options;
    makeDataDir(dataDir);
    let lock: DataDirLock | undefined;
    try {
      lock = lockDataDir(dataDir, { node: nodeId, address });
      return LmdbStore.#openLocked(options, lock, replace);
    } catch (cause) {
      lock?.release();
      throw dataDirError(dataDir, cause);
    }
  }

  static #openLocked(
    options: LmdbStoreOptions,
    lock: DataDirLock,
    replace?: (damage: MendlogError) => void,
  ): LmdbStore {
    const opened = new Set<ArrivalLog | VersionIndex>();
    try {
      const store = new LmdbStore(options, lock, opened);
      handOver(options.dataDir);
      return store;
    } catch (cause) {
      for (const environment of opened) void environment.close();
      if (replace === undefined || !(cause instanceof MendlogError) || cause.code !== 'LOG_DAMAGED')
        throw cause;
      replace(cause);
      return LmdbStore.#openLocked(options, lock);
    }
  }

  private constructor(options: LmdbStoreOptions, lock: DataDirLock, opened: Set<ArrivalLog | VersionIndex>) {
    const { dataDir, nodeId, kernel } = options;
    const closing = new AbortController();
    const parts = openParts(options, { opened, checkOpen: () => checkOpen(closing) });
    super(parts.partitions, parts.reader, kernel);
    const { meta, log, index, follower } = parts;

    this.#kernel = kernel;
    this.#lock = lock;
    this.#parts = parts;
    this.#closing = closing;
    // Reading marks those that are still corrupt.
    for (const { key, value } of log.tables.corrupt.entries())
      for (const version of value) this.readVersions(key, [version], 1);
    this.#backups = new Backups({
      dataDir,
      nodeId,
      meta,
      log,
      index,
      follower,
      open: (folder, onDamage) => LmdbStore.open({ ...options, dataDir: folder, onDamage, recover: false }),
      closing: closing.signal,
    });
  }

  get storeId(): string {
    return this.lineage.storeId;
  }

  get integrity(): StoreIntegrity {
    return this;
  }

  get changeTracking(): ChangeTracking {
    return this;
  }

  get lineage(): StoreLineage {
    return this.#parts.lineage;
  }

  get fingerprints(): FingerprintSource {
    return this.#parts.fingerprints;
  }

  /** Resolves when the purges that a crash interrupted are finished: a node serves nothing before. */
  async ready(): Promise<void> {
    await this.#parts.ready;
  }

  apply(
    groups: readonly PackedGroup[],
    hints: readonly HintBatch[],
    source: RecordSource = 'write',
  ): Promise<ApplyResult> {
    return this.#parts.writes.apply(groups, hints, source);
  }

  trim(partition: string, counter: number, retried?: Uint8Array): Promise<void> {
    return this.#parts.watermarks.trim(partition, counter, retried);
  }

  fence(partition: string, counter: number, purgedTo: number): Promise<boolean> {
    return this.#parts.watermarks.fence(partition, counter, purgedTo);
  }

  purge(partition: string, counter: number): Promise<void> {
    return this.#parts.watermarks.purge(partition, counter);
  }

  adoptPurge(
    partition: string,
    counter: number,
    reconcile: (discard: DiscardRecords) => Promise<void>,
  ): Promise<void> {
    return this.#parts.watermarks.adoptPurge(partition, counter, reconcile);
  }

  placeholders(partition: string, versions: readonly Version[]): Placeholder[] {
    const state = this.#parts.partitions.getLogged(partition);
    return state === undefined ? [] : placeholdersOf(this.#parts, state, versions);
  }

  applyPlaceholders(
    partition: string,
    placeholders: readonly Placeholder[],
    source: RecordSource,
  ): Promise<void> {
    return this.#parts.writes.applyPlaceholders(partition, placeholders, source);
  }

  /** Has the next start check the records that are known to be corrupt now. */
  async rememberDamaged(): Promise<void> {
    const { log } = this.#parts;
    const { corrupt } = log.tables;
    const before = corrupt.entries();
    await log.commitUncounted(() => {
      for (const { key } of before) corrupt.remove(key);
      for (const { partition, versions } of this.damaged()) corrupt.put(partition, versions);
    });
  }

  get isIndexCorrupt(): boolean {
    return this.#parts.damage.isIndexCorrupt;
  }

  /** Resolves when the index has all that is written by now. */
  indexed(): Promise<void> {
    return this.#parts.writes.indexed();
  }

  cleaned(): Promise<void> {
    return this.#parts.follower.cleaned();
  }

  /** Why the disk refuses writes; undefined while it takes them. */
  get diskTrouble(): DiskTrouble | undefined {
    return this.#parts.watch.trouble;
  }

  /** Bytes that are flushed and not in the index yet. */
  get indexLagBytes(): number {
    return this.#parts.follower.lagBytes;
  }

  /** The partitions whose summaries may have changed since the last call; at first all. */
  takeChanged(): string[] {
    return this.#parts.partitions.takeChanged();
  }

  tail(range: TailRange): TailPage {
    checkOpen(this.#closing);
    return this.#parts.tail.page(range, this.#parts.reader.flushed);
  }

  arrivalEnd(): ArrivalCursor {
    return this.#parts.tail.end(this.#parts.reader.flushed);
  }

  onArrival(listener: (arrived: Arrived) => void): () => void {
    return this.#parts.listeners.add(listener);
  }

  hintTargets(): string[] {
    return this.#parts.log.side.hints.targets();
  }

  hints(options: { target?: string; after?: number; limit: number }): StoredHintBatch[] {
    return this.#parts.log.side.hints.read(options);
  }

  putHint(hint: StoredHintBatch): Promise<void> {
    return this.#parts.log.side.hints.replace(hint);
  }

  deleteHints(hints: readonly StoredHintBatch[]): Promise<void> {
    return this.#parts.log.side.hints.delete(hints);
  }

  jobs(): Job[] {
    return this.#parts.log.side.jobs();
  }

  putJob(job: Job): Promise<void> {
    return this.#parts.log.side.putJob(job);
  }

  deleteJobs(ids: readonly string[]): Promise<void> {
    return this.#parts.log.side.deleteJobs(ids);
  }

  voteNote(): VoteNote | undefined {
    return this.#parts.log.side.voteNote();
  }

  putVoteNote(note: VoteNote): Promise<void> {
    return this.#parts.log.side.putVoteNote(note);
  }

  /** What the records were placed by; a folder of an earlier release does not know. */
  layout(): KnownLayout | undefined {
    return this.#parts.log.side.layout();
  }

  putLayout(layout: KnownLayout): Promise<void> {
    return this.#parts.log.side.putLayout(layout);
  }

  catalog(): CatalogSlot[] {
    return this.#parts.log.side.catalog();
  }

  putCatalogEntries(entries: readonly CatalogSlot[]): Promise<void> {
    return this.#parts.log.side.putCatalogEntries(entries);
  }

  deleteCatalogEntries(partitions: readonly string[]): Promise<void> {
    return this.#parts.log.side.deleteCatalogEntries(partitions);
  }

  /**
   * Checks everything that lies on disk, in small steps: run them as fast as there is time for it. What is
   * found to be damaged is marked: records are given out no more until they come again, and an index that
   * is wrong is made anew when the store opens next.
   */
  *checkSteps(): Generator<IntegrityStep> {
    const { log, index, partitions, damage } = this.#parts;
    const check = new IntegrityCheck({ log, index, kernel: this.#kernel, states: () => partitions.logged() });
    for (const step of check.steps()) {
      checkOpen(this.#closing);
      for (const finding of step.findings) damage.mark(finding);
      yield step;
    }
  }

  /** Runs all of these steps, others having their turn between them. */
  async verify(
    options: { signal?: AbortSignal; onProgress?: (records: number) => void } = {},
  ): Promise<IntegrityReport> {
    await this.cleaned();
    return await reportOf(this.checkSteps(), options);
  }

  /** Records of which the disk is known to have changed the bytes, and that have not come again. */
  damaged(): { readonly partition: string; readonly versions: readonly Version[] }[] {
    return this.#parts.partitions
      .damaged()
      .map(({ name, damaged }) => ({ partition: name, versions: damaged.versions() }));
  }

  /**
   * Makes a backup in an empty or missing folder while writes go on: everything is in it that is acknowledged
   * by now, and perhaps some of what comes meanwhile. Rejects with BAD_CONFIG, DISK_FULL, LOG_DAMAGED or CLOSED,
   * and has then left nothing there. docs/backup.md says more.
   */
  async backup(folder: string, options: BackupOptions = {}): Promise<BackupManifest> {
    checkOpen(this.#closing);
    return await this.#backups.make(folder, options);
  }

  async close(): Promise<void> {
    if (this.#closing.signal.aborted) return;
    this.#closing.abort(new MendlogError('CLOSED', 'the store is closed'));
    const { watch, log, index, follower, commits } = this.#parts;
    await this.#backups.ended();
    await commits.turn;
    await follower.stop();
    await log.close();
    await index.close();
    this.lineage.close();
    watch.close();
    this.#lock.release();
  }
}

function checkOpen({ signal }: AbortController): void {
  if (signal.aborted) throw new MendlogError('CLOSED', 'the store is closed');
}
