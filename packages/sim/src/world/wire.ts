/**
 * The bandwidth and delay of one direction between two hosts. Connections with data to send share the rate equally, as
 * in TCP.
 */
import type { ScheduledEvent, Scheduler } from './scheduler.ts';

export interface LinkShape {
  readonly bytesPerSecond?: number;
  /** The one-way delay, in addition to the latency of the whole network. */
  readonly delayMs?: number;
}

interface Transfer {
  bytesLeft: number;
  readonly onSent: () => void;
}

export const MBIT_BYTES = 125_000;

export class Wire {
  delayMs = 0;
  readonly #scheduler: Scheduler;
  readonly #shapes: LinkShape[] = [];
  readonly #transfers = new Set<Transfer>();
  #bytesPerMs = Number.POSITIVE_INFINITY;
  #updatedMs = 0;
  #nextEnd: ScheduledEvent | undefined;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  get isShaped(): boolean {
    return this.#shapes.length > 0;
  }

  get isLimited(): boolean {
    return Number.isFinite(this.#bytesPerMs);
  }

  /**
   * Applies a rate limit or a delay, and returns a function that undoes it. If several apply, the lowest rate wins and
   * the delays add up.
   */
  shape(shape: LinkShape): () => void {
    this.#update(() => this.#shapes.push(shape));
    return () => this.#update(() => this.#shapes.splice(this.#shapes.indexOf(shape), 1));
  }

  /**
   * Starts to send one message, and calls `onSent` when it is through. A connection sends one message at a time.
   * Returns a function that abandons the transfer.
   */
  transfer(bytes: number, onSent: () => void): () => void {
    const transfer = { bytesLeft: bytes, onSent };
    this.#update(() => this.#transfers.add(transfer));
    return () => this.#update(() => this.#transfers.delete(transfer));
  }

  /** Accounts for the progress at the old shares, makes the change, and schedules the end of the shortest transfer. */
  #update(change: () => void): void {
    const { nowMs } = this.#scheduler;
    const sent = this.isLimited ? (nowMs - this.#updatedMs) * this.#bytesPerMs : 0;
    for (const transfer of this.#transfers) transfer.bytesLeft -= sent / this.#transfers.size;
    this.#updatedMs = nowMs;
    change();
    this.#bytesPerMs = Math.min(...this.#shapes.flatMap(({ bytesPerSecond }) => bytesPerSecond ?? [])) / 1000;
    this.delayMs = this.#shapes.reduce((sum, { delayMs = 0 }) => sum + delayMs, 0);
    this.#nextEnd?.cancel();
    const [first] = [...this.#transfers].sort((a, b) => a.bytesLeft - b.bytesLeft);
    if (first === undefined) return;
    this.#nextEnd = this.#scheduler.after((first.bytesLeft * this.#transfers.size) / this.#bytesPerMs, () => {
      this.#update(() => this.#transfers.delete(first));
      first.onSent();
    });
  }
}
