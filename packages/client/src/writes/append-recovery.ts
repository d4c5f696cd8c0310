/**
 * Decides what becomes of a run of appends that has failed, by the retry rule
 * (core/src/quorum/writes/append-retry-rule.ts). After an unknown outcome, it first asks a node to settle the run, and
 * has it written again only if it is missing. A lost reply therefore gives no append a second version.
 */
import { LIMITS, MendlogError, packedRunsBytes, packRuns, toMendlogError } from '@mendlog/core';
import {
  decideRetry,
  isMissing,
  isOutcomeUnknown,
  levelText,
  mayHaveStored,
  type RetryPolicy,
  requestedDelayMs,
} from '@mendlog/core/quorum';
import { atIterationEnd, type Batch, SharedCalls } from '@mendlog/transport/shared-calls';
import { mayWorkElsewhere, type NodeConnection, type NodePool } from '../connections/node-pool.js';
import { newRetryBudget } from '../connections/retry-budget.js';
import { traceOf } from '../tracing.js';
import { type AppendRetries, retryPolicyOf } from './append-retries.js';
import { type Outcome, outcomesIn } from './write-request.js';
import type { Stored, WriteRun } from './write-run.js';

export class AppendRecovery {
  /** Limits the retries after OVERLOADED. */
  readonly budget = newRetryBudget();
  readonly #pool: NodePool;
  readonly #retries: AppendRetries;
  readonly #pauses: Pick<RetryPolicy, 'pause'>;
  readonly #settles: SharedCalls<WriteRun, Outcome, string>;

  constructor(pool: NodePool, retries: AppendRetries) {
    this.#pool = pool;
    this.#retries = retries;
    this.#pauses = retryPolicyOf(pool.runtime, retries);
    this.#settles = new SharedCalls({
      loadOf: ({ records, bytes }) => Math.max(records / LIMITS.rangesMax, bytes / LIMITS.valueBytesMax),
      untilDue: atIterationEnd(pool.runtime),
    });
  }

  /** Resolves to the run's result if it turns out to be stored, to its final error, or to undefined to send it again. */
  async recover(run: WriteRun, failure: MendlogError): Promise<Stored | MendlogError | undefined> {
    const { isOutOfOrder } = failure.details;
    if (isOutOfOrder && run.how.isSerial) return failure;
    const { retries = this.#retries } = run.how;
    const { pause } = retries === this.#retries ? this.#pauses : retryPolicyOf(this.#pool.runtime, retries);
    let isInDoubt = mayHaveStored(failure) && !isOutOfOrder;
    for (let error = failure; ; ) {
      const { sends } = run.send;
      const decision = decideRetry(error, run.send, {
        waitsOut: (refusal) => isBusy(refusal) && this.budget.spend(),
        isExpired: run.how.signal?.aborted === true,
        ...retries.budgetAfter(error),
      });
      if (decision.action !== 'retry') return decision.error;
      run.send = decision.next;
      // Later appends are waiting, so the first unknown outcome is settled without a pause.
      if (sends > 1 || !isOutcomeUnknown(error)) await pause(sends, error);
      // Without a majority, the rule may go back to attempt 0, which needs no lookup.
      if (!isInDoubt || run.send.attempt === 0) return undefined;
      // The owner of a serial partition looks each retry up itself.
      const outcome = run.how.isSerial ? undefined : await this.#settle(run);
      if (outcome !== undefined && !(outcome instanceof MendlogError)) return outcome;
      // @mutation lost-reply-rewrites
      isInDoubt = outcome !== undefined && !isMissing(outcome);
      run.needsLookup = outcome?.details.isMissing !== true;
      if (isInDoubt) error = asFailedLookup(outcome as MendlogError);
      else return undefined;
    }
  }

  #settle(run: WriteRun): Promise<Outcome> {
    const { level } = run.how;
    const send = (runs: Batch<WriteRun>): Promise<Outcome[]> => {
      const groups = runs.map((one) => ({ partition: one.partition, runs: [one], floor: 0 }));
      const input = { packed: packRuns(groups, new Uint8Array(packedRunsBytes(groups))), consistency: level };
      const sendTo = async ({ call }: NodeConnection) =>
        outcomesIn(await call.batches.settle.mutate(input, { mayAbandon: true, ...traceOf(runs) }));
      return this.#pool.request(run.partition, sendTo, mayWorkElsewhere);
    };
    return this.#settles.submit(level === undefined ? '' : levelText(level), run, send).catch(toMendlogError);
  }
}

function isBusy(refusal: MendlogError): boolean {
  return (refusal.code === 'OVERLOADED' || refusal.code === 'RATE_LIMITED') && requestedDelayMs(refusal) > 0;
}

/** Marks the error of settling as one that has stored nothing itself, so that it raises no attempt number. */
function asFailedLookup({ code, message, details, cause }: MendlogError): MendlogError {
  return new MendlogError(code, message, { details: { lookupError: code, ...details }, cause });
}
