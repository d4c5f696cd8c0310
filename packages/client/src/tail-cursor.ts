/**
 * Tracks a tail's position at each replica, so that it can fail over to any of them without a gap.
 *
 * Invariant: every record that a replica held up to its position was delivered or predates the tail. This
 * holds for the position reached at the serving replica, for positions taken when a tail starts from 'now',
 * and for the end of a replica whose root equals the serving replica's once that one is fully delivered. A
 * replica without a position is read from its first arrival, above the low-water mark.
 */
import { type ArrivalCursor, MendlogError, majorityOf } from '@mendlog/core';

export interface TailPlace extends ArrivalCursor {
  readonly node: string;
}

/** A position in a tail, serializable as JSON. Store the latest one to resume, even in another process. */
export interface TailCursor extends TailPlace {
  /** Every record that the tail must still deliver has a higher counter than this. */
  readonly lowWater: number;
  readonly others: readonly TailPlace[];
}

/** A snapshot of the end of a replica's arrivals. */
export interface ReplicaEnd {
  readonly end: ArrivalCursor;
  readonly head: number;
  readonly root: Uint8Array;
  readonly isAllSeen: boolean;
}

export class TailPlaces {
  readonly #places = new Map<string, TailPlace>();
  readonly #lowWater: number;
  #serving: string | undefined;
  #others: readonly TailPlace[] = [];

  /** Without arguments, positions the tail at the start of the partition. */
  constructor(places: readonly TailPlace[] = [], lowWater = 0) {
    for (const place of places) this.#places.set(place.node, place);
    this.#lowWater = lowWater;
  }

  /** Positions the tail after the given ends, for a tail from 'now'. */
  static fromEnds(ends: ReadonlyMap<string, ReplicaEnd>, replicas: number): TailPlaces {
    const places = [...ends].map(([node, { end }]) => ({ ...end, node }));
    return new TailPlaces(places, lowWaterOf([...ends.values()], replicas));
  }

  /** Throws BAD_REQUEST if the cursor is invalid. */
  static fromCursor(cursor: TailCursor): TailPlaces {
    // The cursor may have been loaded from a file, or may still be an unparsed JSON string.
    const { lowWater, others, ...place } = cursor ?? {};
    if (!Number.isSafeInteger(lowWater) || !Array.isArray(others) || ![place, ...others].every(isPlace))
      throw new MendlogError('BAD_REQUEST', "from must be 'now', 'start' or the cursor of a tailed record");
    const places = new TailPlaces([place, ...others], lowWater);
    places.serve(place.node);
    return places;
  }

  get serving(): string | undefined {
    return this.#serving;
  }

  get lowWater(): number {
    return this.#lowWater;
  }

  of(node: string): TailPlace | undefined {
    return this.#places.get(node);
  }

  serve(node: string): void {
    this.#serving = node;
    this.#others = [...this.#places.values()].filter((place) => place.node !== node);
  }

  /** Records that everything up to this position of the serving replica has been delivered. */
  reached(node: string, { storeId, arrival, ordinal }: ArrivalCursor): void {
    this.#places.set(node, { node, storeId, arrival, ordinal });
  }

  /** The cursor that resumes after this position of the serving replica. */
  cursorAt({ node, storeId, arrival, ordinal }: TailPlace): TailCursor {
    return { node, storeId, arrival, ordinal, lowWater: this.#lowWater, others: this.#others };
  }

  /**
   * If the serving replica is fully delivered, moves each replica with the same root to its end. Returns the
   * number of replicas with that root, including the serving one, or 0 if records remain to deliver.
   */
  advance(ends: ReadonlyMap<string, ReplicaEnd>): number {
    const own = ends.get(this.#serving ?? '');
    if (own?.isAllSeen !== true) return 0;
    let equal = 0;
    for (const [node, { end, root }] of ends) {
      if (!hasSameBytes(root, own.root)) continue;
      equal++;
      if (node !== this.#serving) this.#places.set(node, { ...end, node });
    }
    if (this.#serving !== undefined) this.serve(this.#serving);
    return equal;
  }
}

/**
 * Returns a counter that every later append exceeds under real-time order: the lowest head among the majority
 * with the highest heads, or 0 if fewer than a majority responded. A coordinator reads the heads of a
 * majority, which overlaps with this one, and heads never decrease.
 */
export function lowWaterOf(ends: readonly { readonly head: number }[], replicas: number): number {
  const heads = ends.map(({ head }) => head).sort((a, b) => b - a);
  return heads[majorityOf(replicas) - 1] ?? 0;
}

function isPlace(place: Partial<TailPlace>): boolean {
  return (
    typeof place.node === 'string' &&
    typeof place.storeId === 'string' &&
    Number.isSafeInteger(place.arrival) &&
    Number.isSafeInteger(place.ordinal)
  );
}

function hasSameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}
