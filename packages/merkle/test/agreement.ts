// Helpers for checking that several kernels return the same result, or throw the same class of error.
import { expect } from 'vitest';

/** The result of a call, or the class of its error: kernels may word a refusal differently. */
export function outcomeOf(call: () => unknown): unknown {
  try {
    return call();
  } catch (thrown) {
    return thrown instanceof Error ? thrown.constructor : thrown;
  }
}

export function expectAgreement([first, ...others]: readonly unknown[]): void {
  for (const other of others) expect(other).toEqual(first);
}
