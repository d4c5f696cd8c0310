/**
 * Makes healing yield to client reads and writes ("calls"), in proportion to their number. While this node serves any,
 * healing reads and stores records in slices. After each slice, it pauses briefly for every call that has arrived, up
 * to a multiple of the time that the slice took. Healing never stalls: pauses are bounded, and a slice is always larger
 * than what clients wrote during the previous one.
 */
import { LIMITS } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';

/** Paces one repair task: splits its work into slices, and pauses between them for client requests. */
export interface Slices {
  /** The size of the next slice. Infinity if there is nothing to yield to. */
  bytesMax(): number;
  /** Reports work, and pauses if that completes a slice. */
  did(bytes: number): Promise<void>;
}

const SLICE_BYTES = 16 * 1024;
/** A node is idle this long after its last call. */
const IDLE_AFTER_MS = 1000;
/** The pause for each client request: about the time that the request needs for its remaining network hops. */
const CALL_PAUSE_MS = 1;
/** A write counts as one more call for this many bytes. */
const CALL_BYTES = 2048;
const PAUSE_FACTOR = 3;
const PAUSE_MS_MAX = 50;
/** The longest total wait, when the pauses of concurrent transfers add up. */
const WAIT_MS_MAX = 250;

/** The assumed size of a record that has not been read yet. Handling one hint counts as this many bytes of work too. */
export const TYPICAL_RECORD_BYTES = 256;

/** How many records to handle at once in a slice of this size. */
export function recordsIn(bytes: number): number {
  return Math.min(LIMITS.recordItemsMax, Math.ceil(bytes / TYPICAL_RECORD_BYTES));
}

export class HealingPacer {
  readonly #runtime: Runtime;
  #idleAtMs = Number.NEGATIVE_INFINITY;
  #resumesAtMs = Number.NEGATIVE_INFINITY;
  #writtenBytes = 0;
  /** The pause time accumulated by client requests since the last pause. */
  #earnedMs = 0;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** The bytes that calls have written since this node started. */
  get writtenBytes(): number {
    return this.#writtenBytes;
  }

  /** Reports a read or write of a client, which this node coordinates or serves as a replica. */
  noteCall(writtenBytes = 0): void {
    this.#idleAtMs = this.#runtime.now() + IDLE_AFTER_MS;
    this.#writtenBytes += writtenBytes;
    this.#earnedMs += CALL_PAUSE_MS * (1 + writtenBytes / CALL_BYTES);
  }

  /** Starts pacing one repair task. An urgent task never pauses for client requests. */
  begin(isUrgent = false): Slices {
    const runtime = this.#runtime;
    let [startedMs, written, doneBytes, sliceBytes] = [runtime.now(), this.#writtenBytes, 0, SLICE_BYTES];
    const bytesMax = (): number =>
      isUrgent || runtime.now() >= this.#idleAtMs ? Number.POSITIVE_INFINITY : sliceBytes;
    return {
      bytesMax,
      did: async (bytes) => {
        doneBytes += bytes;
        if (doneBytes < bytesMax()) return;
        await this.#pause(runtime.now() - startedMs);
        sliceBytes = SLICE_BYTES + this.#writtenBytes - written;
        [startedMs, written, doneBytes] = [runtime.now(), this.#writtenBytes, 0];
      },
    };
  }

  #pause(tookMs: number): Promise<void> {
    const nowMs = this.#runtime.now();
    if (this.#earnedMs === 0)
      return nowMs < this.#resumesAtMs
        ? this.#runtime.pause(this.#resumesAtMs - nowMs)
        : this.#runtime.nextIteration();
    const owedMs =
      Math.max(0, this.#resumesAtMs - nowMs) + Math.min(PAUSE_MS_MAX, PAUSE_FACTOR * tookMs, this.#earnedMs);
    this.#earnedMs = 0;
    const waitMs = Math.min(WAIT_MS_MAX, Math.ceil(owedMs));
    this.#resumesAtMs = nowMs + waitMs;
    return this.#runtime.pause(waitMs);
  }
}
