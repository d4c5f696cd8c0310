/** The outcomes of several writes that were started together. */
import { MendlogError, toMendlogError } from '@mendlog/core';
import { isOutcomeUnknown } from '@mendlog/core/quorum';
import type { WriteOptions } from '../call-options.ts';
import type { WriteResult } from './write-run.ts';

/** The result of one write of `appendAll()` or `putMany()`. */
export type WriteSettled =
  ({ readonly ok: true } & WriteResult) | { readonly ok: false; readonly error: MendlogError };

/**
 * The rejection of `appendAll()` and `putMany()`. Its code is that of the first value whose outcome is unknown, or else of the first
 * that failed. Whatever the code, other values may be stored.
 */
export class AppendAllError extends MendlogError {
  /** The outcome of each value, in order. Those with `ok` are stored. */
  readonly results: readonly WriteSettled[];

  /** @internal */
  constructor(results: readonly WriteSettled[], cause: MendlogError) {
    const stored = results.filter(({ ok }) => ok).length;
    const index = results.findIndex((result) => !result.ok && result.error === cause);
    super(
      cause.code,
      `${stored} of ${results.length} values were acknowledged (see error.results); the value at index ${index} failed: ${cause.message}`,
      { details: { ...cause.details, stored, index }, cause },
    );
    this.results = results;
  }
}

export async function settled(
  writes: readonly Promise<WriteResult>[],
  { signal }: WriteOptions,
): Promise<WriteSettled[]> {
  const outcomes = await Promise.allSettled(writes);
  return outcomes.map((outcome) =>
    outcome.status === 'fulfilled'
      ? withRepeat({ ok: true as const, ...outcome.value }, outcome.value)
      : {
          ok: false,
          error: outcome.reason === signal?.reason ? aborted(signal) : toMendlogError(outcome.reason),
        },
  );
}

/** Throws AppendAllError unless all are stored. */
export function expectAllStored(results: readonly WriteSettled[]): void {
  const errors = results.flatMap((result) => (result.ok ? [] : result.error));
  const cause = errors.find(isOutcomeUnknown) ?? errors[0];
  if (cause !== undefined) throw new AppendAllError(results, cause);
}

/** Returns the results without `ok`. Throws AppendAllError unless all are stored. */
export function allStored(results: readonly WriteSettled[]): WriteResult[] {
  expectAllStored(results);
  return results.flatMap((result) =>
    result.ok ? withRepeat({ version: result.version, id: result.id, acks: result.acks }, result) : [],
  );
}

/** Resolves to the outcome of each value of a call of `appendAll()` or `putMany()`, also if some have failed. */
export async function outcomesOf(
  appending: Promise<readonly (WriteResult | WriteSettled)[]>,
): Promise<readonly WriteSettled[]> {
  try {
    return (await appending).map((result) => ({ ok: true, ...result }));
  } catch (thrown) {
    if (thrown instanceof AppendAllError) return thrown.results;
    throw thrown;
  }
}

/** Gives a result the non-enumerable `isRepeat` of its source. */
export function withRepeat<Result extends WriteResult>(
  result: Result,
  { isRepeat }: Pick<WriteResult, 'isRepeat'>,
): Result {
  return isRepeat === undefined ? result : Object.defineProperty(result, 'isRepeat', { value: isRepeat });
}

function aborted(signal: AbortSignal | undefined): MendlogError {
  const why = 'the caller aborted the write: its outcome is unknown';
  return new MendlogError('CONNECTION_LOST', why, { cause: signal?.reason });
}
