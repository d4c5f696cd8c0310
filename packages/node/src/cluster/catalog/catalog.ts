/**
 * This node's catalog: core's state, persisted in the store. Calls are serialized, because each depends on
 * the result of the previous one, and resolve after their changes are flushed.
 */

import {
  compareVersions,
  MendlogError,
  ORIGIN_HIGHEST,
  placedAs,
  type Store,
  type Version,
} from '@mendlog/core';
import {
  blockingChange,
  type CatalogAcceptance,
  type CatalogBallots,
  type CatalogEntry,
  type CatalogSlot,
  CatalogState,
  holdsAbove,
  type Learned,
  type PartitionOptions,
  type ProposedEntry,
} from '@mendlog/core/cluster';
import { companionsOf, type RetentionRule, RULES_ENTRY } from '@mendlog/core/extensions';
import { partitionKey } from '@mendlog/merkle';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { MembershipView } from '../../peers/membership-view.ts';
import type { Placement } from '../../peers/replica-set-cache.ts';
import type { CatalogRequest, CatalogResponse } from '../../protocol/catalog-messages.ts';
import { adoptTrim } from '../../repair/anti-entropy/adopt-trim.ts';
import { PlacedWrites } from './placed-writes.ts';

export interface CatalogOptions extends CommonParts<'self' | 'kernel' | 'secret'> {
  readonly store: Store;
  readonly placement: Pick<Placement, 'replicasWith' | 'isReplica' | 'replicaSet'>;
  /** The cluster's membership. If omitted, the set of nodes is taken to be fixed. */
  readonly view?: Pick<MembershipView, 'epoch' | 'onChange'>;
  /** Whether this store holds all that it has ever acknowledged. */
  readonly isInSync: () => boolean;
}

/** The name from which the catalog's hash key is derived. No partition has this name. */
const CATALOG_KEY_NAME = '';

export class Catalog {
  readonly #store: Store;
  readonly #isInSync: () => boolean;
  readonly #state: CatalogState;
  readonly #hasMovedAway: (partition: string) => boolean;
  /** The path by which all writes from coordinators reach the store. */
  readonly writes: PlacedWrites;
  readonly #listeners: ((learned: Pick<Learned, 'disputed' | 'moved'>) => void)[] = [];
  readonly #commitListeners: ((partition: string) => void)[] = [];
  #last: Promise<unknown> = Promise.resolve();

  constructor({ self, store, kernel, secret, placement, view, isInSync }: CatalogOptions) {
    this.#store = store;
    this.#isInSync = isInSync;
    this.#state = new CatalogState(
      {
        kernel,
        key: partitionKey(kernel, secret, CATALOG_KEY_NAME),
        replicas: ({ replicationFactor }) => placement.replicasWith(replicationFactor),
        isReplica: (partition, _, { replicationFactor }) =>
          placement.isReplica(self, partition, replicationFactor),
        holdsAbove: (partition, counter) =>
          holdsAbove(store, partition, counter) ||
          companionsOf(partition).some((name) => holdsAbove(store, name, 0)),
      },
      store.catalog(),
    );
    view?.onChange(() => this.#state.reopenAll());
    // A request that began before a membership change may still ask about a partition that has left this node.
    this.#hasMovedAway = (partition) =>
      (view?.epoch ?? 0) > 0 && !placement.replicaSet(partition).includes(self);
    this.writes = new PlacedWrites(store, this);
  }

  entry(partition: string): CatalogEntry | undefined {
    return this.#state.entry(partition);
  }

  optionsOf(partition: string): PartitionOptions {
    return this.#state.optionsOf(partition);
  }

  /** The partition's own replication factor, if it has one. A companion has that of its partition. */
  factorOf(partition: string): number | undefined {
    return this.optionsOf(placedAs(partition)).replicationFactor;
  }

  /** The retention rules as this node knows them, which may be stale. */
  get rules(): readonly RetentionRule[] {
    return this.entry(RULES_ENTRY)?.options.rules ?? [];
  }

  /** Whether the partition was created and has not been dropped since. */
  exists(partition: string): boolean {
    return this.#state.exists(partition);
  }

  /** Partitions that were created, and not dropped since. */
  existing(): CatalogEntry[] {
    return this.#state.entries.filter(({ exists }) => exists);
  }

  isPlacedHere(partition: string, counted?: number): boolean {
    return this.#state.isPlacedHere(partition, counted) && !this.#hasMovedAway(partition);
  }

  get undecided(): readonly string[] {
    return this.#state.undecided;
  }

