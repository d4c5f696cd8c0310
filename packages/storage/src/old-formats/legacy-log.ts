/** Reads the log of store formats 8 to 10, without changing it. */

import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  codeOf,
  type DigestKernel,
  type MembershipNote,
  MendlogError,
  messageOf,
  type StoredHintBatch,
} from '@mendlog/core';
import type { KnownLayout } from '@mendlog/core/cluster';
import type { RootDatabase } from 'lmdb';
import { CHECKED_FORMAT, OLDEST_FORMAT, type StoreMeta } from '../data-dir/meta-file.ts';
import { ORDINALS } from '../engine/blocks/block.ts';
import type { StoreIdentity } from '../engine/indexes/store-state.ts';
import { openLmdb } from '../lmdb/open-lmdb.ts';
import { makeLmdbFileSafe } from '../lmdb/validate-file.ts';
import { hasPeersIn } from '../store/store-identity.ts';
import { readJournal } from './journal-batch.ts';
import {
  type BinaryTable,
  binaryTable,
  LEGACY_SCHEMA,
  LegacyMetadata,
  readableRows,
  storedRowCount,
} from './legacy-tables.ts';
import { type Checksum, decodeEntry, type EntryRecord, logChecksum, numberKey } from './log-entry.ts';
import { PACK_SLOTS } from './pack-block.ts';
import { type Pack, readPack } from './packs.ts';
import { hintOf } from './stored-hint.ts';

export class LegacyLog {
  readonly metadata: LegacyMetadata;
  readonly identity: StoreIdentity;
  /** Whether the journal may have lost acknowledged entries. */
  readonly hasLoss: boolean;
  readonly lastArrival: number;
  /** Identifies the log's current contents. It changes if an earlier release writes to the log again. */
  readonly revision: string;
  readonly #root: RootDatabase;
  readonly #checksum: Checksum;
  readonly #entries: BinaryTable | undefined;
  readonly #packs: BinaryTable | undefined;
  readonly #journaled: ReadonlyMap<number, Uint8Array>;

  /** Opens the log for reading. Throws LOG_DAMAGED only for recognized corruption. */
  static open(path: string, meta: StoreMeta, kernel: DigestKernel): LegacyLog {
    let root: RootDatabase | undefined;
    try {
      makeLmdbFileSafe(path, LEGACY_SCHEMA);
      root = openLmdb(path, { readOnly: true });
      const journal = join(path, 'journal');
      return new LegacyLog(root, {
        meta,
        kernel,
        journal: existsSync(journal) ? readFileSync(journal) : Buffer.alloc(0),
      });
    } catch (cause) {
      void root?.close();
      if (codeOf(cause) !== 'MALFORMED') throw cause;
      throw new MendlogError('LOG_DAMAGED', `the log in ${path} is damaged: ${messageOf(cause)}`, { cause });
    }
  }

  private constructor(
    root: RootDatabase,
    { meta, kernel, journal }: { meta: StoreMeta; kernel: DigestKernel; journal: Buffer },
  ) {
    const metadata = new LegacyMetadata(root);
    const texts = metadata.rows<string>('meta');
    this.#root = root;
    this.metadata = metadata;
    this.identity = {
      logId: texts.get('id') ?? randomUUID(),
      nodeId: texts.get('node'),
      secretCheck: texts.get('secret check'),
    };
    this.#checksum = logChecksum(kernel, this.identity.logId);
    this.#entries = binaryTable(root, 'entries');
    this.#packs = binaryTable(root, 'packs');
    const facts = {
      start: metadata.number('journal start'),
      end: metadata.number('journal end'),
      // Format 9 is format 8 with a journal.
      isExpected: meta.format === CHECKED_FORMAT ? meta.hasJournal === true : meta.format > OLDEST_FORMAT,
      hasPeers: hasPeersIn(
        metadata.rows<MembershipNote>('layout').get('membership'),
        metadata.rows<KnownLayout>('layout').get('layout'),
      ),
    };
    const { entries, hasLoss } = readJournal(journal, facts, this.#checksum);
    this.#journaled = entries;
    this.hasLoss = hasLoss;
    // Take the last entry that is valid, so that a corrupt key cannot push the record positions out of range.
    const [last] =
      this.#entries
        ?.getKeys({ reverse: true })
        .map(numberOfKey)
        .filter((arrival) => isArrival(arrival) && this.entry(arrival) !== undefined) ?? [];
    this.lastArrival = Math.max(
      last ?? 0,
      metadata.number('last arrival'),
      metadata.number('packed to'),
      ...entries.keys(),
    );
    this.revision = `${Reflect.get(root.getStats(), 'lastTxnId')} ${this.lastArrival}`;
  }

  /**
   * Yields the arrival numbers of the entries that are not in a pack (a compressed group of entries). The numbers may
   * be corrupt.
   */
  *entryArrivals(): Generator<number> {
    yield* this.#entries?.getKeys().map(numberOfKey) ?? [];
    yield* this.#journaled.keys();
  }

  /** Reads the records of one log entry. Returns undefined if the entry is missing, corrupt or compressed in a pack. */
  entry(arrival: number): EntryRecord[] | undefined {
    if (!isArrival(arrival)) return undefined;
    const bytes = this.#journaled.get(arrival) ?? this.#entries?.getBinary(numberKey(arrival));
    return bytes && decodeEntry(bytes, arrival, this.#checksum);
  }

  packNumbers(): Set<number> {
    return new Set(
      this.#packs
        ?.getKeys()
        .map(numberOfKey)
        .filter((number) => number * PACK_SLOTS <= this.lastArrival),
    );
  }

  pack(number: number): Pack | undefined {
    return this.#packs && readPack(this.#packs, number, this.#checksum);
  }

  /**
   * Yields all stored hints. If any have a corrupt key, one damaged hint with an empty target and sequence 0 stands for
   * them.
   */
  *hints(): Generator<StoredHintBatch> {
    let left = storedRowCount(this.#root, 'hints');
    for (const { key, value } of readableRows(this.#root, 'hints')) {
      const [target, sequence] = Array.isArray(key) ? key : [];
      if (typeof target !== 'string' || typeof sequence !== 'number' || !isArrival(sequence)) continue;
      left--;
      yield hintOf([target, sequence], value, this.#checksum);
    }
    if (left > 0) yield hintOf(['', 0], Buffer.of(0), this.#checksum);
  }

  close(): Promise<void> {
    return this.#root.close();
  }
}

function numberOfKey(key: Buffer): number {
  return key.length < 8 ? Number.POSITIVE_INFINITY : Number(key.readBigUInt64BE());
}

function isArrival(number: number): boolean {
  return number > 0 && Number.isInteger(number) && Number.isSafeInteger(2 * number * ORDINALS);
}
