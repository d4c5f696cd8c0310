/** Sizes the pages of a transfer from how long earlier ones took, so that a lost connection wastes about a second. */
import { PAGE_BYTES_MAX } from '../../quorum/range-reads/serve-range-request.ts';

/** The size of the first page: one second at 1 Mbit/s. */
const FIRST_BYTES = 128 * 1024;
const BYTES_MIN = 8 * 1024;
const TARGET_MS = 500;
const GROWTH_MAX = 4;

export class PageSize {
  #bytes = FIRST_BYTES;

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Adjusts the page size after a page has arrived. The size grows if the page took less than TARGET_MS, and shrinks if
   * it took over twice that. In between it stays, since the time may be due to a long round trip.
   */
  arrived(bytes: number, tookMs: number): void {
    const fitting = bytes * Math.min(GROWTH_MAX, TARGET_MS / Math.max(1, tookMs));
    if (tookMs < TARGET_MS) this.#set(Math.max(this.#bytes, fitting));
    else if (tookMs > 2 * TARGET_MS) this.#set(Math.min(this.#bytes, fitting));
  }

  failed(): void {
    this.#set(Math.min(FIRST_BYTES, this.#bytes / 2));
  }

  #set(bytes: number): void {
    this.#bytes = Math.min(PAGE_BYTES_MAX, Math.max(BYTES_MIN, Math.floor(bytes)));
  }
}
