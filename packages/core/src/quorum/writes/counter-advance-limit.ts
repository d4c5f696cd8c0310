/**
 * Limits how fast tokens can advance a partition's counter by claiming to have seen a higher one. A coordinator
 * cannot check such a claim, and counters never decrease. At this rate they last for centuries.
 */
import { LIMITS } from '../../common/limits.js';

const PARTITIONS_MAX = 65_536;

export class CounterAdvanceLimit {
  /** When each partition's budget is full again, least recently used first. */
  readonly #fullAtMs = new Map<string, number>();

  /** Returns false, and spends nothing, if the jump exceeds the partition's budget. */
  spend(partition: string, jump: number, nowMs: number): boolean {
    const perMs = LIMITS.tokenFloorJumpPerSecondMax / 1000;
    const fullAtMs = Math.max(nowMs, this.#fullAtMs.get(partition) ?? nowMs) + jump / perMs;
    if (fullAtMs > nowMs + LIMITS.tokenFloorJumpMax / perMs) return false;
    this.#fullAtMs.delete(partition);
    this.#fullAtMs.set(partition, fullAtMs);
    for (const [oldest, atMs] of this.#fullAtMs) {
      if (atMs > nowMs && this.#fullAtMs.size <= PARTITIONS_MAX) break;
      this.#fullAtMs.delete(oldest);
    }
    return true;
  }
}
