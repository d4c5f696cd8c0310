/**
 * The event times of recently searched ranges, by their digest. A range that changes gets another digest, so
 * an entry is never stale. The least recently used entry is evicted.
 */
import type { TimeWindow } from '../ports/store.js';

export class EventTimeCache {
  readonly #entries = new Map<string, TimeWindow>();
  readonly #entriesMax: number;

  constructor(entriesMax: number) {
    this.#entriesMax = entriesMax;
  }

  get(digest: Uint8Array): TimeWindow | undefined {
    const key = String.fromCharCode(...digest);
    const times = this.#entries.get(key);
    if (times !== undefined) this.#touch(key, times);
    return times;
  }

  set(digest: Uint8Array, times: TimeWindow): void {
    this.#touch(String.fromCharCode(...digest), times);
    if (this.#entries.size <= this.#entriesMax) return;
    const [oldest = ''] = this.#entries.keys();
    this.#entries.delete(oldest);
  }

  #touch(key: string, times: TimeWindow): void {
    this.#entries.delete(key);
    this.#entries.set(key, times);
  }
}
