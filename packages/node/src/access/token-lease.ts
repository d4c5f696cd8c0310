/** The setting `tokenLeaseMs`, and the calls that it applies to. */
import { MendlogError } from '@mendlog/core';
import type { Needs } from '../replication/protocol/identity.js';

/** Heartbeats renew the lease every 250 ms, so a shorter one would lapse in a healthy cluster. */
const LEASE_MS_MIN = 500;
export const TOKEN_LEASE_EXPECTED = `0, or an integer of at least ${LEASE_MS_MIN}`;

export function isTokenLease(leaseMs: number): boolean {
  return leaseMs === 0 || (Number.isSafeInteger(leaseMs) && leaseMs >= LEASE_MS_MIN);
}

/** Throws BAD_CONFIG. */
export function checkTokenLease(leaseMs = 0): number {
  if (isTokenLease(leaseMs)) return leaseMs;
  throw new MendlogError('BAD_CONFIG', `tokenLeaseMs is ${leaseMs}: expected ${TOKEN_LEASE_EXPECTED}`);
}

/** Monitoring must work during an outage, and a client needs the layout to find another node. */
export function needsLease(path: string, needs: Needs): boolean {
  return needs !== 'nothing' && needs !== 'observe' && path !== 'cluster.layout';
}

export function notSynced(what: string): MendlogError {
  return new MendlogError('UNAVAILABLE', `this process ${what}: it cannot reach a majority of the nodes`, {
    details: { tokensSynced: false },
  });
}

export function isNotSynced({ details }: MendlogError): boolean {
  return details.tokensSynced === false;
}
