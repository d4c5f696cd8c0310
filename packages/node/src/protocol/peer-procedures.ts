/** The RPCs between nodes. They require the cluster secret, and are served by nodes, not gateways. */

import { catalogCalls } from './peer-calls/catalog-calls.js';
import { historyCalls } from './peer-calls/history-calls.js';
import { jobCalls } from './peer-calls/job-calls.js';
import { membershipCalls } from './peer-calls/membership-calls.js';
import { readCalls } from './peer-calls/read-calls.js';
import { repairCalls } from './peer-calls/repair-calls.js';
import { statusCalls } from './peer-calls/status-calls.js';
import { tokenCalls } from './peer-calls/token-calls.js';
import { writeCalls } from './peer-calls/write-calls.js';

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
