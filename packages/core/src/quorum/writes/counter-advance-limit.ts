/**
 * Rate limiter for counter jumps by clients that use an access token. A write may carry a floor, a counter that its
 * client claims to have seen, and the coordinator raises the partition's counter to it. The coordinator cannot check
 * that claim, and counters never decrease, so false claims could exhaust them. At the allowed rate they last for
 * centuries.
 */
import { LIMITS } from '../../common/limits.ts';
import { lruCache } from '../../common/lru-cache.ts';

const PARTITIONS_MAX = 65_536;

export class CounterAdvanceLimit {
  /** When each partition's budget is full again. */
  readonly #fullAtMs = lruCache<string, number>(PARTITIONS_MAX);

  /** Charges a counter jump to the partition's budget. Returns false, and charges nothing, if the budget is too low. */
  spend(partition: string, jump: number, nowMs: number): boolean {
    const perMs = LIMITS.tokenFloorJumpPerSecondMax / 1000;
    const fullAtMs = Math.max(nowMs, this.#fullAtMs.get(partition) ?? nowMs) + jump / perMs;
    if (fullAtMs > nowMs + LIMITS.tokenFloorJumpMax / perMs) return false;
    this.#fullAtMs.set(partition, fullAtMs);
    return true;
  }
}
