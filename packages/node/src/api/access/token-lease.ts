/**
 * The error that a process throws if it has not synced its tokens with a majority of the nodes, either since it started
 * or within `tokenLeaseMs` (the token lease).
 */
import { MendlogError, toMendlogError } from '@mendlog/core';
import type { Identity } from '../../protocol/identity.ts';

export function notSynced(what: string): MendlogError {
  return new MendlogError('UNAVAILABLE', `this process ${what}: it cannot reach a majority of the nodes`, {
    details: { tokensSynced: false },
  });
}

export function isNotSynced({ details }: MendlogError): boolean {
  return details.tokensSynced === false;
}

/** Returns the error of a lapsed lease, for a call that can do without one. Throws if the caller's token has ended. */
export function lapseFor(identity: Identity): MendlogError | undefined {
  try {
    identity.expectServed?.();
    return undefined;
  } catch (thrown) {
    const error = toMendlogError(thrown);
    if (isNotSynced(error)) return error;
    throw thrown;
  }
}
