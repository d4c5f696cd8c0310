/** How many records wait in hints and for whom, what became of the others, and how much room those take that hints carry. */
import { carriedBytes, type HintBatch, hintedRecords, LIMITS, MendlogError } from '@mendlog/core';

export type HintEnding = 'replayed' | 'expired' | 'dropped' | 'failed';

/** The hints of a node: those that wait, and since its start what became of the others. */
export interface HintSummary extends Readonly<Record<HintEnding | 'stored', number>> {
  readonly pending: number;
  readonly byTarget: Record<string, number>;
  readonly oldestAgeMs: number | null;
}

export class HintCounts {
  readonly #pending = new Map<string, number>();
  readonly #totals = { stored: 0, replayed: 0, expired: 0, dropped: 0, failed: 0 };
  /** Bytes of records that lie in hints, those on their way to the disk included. */
  #carriedBytes = 0;

  /** Since the start of this process. */
  get totals(): Readonly<Record<HintEnding | 'stored', number>> {
    return this.#totals;
  }

  /** Those for which records wait. */
  get targets(): string[] {
    return [...this.#pending.keys()].filter((target) => this.pendingFor(target) > 0);
  }

  pendingFor(target: string): number {
    return this.#pending.get(target) ?? 0;
  }

  /** Takes the room that these need, before they are stored. Throws OVERLOADED where there is none. */
  reserve(hints: readonly HintBatch[]): void {
    const bytes = carriedBytes(hints);
    if (bytes > 0 && this.#carriedBytes + bytes > LIMITS.carriedBytesMax)
      throw new MendlogError(
        'OVERLOADED',
        'this node carries as much for others as it may: nothing was written',
      );
    this.#carriedBytes += bytes;
  }

  /** They were not stored. */
  release(hints: readonly HintBatch[]): void {
    this.#carriedBytes -= carriedBytes(hints);
  }

  /** They have room, and are flushed. */
  stored(hints: readonly HintBatch[]): void {
    for (const hint of hints) {
      this.#totals.stored += hintedRecords(hint);
      this.#count(hint, 1);
    }
  }

  /** One that an earlier process has left. */
  found(hint: HintBatch): void {
    this.#carriedBytes += carriedBytes([hint]);
    this.#count(hint, 1);
  }

  ended(hint: HintBatch, as: HintEnding): void {
    this.#totals[as] += hintedRecords(hint);
    this.release([hint]);
    this.#count(hint, -1);
  }

  /** Some of its records were dropped: `rest` are the others. */
  shrunk(hint: HintBatch, rest: HintBatch): void {
    this.ended(hint, 'dropped');
    this.found(rest);
    this.#totals.dropped -= hintedRecords(rest);
  }

  #count(hint: HintBatch, sign: 1 | -1): void {
    this.#pending.set(hint.target, this.pendingFor(hint.target) + sign * hintedRecords(hint));
  }
}
