/** The store of a data directory: the engine on real files, with the directory's lock, identity and backups. */

import { join } from 'node:path';
import type { DiskTrouble, MembershipNote } from '@mendlog/core';
import {
  type ApplyResult,
  type EraserPage,
  frameIsEraser,
  itemStart,
  MendlogError,
  type PackedGroup,
  type WipeProgress,
} from '@mendlog/core';
import type { KnownLayout } from '@mendlog/core/cluster';
import { type BackupOptions, type BackupSource, backUpStore } from '../backup/create-backup.ts';
import type { BackupManifest } from '../backup/manifest.ts';
import { type DataDirLock, lockDataDir } from '../data-dir/data-dir-lock.ts';
import { chownToDirOwner } from '../data-dir/dir-owner.ts';
import { LossFile } from '../data-dir/loss-file.ts';
import { dataDirError, makeDataDir } from '../data-dir/make-data-dir.ts';
import { BLOCK_FORMAT, STORE_FORMAT } from '../data-dir/meta-file.ts';
import { discardNextLog } from '../data-dir/next-log.ts';
import type { OpenMeta } from '../data-dir/open-meta.ts';
import { expectNothingAside } from '../data-dir/set-aside.ts';
import { forgetCleanStop, readCleanStop, writeCleanStop } from '../data-dir/stop-file.ts';
import { DiskWatch } from '../disk/disk-watch.ts';
import { BlockStore } from '../engine/block-store.ts';
import { JOURNAL_FILES } from '../engine/journal/recover-journal.ts';
import { type IntegrityReport, reportOf } from './integrity-report.ts';
import { setDamagedFilesAside } from './record-missing-writes.ts';
import { confirmIdentity, hasPeersIn, openMeta, recordIdentity, setJournalAside } from './store-identity.ts';
import { StoreLineage } from './store-lineage.ts';
import type { LmdbStoreOptions } from './store-options.ts';
import { type SystemPorts, withSystemPorts } from './system-ports.ts';

/**
 * A callback for a store that is too damaged to open. It runs while the directory is locked, and must move the store
 * away so that an empty one can be created.
 */
export type ReplaceStore = (damage: MendlogError) => void;

/** The name of the document which records that the store has erasers. Without it, erasers() reads no index. */
const ERASERS_NOTE = 'erasers';

interface StoreParts {
  readonly lock: DataDirLock;
  readonly meta: OpenMeta;
  readonly watch: DiskWatch;
  readonly ports: SystemPorts;
  readonly repairs: { count: number; note(what: string): void };
}

export class LmdbStore extends BlockStore {
  readonly lineage: StoreLineage;
  readonly losses: LossFile;
  readonly #options: LmdbStoreOptions;
  readonly #parts: StoreParts;
  readonly #backups: Set<Promise<unknown>>;
  readonly #closing = new AbortController();
  #hasErasers: boolean;
  #closed: Promise<void> | undefined;

  /** Opens a directory that is new or has the current format. Throws LOG_DAMAGED only for recognized corruption. */
  static open(options: LmdbStoreOptions, replace?: ReplaceStore): LmdbStore {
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

  /** Closing the store releases the lock. */
  static #openLocked(given: LmdbStoreOptions, lock: DataDirLock, replace?: ReplaceStore): LmdbStore {
    const { dataDir } = given;
    try {
      const meta = openMeta(given);
      if (meta.current.format < BLOCK_FORMAT || meta.current.switchingTo !== undefined)
        throw new MendlogError('FORMAT_UNKNOWN', `${dataDir} has to be migrated first`);
      // Delete any new log that an earlier release's interrupted downgrade has left.
      discardNextLog(dataDir);
      const options = { compresses: meta.current.isUncompressed !== true, ...given };
      const watch = new DiskWatch(options.onDiskTrouble, options.runtime);
      const repairs = {
        count: 0,
        note(what: string): void {
          repairs.count++;
          options.onDamage?.(what);
        },
      };
      return withSystemPorts(
        join(dataDir, 'log'),
        { ...options, watch, onDamage: repairs.note },
        (ports) => new LmdbStore(options, { lock, meta, watch, ports, repairs }),
      );
    } catch (cause) {
      if (replace === undefined || !(cause instanceof MendlogError) || cause.code !== 'LOG_DAMAGED')
        throw cause;
      replace(cause);
      return LmdbStore.#openLocked(given, lock);
    }
  }

  private constructor(options: LmdbStoreOptions, parts: StoreParts) {
    const { dataDir, onDamage = () => {}, onFailure = () => {} } = options;
    const { meta, watch, ports } = parts;
    const backups = new Set<Promise<unknown>>();
    const losses = new LossFile(dataDir);
    super({
      ...ports,
      watch,
      storeId: () => meta.current.storeId,
      identify: (stored) => confirmIdentity(meta, stored, options),
      onIdentified: (identity) => recordIdentity(meta, identity, options),
      areFilesHeld: () => backups.size > 0,
      hasPeers: meta.current.hasPeers === true,
      lastStop: readCleanStop(dataDir),
      onDamagedFiles(segments, missing) {
        if (options.isBackup === true) return;
        const place = setDamagedFilesAside({ dataDir, losses }, segments, missing);
        if (segments.length > 0)
          onDamage(
            `data.mdb does not describe some segment files; mendlog salvage can export their records from ${place}`,
          );
      },
      onLoss(what) {
        meta.renewStoreId();
        setJournalAside(dataDir, JOURNAL_FILES);
        onDamage(what);
      },
      onRepair: parts.repairs.note,
      onFailure,
    });
    this.#options = options;
    this.#parts = parts;
    this.#backups = backups;
    this.losses = losses;
    forgetCleanStop(dataDir);
    this.lineage = new StoreLineage(this, meta);
    // In the background, because a store on a full disk must open.
    if (meta.current.format < STORE_FORMAT) meta.note({ format: STORE_FORMAT });
    this.#notePeers();
    this.#hasErasers = this.document('notes', ERASERS_NOTE) === true;
    chownToDirOwner(dataDir);
  }

