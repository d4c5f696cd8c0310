/**
 * Runs a caller's subscription within the limit on tails. It ends when the caller's token is revoked or expires, or when
 * this process has gone too long without syncing its tokens.
 */

import { LinkedAbort } from '@mendlog/transport/abort-signals';
import type { Runtime } from '@mendlog/transport/runtime';
import { SharedTask } from '@mendlog/transport/tasks';
import type { Identity } from '../../protocol/identity.ts';
import type { Tails } from '../../protocol/record-service.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import { watchStanding } from '../access/watch-standing.ts';

/** How often the tokens of idle subscriptions are checked. */
const CHECK_MS = 100;

/** The checks of each process that has subscriptions, by its `standing`. */
const checks = new WeakMap<() => string, SharedTask<() => void>>();

/** Aborts a subscription once its token is no longer served, until the result is disposed of. */
function checkedWhileIdle(
  runtime: Runtime,
  { expectServed, standing }: Identity,
  subscription: AbortController,
): Disposable | undefined {
  if (expectServed === undefined || standing === undefined) return undefined;
  expectServed();
  const shared = checks.getOrInsertComputed(standing, () => sharedChecks(runtime, standing));
  return shared.join(() => {
    try {
      expectServed();
    } catch (thrown) {
      subscription.abort(thrown);
    }
  });
}

function sharedChecks(runtime: Runtime, standing: () => string): SharedTask<() => void> {
  return new SharedTask((all) =>
    watchStanding(runtime, { task: 'subscription-token-check', everyMs: CHECK_MS, standing }, () => {
      for (const check of all) check();
    }),
  );
}

export async function* subscribed<Item>(
  tails: Pick<Tails, 'runtime' | 'admit'>,
  { signal, identity }: Pick<RequestCaller, 'signal' | 'identity'>,
  subscribe: (signal: AbortSignal) => AsyncIterable<Item>,
): AsyncGenerator<Item, void, undefined> {
  using _counted = tails.admit();
  using ended = new LinkedAbort(signal);
  using _checked = checkedWhileIdle(tails.runtime, identity, ended);
  try {
    for await (const item of subscribe(ended.signal)) {
      identity.expectServed?.();
      yield item;
    }
  } catch (thrown) {
    if (!ended.signal.aborted) throw thrown;
  }
  if (signal?.aborted !== true) ended.signal.throwIfAborted();
}
