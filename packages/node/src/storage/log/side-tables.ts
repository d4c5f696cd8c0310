/**
 * What a node keeps beside records, in the arrival log's environment: hints, jobs, the catalog, who votes, the layout, and
 * which appends had been made again before they were trimmed.
 */

import type { CatalogSlot, Job, KnownLayout, VoteNote } from '@mendlog/core';
import type { Environment } from '../lmdb/environment.js';
import { HintTable, type HintTableOptions } from './hint-table.js';
import type { MetadataTables } from './metadata-tables.js';
import type { MirroredTable } from './mirrored-table.js';

export const VOTE_NOTE_KEY = 'note';
const LAYOUT_KEY = 'layout';

export class SideTables {
  readonly hints: HintTable;
  readonly #commit: HintTableOptions['commit'];
  readonly #jobs: MirroredTable<Job>;
  /** Those that go with the next commit of jobs. */
  #jobsToPut: Job[] = [];
  #jobsPut: Promise<void> | undefined;
  readonly #catalog: MirroredTable<CatalogSlot>;
  readonly #votes: MirroredTable<VoteNote>;
  readonly #layout: MirroredTable<KnownLayout>;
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

  /** Of a partition, as packAppendClaims() makes them: see retried-appends.ts. */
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

  /** What comes in one turn goes together: a commit for each costs many times what a job does. */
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
    return this.#layout.get(LAYOUT_KEY);
  }

  async putLayout(layout: KnownLayout): Promise<void> {
    await this.#commit(() => this.#layout.put(LAYOUT_KEY, layout));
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
