/**
 * Groups partitions whose verification is in the same state, so that a poll of the replicas' reports costs as much as
 * the groups, called cohorts, and not the partitions. A healthy node has one cohort for each set of replicas.
 */
import { SortedMap } from '@mendlog/core';

export interface CohortState {
  readonly replicas: readonly string[];
  readonly verifiedAtMs: number;
  /** The monotonic time since which nothing has cast doubt on the partitions. */
  readonly clearSinceMs?: number | undefined;
  readonly isConfirmed: boolean;
}

interface Member {
  readonly partition: string;
  /** The partition's floor in the catalog, which rises when the partition is dropped. */
  readonly floor: number;
  /** When this node first saw the partition with these replicas. */
  readonly sinceMs: number;
}

interface Cohort {
  state: CohortState;
  readonly entries: Set<Entry>;
  /** The earliest `sinceMs` of the entries, or undefined if it has to be looked up. */
  sinceMs: number | undefined;
}

export interface Entry extends Member {
  cohort: Cohort;
}

export class Cohorts {
  readonly #entries = new SortedMap<Entry>();
  readonly entries: Pick<SortedMap<Entry>, 'get' | 'size' | 'values' | 'within'> = this.#entries;
  /** By state. None is empty. */
  #cohorts = new Map<string, Cohort>();

  get states(): CohortState[] {
    return Array.from(this.#cohorts.values(), ({ state }) => state);
  }

  /** The state of each cohort, with the earliest `sinceMs` of its partitions. */
  *oldest(): Generator<[CohortState, sinceMs: number]> {
    for (const cohort of this.#cohorts.values()) {
      cohort.sinceMs ??= cohort.entries.values().reduce((ms, one) => Math.min(ms, one.sinceMs), Infinity);
      yield [cohort.state, cohort.sinceMs];
    }
  }

  put({ partition, floor, sinceMs }: Member, state: CohortState): void {
    this.#leave(partition);
    const cohort = this.#cohorts.getOrInsertComputed(keyOf(state), () => ({
      state,
      entries: new Set(),
      sinceMs,
    }));
    const entry = { partition, floor, sinceMs, cohort };
    this.#entries.set(partition, entry);
    join(entry, cohort);
  }

  delete(partition: string): void {
    this.#leave(partition);
    this.#entries.delete(partition);
  }

  /** Changes the state of those of the partitions that have an entry. */
  change(partitions: Iterable<string>, next: (state: CohortState) => CohortState): void {
    for (const partition of partitions) {
      const entry = this.#entries.get(partition);
      if (entry !== undefined) this.put(entry, next(entry.cohort.state));
    }
  }

  /** Changes the state of all partitions. Of two cohorts that become alike, the smaller one joins the larger. */
  changeAll(next: (state: CohortState) => CohortState): void {
    const largestFirst = [...this.#cohorts.values()].sort((a, b) => b.entries.size - a.entries.size);
    this.#cohorts = new Map();
    for (const cohort of largestFirst) {
      cohort.state = next(cohort.state);
      const alike = this.#cohorts.getOrInsert(keyOf(cohort.state), cohort);
      if (alike !== cohort) for (const entry of cohort.entries) join(entry, alike);
    }
  }

  #leave(partition: string): void {
    const entry = this.#entries.get(partition);
    if (entry === undefined) return;
    const { cohort } = entry;
    cohort.entries.delete(entry);
    if (entry.sinceMs === cohort.sinceMs) cohort.sinceMs = undefined;
    if (cohort.entries.size === 0) this.#cohorts.delete(keyOf(cohort.state));
  }
}

function join(entry: Entry, cohort: Cohort): void {
  entry.cohort = cohort;
  cohort.entries.add(entry);
  if (cohort.sinceMs !== undefined) cohort.sinceMs = Math.min(cohort.sinceMs, entry.sinceMs);
}

function keyOf({ replicas, verifiedAtMs, clearSinceMs, isConfirmed }: CohortState): string {
  return `${replicas.join(' ')} ${verifiedAtMs} ${clearSinceMs} ${isConfirmed}`;
}
