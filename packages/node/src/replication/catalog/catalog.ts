/**
 * This node's catalog: core's state of it, kept in the store. One call after another, since each is decided by what those
 * before it have left, and answered when that is flushed.
 */

import {
  type CatalogAcceptance,
  type CatalogBallots,
  type CatalogEntry,
  type CatalogPromise,
  type CatalogSeal,
  type CatalogSlot,
  CatalogState,
  type DigestKernel,
  holdsAbove,
  type Learned,
  MendlogError,
  ORIGIN_HIGHEST,
  type PartitionOptions,
  type ProposedEntry,
  type Store,
  type Version,
} from '@mendlog/core';
import { partitionKey } from '@mendlog/merkle';
import { adoptTrim } from '../anti-entropy/adopt-trim.js';
import type { Placement } from '../membership/placement.js';
import type { CatalogRequest, CatalogResponse } from '../protocol/catalog-messages.js';
import { PlacedWrites } from './placed-writes.js';

export interface CatalogOptions {
  readonly self: string;
  readonly store: Store;
  readonly kernel: DigestKernel;
  readonly secret: Uint8Array;
  readonly placement: Pick<Placement, 'replicasWith' | 'replicaSetWith'>;
  /** Whether this store holds all that it has ever acknowledged. */
  readonly isInSync: () => boolean;
}

/** No partition has this name. */
const CATALOG_KEY_NAME = '';

export class Catalog {
  readonly #store: Store;
  readonly #isInSync: () => boolean;
  readonly #state: CatalogState;
  /** What coordinators have this node store goes through it. */
  readonly writes: PlacedWrites;
  readonly #listeners: ((learned: Pick<Learned, 'disputed' | 'moved'>) => void)[] = [];
  #last: Promise<unknown> = Promise.resolve();

  constructor({ self, store, kernel, secret, placement, isInSync }: CatalogOptions) {
    this.#store = store;
    this.#isInSync = isInSync;
    this.#state = new CatalogState(
      {
        kernel,
        key: partitionKey(kernel, secret, CATALOG_KEY_NAME),
        replicas: ({ replicationFactor }) => placement.replicasWith(replicationFactor),
        isReplica: (partition, replicas) => placement.replicaSetWith(partition, replicas).includes(self),
        holdsAbove: (partition, counter) => holdsAbove(store, partition, counter),
      },
      store.catalog(),
    );
    this.writes = new PlacedWrites(store, this.#state);
  }

  entry(partition: string): CatalogEntry | undefined {
    return this.#state.entry(partition);
  }

  optionsOf(partition: string): PartitionOptions {
    return this.#state.optionsOf(partition);
  }

  /** It was created, and not dropped since. */
  exists(partition: string): boolean {
    return this.#state.exists(partition);
  }

  /** Partitions that were created, and not dropped since. */
  existing(): CatalogEntry[] {
    return this.#state.entries.filter(({ exists }) => exists);
  }

  isPlacedHere(partition: string, counted?: number): boolean {
    return this.#state.isPlacedHere(partition, counted);
  }

  get undecided(): readonly string[] {
    return this.#state.undecided;
  }

  /** The sum of all entries' tags, one row of 24 bytes. */
  get digest(): Uint8Array {
    return this.#state.digest;
  }

  /** Throws OVERLOADED where there are too many entries for another one. */
  expectRoom(partition: string): void {
    this.#state.expectRoom(partition);
  }

  get size(): number {
    return this.#state.size;
  }

  /** Names that were dropped, or never came to be, and could be forgotten. */
  dropped(counter = Number.MAX_SAFE_INTEGER): string[] {
    return this.#state.dropped(counter);
  }

  /** Entries of names that were forgotten have no counter above this one; 0 where there are none. */
  get forgottenTo(): number {
    return this.#state.forgottenTo;
  }

  nextVersion(origin: string): Version {
    return this.#state.nextVersion(origin);
  }

  raise(counter: number): void {
    this.#state.raise(counter);
  }

  /** Calls back when entries are in force here that move partitions, or would take them from their records. */
  onLearned(listener: (learned: Pick<Learned, 'disputed' | 'moved'>) => void): void {
    this.#listeners.push(listener);
  }

  /** Trims what the entries say is dropped: a stop may have come between an entry and its trim. */
  async applyFloors(): Promise<void> {
    await this.#trimTo(this.#state.entries);
  }

  /** Entries in order of name, after one. */
  page(after: string, limit: number): CatalogEntry[] {
    return this.#state.entries
      .filter(({ partition }) => partition > after)
      .sort((a, b) => (a.partition < b.partition ? -1 : 1))
      .slice(0, limit);
  }

