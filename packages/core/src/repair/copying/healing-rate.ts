/**
 * Rate limiter for the record bytes that a node receives through healing. A page is charged after it has arrived, and
 * the next page waits until the rate allows for it. An operator's override of the limit spreads with heartbeats, so it
 * also reaches the node that needs it most: one that was down when it was set.
 */
import { PAGE_BYTES_MAX } from '../../quorum/range-reads/serve-range-request.ts';

export interface RateOverride {
  /** The rate limit. 0 is no limit. Null returns each node to its setting. */
  readonly bytesPerSecondMax: number | null;
  /** Orders overrides: the one with the highest revision applies. */
  readonly revision: number;
}

const PAGES_PER_SECOND = 10;

export class HealingRate {
  readonly configured: number;
  #override: RateOverride | undefined;
  #paidAtMs = Number.NEGATIVE_INFINITY;

  constructor(configured: number) {
    this.configured = configured;
  }

  get override(): RateOverride | undefined {
    return this.#override;
  }

  /** The current rate limit: the override, or else the configured one. 0 is no limit. */
  get bytesPerSecondMax(): number {
    return this.#override?.bytesPerSecondMax ?? this.configured;
  }

  get pageBytesMax(): number {
    return Math.min(PAGE_BYTES_MAX, Math.ceil(this.bytesPerSecondMax / PAGES_PER_SECOND) || PAGE_BYTES_MAX);
  }

  set(bytesPerSecondMax: number | null, wallMs: number): void {
    this.adopt({ bytesPerSecondMax, revision: Math.max(wallMs, (this.#override?.revision ?? 0) + 1) });
  }

  adopt(override: RateOverride): void {
    if (this.#override !== undefined && !isLater(override, this.#override)) return;
    this.#override = override;
    this.#paidAtMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * Charges a received page to the limit. Up to one page interval of past time is credited, to allow for the time that
   * the page was in flight.
   */
  received(bytes: number, nowMs: number): void {
    if (this.bytesPerSecondMax === 0) return;
    const fromMs = Math.max(this.#paidAtMs, nowMs - 1000 / PAGES_PER_SECOND);
    this.#paidAtMs = fromMs + (1000 * bytes) / this.bytesPerSecondMax;
  }

  waitMs(nowMs: number): number {
    return Math.max(0, Math.ceil(this.#paidAtMs - nowMs));
  }
}

function isLater(a: RateOverride, b: RateOverride): boolean {
  return (a.revision - b.revision || (a.bytesPerSecondMax ?? -1) - (b.bytesPerSecondMax ?? -1)) > 0;
}
