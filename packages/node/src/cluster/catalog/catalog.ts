/**
 * This node's catalog: core's state, persisted in the store. Calls take effect in order, in groups
 * (grouped-steps.ts), and resolve after their changes are flushed.
 */

import {
  chunksOf,
  compareVersions,
  MendlogError,
  type NameRange,
  ORIGIN_HIGHEST,
  placedAs,
  type Store,
  type Version,
} from '@mendlog/core';
import {
  blockingChange,
  type CatalogAcceptance,
  type CatalogBallots,
  type CatalogDigests,
  type CatalogEntry,
  type CatalogRow,
  type CatalogSlot,
  CatalogState,
  holdsAbove,
  isPlainDrop,
  type Learned,
  type PartitionOptions,
  type ProposedEntry,
} from '@mendlog/core/cluster';
import { companionsOf, type RetentionRule, RULES_ENTRY } from '@mendlog/core/extensions';
import { partitionKey } from '@mendlog/merkle';
import { SharedCalls } from '@mendlog/transport/shared-calls';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { MembershipView } from '../../peers/membership-view.ts';
import type { Placement } from '../../peers/replica-set-cache.ts';
import type { CatalogDifferences, CatalogRequest, CatalogResponse } from '../../protocol/catalog-messages.ts';
import { adoptTrim } from '../../repair/anti-entropy/adopt-trim.ts';
import { GroupedSteps } from './grouped-steps.ts';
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
const TRIMS_AT_ONCE = 512;

type Known = readonly Pick<CatalogEntry, 'partition' | 'version'>[];