  /** What a node asks that changes entries. */
  async answer({ entries, promise, accept, seal }: CatalogRequest): Promise<CatalogResponse> {
    return {
      entries: entries.length === 0 ? [] : await this.merge(entries),
      ...(promise === undefined ? {} : { promise: await this.#promise(promise) }),
      ...(accept === undefined ? {} : { acceptance: await this.#accept(accept) }),
      ...(seal === undefined ? {} : { sealed: await this.#seal(seal) }),
    };
  }

  /** After the requests that arrived before. */
  ballots(after: string, limit: number): Promise<CatalogBallots> {
    return this.#inTurn(async () => this.#state.ballots(after, limit));
  }

  inherit(ballots: CatalogBallots): Promise<void> {
    return this.#inTurn(() => this.#keep(this.#state.inherit(ballots)));
  }

  #seal(counter: number): Promise<CatalogSeal> {
    return this.#inTurn(async () => {
      this.#expectInSync();
      const { answer, slots } = this.#state.seal(counter);
      await this.#keep(slots);
      return answer;
    });
  }

  /** Rejects with NO_VOTE, as `accept` does: a store that is new does not know what the one before has accepted. */
  #promise({ partition, version }: Pick<CatalogEntry, 'partition' | 'version'>): Promise<CatalogPromise> {
    return this.#inTurn(async () => {
      this.#expectInSync();
      const { answer, slots } = this.#state.promise(partition, version);
      await this.#keep(slots);
      return answer;
    });
  }

  #accept(entry: ProposedEntry): Promise<CatalogAcceptance> {
    return this.#inTurn(async () => {
      this.#expectInSync();
      this.#state.close(entry);
      try {
        // What was taken before is seen by who decides now.
        await this.writes.settled();
        const { answer, slots } = this.#state.accept(entry);
        await this.#keep(slots);
        return answer;
      } finally {
        this.#state.reopen(entry.partition);
      }
    });
  }

  /**
   * Puts entries in force that are so elsewhere, and trims what they say is dropped: both are flushed when it resolves.
   * Returns what this node has of their partitions now. Rejects with OVERLOADED where there would be too many.
   */
  merge(entries: readonly CatalogEntry[]): Promise<CatalogEntry[]> {
    return this.#inTurn(async () => {
      const { slots, disputed, moved } = this.#state.learn(entries);
      if (slots.length > 0) await this.#store.putCatalogEntries(slots);
      await this.#trimTo(slots);
      this.#state.keep(slots);
      if (disputed.length + moved.length > 0)
        for (const listener of this.#listeners) listener({ disputed, moved });
      const names = new Set(entries.map(({ partition }) => partition));
      return [...names].flatMap((partition) => this.#state.entry(partition) ?? []);
    });
  }

  /** All nodes are sealed up to this counter, and have the same entries. */
  forgetDropped(counter: number): Promise<void> {
    return this.#inTurn(() => this.#forget(this.#state.dropped(counter), counter));
  }

  /**
   * Another node has only these names, and knew all entries up to this counter: the others were dropped, though this node may
   * not know it, whose store comes from a backup.
   */
  async forgetMissing(present: ReadonlySet<string>, counter: number): Promise<void> {
    const isMissing = (partition: string) => !present.has(partition);
    const dropped = new Set(this.dropped(counter));
    const version = { counter, origin: ORIGIN_HIGHEST };
    const entries = this.#state.entries
      .filter((entry) => isMissing(entry.partition) && !dropped.has(entry.partition))
      .filter((entry) => entry.version.counter <= counter)
      .map(({ partition }) => ({ partition, version, exists: false, options: {}, floor: 0, chosen: true }));
    if (entries.length > 0) await this.merge(entries);
    await this.#inTurn(() => this.#forget(this.#state.dropped(counter).filter(isMissing), counter));
  }

  async #forget(partitions: readonly string[], counter: number): Promise<void> {
    if (partitions.length === 0 && counter <= this.forgottenTo) return;
    const { slots, gone } = this.#state.past(partitions, counter);
    await this.#keep(slots);
    await this.#store.deleteCatalogEntries?.(gone);
    this.#state.forget(gone);
  }

  #expectInSync(): void {
    if (!this.#isInSync())
      throw new MendlogError('NO_VOTE', 'the store of this node is new: it decides nothing yet');
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(work);
    this.#last = result.catch(() => undefined);
    return result;
  }

  async #keep(slots: readonly CatalogSlot[]): Promise<void> {
    if (slots.length > 0) await this.#store.putCatalogEntries(slots);
    this.#state.keep(slots);
  }

  async #trimTo(entries: Iterable<CatalogEntry>): Promise<void> {
    for (const { partition, floor } of entries)
      if (floor > 0) await adoptTrim(this.#store, { partition, counter: floor });
  }
}
