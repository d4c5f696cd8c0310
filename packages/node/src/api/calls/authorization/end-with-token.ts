/**
 * Ends a subscription when its token is revoked or expires, or when this process has gone too long without syncing its
 * tokens (its token lease lapses).
 */

import { LinkedAbort } from '@mendlog/transport/abort-signals';
import type { Runtime } from '@mendlog/transport/runtime';
import { tasksOf } from '@mendlog/transport/tasks';
import type { Identity } from '../../../protocol/identity.ts';
import { abandonmentOf, RequestCaller } from '../../../protocol/request-caller.ts';

export interface Subscriber {
  readonly runtime: Runtime;
  /** Throws the error that ends the subscription. */
  readonly expectServed: () => void;
  readonly signal: AbortSignal | undefined;
}

/** How often the token of an idle subscription is checked. */
const CHECK_MS = 100;

export async function* whileServed<Item>(
  { runtime, expectServed, signal }: Subscriber,
  subscribe: (signal: AbortSignal) => AsyncIterable<Item>,
): AsyncGenerator<Item, void, undefined> {
  using ended = new LinkedAbort(signal);
  let refusal: unknown;
  const check = (): void => {
    try {
      expectServed();
    } catch (thrown) {
      refusal ??= thrown;
      ended.abort();
    }
  };
  const task = tasksOf(runtime).every('subscription-token-check', CHECK_MS, check).withoutBackoff().unref();
  try {
    for await (const item of subscribe(ended.signal)) {
      check();
      if (refusal !== undefined) break;
      yield item;
    }
  } catch (thrown) {
    throw refusal ?? thrown;
  } finally {
    task.stop();
  }
  if (refusal !== undefined) throw refusal;
}

/**
 * Runs a subscription handler until the caller's token becomes invalid, using whileServed(). The handler gets a caller
 * whose signal also aborts at that point.
 */
export function whileCallerServed<Item>(
  { runtime, identity, caller }: { runtime: Runtime; identity: Identity; caller: RequestCaller },
  handler: (watched: RequestCaller) => AsyncIterable<Item> | Promise<AsyncIterable<Item>>,
): AsyncGenerator<Item, void, undefined> {
  const { signal, clock, deadlineMs, paced } = caller;
  const { expectServed = () => {} } = identity;
  return whileServed({ runtime, expectServed, signal }, async function* (ended) {
    yield* await handler(new RequestCaller(abandonmentOf(ended), deadlineMs, { clock, identity, paced }));
  });
}
