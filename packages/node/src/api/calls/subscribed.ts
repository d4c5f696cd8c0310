/**
 * Runs a caller's subscription within the limit on tails. It ends when the caller's token is revoked or expires, or when
 * this process has gone too long without syncing its tokens.
 */

import { LinkedAbort } from '@mendlog/transport/abort-signals';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { Tails } from '../../protocol/record-service.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';

/** How often the tokens of idle subscriptions are checked. */
const CHECK_MS = 100;

/** Checks the tokens of a process's subscriptions, each once, however many subscriptions it has. */
class TokenChecks {
  readonly #runtime: Runtime;
  readonly #subscriptions = new Map<() => void, Set<AbortController>>();
  #task: Task | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  add(expectServed: () => void, subscription: AbortController): Disposable {
    const own = this.#subscriptions.getOrInsertComputed(expectServed, () => new Set()).add(subscription);
    this.#task ??= tasksOf(this.#runtime)
      .every('subscription-token-check', CHECK_MS, () => this.#checkAll())
      .withoutBackoff()
      .unref();
    return {
      [Symbol.dispose]: () => {
        if (own.delete(subscription) && own.size === 0) this.#subscriptions.delete(expectServed);
        if (this.#subscriptions.size > 0) return;
        this.#task?.stop();
        this.#task = undefined;
      },
    };
  }

  #checkAll(): void {
    for (const [expectServed, subscriptions] of this.#subscriptions) {
      try {
        expectServed();
      } catch (thrown) {
        for (const subscription of subscriptions) subscription.abort(thrown);
      }
    }
  }
}

const checks = new WeakMap<Runtime, TokenChecks>();

export async function* subscribed<Item>(
  tails: Tails,
  { signal, identity: { expectServed } }: RequestCaller,
  subscribe: (signal: AbortSignal) => AsyncIterable<Item>,
): AsyncGenerator<Item, void, undefined> {
  const { runtime } = tails;
  using _counted = tails.admit();
  using ended = new LinkedAbort(signal);
  using _checked =
    expectServed &&
    checks.getOrInsertComputed(runtime, () => new TokenChecks(runtime)).add(expectServed, ended);
  try {
    for await (const item of subscribe(ended.signal)) {
      expectServed?.();
      yield item;
    }
  } catch (thrown) {
    if (!ended.signal.aborted) throw thrown;
  }
  if (signal?.aborted !== true) ended.signal.throwIfAborted();
}
