/** Serves the peer calls for trimming, retention rules, and the consumers that hold them back. */

import { handledRecords } from '@mendlog/core/logs';
import { runCooperatively } from '../../common/run-cooperatively.js';
import type { Handlers } from '../../protocol/handler-types.js';
import type { retentionCalls } from '../../protocol/peer-calls/retention-calls.js';
import { adoptTrim } from '../../repair/anti-entropy/adopt-trim.js';
import type { Replica } from '../replica-lifecycle.js';

export function retentionHandlers({
  runtime,
  store,
  recovery,
  usage,
  consumers,
}: Replica): Handlers<typeof retentionCalls> {
  return {
    trim: (trim) => adoptTrim(store, trim),
    retriedAppends: ({ partition }) => ({ packed: store.retriedAppends(partition) }),
    sizes: (request) => usage.sizes(request),
    slices: (request) => usage.slices(request),
    clearance: (request) => usage.clearance(request),
    deletions: ({ expiries }) => usage.deletions(expiries),
    handled(request, caller) {
      recovery.expectInSync(request.partition, undefined);
      return runCooperatively(runtime, handledRecords(store, request), caller);
    },
    leaseVote: (request) => consumers.election.vote(request),
  };
}
