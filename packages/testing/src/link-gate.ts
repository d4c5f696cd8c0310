/** Controls one direction of a link between two processes. */
import { systemRuntime } from '@mendlog/transport/system-runtime';

/**
 * The state of a link. `open`: data passes. `hold`: data is held back. `refuse`: connections are reset and new ones are
 * rejected.
 */
export type LinkMode = 'open' | 'hold' | 'refuse';

/**
 * The length of one burst on a rate-limited link. A timer that fires up to this late does not reduce the link's rate.
 */
const BURST_MS = 10;

/** Blocks, delays or rate-limits the data in one direction of a link. At most two waiters per connection are queued. */
export class LinkGate {
  #state: LinkMode = 'open';
  #delayMs = 0;
  #bitsPerSecond = Number.POSITIVE_INFINITY;
  #busyUntilMs = 0;
  readonly #waiting = new Set<() => void>();

  get isRefused(): boolean {
    return this.#state === 'refuse';
  }

  get isDelayed(): boolean {
    return this.#delayMs > 0;
  }

  /** How much one connection may transmit before the others get their turn. */
  get burstBytes(): number {
    return Math.ceil((this.#bitsPerSecond * BURST_MS) / 8000);
  }

  /**
   * Sets the gate's mode, its one-way delay and its bandwidth. All connections through the gate share the bandwidth.
   */
  set(state: LinkMode, delayMs = 0, bitsPerSecond = Number.POSITIVE_INFINITY): void {
    if (!(bitsPerSecond > 0)) throw new TypeError(`bitsPerSecond is ${bitsPerSecond}: it must be above 0`);
    this.#state = state;
    this.#delayMs = delayMs;
    this.#bitsPerSecond = bitsPerSecond;
    if (state === 'hold') return;
    for (const go of this.#waiting) go();
    this.#waiting.clear();
  }

  /** Waits for as long as the bytes occupy the link, and resolves to the time at which they left. */
  async transmit(bytes: number): Promise<number> {
    const startMs = Math.max(this.#busyUntilMs, systemRuntime.now() - BURST_MS);
    this.#busyUntilMs = startMs + (8000 * bytes) / this.#bitsPerSecond;
    await pauseUntil(this.#busyUntilMs);
    return systemRuntime.now();
  }

  /** Resolves when the delay has passed since `sentMs`, and the gate is not holding data. */
  async pass(sentMs = systemRuntime.now()): Promise<void> {
    await pauseUntil(sentMs + this.#delayMs);
    while (this.#state === 'hold') await new Promise<void>((go) => this.#waiting.add(go));
  }
}

async function pauseUntil(timeMs: number): Promise<void> {
  const leftMs = timeMs - systemRuntime.now();
  if (leftMs > 0) await systemRuntime.pause(Math.ceil(leftMs));
}
