/** Hint accounting: pending records per target, outcome totals, and the bytes of payloads held in hints. */

import { type HintBatch, LIMITS, MendlogError } from '@mendlog/core';
import { carriedBytes, hintedRecords } from '@mendlog/core/repair';
import type { HealingRecorder } from '../history/healing-recorder.ts';

export type HintEnding = 'replayed' | 'expired' | 'dropped' | 'failed';

/** A node's pending hints, and the outcomes of its other hints since it started. */
export interface HintSummary extends Readonly<Record<HintEnding | 'stored', number>> {
  readonly pending: number;
  readonly byTarget: Record<string, number>;
  readonly oldestAgeMs: number | null;
}

export class HintCounts {
  readonly #pending = new Map<string, number>();
  readonly #totals = { stored: 0, replayed: 0, expired: 0, dropped: 0, failed: 0 };
  /** Payload bytes in hints, including hints that are not flushed yet. */
  #carriedBytes = 0;
  readonly #recorder: HealingRecorder | undefined;

  constructor(recorder: HealingRecorder | undefined) {
    this.#recorder = recorder;
  }

  /** Totals since this process started. */
  get totals(): Readonly<Record<HintEnding | 'stored', number>> {
    return this.#totals;
  }

  /** Whether some hints hold records, of which they may be the only copy. */
  get hasPayloads(): boolean {
    return this.#carriedBytes > 0;
  }

  /** The nodes that have pending hints. */
  get targets(): string[] {
    return [...this.#pending.keys()].filter((target) => this.pendingFor(target) > 0);
  }

  pendingFor(target: string): number {
    return this.#pending.get(target) ?? 0;
  }

  /** Reserves capacity for hints before they are stored. Throws OVERLOADED if there is not enough. */
  reserve(hints: readonly HintBatch[]): void {
    const bytes = carriedBytes(hints);
    if (bytes > 0 && this.#carriedBytes + bytes > LIMITS.carriedBytesMax)
      throw new MendlogError(
        'OVERLOADED',
        'hint storage for writes at consistency ANY is full on this node: nothing was written',
      );
    this.#carriedBytes += bytes;
  }

  /** Releases the reservation of hints that were not stored, or have ended. */
  release(hints: readonly HintBatch[]): void {
    this.#carriedBytes -= carriedBytes(hints);
  }

  /** Counts reserved hints once they are flushed. `isMissedBy` says whether a target is known to lack the records. */
  stored(hints: readonly HintBatch[], isMissedBy: (target: string) => boolean = () => false): void {
    for (const hint of hints) {
      this.#totals.stored += hintedRecords(hint);
      this.#count(hint, 1);
      this.#recorder?.hintStored(hint, isMissedBy(hint.target));
    }
  }

  /** Counts a hint left by an earlier process. */
  found(hint: HintBatch): void {
    this.#carriedBytes += carriedBytes([hint]);
    this.#count(hint, 1);
  }

  ended(hint: HintBatch, as: HintEnding, rest?: HintBatch): void {
    if (as !== 'replayed') this.#recorder?.hintDropped(hint, as, rest);
    this.#totals[as] += hintedRecords(hint);
    this.release([hint]);
    this.#count(hint, -1);
  }

  /** Accounts for a hint from which an operator has dropped some records. `rest` is the hint with the others. */
  shrunk(hint: HintBatch, rest: HintBatch): void {
    this.ended(hint, 'dropped', rest);
    this.found(rest);
    this.#totals.dropped -= hintedRecords(rest);
  }

  #count(hint: HintBatch, sign: 1 | -1): void {
    this.#pending.set(hint.target, this.pendingFor(hint.target) + sign * hintedRecords(hint));
  }
}
