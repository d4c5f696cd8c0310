/** A simulated node's store: a `MemoryStore` whose writes wait for a flush, and whose records can be corrupt. */

import {
  type ApplyResult,
  type ChangeTracking,
  formatVersion,
  frameVersion,
  type IntegrityStep,
  itemsOf,
  type KeyState,
  type PackedGroup,
  type Page,
  type PartitionHandover,
  packItems,
  type EngineStore as Store,
  type StoreIntegrity,
  type TailPage,
  type Version,
} from '@mendlog/core';
import type { Membership } from '@mendlog/core/cluster';
import { MemoryStore } from '@mendlog/engine/memory-store';
import type { MembershipNote } from '@mendlog/node';
import type { SimProcess } from '../world/process.ts';
import { type Disk, recordName, type StoredRecord } from './disk.ts';

/** The hooks through which the invariant checks observe what a store flushes. */
export interface StoreObserver {
  stored(disk: Disk, groups: readonly PackedGroup[]): void;
  /** Called before client writes or replayed hints are applied. The returned function is called afterwards. */
  writing(disk: Disk, groups: readonly PackedGroup[]): () => void;
  /** Called before a tombstone purge or a partition discard. The returned function is called afterwards. */
  removing(disk: Disk, partition: string): () => void;
  discarded(disk: Disk, partition: string): void;
  /** Called when a node adopts a membership, before that is flushed and even if it never is. */
  adopted(membership: Membership): void;
  membershipStored(disk: Disk, note: MembershipNote): void;
  catalogStored(disk: Disk): void;
  inSyncStored(disk: Disk): void;
}

type Arguments<Name extends keyof Store> = Store[Name] extends ((...args: infer All) => unknown) | undefined
  ? All
  : never;

export class SimStore extends MemoryStore {
  readonly #disk: Disk;
  readonly #observer: StoreObserver;
  /**
   * The store to which writes are applied when they are flushed, and its process. Arrival listeners must therefore be
   * registered with this store.
   */
  readonly #writer: { readonly process: SimProcess; readonly store: MemoryStore };
  readonly #changed: Set<string>;
  /** The corrupt records that a read or the scrub has found. */
  readonly #found = new Map<string, StoredRecord>();

  constructor(disk: Disk, process: SimProcess, observer: StoreObserver) {
    super(disk.storeOptions, disk.contents);
    this.#disk = disk;
    this.#observer = observer;
    this.#writer = { process, store: disk.flushed.reopened() };
    this.#changed = new Set(disk.contents.partitions.keys());
  }

  readonly changeTracking: ChangeTracking = {
    takeChanged: () => {
      const changed = [...this.#changed];
      this.#changed.clear();
      return changed;
    },
  };

  override readonly handover: PartitionHandover = {
    discard: (partition) =>
      this.#moveWatermark(partition, async (store) => {
        for (const [name, record] of this.#disk.corrupt)
          if (record.partition === partition) this.#disk.corrupt.delete(name);
        this.#observer.discarded(this.#disk, partition);
        await store.handover.discard(partition);
      }),
    highestTrimmedKey: (partition) => this.#disk.flushed.handover.highestTrimmedKey(partition),
    forgetKeys: (partition, upTo) => this.#write((store) => store.handover.forgetKeys(partition, upTo)),
  };

  readonly integrity: StoreIntegrity = {
    checkSteps: () => this.#checkSteps(),
    damaged: () => {
      const found = [...this.#found.values()].filter((record) => this.#disk.isCorrupt(record));
      return [...new Set(found.map(({ partition }) => partition))].map((partition) => ({
        partition,
        versions: found.filter((record) => record.partition === partition).map(({ version }) => version),
      }));
    },
    rememberDamaged: async () => {},
    // A placeholder stands in for a corrupt record. Here it is the record itself, marked as corrupt, which is equally
    // unreadable.
    placeholders: (partition, versions) =>
      this.#disk.flushed
        .readVersions(partition, versions, Number.POSITIVE_INFINITY)
        .map((frame) => ({ frame, tag: new Uint8Array(16) })),
    applyPlaceholders: (partition, placeholders, source) =>
      this.#write(async (store) => {
        const frames = placeholders.map(({ frame }) => frame);
        const missing = frames
          .map((frame) => ({ partition, version: frameVersion(frame) }))
          .filter((record) => !this.#disk.holds(record));
        store.applyNow([packItems(partition, frames)], [], source);
        this.#changed.add(partition);
        for (const record of missing) {
          this.#disk.corrupt.set(recordName(record), record);
          this.#found.set(recordName(record), record);
        }
      }),
  };

