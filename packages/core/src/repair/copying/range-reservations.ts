/**
 * Short-lived locks, called reservations, on the counter ranges for which a page of records is on its way to a replica.
 * They keep two senders from copying the same records. Reservations only save work, since storing a record twice is
 * harmless. So they are kept in memory, and expire if their owner dies or hangs. A reservation is granted whole or not
 * at all, and its owner waits for no other reservation before releasing it, so there is no deadlock.
 */
import type { IndexRange } from '../../digest/layout.ts';

/** The reserved range of counters in each partition. */
export type ReservedRanges = ReadonlyMap<string, IndexRange>;

interface Reservation {
  ranges: ReservedRanges;
  readonly untilMs: number;
  isContended: boolean;
}

/** The time after which a reservation expires: ten times what a page should take. */
export const RESERVATION_MS = 5000;

export class RangeReservations {
  readonly #reservations = new Map<string, Reservation>();

  /** Tries to reserve the ranges. Returns false if another reservation overlaps them, or `reservationsMax` exist. */
  take(
    id: string,
    ranges: ReservedRanges,
    { nowMs, reservationsMax }: { nowMs: number; reservationsMax: number },
  ): boolean {
    for (const [other, reservation] of this.#reservations) {
      if (reservation.untilMs <= nowMs) this.#reservations.delete(other);
      else if (overlap(reservation.ranges, ranges)) {
        reservation.isContended = true;
        return false;
      }
    }
    if (this.#reservations.size >= reservationsMax) return false;
    this.#reservations.set(id, { ranges, untilMs: nowMs + RESERVATION_MS, isContended: false });
    return true;
  }

  /** Keeps only these ranges of a reservation. */
  narrow(id: string, ranges: ReservedRanges): void {
    const reservation = this.#reservations.get(id);
    if (reservation !== undefined) reservation.ranges = ranges;
  }

  /** Whether another sender has had to wait for the reservation. */
  isContended(id: string): boolean {
    return this.#reservations.get(id)?.isContended === true;
  }

  release(id: string): void {
    this.#reservations.delete(id);
  }
}

function overlap(a: ReservedRanges, b: ReservedRanges): boolean {
  if (a.size > b.size) return overlap(b, a);
  for (const [partition, { from, to }] of a) {
    const other = b.get(partition);
    if (other !== undefined && other.from <= to && from <= other.to) return true;
  }
  return false;
}

/** The range from the lowest to the highest counter. `records` must not be empty. */
export function counterSpan(records: readonly { readonly counter: number }[]): IndexRange {
  let [from, to] = [Number.MAX_SAFE_INTEGER, 0];
  for (const { counter } of records) {
    from = Math.min(from, counter);
    to = Math.max(to, counter);
  }
  return { from, to };
}