  /**
   * Returns why an undecided partition change cannot complete without the nodes in `gone`, or undefined if none is
   * blocked. See blockingChange().
   */
  blockedWithout(gone: readonly string[]): string | undefined {
    return blockingChange(this.#state.ballots('', Number.POSITIVE_INFINITY).accepted, gone);
  }

  /** The sum of the hashes of all entries, as one 24-byte digest row. */
  get digest(): Uint8Array {
    return this.#state.digest;
  }

  /** Throws OVERLOADED if the catalog is full. */
  expectCapacity(partition: string): void {
    this.#state.expectCapacity(partition);
  }

  get size(): number {
    return this.#state.size;
  }

  /** Names that were dropped or never created, and can be removed. */
  dropped(counter = Number.MAX_SAFE_INTEGER): string[] {
    return this.#state.dropped(counter);
  }

  /** The upper bound on the counters of removed entries; 0 if none were removed. */
  get forgottenTo(): number {
    return this.#state.forgottenTo;
  }

  nextVersion(origin: string): Version {
    return this.#state.nextVersion(origin);
  }

  raise(counter: number): void {
    this.#state.raise(counter);
  }

  /**
   * Registers a listener for committed entries that change a partition's replica set (`moved`), or that would separate
   * a partition from its records (`disputed`).
   */
  onLearned(listener: (learned: Pick<Learned, 'disputed' | 'moved'>) => void): void {
    this.#listeners.push(listener);
  }

  /** Calls back for each partition whose committed entry may have changed. */
  onCommitted(listener: (partition: string) => void): void {
    this.#commitListeners.push(listener);
  }

  /**
   * Trims dropped partitions to their floors (their highest counters when dropped), in case the node stopped between a
   * commit and its trim.
   */
  async applyFloors(): Promise<void> {
    await this.#trimTo(this.#state.entries);
  }

  /** Entries in name order, starting after the given name. */
  page(after: string, limit: number): CatalogEntry[] {
    return this.#state.entries
      .filter(({ partition }) => partition > after)
      .sort((a, b) => (a.partition < b.partition ? -1 : 1))
      .slice(0, limit);
  }

  /** Handles a request from a proposer. */
  async answer({ entries, promise, accept, seal, newerThan }: CatalogRequest): Promise<CatalogResponse> {
    const state = this.#state;
    return {
      entries: entries.length === 0 ? [] : await this.merge(entries),
      ...(promise && { promise: await this.#vote(() => state.promise(promise.partition, promise.version)) }),
      ...(accept === undefined ? {} : { acceptance: await this.#accept(accept) }),
      ...(seal === undefined ? {} : { sealed: await this.#vote(() => state.seal(seal)) }),
      ...(newerThan === undefined ? {} : { newer: this.#newerThan(newerThan) }),
    };
  }

  /**
   * Returns a page of this node's Paxos state (promises and accepted entries), once the requests that arrived earlier
   * have been handled.
   */
  ballots(after: string, limit: number): Promise<CatalogBallots> {
    return this.#serialized(async () => this.#state.ballots(after, limit));
  }

  inherit(ballots: CatalogBallots): Promise<void> {
    return this.#serialized(() => this.#persist(this.#state.inherit(ballots)));
  }

  #newerThan(known: NonNullable<CatalogRequest['newerThan']>): CatalogEntry[] {
    this.#expectInSync();
    return known.flatMap(({ partition, version }) => {
      const entry = this.entry(partition);
      return entry !== undefined && compareVersions(entry.version, version) > 0 ? entry : [];
    });
  }

  /**
   * Handles a request to promise or to seal. A recovering store rejects with NO_VOTE, as in `#accept`, because it does
   * not know what the store that it replaces had accepted.
   */
  #vote<Answer>(decide: () => { answer: Answer; slots: readonly CatalogSlot[] }): Promise<Answer> {
    return this.#serialized(async () => {
      this.#expectInSync();
      const { answer, slots } = decide();
      await this.#persist(slots);
      return answer;
    });
  }

  #accept(entry: ProposedEntry): Promise<CatalogAcceptance> {
    return this.#serialized(async () => {
      this.#expectInSync();
      this.#state.close(entry);
      try {
        // Wait for the writes already admitted, so that the decision sees them.
        await this.writes.settled();
        const { answer, slots } = this.#state.accept(entry);
        await this.#persist(slots);
        return answer;
      } finally {
        this.#state.reopen(entry.partition);
      }
    });
  }

  /**
   * Commits entries that are committed elsewhere, trims dropped partitions, and flushes both. Returns this
   * node's current entries for those partitions. Rejects with OVERLOADED if the catalog would overflow.
   */
  merge(entries: readonly CatalogEntry[]): Promise<CatalogEntry[]> {
    return this.#serialized(async () => {
      const { slots, disputed, moved } = this.#state.learn(entries);
      if (slots.length > 0) await this.#store.putCatalogEntries(slots);
      await this.#trimTo(slots);
      this.#state.keep(slots);
      for (const { partition } of slots) for (const listener of this.#commitListeners) listener(partition);
      if (disputed.length + moved.length > 0)
        for (const listener of this.#listeners)
          listener({ disputed, moved: [...moved, ...moved.flatMap(companionsOf)] });
      const names = new Set(entries.map(({ partition }) => partition));
      return [...names].flatMap((partition) => this.#state.entry(partition) ?? []);
    });
  }

  /**
   * Removes the entries of partitions dropped up to this counter. All nodes must have the same entries, and must
   * already reject proposals up to the counter (see catalog-cleaner.ts).
   */
  forgetDropped(counter: number): Promise<void> {
    return this.#serialized(() => this.#forget(this.#state.dropped(counter), counter));
  }

  /**
   * Removes the names that are missing on a peer that knew all entries up to `counter`. They were dropped,
   * although this node may not know it if it was restored from a backup.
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
    await this.#serialized(() => this.#forget(this.#state.dropped(counter).filter(isMissing), counter));
  }

  async #forget(partitions: readonly string[], counter: number): Promise<void> {
    if (partitions.length === 0 && counter <= this.forgottenTo) return;
    const { slots, gone } = this.#state.past(partitions, counter);
    await this.#persist(slots);
    await this.#store.deleteCatalogEntries(gone);
    this.#state.forget(gone);
  }

  #expectInSync(): void {
    if (!this.#isInSync())
      throw new MendlogError(
        'NO_VOTE',
        'this node is recovering and cannot take part in catalog changes yet',
      );
  }

  #serialized<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(work);
    this.#last = result.catch(() => undefined);
    return result;
  }

  async #persist(slots: readonly CatalogSlot[]): Promise<void> {
    // @mutation promise-not-flushed
    if (slots.length > 0) await this.#store.putCatalogEntries(slots);
    this.#state.keep(slots);
  }

  async #trimTo(entries: Iterable<CatalogEntry>): Promise<void> {
    for (const { partition, floor } of entries)
      if (floor > 0) await adoptTrim(this.#store, { partition, counter: floor });
  }
}
