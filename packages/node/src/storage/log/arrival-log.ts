/**
 * The arrival log: the LMDB environment that holds the records. A write is acknowledged once it is flushed
 * here or in the journal.
 *
 *   entries     arrival number u64 -> entry (log-entry.ts), in the order of arrival
 *   packs       older entries, compressed (packs/pack-table.ts)
 *   partitions  name -> id, watermarks and fence
 *   meta        the id of this log, after which its index is named; where its journal starts and ends
 *   hints, jobs, catalog, votes (recovery marker), layout (side-tables.ts)
 *
 * Related data is written in one commit. Two defaults of lmdb-js are turned off. With overlapping sync, a
 * commit resolves before it is flushed. With event turn batching, a failed commit also rejects an unreachable
 * promise, which kills the process.
 */

import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf, type DigestKernel, MendlogError } from '@mendlog/core';
import { z } from 'zod';
import { lowerBound } from '../bytes/lower-bound.js';
import type { StoreMeta } from '../data-dir/meta-file.js';
import { arrivalKey, arrivalLookup, arrivalOfKey } from '../index/table-keys.js';
import { CommitQueue, type CommittedRecords } from '../journal/commit-queue.js';
import { Journal, type Recovery } from '../journal/journal.js';
import { BLOCK_BYTES } from '../journal/journal-batch.js';
import { JournalFile, type NoteJournal } from '../journal/journal-file.js';
import { DiskWatch } from '../lmdb/disk-watch.js';
import { Environment } from '../lmdb/environment.js';
import { tableBytes } from '../lmdb/pages-in-use.js';
import type { Table } from '../lmdb/table.js';
import { makeLmdbFileSafe } from '../lmdb/validate-file.js';
import { packOf } from '../packs/addresses.js';
import { PackTable } from '../packs/pack-table.js';
import { type FoundEntry, PackedEntries, type TagKeyOf } from '../packs/packed-entries.js';
import type { LocatedRecord } from './located-record.js';
import { EntryWriter, LogEntry } from './log-entry.js';
import {
  type CorruptionListener,
  LOG_SCHEMA,
  type LoggedPartition,
  MetadataTables,
} from './metadata-tables.js';
import type { MirroredTable } from './mirrored-table.js';
import { SideTables, VOTE_NOTE_KEY } from './side-tables.js';

const ID_KEY = 'id';
const JOURNAL_START_KEY = 'journal start';
const JOURNAL_END_KEY = 'journal end';
const LAST_ARRIVAL_KEY = 'last arrival';
const PACKED_TO_KEY = 'packed to';
const CHANGES_KEY = 'changes';
const SECRET_KEY = 'secret check';
const NODE_KEY = 'node';
const PARTITION_CHANGED_KEY = 'partition changed';

const Position = z.coerce.number().int().nonnegative().multipleOf(BLOCK_BYTES);

/** Hooks for converting a log from store format 8 or 9. */
interface LogUpgrade {
  /** Whether this ID is the store's own, or that of the backup it was restored from. */
  readonly isOwnStore: (storeId: string) => boolean;
  /** Marks the old index for rebuilding, and returns the last arrival number in it. */
  readonly retireIndex: (logId: string) => number;
}

interface ArrivalLogOptions {
  readonly corruption?: CorruptionListener;
  readonly upgrade?: LogUpgrade;
  readonly tagKeyOf?: TagKeyOf;
  readonly watch?: DiskWatch;
  readonly noteJournal?: NoteJournal;
  readonly onJournalFailure?: ((cause: unknown) => void) | undefined;
}

/** Only after() sees the journal. Other reads follow the index, which points only to checkpointed entries. */
export class ArrivalLog {
  readonly side: SideTables;
  readonly packs: PackedEntries;
  /** Random, generated when the log is created. The index is named after it. */
  readonly id: string;
  readonly #env: Environment;
  readonly #journal: Journal;
  readonly #queue: CommitQueue;
  readonly #entries: Table<Buffer, Buffer>;
  readonly tables: MetadataTables;
  readonly #meta: MirroredTable<string>;
  #changesBegun: number;
  #changes: number;
  /** Its checksums are keyed by the log ID, so they stay valid in copies of the file. */
  readonly writer: EntryWriter;

