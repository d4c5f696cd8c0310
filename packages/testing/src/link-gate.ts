/** Controls one direction of a link between two processes. */
import { systemRuntime } from '@mendlog/transport/system-runtime';

/** hold: data is held back. refuse: connections are reset and new ones are rejected. */
export type LinkMode = 'open' | 'hold' | 'refuse';

/** The set of waiters is bounded: at most two per connection. */
export class LinkGate {
  #state: LinkMode = 'open';
  #delayMs = 0;
  readonly #waiting = new Set<() => void>();

  get isRefused(): boolean {
    return this.#state === 'refuse';
  }

  set(state: LinkMode, delayMs = 0): void {
    this.#state = state;
    this.#delayMs = delayMs;
    if (state === 'hold') return;
    for (const go of this.#waiting) go();
    this.#waiting.clear();
  }

  /** Resolves after the configured delay, once the gate is not holding data. */
  async pass(): Promise<void> {
    if (this.#delayMs > 0) await systemRuntime.pause(this.#delayMs);
    while (this.#state === 'hold') await new Promise<void>((go) => this.#waiting.add(go));
  }
}
