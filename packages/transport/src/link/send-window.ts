/**
 * Limits the bytes in flight on a link to what it delivers in a round trip plus about 100 ms. TCP would accept
 * megabytes, and nothing can overtake bytes that it has accepted.
 *
 * The sender puts marks (acknowledgement requests) between its frames, and the receiver answers each with a receipt.
 * The receipts give the delivery rate, as in BBR (Cardwell et al., ACM Queue, 2016). A higher rate widens the window. A
 * lower one narrows it only if its receipt is late, because the sender may just have had little to send. A very late
 * receipt can also mean a longer path, so the sender then lets the link drain and measures the round trip again.
 *
 * A link can become slow at any moment, so a window that is not being used shrinks, as in RFC 2861.
 */
import { LIMITS } from '@mendlog/core';

const QUEUE_MS = 100;
const BYTES_MIN = 8 * 1024;
const BYTES_MAX = 16 * 1024 * 1024;
/**
 * Caps the window at this multiple of the bytes delivered in about the last 100 ms, plus the initial window and the
 * path's bandwidth-delay product.
 */
const GROWTH_MAX = 3;
/** Round trips up to this long count as local: they are processing time, during which no data is on the wire. */
const LOCAL_MS = 2;
/** The spacing of marks on a local link. It is wider because a receipt there costs more than waiting for one. */
const LOCAL_MARK_BYTES = 128 * 1024;
/** After this long without a receipt, the idle time is left out of the next measurement. */
const IDLE_MS = 2000;

interface Progress {
  readonly bytes: number;
  readonly atMs: number;
}

interface Mark extends Progress {
  /** What was known to be delivered when the mark was sent. */
  readonly delivered: Progress;
  /** The size and send time of the last frame before the mark. */
  readonly frame: Progress;
}

export class SendWindow {
  readonly #marks: Mark[] = [];
  #size: number = LIMITS.firstWindowBytes;
  #bytesPerMs = 0;
  /** The round trip of the empty link. Undefined until it is measured. */
  #baseMs: number | undefined;
  #sentBytes = 0;
  #frame: Progress = { bytes: 0, atMs: 0 };
  #delivered: Progress = { bytes: 0, atMs: Number.NEGATIVE_INFINITY };
  /** The recently delivered bytes, as a sum that decays exponentially with age. */
  #recent: Progress = { bytes: 0, atMs: 0 };
  #isDraining = false;

  sizeAt(nowMs: number): number {
    const pathBytes = this.#bytesPerMs * Math.max(0, this.baseMs - LOCAL_MS);
    return Math.min(this.#size, LIMITS.firstWindowBytes + pathBytes + GROWTH_MAX * this.#recentAt(nowMs));
  }

  /** The measured delivery rate, which is a lower bound on the link's bandwidth. */
  get bytesPerMs(): number {
    return this.#bytesPerMs;
  }

  get baseMs(): number {
    return this.#baseMs ?? 0;
  }

  /** When the oldest mark without a receipt was sent. */
  get sinceMs(): number | undefined {
    return this.#marks[0]?.atMs;
  }

  /** The bytes that may be sent now. */
  freeBytes(nowMs: number): number {
    const [oldest] = this.#marks;
    if (oldest === undefined && nowMs - this.#delivered.atMs > IDLE_MS)
      this.#delivered = { bytes: this.#delivered.bytes, atMs: nowMs };
    if (this.#isDraining || (oldest !== undefined && this.#isLate(nowMs - oldest.atMs))) return 0;
    return this.sizeAt(nowMs) - (this.#sentBytes - this.#delivered.bytes);
  }

  sent(bytes: number, nowMs: number): void {
    this.#frame = { bytes, atMs: nowMs };
    this.#sentBytes += bytes;
  }

  /** Returns whether a mark is due. If so, the mark is recorded as sent, and the caller must send it. */
  takeMark(nowMs: number): boolean {
    const last = this.#marks.at(-1) ?? this.#delivered;
    const unmarked = this.#sentBytes - last.bytes;
    const spacing = this.baseMs > LOCAL_MS ? BYTES_MIN : LOCAL_MARK_BYTES;
    const isDue =
      (this.#baseMs === undefined && this.#marks.length === 0) ||
      unmarked >= (this.#isDraining ? 1 : Math.min(this.sizeAt(nowMs) / 4, spacing)) ||
      (unmarked >= BYTES_MIN && nowMs - last.atMs >= QUEUE_MS / 2);
    if (isDue)
      this.#marks.push({
        bytes: this.#sentBytes,
        atMs: nowMs,
        delivered: this.#delivered,
        frame: this.#frame,
      });
    return isDue;
  }

  receiptArrived(nowMs: number): void {
    const mark = this.#marks.shift();
    if (mark === undefined) return;
    const tookMs = nowMs - mark.atMs;
    this.#baseMs = Math.min(this.#baseMs ?? tookMs, tookMs);
    const fresh = this.#aged(mark.bytes - this.#delivered.bytes, mark.atMs - mark.frame.atMs);
    this.#recent = { bytes: this.#recentAt(nowMs) + fresh, atMs: nowMs };
    this.#delivered = { bytes: mark.bytes, atMs: nowMs };
    // Both estimates of the rate are lower bounds. The second is the better one if the sender pauses between frames.
    const rate = Math.max(
      (mark.bytes - mark.delivered.bytes) / Math.max(1, nowMs - mark.delivered.atMs),
      mark.frame.bytes / Math.max(1, nowMs - mark.frame.atMs),
    );
    const size = Math.min(BYTES_MAX, Math.max(BYTES_MIN, rate * this.#horizonMs));
    const isLate = this.#isLate(tookMs);
    if (isLate || size > this.#size) this.#size = size;
    else if (tookMs > this.#horizonMs) this.#size = Math.min(this.#size, 1.5 * size);
    if (isLate || rate > this.#bytesPerMs) this.#bytesPerMs = rate;
    this.#isDraining ||= isLate;
    if (this.#isDraining && mark.bytes === this.#sentBytes) {
      this.#isDraining = false;
      this.#baseMs = undefined;
    }
  }

  /**
   * The time's worth of data that the window holds: the base round trip with a margin, plus the allowed queueing delay.
   * If the factor were 2, two senders that each mistook the other's queue for base latency would grow their windows
   * without end.
   */
  get #horizonMs(): number {
    return 1.25 * this.baseMs + QUEUE_MS;
  }

  #recentAt(nowMs: number): number {
    return this.#aged(this.#recent.bytes, nowMs - this.#recent.atMs);
  }

  #aged(bytes: number, ageMs: number): number {
    return bytes * Math.exp(-ageMs / this.#horizonMs);
  }

  #isLate(tookMs: number): boolean {
    return this.#baseMs !== undefined && tookMs > 2 * this.#horizonMs;
  }
}