  constructor(
    path: string,
    kernel: DigestKernel,
    {
      watch = new DiskWatch(),
      noteJournal = () => {},
      onJournalFailure = () => {},
      corruption,
      upgrade,
      tagKeyOf = () => undefined,
    }: ArrivalLogOptions = {},
  ) {
    let env: Environment | undefined;
    try {
      makeLmdbFileSafe(path, LOG_SCHEMA);
      env = new Environment(path, {
        lmdb: { maxDbs: 32, overlappingSync: false, eventTurnBatching: false },
        afterFailure: 'undone',
        watch,
        touch: () => this.#meta.put(ID_KEY, this.id),
      });
      this.#env = env;
      this.#entries = env.table({ name: 'entries', keyEncoding: 'binary', encoding: 'binary' });
      this.tables = new MetadataTables(env);
      const { meta } = this.tables;
      this.#meta = meta;
      if (meta.isLegacy) env.commitSync(() => this.#upgrade(upgrade));
      if (corruption !== undefined) this.tables.repair(corruption);
      if (!Number.isSafeInteger(this.lastArrival))
        throw new MendlogError('MALFORMED', 'the key of its last entry is corrupt');
      this.#changes = Number(meta.get(CHANGES_KEY) ?? 0);
      this.#changesBegun = this.#changes;
      const id = meta.get(ID_KEY);
      this.id = id ?? randomUUID();
      if (id === undefined) env.commitSync(() => meta.put(ID_KEY, this.id));
      this.writer = new EntryWriter(kernel, this.id);
      const packs = new PackTable(env, kernel, this.writer.checksumKey);
      this.packs = new PackedEntries(packs, { writer: this.writer, tagKeyOf, packedTo: () => this.packedTo });
      const position = (key: string) => readable(() => Position.parse(meta.get(key) ?? 0));
      this.#journal = new Journal({
        env,
        file: new JournalFile(path, noteJournal),
        checksum: (bytes) => this.writer.checksum(bytes),
        stored: { start: position(JOURNAL_START_KEY), end: position(JOURNAL_END_KEY) },
        onFailure: onJournalFailure,
        putEnd: (end) => meta.put(JOURNAL_END_KEY, String(end)),
        put: (entries, start) => {
          for (const { arrival, bytes } of entries) this.putEntry(arrival, bytes);
          meta.put(JOURNAL_START_KEY, String(start));
        },
      });
      this.#queue = new CommitQueue(env, this.#journal);
      this.side = new SideTables(env, this.tables, {
        commit: (write) => this.commit(write),
        writer: this.writer,
      });
    } catch (cause) {
      void env?.close();
      throw openingError(path, cause);
    }
  }

  /** Inside a synchronous commit. */
  #upgrade(upgrade: LogUpgrade | undefined): void {
    const { tables } = this;
    tables.addChecksums();
    if (upgrade === undefined) return;
    // Earlier releases took a peer's purge watermark first, and fetched the records below it afterwards.
    const wasInSync = upgrade.isOwnStore(tables.votes.get(VOTE_NOTE_KEY)?.storeId ?? '');
    tables.resetPurges(({ dropped, purgedTo }) => !wasInSync && dropped.counter === purgedTo);
    this.keepLastArrival(upgrade.retireIndex(this.#meta.get(ID_KEY) ?? ''));
  }

  /** A second copy of these meta.json fields, in case that file is lost. */
  get owner(): { readonly nodeId: string | undefined; readonly secretCheck: string | undefined } {
    return { nodeId: this.#meta.get(NODE_KEY), secretCheck: this.#meta.get(SECRET_KEY) };
  }

  /** Inside a commit. */
  putOwner({ nodeId, secretCheck }: Pick<StoreMeta, 'nodeId' | 'secretCheck'>): void {
    this.#meta.put(NODE_KEY, nodeId);
    if (secretCheck !== undefined) this.#meta.put(SECRET_KEY, secretCheck);
  }

  /** Counts the flushed commits that wrote more than entries. Arrival numbers count the others. */
  get changes(): number {
    return this.#changes;
  }

  /** Replays the journal after a crash. Must be called first. */
  recover(recovery: Recovery): void {
    this.#journal.recover(recovery);
  }

  /** The highest arrival number that any entry has had; 0 before the first. */
  get lastArrival(): number {
    const [key] = this.#entries.getKeys({ reverse: true, limit: 1 });
    return Math.max(key === undefined ? 0 : arrivalOfKey(key), Number(this.#meta.get(LAST_ARRIVAL_KEY) ?? 0));
  }

  /** Inside a commit that removes entries: keeps numbers from being reused, even if no entry remains. */
  keepLastArrival(atLeast = 0): void {
    this.#meta.put(LAST_ARRIVAL_KEY, String(Math.max(atLeast, this.lastArrival)));
  }

  /** The first arrival number above `after`, or undefined if there is none. */
  nextArrival(after: number): number | undefined {
    const [packed] = this.packs.arrivalsAfter(after);
    const unpacked = this.nextUnpacked(after);
    return unpacked === undefined ? packed : Math.min(unpacked, packed ?? unpacked);
  }

  /** Like nextArrival(), for entries that are not in a pack. */
  nextUnpacked(after: number): number | undefined {
    const [key] = this.#entries.getKeys({ start: arrivalKey(after + 1), limit: 1 });
    return key === undefined ? undefined : arrivalOfKey(key);
  }

  hasUnpacked(arrival: number): boolean {
    return this.#entries.doesExist(arrivalLookup(arrival));
  }

  /** The arrival number up to which every entry is in a pack, or is to stay as it is. */
  get packedTo(): number {
    return Number(this.#meta.get(PACKED_TO_KEY) ?? 0);
  }

  /** Inside a commit. */
  putPackedTo(arrival: number): void {
    this.#meta.put(PACKED_TO_KEY, String(arrival));
  }

  /** Throws LOG_DAMAGED. */
  partitions(): { name: string; partition: LoggedPartition }[] {
    return this.tables.partitions.entries().map(({ key, value }) => ({ name: key, partition: value }));
  }

  /** See Environment.commit(). Resolves when flushed. */
  commit(write: () => void, records?: CommittedRecords): Promise<void> {
    if (records?.onlyEntries !== undefined) return this.#queue.commit(write, records);
    const changes = ++this.#changesBegun;
    const counted = () => {
      this.#meta.put(CHANGES_KEY, String(changes));
      write();
    };
    return this.#queue.commit(counted, records).then(() => {
      this.#changes = Math.max(this.#changes, changes);
    });
  }

  /** A commit that does not advance the store's position. */
  commitUncounted(write: () => void): Promise<void> {
    return this.#queue.commit(write, undefined);
  }

  /** A synchronous uncounted commit, flushed on return. No other commit may be in flight. */
  commitSync(write: () => void): void {
    this.#env.commitSync(write);
  }

  /** Resolves when all entries flushed so far are in LMDB. */
  checkpoint(): Promise<void> {
    return this.#journal.checkpoint();
  }

  /** If disk space is low, makes the pages freed by the last commit available to the next. */
  async reuseFreed(): Promise<void> {
    await this.#env.reuseFreed();
  }

  /** Inside a commit. */
  putEntry(arrival: number, bytes: Uint8Array): void {
    // No copy is needed: LMDB reads the bytes before the commit completes.
    this.#entries.put(arrivalKey(arrival), bytes as Buffer);
  }

  /** Inside a commit. */
  removeEntry(arrival: number): void {
    this.#entries.remove(arrivalKey(arrival));
  }

  /** Inside a commit. */
  putPartition(name: string, partition: LoggedPartition): void {
    this.tables.partitions.put(name, partition);
    this.#meta.put(PARTITION_CHANGED_KEY, String(Date.now()));
  }

  /** When a partition was last created, or had a watermark raised. */
  get partitionChangedMs(): number {
    return Number(this.#meta.get(PARTITION_CHANGED_KEY) ?? 0);
  }

  /** Returns an entry that is valid until the next read; undefined if it is missing, malformed or in a pack. */
  peek(arrival: number): LogEntry | undefined {
    return entryOf(this.#entries.getBinaryFast(arrivalLookup(arrival)));
  }

  /** Like peek(), but finds an entry in a pack too. It may lack the records of other partitions. */
  peekPartition(arrival: number, partitionId: number): LogEntry | undefined {
    return this.peek(arrival) ?? this.packs.ofPartition(arrival, partitionId);
  }

  /** Returns a record's frame, valid until the next read, or undefined if it cannot be found. */
  frameOf(partitionId: number, { arrival, ordinal }: LocatedRecord): Uint8Array | undefined {
    return this.peekPartition(arrival, partitionId)?.frameOf(ordinal);
  }

  /** Returns a copy of an entry, or undefined if it is missing or any of it is corrupt. */
  readWhole(arrival: number): LogEntry | undefined {
    const bytes = this.#entries.getBinary(arrivalKey(arrival));
    const { entry, hasLoss } = bytes === undefined ? this.packs.read(arrival) : this.#checked(arrival, bytes);
    return hasLoss ? undefined : entry;
  }

  /** Like peekPartition(), for a verified copy. */
  readPartition(arrival: number, partitionId: number): LogEntry | undefined {
    return this.packs.ofPartition(arrival, partitionId) ?? this.readWhole(arrival);
  }

  /**
   * Yields the entries above an arrival number, in order. They must be consumed within the current event-loop
   * iteration. With `partitionIds`, they may lack the records of other partitions.
   */
  *after(arrival: number, partitionIds?: readonly number[]): Generator<FoundEntry> {
    const packed = this.packs.arrivalsAfter(arrival);
    let next = packed.next().value;
    for (const found of this.#unpackedAfter(arrival)) {
      for (; next !== undefined && next <= found.arrival; next = packed.next().value)
        if (next < found.arrival) yield this.packs.read(next, partitionIds);
      yield found;
    }
    for (; next !== undefined; next = packed.next().value) yield this.packs.read(next, partitionIds);
  }

  *#unpackedAfter(arrival: number): Generator<FoundEntry> {
    const { held } = this.#journal;
    let next = lowerBound(held.length, (i) => (held[i]?.arrival ?? 0) <= arrival);
    function* heldUpTo(stored: number) {
      for (let one = held[next]; one !== undefined && one.arrival <= stored; one = held[++next])
        if (one.arrival < stored)
          yield { arrival: one.arrival, entry: new LogEntry(one.bytes), hasLoss: false };
    }
    for (const { key, value } of this.#entries.getRange({ start: arrivalKey(arrival + 1) })) {
      const stored = arrivalOfKey(key);
      yield* heldUpTo(stored);
      yield this.#checked(stored, value);
    }
    yield* heldUpTo(Number.POSITIVE_INFINITY);
  }

  #checked(arrival: number, bytes: Uint8Array): FoundEntry {
    const entry = entryOf(bytes);
    const hasLoss = entry?.isWhole(this.writer, arrival) !== true;
    return { arrival, entry: hasLoss ? undefined : entry, hasLoss };
  }

  /** Moves an unreadable entry, or the corrupt part of its pack, to a file in `folder`, for inspection. */
  setAside(arrival: number, folder: string): void {
    const bytes = this.#entries.getBinary(arrivalKey(arrival));
    if (bytes === undefined) {
      const giveUp = this.packs.setAside(packOf(arrival), folder);
      if (giveUp !== undefined) this.commitSync(giveUp);
      return;
    }
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, `entry-${arrival}`), bytes);
    this.#entries.removeSync(arrivalKey(arrival));
  }

  /** The space that records take in the log's file. Empty while the disk has failed. */
  get storedBytes(): Readonly<Record<string, number>> {
    try {
      return { compressed: this.packs.table.bytes, uncompressed: tableBytes(this.#entries) };
    } catch {
      return {};
    }
  }

  /** Copies a snapshot of the environment into an existing directory. Closing waits for the copy. */
  async copyTo(folder: string, signal?: AbortSignal): Promise<void> {
    const resume = await this.#queue.bypassJournal();
    try {
      await this.#journal.prepareCopy(folder);
      await this.#env.copyTo(folder, signal);
    } finally {
      resume();
    }
  }

  async close(): Promise<void> {
    const drained = this.#queue.close();
    // A journal that was never replayed must be kept.
    if (this.#journal.isUsed) {
      await drained;
      await this.#journal.close();
    }
    await this.#env.close();
  }
}

/** Throws MALFORMED if a value is too corrupt to decode. */
function readable<Value>(read: () => Value): Value {
  try {
    return read();
  } catch (cause) {
    // LMDB's own errors have a code, and say nothing about the value.
    if (codeOf(cause) !== undefined) throw cause;
    throw new MendlogError('MALFORMED', 'a stored value cannot be decoded', { cause });
  }
}

/** Maps recognized corruption to LOG_DAMAGED. No other error may cause the log to be set aside. */
function openingError(path: string, cause: unknown): unknown {
  if (!(cause instanceof MendlogError) || cause.code !== 'MALFORMED') return cause;
  return new MendlogError('LOG_DAMAGED', `the log in ${path} is damaged: ${cause.message}`, { cause });
}

/** Returns undefined if the bytes are not a well-formed entry. */
function entryOf(bytes: Uint8Array | undefined): LogEntry | undefined {
  if (bytes === undefined) return undefined;
  try {
    return new LogEntry(bytes);
  } catch (cause) {
    if (cause instanceof MendlogError) return undefined;
    throw cause;
  }
}