  /**
   * Waits for the metadata writes that opening the store has started. A node must not serve requests before this
   * resolves.
   */
  async ready(): Promise<void> {
    await Promise.all([this.lineage.begun, this.#parts.meta.noting]);
  }

  override apply(...given: Parameters<BlockStore['apply']>): Promise<ApplyResult> {
    if (!this.#hasErasers && given[0].some(hasEraser))
      return this.#noteErasers().then(() => this.apply(...given));
    if (this.#closed === undefined) this.lineage.markHasData();
    const [applied, { noting }] = [super.apply(...given), this.#parts.meta];
    return noting === undefined ? applied : applied.finally(() => noting);
  }

  async #noteErasers(): Promise<void> {
    await this.putDocuments('notes', [[ERASERS_NOTE, true]]);
    this.#hasErasers = true;
  }

  override erasers(partition: string, from: number): EraserPage {
    return this.#hasErasers ? super.erasers(partition, from) : { groups: [], next: undefined };
  }

  override async wipe(onProgress?: (progress: WipeProgress) => void): Promise<void> {
    await super.wipe(onProgress);
    expectNothingAside(this.#options.dataDir);
  }

  /** How often corrupt rows or pages of data.mdb were repaired since the store opened. */
  get indexRepairs(): number {
    return this.#parts.repairs.count;
  }

  /** Why the disk rejects writes, or undefined if it accepts them. */
  get diskTrouble(): DiskTrouble | undefined {
    return this.#parts.watch.trouble;
  }

  /** The cluster layout that the records were placed by; undefined for data from earlier releases. */
  layout(): KnownLayout | undefined {
    return this.document('notes', 'layout');
  }

  async putLayout(layout: KnownLayout): Promise<void> {
    await this.putDocuments('notes', [['layout', layout]]);
    this.#notePeers();
    await this.#parts.meta.noting;
  }

  membership(): MembershipNote | undefined {
    return this.document('notes', 'membership');
  }

  async putMembership(note: MembershipNote): Promise<void> {
    await this.putDocuments('notes', [['membership', note]]);
    if (note.membership !== undefined) this.lineage.markHasEpochs();
    this.#notePeers();
    await this.#parts.meta.noting;
  }

  /** Runs a whole scrub, yielding to the event loop between its steps. */
  async verify(
    options: { signal?: AbortSignal; onProgress?: (records: number) => void } = {},
  ): Promise<IntegrityReport> {
    await this.cleaned();
    const report = await reportOf(this.checkSteps(), options);
    // A corrupt index is being rebuilt.
    await this.cleaned();
    return { ...report, bytes: this.totals().bytes };
  }

  /**
   * Takes an online backup into an empty or missing directory. It contains every write acknowledged so far,
   * and possibly some concurrent ones. Rejects with BAD_CONFIG, DISK_FULL, LOG_DAMAGED or CLOSED, leaving no
   * files behind. See docs/backup.md.
   */
  async backup(folder: string, options: BackupOptions = {}): Promise<BackupManifest> {
    const { dataDir, nodeId, kernel, secret, compresses = true } = this.#options;
    const { meta, ports } = this.#parts;
    const signal = AbortSignal.any([this.#closing.signal, options.signal ?? []].flat());
    signal.throwIfAborted();
    const source: BackupSource = {
      ...meta.current,
      dataDir,
      logId: meta.current.logId ?? '',
      complete: this.voteNote()?.storeId === this.storeId,
      changes: this.counters.changes,
      copyDatabase: (to) => ports.database.file.copyTo(to, signal),
      openCopy: (onDamage) =>
        LmdbStore.open({ dataDir: folder, nodeId, kernel, secret, compresses, onDamage, isBackup: true }),
    };
    const backup = this.checkpoint()
      .catch(() => {})
      .then(() => backUpStore(source, folder, { ...options, signal }));
    this.#backups.add(backup);
    return await backup.finally(() => this.#backups.delete(backup));
  }

  override close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    this.#closing.abort(new MendlogError('CLOSED', 'the store is closed'));
    if (this.#backups.size > 0) await Promise.allSettled(this.#backups);
    await super.close();
    this.lineage.close();
    await Promise.all([this.#parts.meta.noting, this.losses.settled(), this.#recordStop()]);
    chownToDirOwner(this.#options.dataDir);
    this.#parts.watch.close();
    this.#parts.lock.release();
  }

  async #recordStop(): Promise<void> {
    const { dataDir, isBackup } = this.#options;
    if (isBackup === true || this.isIndexCorrupt) return;
    const { salt, sequence, identity } = this.lastState.row;
    const held = this.partitions().map(({ partition, head, trimmedTo, cleanedTo, records, root }) => ({
      partition,
      head,
      trimmedTo,
      // The totals include trimmed records until they are removed.
      records: cleanedTo < trimmedTo ? 0 : records,
      root: Buffer.from(root).toString('hex'),
    }));
    await writeCleanStop(dataDir, { logId: identity?.logId, salt, sequence, atMs: Date.now(), held });
  }

  #notePeers(): void {
    this.lineage.markHasPeers(hasPeersIn(this.membership(), this.layout()));
  }
}

function hasEraser(group: PackedGroup): boolean {
  for (let i = 0; i < group.ends.length; i++)
    if (frameIsEraser(group.bytes, itemStart(group, i))) return true;
  return false;
}
