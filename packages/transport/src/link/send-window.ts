/**
 * Limits the bytes in flight on a link to what it delivers in a round trip plus about 100 ms. TCP would accept
 * megabytes, and nothing can overtake bytes that it has accepted.
 *
 * The sender puts marks between its frames, and their receipts give the delivery rate, as in BBR (Cardwell et al., ACM
 * Queue, 2016). A higher rate widens the window. A lower one narrows it only if its receipt is late, because the sender
 * may just have had little to send. A late receipt can also mean a longer path, so the sender then lets the link drain
 * and measures the round trip again.
 */
import { LIMITS } from '@mendlog/core';

const QUEUE_MS = 100;
const BYTES_MIN = 8 * 1024;
const BYTES_MAX = 16 * 1024 * 1024;
/** The link may change while it is unused, so after this long without a receipt the window allows for no queue. */
const STALE_MS = 2000;

interface Progress {
  readonly bytes: number;
  readonly atMs: number;
}

interface Mark extends Progress {
  /** What was known to be delivered when the mark was sent. */
  readonly delivered: Progress;
}

export class SendWindow {
  readonly #marks: Mark[] = [];
  #size: number = LIMITS.firstWindowBytes;
  #bytesPerMs = 0;
  /** The round trip of the empty link. Undefined until it is measured. */
  #baseMs: number | undefined;
  #sentBytes = 0;
  #delivered: Progress = { bytes: 0, atMs: Number.NEGATIVE_INFINITY };
  #isDraining = false;

  get size(): number {
    return this.#size;
  }

  /** The link carries at least this much. */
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
    if (oldest === undefined && nowMs - this.#delivered.atMs > STALE_MS) {
      this.#size = Math.min(this.#size, LIMITS.firstWindowBytes + this.#bytesPerMs * this.baseMs);
      this.#delivered = { bytes: this.#delivered.bytes, atMs: nowMs };
    }
    if (this.#isDraining || (oldest !== undefined && this.#isLate(nowMs - oldest.atMs))) return 0;
    return this.#size - (this.#sentBytes - this.#delivered.bytes);
  }

  sent(bytes: number): void {
    this.#sentBytes += bytes;
  }

  /** Whether a mark is due. If so, the caller must send one. */
  takeMark(nowMs: number): boolean {
    const last = this.#marks.at(-1) ?? this.#delivered;
    const unmarked = this.#sentBytes - last.bytes;
    const isDue =
      (this.#baseMs === undefined && this.#marks.length === 0) ||
      unmarked >= (this.#isDraining ? 1 : this.#size / 4) ||
      (unmarked >= BYTES_MIN && nowMs - last.atMs >= QUEUE_MS / 2);
    if (isDue) this.#marks.push({ bytes: this.#sentBytes, atMs: nowMs, delivered: this.#delivered });
    return isDue;
  }

  receiptArrived(nowMs: number): void {
    const mark = this.#marks.shift();
    if (mark === undefined) return;
    const tookMs = nowMs - mark.atMs;
    this.#baseMs = Math.min(this.#baseMs ?? tookMs, tookMs);
    this.#delivered = { bytes: mark.bytes, atMs: nowMs };
    const rate = (mark.bytes - mark.delivered.bytes) / Math.max(1, nowMs - mark.delivered.atMs);
    const size = Math.min(BYTES_MAX, Math.max(BYTES_MIN, rate * this.#horizonMs));
    const isLate = this.#isLate(tookMs);
    if (isLate || size > this.#size) this.#size = size;
    if (isLate || rate > this.#bytesPerMs) this.#bytesPerMs = rate;
    this.#isDraining ||= isLate;
    if (this.#isDraining && mark.bytes === this.#sentBytes) {
      this.#isDraining = false;
      this.#baseMs = undefined;
    }
  }

  /** With a factor of 2, two senders that took each other's queue for the base would outbid one another for ever. */
  get #horizonMs(): number {
    return 1.25 * this.baseMs + QUEUE_MS;
  }

  #isLate(tookMs: number): boolean {
    return this.#baseMs !== undefined && tookMs > 2 * this.#horizonMs;
  }
}