export class Catalog {
  readonly #store: Store;
  readonly #isInSync: () => boolean;
  readonly #state: CatalogState;
  readonly #hasMovedAway: (partition: string) => boolean;
  /** The path by which all writes from coordinators reach the store. */
  readonly writes: PlacedWrites;
  readonly #listeners: ((learned: Pick<Learned, 'disputed' | 'moved'>) => void)[] = [];
  readonly #commitListeners: ((partition: string) => void)[] = [];
  readonly #steps = new GroupedSteps();
  readonly #puts = new SharedCalls<readonly CatalogSlot[], true>({});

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
    return this.#state.existing();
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
    return this.#state.digests.root;
  }

  describe(index: number): ReturnType<CatalogDigests['describe']> {
    return this.#state.digests.describe(index);
  }

  /** Finds what differs from the rows that a peer has described. */
  compare(rows: readonly CatalogRow[]): CatalogDifferences {
    const found = rows.map((row) => this.#state.digests.compare(row));
    return {
      differing: found.flatMap(({ differing }) => differing),
      entries: found.flatMap(({ unlisted }) => unlisted.flatMap((partition) => this.entry(partition) ?? [])),
      lacking: found.flatMap(({ lacking }) => lacking),
      forgottenTo: this.forgottenTo,
    };
  }

  /** Throws OVERLOADED if the catalog is full. */
  expectCapacity(partition: string): void {
    this.#state.expectCapacity(partition);
  }

  get size(): number {
    return this.#state.size;
  }

  get droppedCount(): number {
    return this.#state.droppedCount;
  }

  /** Names that were dropped or never created up to this counter, and can be removed. */
  dropped(counter: number): string[] {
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
    await this.#trimTo([...this.entries()]);
  }

  /** The committed entries of a range of partitions, in name order. */
  entries(range?: NameRange): IteratorObject<CatalogEntry, undefined> {
    return this.#state.entries(range);
  }

  /** Handles a request from a proposer. */
  async answer({ entries, promise, accept, seal, newerThan }: CatalogRequest): Promise<CatalogResponse> {
    const state = this.#state;
    const respond = async (): Promise<CatalogResponse> => {
      await this.#merge(entries);
      return {
        entries: this.#newerThan(entries),
        ...(promise && {
          promise: await this.#vote(() => state.promise(promise.partition, promise.version)),
        }),
        ...(accept && { acceptance: await this.#accept(accept) }),
        ...(seal !== undefined && { sealed: await this.#vote(() => state.seal(seal)) }),
      };
    };
    const changed = [...entries, promise, accept].flatMap((one) => one?.partition ?? []);
    let response: CatalogResponse = { entries: [] };
    if (seal !== undefined) response = await this.#steps.runAlone(respond);
    else if (changed.length > 0) response = await this.#steps.run(changed, respond);
    if (newerThan === undefined) return response;
    this.#expectInSync();
    return { ...response, newer: this.#newerThan(newerThan) };
  }

  /**
   * Returns a page of this node's Paxos state (promises and accepted entries), once the requests that arrived earlier
   * have been handled.
   */
  ballots(after: string, limit: number): Promise<CatalogBallots> {
    return this.#steps.runAlone(async () => this.#state.ballots(after, limit));
  }

  inherit(ballots: CatalogBallots): Promise<void> {
    return this.#steps.runAlone(() => this.#persist(this.#state.inherit(ballots)));
  }

  #newerThan(known: Known): CatalogEntry[] {
    return known.flatMap(({ partition, version }) => {
      const entry = this.entry(partition);
      return entry !== undefined && compareVersions(entry.version, version) > 0 ? entry : [];
    });
  }

  /**
   * Handles a request to promise, accept or seal. A recovering store rejects with NO_VOTE, because it does not know what
   * the store that it replaces had accepted.
   */
  async #vote<Answer>(decide: () => { answer: Answer; slots: readonly CatalogSlot[] }): Promise<Answer> {
    this.#expectInSync();
    const { answer, slots } = decide();
    await this.#persist(slots);
    return answer;
  }

  async #accept(entry: ProposedEntry): Promise<CatalogAcceptance> {
    this.#expectInSync();
    this.#state.close(entry);
    try {
      // Wait for the writes already admitted, so that the decision sees them.
      await this.writes.settled();
      return await this.#vote(() => this.#state.accept(entry));
    } finally {
      this.#state.reopen(entry.partition);
    }
  }

  /**
   * Commits entries that are committed elsewhere, trims dropped partitions, and flushes both. Rejects with OVERLOADED if
   * the catalog would overflow.
   */
  async merge(entries: readonly CatalogEntry[]): Promise<void> {
    await this.answer({ entries });
  }

  async #merge(entries: readonly CatalogEntry[]): Promise<void> {
    const { slots, disputed, moved } = this.#state.learn(entries);
    if (slots.length > 0) await this.#put(slots);
    await this.#trimTo(slots);
    this.#state.keep(slots);
    for (const { partition } of slots) for (const listener of this.#commitListeners) listener(partition);
    if (disputed.length + moved.length > 0)
      for (const listener of this.#listeners)
        listener({ disputed, moved: [...moved, ...moved.flatMap(companionsOf)] });
  }

  /**
   * Removes the entries of those of these partitions that were dropped up to `counter`, and the promises up to it. All
   * nodes must know those drops, and must already reject proposals up to the counter (see catalog-cleaner.ts).
   */
  forget(partitions: readonly string[], counter: number): Promise<void> {
    const named = new Set(partitions);
    return this.#steps.runAlone(async () => {
      const over = this.dropped(counter).filter((name) => named.has(name) || this.entry(name) === undefined);
      const { slots, gone } = this.#state.past(over, counter);
      await this.#persist(slots);
      await this.#store.deleteCatalogEntries(gone);
      this.#state.forget(gone);
    });
  }

  /**
   * Removes the names that are missing on a peer that knew all entries up to `counter`. They were dropped,
   * although this node may not know it if it was restored from a backup.
   */
  async forgetMissing(missing: readonly string[], counter: number): Promise<void> {
    const old = missing
      .flatMap((name) => this.entry(name) ?? [])
      .filter(({ version }) => version.counter <= counter);
    if (old.length === 0 && counter <= this.forgottenTo) return;
    const drop = {
      version: { counter, origin: ORIGIN_HIGHEST },
      exists: false,
      options: {},
      floor: 0,
      chosen: true,
    };
    await this.merge(
      old.flatMap((entry) => (isPlainDrop(entry) ? [] : { ...drop, partition: entry.partition })),
    );
    await this.forget(missing, counter);
  }

  #expectInSync(): void {
    if (!this.#isInSync())
      throw new MendlogError(
        'NO_VOTE',
        'this node is recovering and cannot take part in catalog changes yet',
      );
  }

  async #persist(slots: readonly CatalogSlot[]): Promise<void> {
    // @mutation promise-not-flushed
    if (slots.length > 0) await this.#put(slots);
    this.#state.keep(slots);
  }

  /** Stores the slots in one write with those of the other steps of the group. */
  #put(slots: readonly CatalogSlot[]): Promise<unknown> {
    return this.#puts.submit(undefined, slots, async (lists) => {
      await this.#store.putCatalogEntries(lists.flat());
      return lists.map(() => true);
    });
  }

  async #trimTo(entries: readonly CatalogEntry[]): Promise<void> {
    const due = entries.filter(
      ({ partition, floor }) => floor > 0 && floor > this.#store.trimmedTo(partition),
    );
    for (const chunk of chunksOf(due, TRIMS_AT_ONCE))
      await Promise.all(
        chunk.map(({ partition, floor }) => adoptTrim(this.#store, { partition, counter: floor })),
      );
  }
}
