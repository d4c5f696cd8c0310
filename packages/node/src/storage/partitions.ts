/** The partitions of a store, by name and by their numeric ID in the log. */
import type { LoggedPartition } from './log/metadata-tables.js';
import { PartitionState } from './partition-state.js';

export class Partitions {
  readonly #tagKeyOf: (partition: string) => Uint8Array;
  readonly #byName = new Map<string, PartitionState>();
  readonly #byId: PartitionState[] = [];
  /** All partitions that have corrupt records, and some that no longer do. */
  readonly #damaged = new Set<PartitionState>();
  readonly #changed = new Set<string>();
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
    const state = this.#add(name, this.#nextId);
    state.ownFence(this.#storeId);
    return state;
  }

  #add(name: string, id: number): PartitionState {
    const state = new PartitionState(name, id, this.#tagKeyOf(name));
    state.onDamaged = () => this.#damaged.add(state);
    state.changed = () => this.#changed.add(name);
    this.#nextId = Math.max(this.#nextId, id + 1);
    this.#byName.set(name, state);
    this.#byId[id] = state;
    return state;
  }
}
