/** The error of a process that has not synced its tokens, or whose token lease has lapsed. */
import { MendlogError } from '@mendlog/core';

export function notSynced(what: string): MendlogError {
  return new MendlogError('UNAVAILABLE', `this process ${what}: it cannot reach a majority of the nodes`, {
    details: { tokensSynced: false },
  });
}

export function isNotSynced({ details }: MendlogError): boolean {
  return details.tokensSynced === false;
}
