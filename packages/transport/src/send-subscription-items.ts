/**
 * Sends the items of a subscription's generator, pulling the next one only while there is credit. On
 * cancellation it calls the generator's `return()`, so that its `finally` blocks release their resources.
 */
import { MendlogError } from '@mendlog/core';
import type { Credits } from './flow-control.ts';
import { ITEM_OVERHEAD_BYTES } from './messages.ts';

export interface Sending {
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
