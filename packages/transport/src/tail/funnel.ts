/** Merges the items of concurrent producers into one iteration. Each producer waits until its item has been consumed. */
import { LinkedAbort } from '../abort-signals.ts';

export class Funnel<Item> implements Disposable {
  readonly #ended: LinkedAbort;
  readonly #offers: { readonly item: Item; readonly consumed: () => void }[] = [];
  #wake = (): void => {};

  constructor(signal: AbortSignal | undefined) {
    this.#ended = new LinkedAbort(signal);
    this.signal.addEventListener('abort', () => {
      for (const { consumed } of this.#offers.splice(0)) consumed();
      this.#wake();
    });
  }

  /** Aborts when the iteration has ended or failed, and the producers should stop. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** Resolves when the item after this one is requested. Rejects if the iteration ends first. */
  async offer(item: Item): Promise<void> {
    this.signal.throwIfAborted();
    await new Promise<void>((consumed) => {
      this.#offers.push({ item, consumed });
      this.#wake();
    });
    this.signal.throwIfAborted();
  }

  /** Makes the iteration throw. */
  readonly fail = (thrown: unknown): void => this.#ended.abort(thrown);

  async *items(): AsyncGenerator<Item, never, undefined> {
    for (;;) {
      this.signal.throwIfAborted();
      const [offer] = this.#offers;
      if (offer !== undefined) {
        yield offer.item;
        this.#offers.shift()?.consumed();
      } else
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
    }
  }

  [Symbol.dispose](): void {
    this.#ended.abort();
    this.#ended[Symbol.dispose]();
  }
}
