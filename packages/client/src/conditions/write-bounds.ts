/**
 * The floor and the head limit of one conditional or atomic write. As for plain writes, they keep an abandoned put or
 * delete from replacing the client's next write of its key (writes/head-limits.ts).
 */
import { type Draft, draftHasPutKey, draftPutKey, type MendlogError } from '@mendlog/core';
import type { KeyCondition } from '@mendlog/core/extensions';
import { headInRefusal } from '@mendlog/core/quorum';
import type { KeyedWrites } from '../writes/abandoned-keys.js';
import { type HeadLimits, LIMIT_REFUSALS_MAX } from '../writes/head-limits.js';
import type { SeenCounters } from '../writes/seen-counters.js';

interface BoundedWrite {
  readonly partition: string;
  readonly drafts: readonly Draft[];
  readonly conditions?: readonly KeyCondition[] | undefined;
}

export class WriteBounds {
  readonly #write: BoundedWrite;
  readonly #limits: HeadLimits;
  readonly #seen: SeenCounters;
  #refusals = 0;
  /** The highest limit that was sent. */
  #headMax = 0;

  constructor(write: BoundedWrite, limits: HeadLimits, seen: SeenCounters) {
    this.#write = write;
    this.#limits = limits;
    this.#seen = seen;
  }

  /** The bounds for the next send. Appends alone have none. */
  next(): { readonly floor: number; readonly headMax?: number } {
    const { partition, drafts } = this.#write;
    const writes = keyedWrites(partition, drafts);
    // @mutation conditional-write-unbounded
    if (!writes.hasPutKeys) return { floor: 0 };
    const bounds = this.#limits.boundsOf(partition, [writes], this.#refusals);
    this.#headMax = Math.max(this.#headMax, bounds.headMax);
    return bounds;
  }

  /** Whether only the head limit was refused, so that the write should be sent again at once. */
  isOutdatedBy(error: MendlogError): boolean {
    const head = headInRefusal(error);
    if (head === undefined) return false;
    this.#seen.note(this.#write.partition, head);
    return ++this.#refusals < LIMIT_REFUSALS_MAX;
  }

  /** Call when the outcome stays unknown. A key with `ifVersion` is safe, since its next write makes that false. */
  abandon(): void {
    const { partition, drafts, conditions = [] } = this.#write;
    const safe = new Set(conditions.flatMap(({ index, expected }) => (Array.isArray(expected) ? index : [])));
    const exposed = drafts.filter((_, i) => !safe.has(i));
    this.#limits.abandon(keyedWrites(partition, exposed), this.#headMax + drafts.length);
  }
}

function keyedWrites(partition: string, drafts: readonly Draft[]): KeyedWrites {
  return {
    partition,
    hasPutKeys: drafts.some(draftHasPutKey),
    putKeys: () => drafts.filter(draftHasPutKey).map(draftPutKey),
  };
}
