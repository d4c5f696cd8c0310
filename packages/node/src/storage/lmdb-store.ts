/**
 * A log-structured store in two LMDB environments, modeled on Bitcask (Sheehy and Smith, "Bitcask: A
 * Log-Structured Hash Table for Fast Key/Value Data", 2010).
 *
 *   apply() --> arrival log --flush--> acknowledged, in the overlay --in the background--> index
 *   reads  <-- index and overlay give the location --> arrival log
 *
 * Payloads are stored in arrival order, so a write costs one sequential put however many partitions it
 * touches. Only the index has scattered writes; it is small and updated in batches. It follows the log and
 * can be rebuilt from it. Older entries are compressed in the background (packs/), and the index then keeps
 * only runs of them. docs/internals/storage.md describes the layout and the guarantees of each part.
 */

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
  type IntegrityStep,
  type Job,
  type KnownLayout,
  MendlogError,
  type PackedGroup,
  type PartitionHandover,
  type Placeholder,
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
import type { MembershipNote } from '../replication/ports/node-metadata.js';
import { Backups } from './backup/backups.js';
import type { BackupOptions } from './backup/create-backup.js';
import type { BackupManifest } from './backup/manifest.js';
import { type DataDirLock, lockDataDir } from './data-dir/data-dir-lock.js';
import { chownToDirOwner } from './data-dir/dir-owner.js';
import { dataDirError, makeDataDir } from './data-dir/make-data-dir.js';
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
   * Throws LOG_DAMAGED only for recognized corruption. If `replace` is given, it receives that error instead,
   * while the directory is locked, and must clear the way for an empty store.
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
      chownToDirOwner(options.dataDir);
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
    // Reading marks the records that are still corrupt.
    for (const { key, value } of log.tables.corrupt.entries())
      for (const version of value) this.readVersions(key, [version], 1);
    this.#backups = new Backups({
      dataDir,
      nodeId,
      meta,
      log,
      index,
      follower,
      open: (folder, onDamage) =>
        LmdbStore.open({
          ...options,
          dataDir: folder,
          onDamage,
          recover: false,
          compresses: false,
          sealedSecret: undefined,
        }),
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

  get handover(): PartitionHandover {
    return this.#parts.handover;
  }

  get lineage(): StoreLineage {
    return this.#parts.lineage;
  }

  get fingerprints(): FingerprintSource {
    return this.#parts.fingerprints;
  }

  /** Resolves when purges interrupted by a crash have finished. A node must not serve before then. */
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

  /** Persists the list of known corrupt records, so that the next start checks them. */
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

  /** Resolves when everything written so far is indexed. */
  indexed(): Promise<void> {
    return this.#parts.writes.indexed();
  }

  /** Compresses everything written so far, without waiting for it to age. */
  compress(): Promise<void> {
    return this.#parts.packer.finish();
  }

  cleaned(): Promise<void> {
    return this.#parts.follower.cleaned();
  }

  /** Why the disk rejects writes, or undefined if it accepts them. */
  get diskTrouble(): DiskTrouble | undefined {
    return this.#parts.watch.trouble;
  }

  get storedBytes(): Readonly<Record<string, number>> {
    return this.#parts.log.storedBytes;
  }

  /** Bytes that are flushed but not yet indexed. */
  get indexLagBytes(): number {
    return this.#parts.follower.lagBytes;
  }

  /** The partitions whose summaries may have changed since the last call; all on the first call. */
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

  /** The cluster layout that the records were placed by; undefined for data from earlier releases. */
  layout(): KnownLayout | undefined {
    return this.#parts.log.side.layout();
  }

  putLayout(layout: KnownLayout): Promise<void> {
    return this.#parts.log.side.putLayout(layout);
  }

  membership(): MembershipNote | undefined {
    return this.#parts.log.side.membership();
  }

  async putMembership(note: MembershipNote): Promise<void> {
    const { log, lineage } = this.#parts;
    await log.side.putMembership(note);
    if (note.membership !== undefined) lineage.markHasEpochs();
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
   * Checks all stored data in small steps, at the caller's pace. Corrupt records are marked and withheld
   * until they are received again, and a corrupt index is rebuilt the next time the store opens.
   */
  *checkSteps(): Generator<IntegrityStep> {
    const { log, index, partitions, damage, packer } = this.#parts;
    const check = new IntegrityCheck({
      log,
      index,
      kernel: this.#kernel,
      states: () => partitions.logged(),
      onCorruptFilter: (pack) => packer.rebuildFilters(pack),
    });
    for (const step of check.steps()) {
      checkOpen(this.#closing);
      for (const finding of step.findings) damage.mark(finding);
      yield step;
    }
  }

  /** Runs all of checkSteps(), yielding to the event loop between steps. */
  async verify(
    options: { signal?: AbortSignal; onProgress?: (records: number) => void } = {},
  ): Promise<IntegrityReport> {
    await this.cleaned();
    return await reportOf(this.checkSteps(), options);
  }

  rewrites(partition: string): number {
    return this.#parts.partitions.get(partition)?.rewrites ?? 0;
  }

  /** Records that are known to be corrupt and have not been repaired yet. */
  damaged(): { readonly partition: string; readonly versions: readonly Version[] }[] {
    return this.#parts.partitions
      .damaged()
      .map(({ name, damaged }) => ({ partition: name, versions: damaged.versions() }));
  }

  /**
   * Takes an online backup into an empty or missing directory. It contains every write acknowledged so far,
   * and possibly some concurrent ones. Rejects with BAD_CONFIG, DISK_FULL, LOG_DAMAGED or CLOSED, leaving no
   * files behind. See docs/backup.md.
   */
  async backup(folder: string, options: BackupOptions = {}): Promise<BackupManifest> {
    checkOpen(this.#closing);
    return await this.#backups.make(folder, options);
  }

  async close(): Promise<void> {
    if (this.#closing.signal.aborted) return;
    this.#closing.abort(new MendlogError('CLOSED', 'the store is closed'));
    const { watch, log, index, follower, packer, commits } = this.#parts;
    await this.#backups.ended();
    await commits.lastCommit;
    await Promise.all([packer.stop(), follower.stop()]);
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
