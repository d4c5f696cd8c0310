/** The loop around the retry rule (write-retry-rule.ts), for writers that keep no state of their own between sends. */
import { type MendlogError, toMendlogError } from '../../errors/mendlog-error.ts';
import { type AppendBudget, type AppendSend, decideRetry, FIRST_SEND } from './write-retry-rule.ts';

export interface RetryPolicy {
  /** Returns the retry budget. Called after each failed send. */
  budgetAfter(error: MendlogError): AppendBudget;
  /** Waits before the next send. `error` is the latest of the failures. */
  pause(failures: number, error: MendlogError): Promise<void>;
}

/** Sends a write until it succeeds or the retry rule gives up. Once `signal` has aborted, no further send starts. */
export async function sendWithRetries<Result>(
  policy: RetryPolicy,
  write: (send: AppendSend) => Promise<Result>,
  signal?: { throwIfAborted(): void },
): Promise<Result> {
  for (let send = FIRST_SEND; ;) {
    signal?.throwIfAborted();
    try {
      return await write(send);
    } catch (thrown) {
      const error = toMendlogError(thrown);
      const decision = decideRetry(error, send, policy.budgetAfter(error));
      if (decision.action !== 'retry') throw decision.error;
      await policy.pause(send.sends, error);
      send = decision.next;
    }
  }
}
