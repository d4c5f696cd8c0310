/** The RPCs between nodes. They require the cluster secret, and are served by nodes, not gateways. */

import { catalogCalls } from './peer-calls/catalog-calls.js';
import { erasureCalls } from './peer-calls/erasure-calls.js';
import { historyCalls } from './peer-calls/history-calls.js';
import { jobCalls } from './peer-calls/job-calls.js';
import { membershipCalls } from './peer-calls/membership-calls.js';
import { readCalls } from './peer-calls/read-calls.js';
import { repairCalls } from './peer-calls/repair-calls.js';
import { retentionCalls } from './peer-calls/retention-calls.js';
import { searchCalls } from './peer-calls/search-calls.js';
import { statusCalls } from './peer-calls/status-calls.js';
import { tokenCalls } from './peer-calls/token-calls.js';
import { writeCalls } from './peer-calls/write-calls.js';

/** All peer calls. The groups share one namespace on the wire, so a name may occur in only one of them. */
export const peer: typeof statusCalls &
  typeof writeCalls &
  typeof readCalls &
  typeof searchCalls &
  typeof retentionCalls &
  typeof repairCalls &
  typeof catalogCalls &
  typeof historyCalls &
  typeof tokenCalls &
  typeof jobCalls &
  typeof erasureCalls &
  typeof membershipCalls = {
  ...statusCalls,
  ...writeCalls,
  ...readCalls,
  ...searchCalls,
  ...retentionCalls,
  ...repairCalls,
  ...catalogCalls,
  ...historyCalls,
  ...tokenCalls,
  ...jobCalls,
  ...erasureCalls,
  ...membershipCalls,
};

/** The calls that carry the caller's epoch. */
export const EPOCH_CALLS: readonly string[] = Object.entries(peer).flatMap(([name, call]) =>
  call.inAnyEpoch ? [] : name,
);
