/** One way between two processes, for those whose bytes are to pass it. */
import { systemRuntime } from '@mendlog/transport/system-runtime';

/** hold: bytes wait; refuse: connections are broken, and no new one comes about. */
export type Passage = 'open' | 'hold' | 'refuse';

/** Who waits until it is open are as many as connections at most, two each. */
export class LinkGate {
  #passage: Passage = 'open';
  #delayMs = 0;
  readonly #waiting = new Set<() => void>();

  get isRefused(): boolean {
    return this.#passage === 'refuse';
  }

  set(passage: Passage, delayMs = 0): void {
    this.#passage = passage;
    this.#delayMs = delayMs;
    if (passage === 'hold') return;
    for (const go of this.#waiting) go();
    this.#waiting.clear();
  }

  /** Resolves when what is to pass now has passed. */
  async pass(): Promise<void> {
    if (this.#delayMs > 0) await systemRuntime.pause(this.#delayMs);
    while (this.#passage === 'hold') await new Promise<void>((go) => this.#waiting.add(go));
  }
}
