/**
 * Short-lived locks, called claims, on the counter ranges for which a page of records is on its way to a replica. They
 * keep two transfers from sending the same records. Claims only save work, since storing a record twice is harmless. So
 * they are kept in memory, and expire if their holder dies or hangs. A claim is granted whole or not at all, and its
 * holder waits for no other claim before releasing it, so there is no deadlock.
 */
import type { IndexRange } from '../../digest/layout.js';

/** The claimed range of counters in each partition. */
export type ClaimedRanges = ReadonlyMap<string, IndexRange>;

interface Claim {
  ranges: ClaimedRanges;
  readonly untilMs: number;
  isContended: boolean;
}

/** The time after which a claim expires: ten times what a page should take. */
export const CLAIM_MS = 5000;

export class RangeClaims {
  readonly #claims = new Map<string, Claim>();

  /**
   * Tries to claim the ranges. Returns false if another claim overlaps them, or `claimsMax` claims are held already.
   */
  take(
    id: string,
    ranges: ClaimedRanges,
    { nowMs, claimsMax }: { nowMs: number; claimsMax: number },
  ): boolean {
    for (const [other, claim] of this.#claims) {
      if (claim.untilMs <= nowMs) this.#claims.delete(other);
      else if (overlap(claim.ranges, ranges)) {
        claim.isContended = true;
        return false;
      }
    }
    if (this.#claims.size >= claimsMax) return false;
    this.#claims.set(id, { ranges, untilMs: nowMs + CLAIM_MS, isContended: false });
    return true;
  }

  /** Keeps only these ranges of a claim. */
  narrow(id: string, ranges: ClaimedRanges): void {
    const claim = this.#claims.get(id);
    if (claim !== undefined) claim.ranges = ranges;
  }

  /** Whether another transfer has had to wait for the claim. */
  isContended(id: string): boolean {
    return this.#claims.get(id)?.isContended === true;
  }

  release(id: string): void {
    this.#claims.delete(id);
  }
}

function overlap(a: ClaimedRanges, b: ClaimedRanges): boolean {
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
