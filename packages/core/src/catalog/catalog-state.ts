/**
 * One node's copy of the catalog: the entries in force, and its part in the choice of later ones.
 *
 *   promise --> accept --> learn        of one partition, as catalog-paxos.ts asks for it
 *
 * What a method returns to be kept is flushed first and handed to `keep` then, one call after another: an answer never
 * says what a crash could take back.
 *
 * Who holds a partition is decided by its entry, and by its first write where it has none. So that both never happen, a
 * node accepts no other number of replicas for a partition of which it holds records above the floor, and from then on
 * takes no write of it until it knows what was chosen.
 *
 * Names of dropped partitions are forgotten, so that partitions may come and go for ever (`seal`, `forget`).
 */

import { checkCounterJump } from '../counter-jump.js';
import { type DigestKernel, ROW_BYTES, TAG_BYTES } from '../digest/kernel.js';
import { MendlogError } from '../errors.js';
import { LIMITS } from '../limits.js';
import { compareVersions, ORIGIN_HIGHEST, VERSION_LOWEST, type Version } from '../version.js';
import {
  type CatalogEntry,
  type CatalogSlot,
  catalogEntryText,
  mergeEntries,
  type PartitionOptions,
  type ProposedEntry,
} from './catalog-entry.js';

export interface CatalogStatePorts {
  readonly kernel: DigestKernel;
  /** Of the tags by which catalogs are compared. */
  readonly key: Uint8Array;
  /** How many replicas a partition has with these options. */
  replicas(options: PartitionOptions): number;
  /** Whether this node is one of the first so many of the partition's preference list. */
  isReplica(partition: string, replicas: number): boolean;
  /** Whether a record of the partition with a counter above this one is flushed here. */
  holdsAbove(partition: string, counter: number): boolean;
}

/** What a node says when it is asked to accept nothing below a version any more. */
export interface CatalogPromise {
  readonly isGiven: boolean;
  /** The highest counter of any version that the node has seen. */
  readonly clock: number;
  readonly entry?: CatalogEntry | undefined;
  readonly accepted?: ProposedEntry | undefined;
}

/** `outdated`: it has promised a later one. `in-use`: it holds records where they were placed before. */
export type CatalogAcceptance = 'accepted' | 'outdated' | 'in-use';

/** What a node says when it is asked to let nothing old be chosen any more. */
export interface CatalogSeal {
  /** Of all entries that are in force. */
  readonly digest: Uint8Array;
  /** No choice is under way of which it has accepted something. */
  readonly isSettled: boolean;
}

/** A node's part in the choices that are undecided. */
export interface CatalogBallots {
  /** No version that it has promised or proposed has a higher counter. */
  readonly clock: number;
  readonly accepted: readonly ProposedEntry[];
}

/** What is in force here when it is kept. */
export interface Learned {
  readonly slots: readonly CatalogSlot[];
  /** Entries of an older build that would take a partition from where its records lie: they are to be outvoted. */
  readonly disputed: readonly string[];
  /** Partitions that have other primaries now. */
  readonly moved: readonly string[];
}

const NO_OPTIONS: PartitionOptions = {};
/**
 * No partition has this name. Its slot is of all: nothing is accepted below its promise, and a partition without a slot of its
 * own was forgotten with that version.
 */
const EVERY_NAME = '*';

export class CatalogState {
  readonly #ports: CatalogStatePorts;
  readonly #slots = new Map<string, CatalogSlot>();
  readonly #digest = new Uint8Array(ROW_BYTES);
  /** Of which this node takes no writes: it is no primary, or it is not known who is. */
  readonly #closed = new Set<string>();
  readonly #undecided = new Set<string>();
  #clock = 0;
  #ofAll: CatalogSlot = emptySlot(EVERY_NAME);

  constructor(ports: CatalogStatePorts, slots: readonly CatalogSlot[]) {
    this.#ports = ports;
    this.keep(slots);
  }

  /** The one in force. */
  entry(partition: string): CatalogEntry | undefined {
    const slot = this.#slots.get(partition);
    return slot === undefined || isEmpty(slot) ? undefined : entryOf(slot);
  }

  optionsOf(partition: string): PartitionOptions {
    return this.#slots.get(partition)?.options ?? NO_OPTIONS;
  }

  /** How many replicas the partition has. */
  replicasOf(partition: string): number {
    return this.#ports.replicas(this.optionsOf(partition));
  }

  /** It was created, and not dropped since. */
  exists(partition: string): boolean {
    return this.#slots.get(partition)?.exists ?? false;
  }

