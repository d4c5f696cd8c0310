/** The partitions of a store, by name and by their numeric ID in the log. */
import { MendlogError } from '@mendlog/core';
import type { LoggedPartition } from './log/metadata-tables.js';
import { PartitionState } from './partition-state.js';

/** A discarded partition keeps its ID under `name#id`, which no user can name, until its records are gone. */
const DISCARDED = /#\d+$/;

export function isDiscarded(name: string): boolean {
  return DISCARDED.test(name);
}

export class Partitions {
  readonly #tagKeyOf: (partition: string) => Uint8Array;
  readonly #byName = new Map<string, PartitionState>();
  readonly #byId: PartitionState[] = [];
  /** All partitions that have corrupt records, and some that no longer do. */
  readonly #damaged = new Set<PartitionState>();
  readonly #changed = new Set<string>();
  /** By former name, the discarded partitions that the log may still have under that name. */
  readonly #discarding = new Map<string, PartitionState>();
  #nextId = 1;
  #storeId = '';

  constructor(
    logged: readonly { name: string; partition: LoggedPartition }[],
    tagKeyOf: (partition: string) => Uint8Array,
  ) {
    this.#tagKeyOf = tagKeyOf;
    for (const { name, partition } of logged) this.#add(name, partition.id).load(partition);
  }

  /** Makes this store the owner of all fences. */
  own(storeId: string): void {
    this.#storeId = storeId;
    for (const state of this.#byName.values()) state.ownFence(storeId);
  }

  get isEmpty(): boolean {
    return this.#byName.size === 0;
  }

  all(): Iterable<PartitionState> {
    return this.#byName.values();
  }

  /** The partitions with flushed data. */
  logged(): PartitionState[] {
    return [...this.#byName.values()].filter(({ logged }) => logged);
  }

  /** The partitions with corrupt records. Called often, so it avoids scanning all partitions. */
  damaged(): PartitionState[] {
    for (const state of this.#damaged) if (!state.hasDamaged) this.#damaged.delete(state);
    return [...this.#damaged];
  }

  takeChanged(): string[] {
    const names = [...this.#changed];
    this.#changed.clear();
    return names;
  }

  byId(id: number): PartitionState | undefined {
    return this.#byId[id];
  }

  get(name: string): PartitionState | undefined {
    return this.#byName.get(name);
  }

  /** Returns undefined if the partition has no flushed data. */
  getLogged(name: string): PartitionState | undefined {
    const state = this.#byName.get(name);
    return state?.logged === true ? state : undefined;
  }

  /** Creates the partition if it is missing. It becomes visible once it is recorded in the log. */
  getOrAdd(name: string): PartitionState {
    const known = this.#byName.get(name);
    if (known !== undefined) return known;
    if (this.#discarding.has(name)) throw new MendlogError('OVERLOADED', `${name} is being discarded`);
    const state = this.#add(name, this.#nextId);
    state.ownFence(this.#storeId);
    return state;
  }

  /** Hides a partition. Its name cannot be used until `discarded` is called. Undefined if there is none. */
  discard(name: string): PartitionState | undefined {
    const state = this.#byName.get(name);
    if (state === undefined) return this.#discarding.get(name);
    state.changed();
    state.changed = () => {};
    state.name = `${name}#${state.id}`;
    this.#byName.delete(name);
    this.#byName.set(state.name, state);
    this.#discarding.set(name, state);
    return state;
  }

  discarded(name: string): void {
    this.#discarding.delete(name);
  }

  #add(name: string, id: number): PartitionState {
    const state = new PartitionState(name, id, this.#tagKeyOf(name.replace(DISCARDED, '')));
    state.onDamaged = () => this.#damaged.add(state);
    if (!isDiscarded(name)) state.changed = () => this.#changed.add(name);
    this.#nextId = Math.max(this.#nextId, id + 1);
    this.#byName.set(name, state);
    this.#byId[id] = state;
    return state;
  }
}
