/** The RPCs between nodes. They require the cluster secret, and are served by nodes, not gateways. */

import { catalogCalls } from './peer-calls/catalog-calls.ts';
import { historyCalls } from './peer-calls/history-calls.ts';
import { jobCalls } from './peer-calls/job-calls.ts';
import { membershipCalls } from './peer-calls/membership-calls.ts';
import { readCalls } from './peer-calls/read-calls.ts';
import { repairCalls } from './peer-calls/repair-calls.ts';
import { statusCalls } from './peer-calls/status-calls.ts';
import { tokenCalls } from './peer-calls/token-calls.ts';
import { writeCalls } from './peer-calls/write-calls.ts';

/** The replica's peer calls. They share one namespace on the wire, also with those of the extensions. */
export const peer: typeof statusCalls &
  typeof writeCalls &
  typeof readCalls &
  typeof repairCalls &
  typeof catalogCalls &
  typeof historyCalls &
  typeof tokenCalls &
  typeof jobCalls &
  typeof membershipCalls = {
  ...statusCalls,
  ...writeCalls,
  ...readCalls,
  ...repairCalls,
  ...catalogCalls,
  ...historyCalls,
  ...tokenCalls,
  ...jobCalls,
  ...membershipCalls,
};

export type PeerCallTable = Readonly<Record<string, { readonly inAnyEpoch: boolean }>>;

/** Returns the names of the calls that carry the caller's epoch: the replica's, and those of the extensions. */
export function epochCalls(extensionCalls: PeerCallTable): string[] {
  return Object.entries({ ...peer, ...extensionCalls }).flatMap(([name, call]) =>
    call.inAnyEpoch ? [] : name,
  );
}
