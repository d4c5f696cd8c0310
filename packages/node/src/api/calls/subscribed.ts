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

/** Checks the tokens of a process's subscriptions, but only after something has changed, so that idle ones cost nothing. */
class TokenChecks {
  readonly #runtime: Runtime;
  readonly #standing: () => string;
  readonly #subscriptions = new Map<AbortController, () => void>();
  #checked = '';
  #task: Task | undefined;

  constructor(runtime: Runtime, standing: () => string) {
    this.#runtime = runtime;
    this.#standing = standing;
  }

  add(expectServed: () => void, subscription: AbortController): Disposable {
    expectServed();
    this.#subscriptions.set(subscription, expectServed);
    this.#task ??= tasksOf(this.#runtime)
      .every('subscription-token-check', CHECK_MS, () => this.#checkAll())
      .withoutBackoff()
      .unref();
    return {
      [Symbol.dispose]: () => {
        this.#subscriptions.delete(subscription);
        if (this.#subscriptions.size > 0) return;
        this.#task?.stop();
        [this.#task, this.#checked] = [undefined, ''];
      },
    };
  }

  #checkAll(): void {
    const standing = this.#standing();
    if (standing === this.#checked) return;
    this.#checked = standing;
    for (const [subscription, expectServed] of this.#subscriptions) {
      try {
        expectServed();
      } catch (thrown) {
        subscription.abort(thrown);
      }
    }
  }
}

const checks = new WeakMap<() => string, TokenChecks>();

export async function* subscribed<Item>(
  tails: Pick<Tails, 'runtime' | 'admit'>,
  { signal, identity: { expectServed, standing } }: Pick<RequestCaller, 'signal' | 'identity'>,
  subscribe: (signal: AbortSignal) => AsyncIterable<Item>,
): AsyncGenerator<Item, void, undefined> {
  const { runtime } = tails;
  using _counted = tails.admit();
  using ended = new LinkedAbort(signal);
  using _checked =
    expectServed &&
    standing &&
    checks.getOrInsertComputed(standing, () => new TokenChecks(runtime, standing)).add(expectServed, ended);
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
