/**
 * The index tables, in their own LMDB environment. Anything a crash undoes is replayed from the log, so
 * commits need not wait for a flush; LMDB keeps them in order.
 */

import { open, type RootDatabaseOptions } from 'lmdb';
import { z } from 'zod';
import type { DiskWatch } from '../lmdb/disk-watch.js';
import { Environment } from '../lmdb/environment.js';
import { RowChecksum } from '../lmdb/row-checksum.js';
import { makeLmdbFileSafe } from '../lmdb/validate-file.js';
import type { LmdbSchema, TableChecks } from '../lmdb/validate-pages.js';
import { AppendPages } from './append-pages.js';
import { CheckedTable } from './checked-table.js';
import type { IndexWrites } from './index-writes.js';
import { arrivalKey, arrivalOfKey } from './table-keys.js';
import { TrimmedAppends } from './trimmed-appends.js';

const APPLIED_KEY = Buffer.from('applied');
const TABLES = [
  'blocks',
  'rows',
  'keys',
  'partitions',
  'live',
  'outworn',
  'meta',
  'ranges',
  'append runs',
  'trimmed append runs',
] as const;
/** Tables that only an index of store format 8 or 9 has. */
const LEGACY_TABLES = ['appends', 'trimmed appends'];

/** Every row is verified before the index opens, while it can still be rebuilt. */
export const INDEX_SCHEMA: LmdbSchema = new Map(
  TABLES.map((name): [string, TableChecks] => {
    const checksum = new RowChecksum(name);
    return [name, { isOrdered: true, isIntact: (key, value) => checksum.verify(key, value) !== undefined }];
  }),
);

const OPTIONS: RootDatabaseOptions = { maxDbs: 16, eventTurnBatching: false };

export interface IndexTablesOptions {
  /** Called when the disk may have lost part of the index. */
  readonly onDoubt?: () => void;
  readonly watch?: DiskWatch;
  readonly onCorrupt?: (what: string) => void;
}

export class IndexTables {
  readonly env: Environment;
  readonly blocks: CheckedTable;
  readonly ranges: CheckedTable;
  readonly rows: CheckedTable;
  readonly keys: CheckedTable;
  readonly appends: AppendPages;
  readonly trimmedAppends: TrimmedAppends;
  readonly partitions: CheckedTable;
  readonly live: CheckedTable;
  readonly compactable: CheckedTable;
  readonly #meta: CheckedTable;

  constructor(path: string, { onDoubt, watch, onCorrupt = () => {} }: IndexTablesOptions) {
    const env = new Environment(path, {
      lmdb: OPTIONS,
      afterFailure: 'kept',
      touch: () => this.#meta.put(APPLIED_KEY, arrivalKey(this.applied)),
      ...(onDoubt === undefined ? {} : { onDoubt }),
      ...(watch === undefined ? {} : { watch }),
    });
    this.env = env;
    try {
      const table = (name: (typeof TABLES)[number]) => new CheckedTable(env, name, onCorrupt);
      this.blocks = table('blocks');
      this.ranges = table('ranges');
      this.rows = table('rows');
      this.keys = table('keys');
      this.partitions = table('partitions');
      this.live = table('live');
      this.compactable = table('outworn');
      this.#meta = table('meta');
      this.appends = new AppendPages(table('append runs'));
      this.trimmedAppends = new TrimmedAppends(table('trimmed append runs'));
    } catch (cause) {
      void env.close();
      throw cause;
    }
  }

  /** The arrival number up to which the log is applied. */
  get applied(): number {
    const value = this.#meta.getBinaryFast(APPLIED_KEY);
    return value === undefined ? 0 : arrivalOfKey(value);
  }

  /** Commits the writes in one transaction, along with the new `applied` watermark if given. */
  async commit(writes: IndexWrites, applied?: number): Promise<void> {
    await this.env.commit(() => this.#write(writes, applied));
  }

  /** Like commit(), but synchronous. */
  commitSync(writes: IndexWrites, applied: number): void {
    this.env.commitSync(() => this.#write(writes, applied));
  }

  /**
   * Copies a snapshot of the environment into an existing directory. Closing waits for the copy.
   *
   * With overlapping sync, the file also records the last flushed state, which LMDB reverts to after a
   * reboot. The copy lacks the pages of that older state, so one more commit, flushed on close, makes its
   * current state the flushed one.
   */
  async copyTo(folder: string, signal?: AbortSignal): Promise<void> {
    await this.env.copyTo(folder, signal);
    const copy = open(folder, OPTIONS);
    const meta = copy.openDB<Buffer, Buffer>({ name: 'meta', keyEncoding: 'binary', encoding: 'binary' });
    meta.putSync(
      APPLIED_KEY,
      meta.get(APPLIED_KEY) ?? new RowChecksum('meta').append(APPLIED_KEY, arrivalKey(0)),
    );
    await copy.close();
  }

  /** Inside the transaction. */
  #write(writes: IndexWrites, applied: number | undefined): void {
    writes.run();
    if (applied !== undefined) this.#meta.put(APPLIED_KEY, arrivalKey(applied));
  }
}

/** The last arrival number in an index of store format 8 or 9; 0 if it is missing or unreadable. */
export function legacyApplied(folder: string): number {
  try {
    makeLmdbFileSafe(folder, new Map([...TABLES, ...LEGACY_TABLES].map((name) => [name, {}])));
    const root = open({ path: folder, ...OPTIONS });
    try {
      return z.int().parse(root.openDB({ name: 'meta' }).get('applied'));
    } finally {
      void root.close();
    }
  } catch {
    return 0;
  }
}
