/**
 * The error that a process throws if it has not synced its tokens with a majority of the nodes, either since it started
 * or within `tokenLeaseMs` (the token lease).
 */
import { MendlogError } from '@mendlog/core';

export function notSynced(what: string): MendlogError {
  return new MendlogError('UNAVAILABLE', `this process ${what}: it cannot reach a majority of the nodes`, {
    details: { tokensSynced: false },
  });
}

export function isNotSynced({ details }: MendlogError): boolean {
  return details.tokensSynced === false;
}
