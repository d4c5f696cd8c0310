/**
 * One node's copy of the catalog: the committed entries, and its Paxos acceptor state for later ones.
 *
 *   promise --> accept --> learn        per partition, driven by catalog-change.ts
 *
 * The caller must flush the slots that a method returns and pass them to `keep`, one call at a time for each
 * partition, so that a crash cannot undo a response.
 *
 * A partition's replica set is decided by its entry, or by its first write if it has none. To keep the two
 * from racing, a node rejects a new replication factor while it holds records above the floor. Once it has
 * accepted one, it rejects writes to the partition until it learns the outcome.
 *
 * Dropped partitions are eventually forgotten (`seal`, `forget`), so the catalog does not grow forever.
 */

import { LIMITS } from '../../common/limits.ts';
import { type NameRange, SortedMap } from '../../common/sorted-map.ts';
import type { DigestKernel } from '../../digest/kernel.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import type { ApplyResult } from '../../ports/store.ts';
import type {
  CatalogEntry,
  CatalogSlot,
  PartitionOptions,
  ProposedEntry,
} from '../../ports/stored/catalog.ts';
import { itemAt, type PackedGroup } from '../../protocol/packed.ts';
import { placedAs } from '../../record/partition-name.ts';
import { frameVersion } from '../../record/record.ts';
import {
  checkCounterJump,
  compareVersions,
  laterVersion,
  ORIGIN_HIGHEST,
  VERSION_LOWEST,
  type Version,
} from '../../record/versions-and-ids.ts';
import { CatalogDigests } from './catalog-digests.ts';
import { catalogEntryText, mergeEntries } from './catalog-entry.ts';

export interface CatalogStatePorts {
  readonly kernel: DigestKernel;
  /** The hash key for catalog digests. */
  readonly key: Uint8Array;
  /** How many replicas a partition has with these options. */
  replicas(options: PartitionOptions): number;
  /** Whether this node is a replica of the partition under these options. `replicas` is the replica count they give. */
  isReplica(partition: string, replicas: number, options: PartitionOptions): boolean;
  /** Whether a record of the partition with a counter above this one is flushed here. */
  holdsAbove(partition: string, counter: number): boolean;
}

/** An acceptor's response to a request for a promise. */
export interface CatalogPromise {
  readonly isGiven: boolean;
  /** The highest counter of any version that the node has seen. */
  readonly clock: number;
  readonly entry?: CatalogEntry | undefined;
  readonly accepted?: ProposedEntry | undefined;
}

/**
 * An acceptor's response to a proposal. `outdated`: the node has promised a later ballot. `in-use`: the proposal
 * changes the replica set, and the node holds records under the current one.
 */
export type CatalogAcceptance = 'accepted' | 'outdated' | 'in-use';

/** A node's response to a request to reject all ballots up to a counter; see CatalogState.seal(). */
export interface CatalogSeal {
  /** The digest of all committed entries. */
  readonly digest: Uint8Array;
  /** No proposal up to the counter that the node has accepted is still undecided. */
  readonly isSettled: boolean;
}

/** A node's acceptor state for undecided proposals. */
export interface CatalogBallots {
  /** The node's ballot counter. No version that the node has promised or proposed has a higher one. */
  readonly clock: number;
  readonly accepted: readonly ProposedEntry[];
}

/** The result of merging committed entries from another node. It takes effect when the slots are passed to `keep`. */
export interface Learned {
  readonly slots: readonly CatalogSlot[];
  /**
   * Partitions for which an entry from an older release was not applied, because it would shrink the replica set and
   * strand existing records. The caller must override each such entry.
   */
  readonly disputed: readonly string[];
  /** Partitions whose replica set has changed. */
  readonly moved: readonly string[];
}

const NO_OPTIONS: PartitionOptions = {};
/**
 * An invalid partition name, used for the catalog-wide slot. Nothing below its promise is accepted, and a
 * partition without its own slot counts as forgotten at its version.
 */
const EVERY_NAME = '*';

