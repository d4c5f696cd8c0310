/**
 * The node state stored next to the records in the arrival log's environment: hints, jobs, the catalog, the
 * recovery marker, the layout, and the retried appends that were trimmed.
 */

import type { CatalogSlot, Job, KnownLayout, VoteNote } from '@mendlog/core';
import type { MembershipNote } from '../../replication/ports/node-metadata.js';
import type { Environment } from '../lmdb/environment.js';
import { HintTable, type HintTableOptions } from './hint-table.js';
import type { MetadataTables } from './metadata-tables.js';
import type { MirroredTable } from './mirrored-table.js';

export const VOTE_NOTE_KEY = 'note';
const LAYOUT_KEY = 'layout';
const MEMBERSHIP_KEY = 'membership';

export class SideTables {
  readonly hints: HintTable;
  readonly #commit: HintTableOptions['commit'];
  readonly #jobs: MirroredTable<Job>;
  /** Jobs waiting for the next commit. */
  #jobsToPut: Job[] = [];
  #jobsPut: Promise<void> | undefined;
  readonly #catalog: MirroredTable<CatalogSlot>;
  readonly #votes: MirroredTable<VoteNote>;
  readonly #layout: MetadataTables['layout'];
  readonly #retried: MirroredTable<Uint8Array>;

  constructor(env: Environment, tables: MetadataTables, options: HintTableOptions) {
    this.#commit = options.commit;
    this.hints = new HintTable(env, tables.counters, options);
    this.#jobs = tables.jobs;
    this.#catalog = tables.catalog;
    this.#votes = tables.votes;
    this.#layout = tables.layout;
    this.#retried = tables.retried;
  }

  /** A partition's retried appends, encoded by packAppendClaims(): see trimmed-retries.ts. */
  retried(partition: string): Uint8Array | undefined {
    return this.#retried.get(partition);
  }

  /** Inside a commit. */
  putRetried(partition: string, retried: Uint8Array): void {
    this.#retried.put(partition, retried);
  }

  jobs(): Job[] {
    return this.#jobs.entries().map(({ value }) => value);
  }

  /** Batches jobs that are put in the same tick, because a commit costs many times more than a job. */
  putJob(job: Job): Promise<void> {
    this.#jobsToPut.push(job);
    this.#jobsPut ??= Promise.resolve().then(() => {
      const jobs = this.#jobsToPut;
      this.#jobsToPut = [];
      this.#jobsPut = undefined;
      return this.#commit(() => {
        for (const one of jobs) this.#jobs.put(one.id, one);
      });
    });
    return this.#jobsPut;
  }

  async deleteJobs(ids: readonly string[]): Promise<void> {
    await this.#commit(() => {
      for (const id of ids) this.#jobs.remove(id);
    });
  }

  voteNote(): VoteNote | undefined {
    return this.#votes.get(VOTE_NOTE_KEY);
  }

  async putVoteNote(note: VoteNote): Promise<void> {
    await this.#commit(() => this.#votes.put(VOTE_NOTE_KEY, note));
  }

  layout(): KnownLayout | undefined {
    return this.#layout.get(LAYOUT_KEY) as KnownLayout | undefined;
  }

  async putLayout(layout: KnownLayout): Promise<void> {
    await this.#commit(() => this.#layout.put(LAYOUT_KEY, layout));
  }

  membership(): MembershipNote | undefined {
    return this.#layout.get(MEMBERSHIP_KEY) as MembershipNote | undefined;
  }

  async putMembership(note: MembershipNote): Promise<void> {
    await this.#commit(() => this.#layout.put(MEMBERSHIP_KEY, note));
  }

  catalog(): CatalogSlot[] {
    return this.#catalog.entries().map(({ value }) => value);
  }

  async putCatalogEntries(entries: readonly CatalogSlot[]): Promise<void> {
    await this.#commit(() => {
      for (const entry of entries) this.#catalog.put(entry.partition, entry);
    });
  }

  async deleteCatalogEntries(partitions: readonly string[]): Promise<void> {
    await this.#commit(() => {
      for (const partition of partitions) this.#catalog.remove(partition);
    });
  }
}
