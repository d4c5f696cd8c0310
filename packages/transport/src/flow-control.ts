/**
 * Credit-based flow control for subscriptions: the consumer grants bytes and the server spends them. The
 * server overdraws by at most one item, then waits for more credit.
 */
import { LIMITS, MendlogError } from '@mendlog/core';
import { ITEM_OVERHEAD_BYTES } from './messages.ts';
import { Waiters } from './timed-waits.ts';

/**
 * The server's credit balance for one subscription. It is capped at `subscriptionBytesMax`, however much is granted.
 */
export class Credits {
  #bytes: number;
  readonly #granted = new Waiters();

  constructor(bytes: number) {
    this.#bytes = Math.min(bytes, LIMITS.subscriptionBytesMax);
  }

  grant(bytes: number): void {
    this.#bytes = Math.min(this.#bytes + bytes, LIMITS.subscriptionBytesMax);
    if (this.#bytes > 0) this.#granted.check();
  }

  spend(bytes: number): void {
    this.#bytes -= bytes;
  }

  /** Resolves when credit is available or the signal aborts. */
  async available(signal: AbortSignal): Promise<void> {
    if (this.#bytes <= 0) await this.#granted.next(signal);
  }
}

/** The consumer's flow-control window. It grants consumed credit back to the server, half a window at a time. */
export class CreditWindow {
  readonly bytes: number;
  /** The cost of the item that is being delivered. */
  arrivingBytes = 0;
  #consumedBytes = 0;
  #grant: (bytes: number) => void = () => {};

  constructor(bytes: number = LIMITS.subscriptionBytesMax) {
    // A window beyond the limit would never be half consumed.
    this.bytes = Math.min(bytes, LIMITS.subscriptionBytesMax);
  }

  onGrant(grant: (bytes: number) => void): void {
    this.#grant = grant;
  }

  consumed(bytes: number): void {
    this.#consumedBytes += bytes;
    if (this.#consumedBytes * 2 < this.bytes) return;
    this.#grant(this.#consumedBytes);
    this.#consumedBytes = 0;
  }
}

interface Sending {
  readonly credits: Credits;
  /** Aborts when the subscription is cancelled. */
  readonly signal: AbortSignal;
  /** Sends one item, and returns the size of its message in bytes. */
  readonly send: (item: unknown) => number;
}

/** Sends a generator's items until it ends or the signal aborts. Rejects with any error that the generator throws. */
export async function sendItems(produced: unknown, { credits, signal, send }: Sending): Promise<void> {
  if (!isAsyncIterable(produced))
    throw new MendlogError('INTERNAL', 'a subscription must be an async generator');
  const iterator = produced[Symbol.asyncIterator]();
  try {
    for (;;) {
      await credits.available(signal);
      if (signal.aborted) return;
      const next = await iterator.next();
      if (next.done === true || signal.aborted) return;
      credits.spend(send(next.value) + ITEM_OVERHEAD_BYTES);
    }
  } finally {
    await iterator.return?.();
  }
}

function isAsyncIterable(produced: unknown): produced is AsyncIterable<unknown> {
  return typeof produced === 'object' && produced !== null && Symbol.asyncIterator in produced;
}
