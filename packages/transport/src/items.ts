/**
 * Iterates over a subscription with backpressure: at most one window of items is in flight or buffered, and
 * the server pauses until some are consumed. With a plain `subscribe`, an item is consumed when `onData`
 * returns; here, when the next item is requested.
 */
import type { SubscribeOptions } from './calls.ts';
import { CreditWindow } from './flow-control.ts';
import { Waiters } from './timed-waits.ts';

export interface ItemsOptions {
  /** The size of the flow-control window. The default and maximum is LIMITS.subscriptionBytesMax. */
  readonly windowBytes?: number | undefined;
  /** Aborts the wait for an item. The iterator then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Turns a subscription into an async iterator, which ends with the subscription, throws its error after any buffered
 * items, and unsubscribes when the consumer stops:
 * `itemsOf<Item>((options) => connection.call.some.thing.subscribe(input, options))`.
 */
export async function* itemsOf<Item>(
  subscribe: (options: SubscribeOptions<Item>) => { unsubscribe(): void },
  { windowBytes, signal }: ItemsOptions = {},
): AsyncGenerator<Item, void, undefined> {
  const window = new CreditWindow(windowBytes);
  let waiting: { readonly item: Item; readonly bytes: number }[] = [];
  let end: { readonly error?: unknown } | undefined;
  const news = new Waiters();
  const endWith = (how: { readonly error?: unknown }) => {
    if (!signal?.aborted) end ??= how;
    news.check();
  };
  const subscription = subscribe({
    window,
    onData: (item) => {
      waiting.push({ item, bytes: window.arrivingBytes });
      news.check();
    },
    onError: (error) => endWith({ error }),
    onComplete: () => endWith({}),
  });
  try {
    for (;;) {
      const batch = waiting;
      waiting = [];
      for (const { item, bytes } of batch) {
        yield item;
        window.consumed(bytes);
      }
      if (waiting.length > 0) continue;
      if (end !== undefined && 'error' in end) throw end.error;
      if (end !== undefined) return;
      signal?.throwIfAborted();
      await news.next(signal);
    }
  } finally {
    subscription.unsubscribe();
  }
}
