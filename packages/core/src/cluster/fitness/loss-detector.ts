/**
 * Detects packet loss on one link. TCP hides it, except that some heartbeats wait for a retransmission while the others
 * are as prompt as ever. A busy process causes the same pattern, so a late heartbeat counts only if both nodes have
 * measured their event loops throughout, and their pauses cannot explain it.
 */

/**
 * The extra delay from which a heartbeat is late. Linux retransmits after at least 200 ms, or as soon as a later packet
 * shows the gap.
 */
const LATE_MS = 40;
/** The multiple of the event-loop pauses that is discounted. A round trip can meet more than one pause of each loop. */
const PAUSES = 1.5;
/** A link is lossy from this many delays within the window, until a whole window has passed without one. */
const DELAYS_MIN = 3;
export const LOSS_WINDOW_MS = 12_000;

export interface RoundTrip {
  readonly tookMs: number;
  /** The shortest recent round trip. */
  readonly usualMs: number;
  /** The longest recent pauses of both nodes together. Undefined unless both measure them. */
  readonly pauseMs: number | undefined;
  /** Whether the request may have queued behind a large transfer. */
  readonly isBehindData?: boolean;
}

export function isLate({ tookMs, usualMs }: RoundTrip, pauseMs = 0): boolean {
  return tookMs > 2 * usualMs + LATE_MS + PAUSES * pauseMs;
}

export class LossDetector {
  #recent: RoundTrip[] = [];
  #delaysMs: number[] = [];
  #lossyUntilMs = Number.NEGATIVE_INFINITY;

  isLossy(nowMs: number): boolean {
    return nowMs < this.#lossyUntilMs;
  }

  /**
   * Records a round trip, and decides whether the previous one was delayed by loss. The decision waits for one
   * heartbeat, because a response cannot report a pause that delayed its own sending.
   */
  observe(next: RoundTrip, nowMs: number): void {
    this.#recent = [...this.#recent.slice(-2), next];
    const pauses = this.#recent.flatMap(({ pauseMs }) => pauseMs ?? []);
    const judged = this.#recent[1];
    if (judged === undefined || judged.isBehindData || pauses.length < 3) return;
    const pauseMs = Math.max(...pauses);
    // A run of late heartbeats is one delay.
    if (!isLate(judged, pauseMs) || isLate(next, pauseMs)) return;
    this.#delaysMs = [...this.#delaysMs, nowMs]
      .filter((ms) => nowMs - ms < LOSS_WINDOW_MS)
      .slice(-DELAYS_MIN);
    if (this.#delaysMs.length === DELAYS_MIN || this.isLossy(nowMs))
      this.#lossyUntilMs = nowMs + LOSS_WINDOW_MS;
  }
}