export class CatalogState {
  readonly #ports: CatalogStatePorts;
  readonly #slots = new SortedMap<CatalogSlot>();
  readonly #digests: CatalogDigests;
  /** Partitions that were dropped or never created, and have no options or undecided proposal. */
  readonly #dropped = new Set<string>();
  /** Partitions for which this node rejects writes: it is not a replica, or placement is undecided. */
  readonly #closed = new Set<string>();
  /** For each undecided partition, the counter of the first proposal that was accepted since it was last decided. */
  readonly #undecided = new Map<string, number>();
  #clock = 0;
  #ofAll: CatalogSlot = emptySlot(EVERY_NAME);

  constructor(ports: CatalogStatePorts, slots: readonly CatalogSlot[]) {
    this.#ports = ports;
    this.#digests = new CatalogDigests(ports.kernel, ports.key);
    this.keep(slots);
    // A stored proposal may have replaced an earlier one.
    for (const partition of this.#undecided.keys()) this.#undecided.set(partition, 0);
  }

  /** The committed entry. */
  entry(partition: string): CatalogEntry | undefined {
    const slot = this.#slots.get(partition);
    return slot === undefined || isEmpty(slot) ? undefined : entryOf(slot);
  }

  optionsOf(partition: string): PartitionOptions {
    return this.#slots.get(partition)?.options ?? NO_OPTIONS;
  }

  /** How many replicas the partition has. */
  replicasOf(partition: string): number {
    return this.#ports.replicas(this.optionsOf(placedAs(partition)));
  }

  /** Whether the partition was created and not dropped since. */
  exists(partition: string): boolean {
    return this.#slots.get(partition)?.exists ?? false;
  }

  /** The entries of the partitions that were created, and not dropped since, in any order. */
  existing(): CatalogEntry[] {
    return [...this.#slots.values()].filter(({ exists }) => exists).map(entryOf);
  }

  /** The committed entries of a range of partitions, in name order. */
  entries(range?: NameRange): IteratorObject<CatalogEntry, undefined> {
    return this.#slots
      .within(range)
      .filter((slot) => !isEmpty(slot))
      .map(entryOf);
  }

  /** Partitions with an accepted proposal whose outcome this node has not learned. */
  get undecided(): readonly string[] {
    return [...this.#undecided.keys()];
  }

  get digests(): Omit<CatalogDigests, 'set'> {
    return this.#digests;
  }

  /**
   * Whether this node is a replica of the partition, as far as it knows, with no placement change pending.
   * `counted` is the replication factor that the coordinator assumes, and must match: with an outdated one,
   * its quorums would not intersect the new ones. 0 skips the check; it stands for all nodes.
   */
  isPlacedHere(partition: string, counted = 0): boolean {
    if (this.#closed.size > 0 && this.#closed.has(placedAs(partition))) return false;
    // @mutation fewer-replicas-believed
    return counted === 0 || counted === this.replicasOf(partition);
  }

  /** A version above all that this node has seen. */
  nextVersion(origin: string): Version {
    this.#clock += 1;
    return { counter: this.#clock, origin };
  }

  /** Records a counter that another node has seen. */
  raise(counter: number): void {
    checkCounterJump(this.#clock, counter);
    this.#clock = Math.max(this.#clock, counter);
  }

  /** An upper bound on the version counters of forgotten entries; 0 if there are none. */
  get forgottenTo(): number {
    return this.#ofAll.version.counter;
  }

  get size(): number {
    return this.#slots.size;
  }

  get droppedCount(): number {
    return this.#dropped.size;
  }

  /** Partitions that were dropped, or never created, at or below this counter. */
  dropped(counter: number): string[] {
    return [...this.#dropped].filter((partition) => {
      const slot = this.#slots.get(partition) as CatalogSlot;
      return (isEmpty(slot) ? (slot.promised ?? slot.version) : slot.version).counter <= counter;
    });
  }

  /** Throws OVERLOADED if the partition needs a new entry and the catalog is full. */
  expectCapacity(partition: string): void {
    if (!this.#slots.has(partition) && this.#slots.size >= LIMITS.catalogEntriesMax) throw tooMany();
  }

  /**
   * Handles a Paxos prepare request. Returns the response and the slots to store. Throws OVERLOADED like
   * `expectCapacity`.
   */
  promise(partition: string, version: Version): { answer: CatalogPromise; slots: readonly CatalogSlot[] } {
    this.raise(version.counter);
    this.expectCapacity(partition);
    const slot = this.#slots.get(partition) ?? emptySlot(partition);
    const isGiven = compareVersions(version, this.#highestOf(slot)) > 0;
    const answer = {
      isGiven,
      clock: this.#clock,
      ...(isEmpty(slot) ? {} : { entry: entryOf(slot) }),
      ...(slot.accepted === undefined ? {} : { accepted: slot.accepted }),
    };
    return { answer, slots: isGiven ? [{ ...slot, promised: version }] : [] };
  }

  /**
   * Blocks writes if the entry changes placement. Call this, wait for earlier writes to flush, then call
   * `accept`. Call `reopen` once its result is stored.
   */
  close(entry: CatalogEntry): void {
    if (this.#moves(entry)) this.#closed.add(entry.partition);
  }

  accept(entry: ProposedEntry): { answer: CatalogAcceptance; slots: readonly CatalogSlot[] } {
    const { partition, version } = entry;
    this.raise(version.counter);
    const slot = this.#slots.get(partition) ?? emptySlot(partition);
    // @mutation moved-off-its-records
    // @mutation promise-not-kept
    const answer =
      compareVersions(version, this.#highestOf(slot)) < 0
        ? 'outdated'
        : this.#moves(entry) && !this.#hasGivenWay(slot, entry) && this.#isInUse(entry)
          ? 'in-use'
          : 'accepted';
    return { answer, slots: answer === 'accepted' ? [{ ...slot, accepted: entry }] : [] };
  }

  /** Accepted proposals in name order, starting after `after`. */
  ballots(after: string, limit: number): CatalogBallots {
    const names = this.undecided
      .filter((partition) => partition > after)
      .sort()
      .slice(0, limit);
    return {
      clock: this.#clock,
      accepted: names.flatMap((partition) => this.#slots.get(partition)?.accepted ?? []),
    };
  }

  /**
   * Adopts a peer's acceptor state, for a new store that has recovered its records. The lost store may have promised
   * and accepted anything that the peer has, except an entry that would have changed the replica set of those records.
   * Returns the slots to store.
   */
  inherit({ clock, accepted }: CatalogBallots): CatalogSlot[] {
    const slots = accepted.flatMap((entry): CatalogSlot[] => {
      const slot = this.#slots.get(entry.partition) ?? emptySlot(entry.partition);
      const isLater =
        compareVersions(entry.version, (slot.accepted ?? slot).version) > 0 &&
        entry.version.counter > this.forgottenTo;
      return isLater && !(this.#moves(entry) && this.#isInUse(entry)) ? [{ ...slot, accepted: entry }] : [];
    });
    // @mutation promises-forgotten
    return clock === 0 ? slots : [...slots, ...this.seal(clock).slots];
  }

  /** Merges entries committed elsewhere. Throws OVERLOADED if there are too many. */
  learn(entries: readonly CatalogEntry[]): Learned {
    const slots = new Map<string, CatalogSlot>();
    const disputed: string[] = [];
    const moved = new Set<string>();
    for (const entry of entries) {
      const { partition, version } = entry;
      // Earlier releases may have stored the catalog-wide slot as a partition.
      if (partition === EVERY_NAME) continue;
      this.raise(version.counter);
      const slot = slots.get(partition) ?? this.#slots.get(partition);
      if ((slot === undefined || isEmpty(slot)) && version.counter <= this.forgottenTo) continue;
      const merged = slot === undefined || isEmpty(slot) ? entry : mergeEntries(entryOf(slot), entry);
      if (slot !== undefined && isSame(slot, merged)) continue;
      const growth = this.#growth(merged);
      if (growth < 0 && !merged.chosen && this.#isInUse(merged)) disputed.push(partition);
      else {
        if (growth !== 0) moved.add(partition);
        slots.set(partition, { ...merged, ...partIn(slot, merged.version) });
      }
    }
    const added = [...slots.keys()].filter((partition) => !this.#slots.has(partition)).length;
    // Allow twice the limit: entries that peers have forgotten are removed only at the end of a sync.
    if (this.#slots.size + added > 2 * LIMITS.catalogEntriesMax) throw tooMany();
    return { slots: [...slots.values()], disputed, moved: [...moved] };
  }

  /**
   * Promises, for all partitions at once, to reject every future proposal up to this counter. Once every node has done
   * so, with none of those undecided, the entries up to that counter can only be replaced by later ones.
   */
  seal(counter: number): { answer: CatalogSeal; slots: readonly CatalogSlot[] } {
    this.raise(counter);
    const promised = {
      counter: Math.max(counter, this.#ofAll.promised?.counter ?? 0),
      origin: ORIGIN_HIGHEST,
    };
    const isSettled = this.#undecided.values().every((first) => first > counter);
    const answer = { digest: this.#digests.root, isSettled };
    return { answer, slots: [{ ...this.#ofAll, promised }] };
  }

  /**
   * Prepares to forget partitions dropped up to `counter`. Returns the slots to store first, so that a lagging node
   * cannot bring a partition back, and the partitions to remove. A partition with a later promise is not removed, but
   * reduced to that promise.
   */
  past(partitions: readonly string[], counter: number): { slots: CatalogSlot[]; gone: string[] } {
    const version = { counter: Math.max(counter, this.forgottenTo), origin: ORIGIN_HIGHEST };
    const slots: CatalogSlot[] = [{ ...this.#ofAll, version }];
    const gone: string[] = [];
    for (const partition of partitions) {
      const promised = this.#slots.get(partition)?.promised;
      if (promised === undefined || promised.counter <= counter) gone.push(partition);
      else slots.push({ ...emptySlot(partition), promised });
    }
    return { slots, gone };
  }

  forget(partitions: readonly string[]): void {
    for (const partition of partitions) {
      this.#digests.set(partition, undefined);
      this.#slots.delete(partition);
      this.#dropped.delete(partition);
      this.reopen(partition);
    }
  }

  /** Applies slots that have been flushed. */
  keep(slots: readonly CatalogSlot[]): void {
    for (const slot of slots) {
      const { partition, accepted, promised } = slot;
      this.#clock = Math.max(this.#clock, slot.version.counter, promised?.counter ?? 0);
      if (partition === EVERY_NAME) {
        this.#ofAll = slot;
        continue;
      }
      if (!isSameEntry(slot, this.#slots.get(partition) ?? emptySlot(partition)))
        this.#digests.set(partition, isEmpty(slot) ? undefined : catalogEntryText(slot));
      this.#slots.set(partition, slot);
      if (accepted === undefined) this.#undecided.delete(partition);
      else {
        // @mutation replaced-proposal-settled
        this.#undecided.getOrInsert(partition, accepted.version.counter);
      }
      if (accepted === undefined && isPlainDrop(slot)) this.#dropped.add(partition);
      else this.#dropped.delete(partition);
      this.reopen(partition);
    }
  }

  /** Allows writes to the partition if it is placed here and no placement change is pending. */
  reopen(partition: string): void {
    const slot = this.#slots.get(partition);
    const isOpen =
      slot === undefined ||
      ((slot.accepted === undefined || !this.#moves(slot.accepted)) &&
        (isEmpty(slot) ||
          this.#ports.isReplica(partition, this.#ports.replicas(slot.options), slot.options)));
    if (isOpen) this.#closed.delete(partition);
    else this.#closed.add(partition);
  }

  /** Applies `reopen` to every partition. Call it when the cluster's members have changed. */
  reopenAll(): void {
    for (const partition of this.#slots.keys()) this.reopen(partition);
  }

  /** The change in replica count under this entry. A partition's replica sets are prefixes of one list. */
  #growth({ partition, options }: CatalogEntry): number {
    // A companion's entry only has its floor.
    return placedAs(partition) === partition ? this.#ports.replicas(options) - this.replicasOf(partition) : 0;
  }

  #moves(entry: CatalogEntry): boolean {
    return this.#growth(entry) !== 0;
  }

  #isInUse({ partition, floor }: CatalogEntry): boolean {
    return this.#ports.holdsAbove(partition, floor);
  }

  /** Whether this replica set was accepted in an earlier round, so any local records arrived under it. */
  #hasGivenWay({ accepted }: CatalogSlot, entry: CatalogEntry): boolean {
    return accepted !== undefined && this.#growth(accepted) === this.#growth(entry);
  }

  #highestOf({ version, promised = version, accepted }: CatalogSlot): Version {
    const ballots = [promised, accepted?.version ?? version, this.#ofAll.promised ?? version];
    return ballots.reduce(laterVersion, version);
  }
}

/** A slot without a committed entry, for a node that has only promised or accepted. */
function emptySlot(partition: string): CatalogSlot {
  return { partition, version: VERSION_LOWEST, exists: false, options: NO_OPTIONS, floor: 0 };
}

function isEmpty({ version }: CatalogEntry): boolean {
  return version.counter === 0;
}

/** Strips the acceptor state. Usually there is none, and the slot itself is returned. */
function entryOf(slot: CatalogSlot): CatalogEntry {
  if (slot.promised === undefined && slot.accepted === undefined) return slot;
  const { promised: _promised, accepted: _accepted, ...entry } = slot;
  return entry;
}

/** Whether the entry says no more than a missing one would, apart from its floor. */
export function isPlainDrop({ exists, options }: CatalogEntry): boolean {
  return !exists && Object.values(options).every((option) => option === undefined);
}

/** A quick test, which is true if one slot is a copy of the other with a new promise or proposal. */
function isSameEntry(a: CatalogEntry, b: CatalogEntry): boolean {
  return a.version === b.version && a.exists === b.exists && a.options === b.options && a.floor === b.floor;
}

/** The acceptor state that remains once an entry of this version is committed. */
function partIn(slot: CatalogSlot | undefined, version: Version): Pick<CatalogSlot, 'promised' | 'accepted'> {
  const { promised, accepted } = slot ?? {};
  return {
    ...(promised !== undefined && compareVersions(promised, version) > 0 ? { promised } : {}),
    ...(accepted !== undefined && compareVersions(accepted.version, version) > 0 ? { accepted } : {}),
  };
}

function isSame(slot: CatalogSlot, entry: CatalogEntry): boolean {
  return (
    catalogEntryText(slot) === catalogEntryText(entry) && (slot.chosen ?? false) === (entry.chosen ?? false)
  );
}

function tooMany(): MendlogError {
  return new MendlogError(
    'OVERLOADED',
    `no more than ${LIMITS.catalogEntriesMax} partitions can be created or dropped`,
  );
}

interface PlacedGroups {
  readonly taken: readonly PackedGroup[];
  readonly fenced: ApplyResult['fenced'];
}

/**
 * Splits groups of records into those that this node may store and those that it rejects. `replicas` holds the
 * replication factor that the coordinator assumes for each group; see CatalogState.isPlacedHere(). The retry of a
 * rejected write gets a higher version, and goes to the current replicas.
 */
export function placedGroups(
  groups: readonly PackedGroup[],
  catalog: Pick<CatalogState, 'isPlacedHere'>,
  replicas: readonly number[] = [],
): PlacedGroups {
  const isPlaced = ({ partition }: PackedGroup, index: number) =>
    catalog.isPlacedHere(partition, replicas[index]);
  if (groups.every(isPlaced)) return { taken: groups, fenced: [] };
  const refused = groups.filter((group, index) => group.ends.length > 0 && !isPlaced(group, index));
  return {
    taken: groups.filter((group) => !refused.includes(group)),
    fenced: refused.map((group) => {
      const last = itemAt(group, group.ends.length - 1);
      return { partition: group.partition, fencedTo: frameVersion(last).counter };
    }),
  };
}
