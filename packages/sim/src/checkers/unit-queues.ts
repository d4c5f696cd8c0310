/**
 * The queues of remaining units used by register-order.ts: by end time, by start time, and enabled deletes.
 * Each makes one pass over its units and skips those taken through another queue.
 */
import type { Unit } from './register-units.ts';

/** The remaining units, in the order of their start or end. */
export class UnitQueue {
  readonly #units: readonly Unit[];
  readonly #taken: ReadonlySet<Unit>;
  #next = 0;

  constructor(units: readonly Unit[], by: 'start' | 'end', taken: ReadonlySet<Unit>) {
    this.#units = units.toSorted((a, b) => a[by] - b[by]);
    this.#taken = taken;
  }

  first(): Unit | undefined {
    this.#next = this.#untakenFrom(this.#next);
    return this.#units[this.#next];
  }

  /** Returns the end time of the second remaining unit. */
  secondEnd(): number {
    return this.#units[this.#untakenFrom(this.#next + 1)]?.end ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the first unit if it starts at or before `bound`. */
  enabled(bound: number): Unit | undefined {
    const unit = this.first();
    return unit !== undefined && unit.start <= bound ? unit : undefined;
  }

  #untakenFrom(index: number): number {
    let at = index;
    for (let unit = this.#units[at]; unit !== undefined && this.#taken.has(unit); unit = this.#units[at])
      at += 1;
    return at;
  }
}

/**
 * The queue of deletes. `takeEnabled` considers those that start at or before its bound ("enabled"), and returns the
 * one that ends first. Each is returned once.
 */
export class Deletes {
  readonly #units: readonly Unit[];
  readonly #enabled: Unit[] = [];
  /** Enabled deletes with an unknown outcome. They come last, in any order. */
  readonly #unknown: Unit[] = [];
  #next = 0;

  constructor(units: readonly Unit[]) {
    this.#units = [...units].sort((a, b) => a.start - b.start);
  }

  takeEnabled(bound: number): Unit | undefined {
    for (let unit = this.#units[this.#next]; unit !== undefined && unit.start <= bound;) {
      (Number.isFinite(unit.end) ? this.#enabled : this.#unknown).push(unit);
      this.#next += 1;
      unit = this.#units[this.#next];
    }
    let index = 0;
    for (const [at, { end }] of this.#enabled.entries()) {
      if (end < (this.#enabled[index]?.end ?? 0)) index = at;
    }
    return this.#enabled.splice(index, 1)[0] ?? this.#unknown.pop();
  }
}