  /** Those in force. */
  get entries(): CatalogEntry[] {
    return [...this.#slots.values()].filter((slot) => !isEmpty(slot)).map(entryOf);
  }

  /** Partitions of which this node has accepted an entry and has not heard what became of it. */
  get undecided(): readonly string[] {
    return [...this.#undecided];
  }

  /** The sum of the tags of all entries in force, one row of 24 bytes. */
  get digest(): Uint8Array {
    return this.#digest.slice();
  }

  /**
   * Whether this node holds the partition, as far as it knows, and nothing else is being decided. `counted`: how many replicas
   * another node counts on that coordinates writes or reads of it. One that has not heard that there are more would take a majority
   * of the former ones for enough: a write would be missed by the others, and a read would miss what these have. 0 stands for all
   * nodes, and for a coordinator of an older build, which does not say so.
   */
  isPlacedHere(partition: string, counted = 0): boolean {
    if (this.#closed.size > 0 && this.#closed.has(partition)) return false;
    return counted === 0 || counted === this.replicasOf(partition);
  }

  /** A version above all that this node has seen. */
  nextVersion(origin: string): Version {
    this.#clock += 1;
    return { counter: this.#clock, origin };
  }

  /** Another node has seen this counter. */
  raise(counter: number): void {
    checkCounterJump(this.#clock, counter);
    this.#clock = Math.max(this.#clock, counter);
  }

  /** Entries whose names were dropped and forgotten have no counter above this one; 0 where there are none. */
  get forgottenTo(): number {
    return this.#ofAll.version.counter;
  }

  get size(): number {
    return this.#slots.size;
  }

  /** Names of which nothing is left up to this counter: they were dropped, or never came to be. */
  dropped(counter: number): string[] {
    return [...this.#slots.values()].flatMap((slot) => (isOver(slot, counter) ? [slot.partition] : []));
  }

  /** Throws OVERLOADED where there are too many entries for another one. */
  expectRoom(partition: string): void {
    if (!this.#slots.has(partition) && this.#slots.size >= LIMITS.catalogEntriesMax) throw tooMany();
  }

  /** Throws OVERLOADED as `expectRoom`. */
  promise(partition: string, version: Version): { answer: CatalogPromise; slots: readonly CatalogSlot[] } {
    this.raise(version.counter);
    this.expectRoom(partition);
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
   * To be called before `accept`, which waits until the writes that were taken before are flushed. `reopen` follows when what
   * it says is kept.
   */
  close(entry: CatalogEntry): void {
    if (this.#moves(entry)) this.#closed.add(entry.partition);
  }

  accept(entry: ProposedEntry): { answer: CatalogAcceptance; slots: readonly CatalogSlot[] } {
    const { partition, version } = entry;
    this.raise(version.counter);
    const slot = this.#slots.get(partition) ?? emptySlot(partition);
    const answer =
      compareVersions(version, this.#highestOf(slot)) < 0
        ? 'outdated'
        : this.#moves(entry) && !this.#hasGivenWay(slot, entry) && this.#isInUse(entry)
          ? 'in-use'
          : 'accepted';
    return { answer, slots: answer === 'accepted' ? [{ ...slot, accepted: entry }] : [] };
  }

  /** Accepted entries in order of name, after one. */
  ballots(after: string, limit: number): CatalogBallots {
    const names = [...this.#undecided]
      .filter((partition) => partition > after)
      .sort()
      .slice(0, limit);
    return {
      clock: this.#clock,
      accepted: names.flatMap((partition) => this.#slots.get(partition)?.accepted ?? []),
    };
  }

  /**
   * For a new store, once it holds the records: its predecessor may have promised and accepted whatever a peer has, except
   * for an entry that would have moved those records. Returns what is to be kept.
   */
  inherit({ clock, accepted }: CatalogBallots): CatalogSlot[] {
    const slots = accepted.flatMap((entry): CatalogSlot[] => {
      const slot = this.#slots.get(entry.partition) ?? emptySlot(entry.partition);
      const isLater =
        compareVersions(entry.version, (slot.accepted ?? slot).version) > 0 &&
        entry.version.counter > this.forgottenTo;
      return isLater && !(this.#moves(entry) && this.#isInUse(entry)) ? [{ ...slot, accepted: entry }] : [];
    });
    return clock === 0 ? slots : [...slots, ...this.seal(clock).slots];
  }

  /** Entries that are in force elsewhere. Throws OVERLOADED where there are more than there can be. */
  learn(entries: readonly CatalogEntry[]): Learned {
    const slots = new Map<string, CatalogSlot>();
    const disputed: string[] = [];
    const moved = new Set<string>();
    for (const entry of entries) {
      const { partition, version } = entry;
      // An older build takes it for a partition.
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
    // Twice as many: those that the others have forgotten go when all of theirs are here.
    if (this.#slots.size + added > 2 * LIMITS.catalogEntriesMax) throw tooMany();
    return { slots: [...slots.values()], disputed, moved: [...moved] };
  }

  /**
   * Accepts nothing any more with a counter up to this one. When all nodes have said so, with equal entries and nothing under
   * way, then what is in force up to there stays until something later is.
   */
  seal(counter: number): { answer: CatalogSeal; slots: readonly CatalogSlot[] } {
    this.raise(counter);
    const promised = {
      counter: Math.max(counter, this.#ofAll.promised?.counter ?? 0),
      origin: ORIGIN_HIGHEST,
    };
    const answer = { digest: this.digest, isSettled: this.#undecided.size === 0 };
    return { answer, slots: [{ ...this.#ofAll, promised }] };
  }

  /**
   * What is to be kept before names that were dropped up to a counter are forgotten, so that nobody who is late brings one
   * back; and those of which nothing is left then: the others have promised something since.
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
      const slot = this.#slots.get(partition);
      if (slot === undefined) continue;
      this.#addToDigest(slot, -1);
      this.#slots.delete(partition);
      this.reopen(partition);
    }
  }

  /** What was to be kept is flushed. */
  keep(slots: readonly CatalogSlot[]): void {
    for (const slot of slots) {
      const { partition, accepted, promised } = slot;
      this.#clock = Math.max(this.#clock, slot.version.counter, promised?.counter ?? 0);
      if (partition === EVERY_NAME) {
        this.#ofAll = slot;
        continue;
      }
      const known = this.#slots.get(partition);
      if (known !== undefined) this.#addToDigest(known, -1);
      this.#addToDigest(slot, 1);
      this.#slots.set(partition, slot);
      if (accepted === undefined) this.#undecided.delete(partition);
      else this.#undecided.add(partition);
      this.reopen(partition);
    }
  }

  /** Takes writes of the partition where it is placed here, and nothing else is being decided. */
  reopen(partition: string): void {
    const slot = this.#slots.get(partition);
    const isOpen =
      slot === undefined ||
      ((slot.accepted === undefined || !this.#moves(slot.accepted)) &&
        (isEmpty(slot) || this.#ports.isReplica(partition, this.#ports.replicas(slot.options))));
    if (isOpen) this.#closed.delete(partition);
    else this.#closed.add(partition);
  }

  /** How many replicas more the partition has with this entry. All lists of one partition begin alike. */
  #growth({ partition, options }: CatalogEntry): number {
    return this.#ports.replicas(options) - this.replicasOf(partition);
  }

  #moves(entry: CatalogEntry): boolean {
    return this.#growth(entry) !== 0;
  }

  #isInUse({ partition, floor }: CatalogEntry): boolean {
    return this.#ports.holdsAbove(partition, floor);
  }

  /** It has accepted these primaries before, in another round: what it holds now came with them. */
  #hasGivenWay({ accepted }: CatalogSlot, entry: CatalogEntry): boolean {
    return accepted !== undefined && this.#growth(accepted) === this.#growth(entry);
  }

  #highestOf({ version, promised = version, accepted }: CatalogSlot): Version {
    return [version, promised, accepted?.version ?? version, this.#ofAll.promised ?? version].reduce(
      (a, b) => (compareVersions(a, b) > 0 ? a : b),
    );
  }

  #addToDigest(slot: CatalogSlot, sign: 1 | -1): void {
    if (isEmpty(slot)) return;
    const { kernel, key } = this.#ports;
    const text = Uint8Array.from(catalogEntryText(slot), (character) => character.charCodeAt(0));
    const tag = new Uint8Array(TAG_BYTES);
    kernel.tags(key, text, Uint32Array.of(text.length), tag);
    kernel.addTags(this.#digest, Uint32Array.of(0), tag, sign);
  }
}

/** No entry is in force: the node has only promised or accepted something. */
function emptySlot(partition: string): CatalogSlot {
  return { partition, version: VERSION_LOWEST, exists: false, options: NO_OPTIONS, floor: 0 };
}

function isEmpty({ version }: CatalogEntry): boolean {
  return version.counter === 0;
}

/** As a rule a node has no part in another choice: then the slot is the entry. */
function entryOf(slot: CatalogSlot): CatalogEntry {
  if (slot.promised === undefined && slot.accepted === undefined) return slot;
  const { promised: _promised, accepted: _accepted, ...entry } = slot;
  return entry;
}

function isOver(slot: CatalogSlot, counter: number): boolean {
  const { version, exists, options, promised = version, accepted } = slot;
  const isPlain = !exists && Object.values(options).every((option) => option === undefined);
  return isPlain && accepted === undefined && (isEmpty(slot) ? promised : version).counter <= counter;
}

/** What is left of its part in the choice when an entry of this version is in force. */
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
