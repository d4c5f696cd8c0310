/** Merges the items of concurrent producers into one iteration. Each producer waits until its item has been consumed. */
import { LinkedAbort, untilAborted } from '../abort-signals.ts';
import { Waiters } from '../timed-waits.ts';

/** Its signal aborts when the iteration has ended or failed, and the producers should stop. */
export class Funnel<Item> extends LinkedAbort {
  readonly #offers: { readonly item: Item; readonly consumed: () => void }[] = [];
  readonly #offered = new Waiters();

  /** Resolves when the item after this one is requested. Rejects if the iteration ends first. */
  async offer(item: Item): Promise<void> {
    const { promise, resolve: consumed } = Promise.withResolvers<void>();
    this.signal.throwIfAborted();
    this.#offers.push({ item, consumed });
    this.#offered.check();
    await untilAborted(this.signal, () => promise);
  }

  /** Makes the iteration throw. */
  readonly fail = (thrown: unknown): void => this.abort(thrown);

  async *items(): AsyncGenerator<Item, never, undefined> {
    for (;;) {
      this.signal.throwIfAborted();
      const offer = this.#offers.shift();
      if (offer === undefined) await this.#offered.next(this.signal);
      else yield offer.item;
      offer?.consumed();
    }
  }

  override [Symbol.dispose](): void {
    this.abort();
    super[Symbol.dispose]();
  }
}