  override apply(...[groups, hints, source]: Arguments<'apply'>): Promise<ApplyResult> {
    // The caller may reuse its buffers, and `Buffer.slice` in the store would not copy them.
    const copies = groups.map(({ partition, bytes, ends }) => ({
      partition,
      bytes: new Uint8Array(bytes),
      ends,
    }));
    return this.#write(async (store) => {
      const written = this.#observer.writing(this.#disk, (source ?? 'write') === 'write' ? copies : []);
      const result = store.applyNow(copies, hints, source);
      written();
      this.#disk.gained[typeof source === 'object' ? 'replica' : (source ?? 'write')] += result.added;
      for (const group of copies) {
        this.#changed.add(group.partition);
        this.#rewriteCorrupt(store, group);
      }
      this.#observer.stored(this.#disk, copies);
      return result;
    });
  }

  override trim(...args: Arguments<'trim'>): Promise<void> {
    return this.#moveWatermark(args[0], (store) => store.trim(...args), true);
  }

  override fence(...args: Arguments<'fence'>): Promise<boolean> {
    return this.#moveWatermark(args[0], (store) => store.fence(...args));
  }

  override purge(partition: string, counter: number): Promise<void> {
    return this.#remove(partition, (store) => store.purge(partition, counter));
  }

  override async adoptPurge(...[partition, counter, reconcile]: Arguments<'adoptPurge'>): Promise<void> {
    let onDone = (): void => {};
    await this.#writer.store.adoptPurge(partition, counter, async (discard) => {
      await reconcile((versions) => this.#remove(partition, () => discard(versions)));
      await this.#moveWatermark(partition, async () => {});
      onDone = this.#observer.removing(this.#disk, partition);
    });
    onDone();
  }

  override putHint(...args: Arguments<'putHint'>): Promise<void> {
    return this.#write((store) => store.putHint(...args));
  }

  override deleteHints(...args: Arguments<'deleteHints'>): Promise<void> {
    return this.#write((store) => store.deleteHints(...args));
  }

  override putJob(...args: Arguments<'putJob'>): Promise<void> {
    return this.#write((store) => store.putJob(...args));
  }

  override deleteJobs(...args: Arguments<'deleteJobs'>): Promise<void> {
    return this.#write((store) => store.deleteJobs(...args));
  }

  override putVoteNote(...args: Arguments<'putVoteNote'>): Promise<void> {
    return this.#write(async (store) => {
      const wasInSync = this.#disk.isInSync;
      void store.putVoteNote(...args);
      if (!wasInSync && this.#disk.isInSync) this.#observer.inSyncStored(this.#disk);
    });
  }

  override putCatalogEntries(...args: Arguments<'putCatalogEntries'>): Promise<void> {
    return this.#write(async (store) => {
      void store.putCatalogEntries(...args);
      this.#observer.catalogStored(this.#disk);
    });
  }

  override deleteCatalogEntries(...args: Arguments<'deleteCatalogEntries'>): Promise<void> {
    return this.#write((store) => store.deleteCatalogEntries(...args));
  }

  putMembership(note: MembershipNote): Promise<void> {
    if (note.membership !== undefined) this.#observer.adopted(note.membership);
    return this.#write(async () => {
      this.#disk.meta.membership = note;
      this.#observer.membershipStored(this.#disk, note);
    });
  }

  /** Changes the metadata with the next flush. It does not advance the store's position. */
  async writeMetadata(fields: Partial<Disk['meta']>): Promise<void> {
    this.#disk.expectSpace();
    await this.#disk.write(this.#writer, async () => void Object.assign(this.#disk.meta, fields));
  }

  override onArrival(...args: Arguments<'onArrival'>): () => void {
    return this.#writer.store.onArrival(...args);
  }

  override keyStates(...[partition, keys]: Arguments<'keyStates'>): KeyState[] {
    return super
      .keyStates(partition, keys)
      .map((state) =>
        typeof state === 'string' || this.#isIntact(partition, state.version) ? state : 'unknown',
      );
  }

  override read(...[partition, id]: Arguments<'read'>): Uint8Array[] {
    return this.#intact(partition, super.read(partition, id));
  }

  override readVersions(...[partition, versions, bytesMax]: Arguments<'readVersions'>): Uint8Array[] {
    return this.#intact(partition, super.readVersions(partition, versions, bytesMax));
  }

  override readRange(...[partition, range, bytesMax]: Arguments<'readRange'>): Page {
    const page = super.readRange(partition, range, bytesMax);
    const frames = this.#intact(partition, page.frames);
    return { frames, truncated: page.truncated && frames.length > 0 };
  }

  /**
   * Reads a tail page, and lists corrupt records as unreadable. A tail may skip them, because a record that is repaired
   * arrives again.
   */
  override tail(...args: Arguments<'tail'>): TailPage {
    const page = super.tail(...args);
    const records = page.records.filter(({ partition, frame }) =>
      this.#isIntact(partition, frameVersion(frame)),
    );
    if (records.length === page.records.length) return page;
    const unreadable = page.records
      .filter((record) => !records.includes(record))
      .map(({ partition, frame }) => ({ partition, versions: [frameVersion(frame)] }));
    return { ...page, records, unreadable };
  }

  /**
   * Applies a write with the next flush. Only trims work on a full disk, because the real store reserves space for
   * them.
   */
  async #write<Result>(apply: (store: MemoryStore) => Promise<Result>, isTrim = false): Promise<Result> {
    if (!isTrim) this.#disk.expectSpace();
    return await this.#disk.write(this.#writer, (store) => {
      this.#disk.meta.changes++;
      return apply(store);
    });
  }

  #moveWatermark<Result>(
    partition: string,
    apply: (store: MemoryStore) => Promise<Result>,
    isTrim = false,
  ): Promise<Result> {
    return this.#write((store) => {
      this.#changed.add(partition);
      this.#disk.meta.partitionChangedMs = this.#writer.process.wallMs();
      return apply(store);
    }, isTrim);
  }

  #remove(partition: string, apply: (store: MemoryStore) => Promise<void>): Promise<void> {
    return this.#moveWatermark(partition, (store) => {
      const onDone = this.#observer.removing(this.#disk, partition);
      const applied = apply(store);
      onDone();
      return applied;
    });
  }

  /** Replaces the corrupt copies of a group's records with intact ones, even below the fence or the purge watermark. */
  #rewriteCorrupt(store: MemoryStore, group: PackedGroup): void {
    const { partition } = group;
    const known = this.#disk.contents.partitions.get(partition);
    if (known === undefined || this.#disk.corrupt.size === 0) return;
    for (const frame of itemsOf(group)) {
      const version = frameVersion(frame);
      const wasCorrupt = this.#disk.corrupt.delete(recordName({ partition, version }));
      if (!wasCorrupt || !known.records.delete(formatVersion(version))) continue;
      store.applyNow([packItems(partition, [frame])], [], { purgedTo: Number.POSITIVE_INFINITY });
    }
  }

  *#checkSteps(): Generator<IntegrityStep> {
    const findings = [...this.#disk.corrupt.values()]
      .filter(({ partition, version }) => !this.#isIntact(partition, version))
      .map((record) => ({ kind: 'record' as const, ...record }));
    yield { records: findings.length, bytes: 0, findings };
  }

  #intact(partition: string, frames: readonly Uint8Array[]): Uint8Array[] {
    if (this.#disk.corrupt.size === 0) return [...frames];
    return frames.filter((frame) => this.#isIntact(partition, frameVersion(frame)));
  }

  #isIntact(partition: string, version: Version): boolean {
    const record = { partition, version };
    if (!this.#disk.isCorrupt(record)) return true;
    this.#found.set(recordName(record), record);
    return false;
  }
}
