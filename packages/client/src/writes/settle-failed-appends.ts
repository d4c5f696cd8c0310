/**
 * Decides what becomes of a run of appends that has failed, by the retry rule
 * (core/src/quorum/retries/write-retry-rule.ts). After an unknown outcome, it first asks a node to settle the run, and
 * has it written again only if it is missing. A lost reply therefore gives no append a second version.
 */
import { LIMITS, MendlogError, packedRunsBytes, packRuns, RetryBudget, toMendlogError } from '@mendlog/core';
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
import { mayWorkElsewhere, type NodeConnection, type NodePool } from '../connections/pick-and-pool-nodes.ts';
import { traceOf } from '../tracing.ts';
import { type AppendRetries, retryPolicyOf } from './retry-limits-and-backoff.ts';
import { type Outcome, outcomesIn } from './write-request.ts';
import type { WriteRun } from './write-run.ts';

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

  /** Counts a failure against the run's budget. Returns the error with which the run ends, unless it is retried. */
  finalError(run: WriteRun, error: MendlogError): MendlogError | undefined {
    if (error.details.isOutOfOrder && run.how.isSerial) return error;
    const decision = decideRetry(error, run.send, {
      waitsOut: (refusal) => isBusy(refusal) && this.budget.spend(),
      isExpired: run.how.signal?.aborted === true,
      ...(run.how.retries ?? this.#retries).budgetAfter(error),
    });
    run.send = decision.next;
    return decision.action === 'retry' ? undefined : decision.error;
  }

  /**
   * Follows a failure that was not final. Resolves to the run's result if it turns out to be stored, to its final error, or
   * to undefined once it should be sent again.
   */
  async recover(run: WriteRun, failure: MendlogError): Promise<Outcome | undefined> {
    const { retries, isSerial } = run.how;
    const { pause } = retries === undefined ? this.#pauses : retryPolicyOf(this.#pool.runtime, retries);
    const isInDoubt = mayHaveStored(failure) && !failure.details.isOutOfOrder;
    for (let error = failure; ;) {
      const failures = run.send.sends - 1;
      // Later appends are waiting, so the first unknown outcome is settled without a pause.
      if (failures > 1 || !isOutcomeUnknown(error)) await pause(failures, error);
      // Without a majority, the rule may go back to attempt 0, which needs no lookup.
      if (!isInDoubt || run.send.attempt === 0) return undefined;
      // The owner of a serial partition looks each retry up itself, and so does a node that cannot settle.
      const outcome = isSerial ? undefined : await this.#settle(run);
      if (outcome !== undefined && !(outcome instanceof MendlogError)) return outcome;
      run.needsLookup = outcome?.details.isMissing !== true;
      // @mutation lost-reply-rewrites
      if (outcome === undefined || isMissing(outcome)) return undefined;
      error = asFailedLookup(outcome);
      const final = this.finalError(run, error);
      if (final !== undefined) return final;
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

/**
 * Limits retries after OVERLOADED to about a tenth of successful calls, plus a small burst. Unlimited retries
 * would turn a brief overload into a lasting one ("The Site Reliability Workbook", O'Reilly 2018).
 */
function newRetryBudget(): RetryBudget {
  return new RetryBudget({ tokensMax: 100, earned: 0.1 });
}
