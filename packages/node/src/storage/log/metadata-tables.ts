/** The log's metadata tables, their repair when a store opens, and their conversion between store formats. */

import type {
  CatalogSlot,
  Job,
  KnownLayout,
  SeenPositions,
  StoreRun,
  Version,
  VoteNote,
} from '@mendlog/core';
import type { MembershipNote } from '../../replication/ports/node-metadata.js';
import type { Environment } from '../lmdb/environment.js';
import type { LmdbSchema, TableChecks } from '../lmdb/validate-pages.js';
import { MirroredTable, mirrorOf } from './mirrored-table.js';

export interface LoggedPartition {
  readonly id: number;
  readonly trimmedTo: number;
  /** The fence, and the store that set it. A store restored from a backup has a different ID. */
  readonly fence: { readonly counter: number; readonly storeId: string };
  readonly purgedTo: number;
  /** Records have left the index on a peer's evidence, and the next purge must remove them from the log. */
  readonly hasDiscarded?: boolean;
  /** Records at or below both this counter and this arrival number are deleted, even if still in the log. */
  readonly dropped: { readonly counter: number; readonly arrival: number };
  /** A lower bound for the head, whose record may no longer be in the log. */
  readonly head: number;
  /** Append keys up to this one may have been trimmed on a former replica. */
  readonly forgottenTo?: string;
}

/** What it means to lose both copies of a row. */
const ON_LOSS = {
  meta: 'unusable',
  partitions: 'unusable',
  catalog: 'incomplete',
  votes: 'incomplete',
  layout: 'incomplete',
  retried: 'incomplete',
  runs: 'incomplete',
  peers: 'harmless',
  corrupt: 'harmless',
  jobs: 'harmless',
  counters: 'harmless',
} as const;

type TableName = keyof typeof ON_LOSS;

/** Entries, packs and hints have checksums of their own. */
export const LOG_SCHEMA: LmdbSchema = new Map<string, TableChecks>([
  ['entries', { isOrdered: true }],
  ['packs', { isOrdered: true }],
  ['hints', {}],
  ...Object.keys(ON_LOSS).flatMap((name): [string, TableChecks][] => [
    [name, {}],
    [mirrorOf(name), {}],
  ]),
]);

export interface CorruptionListener {
  /** Reports corruption that lost no acknowledged data. */
  readonly onRepair: (what: string) => void;
  /** Reports that the store is incomplete, while a crash would still leave the evidence. */
  readonly onLoss: (what: string) => void;
}

export class MetadataTables {
  readonly meta: MirroredTable<string>;
  readonly partitions: MirroredTable<LoggedPartition>;
  readonly catalog: MirroredTable<CatalogSlot>;
  readonly votes: MirroredTable<VoteNote>;
  readonly layout: MirroredTable<KnownLayout | MembershipNote>;
  readonly retried: MirroredTable<Uint8Array>;
  readonly runs: MirroredTable<readonly StoreRun[]>;
  readonly peers: MirroredTable<SeenPositions>;
  /** The versions of corrupt records, by partition. */
  readonly corrupt: MirroredTable<readonly Version[]>;
  readonly jobs: MirroredTable<Job>;
  readonly counters: MirroredTable<number>;
  readonly #all = new Map<TableName, MirroredTable<unknown>>();

  constructor(env: Environment) {
    const table = <Value>(name: TableName): MirroredTable<Value> => {
      const opened = new MirroredTable<Value>(env, name);
      this.#all.set(name, opened);
      return opened;
    };
    this.meta = table('meta');
    this.partitions = table('partitions');
    this.catalog = table('catalog');
    this.votes = table('votes');
    this.layout = table('layout');
    this.retried = table('retried');
    this.runs = table('runs');
    this.peers = table('peers');
    this.corrupt = table('corrupt');
    this.jobs = table('jobs');
    this.counters = table('counters');
  }

  /** Throws LOG_DAMAGED if the store cannot be used. */
  repair({ onRepair, onLoss }: CorruptionListener): void {
    for (const [name, table] of this.#all) {
      table.repair((state) => {
        if (state === 'repaired')
          return onRepair(`a corrupt row of the table "${name}" was restored from its second copy`);
        if (ON_LOSS[name] === 'unusable') throw table.corruption();
        const report = ON_LOSS[name] === 'incomplete' ? onLoss : onRepair;
        report(`a corrupt row of the table "${name}" was discarded`);
      });
    }
  }

  /** Inside a synchronous commit. */
  addChecksums(): void {
    for (const table of this.#all.values()) table.addChecksums();
  }

  /** Inside a synchronous commit. */
  removeChecksums(): void {
    for (const table of this.#all.values()) table.removeChecksums();
  }

  /**
   * Inside a synchronous commit. A purge watermark tells peers that what this store lacks below it was
   * deleted, so a store that may lack live records must give it up. The index has to be rebuilt afterwards.
   */
  resetPurges(isIncomplete: (partition: LoggedPartition) => boolean): void {
    for (const { key, value } of this.partitions.entries()) {
      if (value.purgedTo === 0 || !isIncomplete(value)) continue;
      const head = Math.max(value.head, value.fence.counter);
      this.partitions.put(key, {
        ...value,
        head,
        fence: { counter: 0, storeId: '' },
        purgedTo: 0,
        dropped: { counter: 0, arrival: 0 },
      });
    }
  }
}
