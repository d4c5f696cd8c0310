/** Lets the digest requests of small reads in different partitions share one call to a replica. */
import { MendlogError } from '@mendlog/core';
import type { RangeDigest } from '@mendlog/core/quorum';
import type { Cancellation } from '@mendlog/transport/abandonment';
import { SharedCalls } from '@mendlog/transport/shared-calls';
import type { Peers } from '../peers/peers.ts';
import type { DigestsOutcome, DigestsRequest } from '../protocol/peer-calls/read-calls.ts';

interface CallOptions {
  readonly signal: Cancellation;
  readonly timeoutMs: number;
}

interface SharedRequest {
  readonly request: DigestsRequest;
  readonly options: CallOptions;
}

type FetchDigests = (
  node: string,
  request: DigestsRequest,
  options: CallOptions,
) => Promise<readonly RangeDigest[]>;

/** The most records that a shared call covers, so that a read by ID never waits for a long scan. */
const SHARED_RECORDS_MAX = 256;

export function sharingDigestCalls(peers: Pick<Peers, 'connectionTo'>): FetchDigests {
  const calls = new SharedCalls<SharedRequest, DigestsOutcome>({
    loadOf: ({ request }) => request.ranges.reduce((sum, { limit }) => sum + limit, 0) / SHARED_RECORDS_MAX,
    ifMissing() {
      throw new MendlogError('MALFORMED', 'the response lacks a requested digest');
    },
  });
  return async (node, request, options) => {
    // A connection is bound to a membership epoch, so a call never mixes epochs.
    const connection = peers.connectionTo(node);
    const { digests, digestsOfEach } = connection.call.peer;
    const outcome = await calls.submit(connection, { request, options }, async (all) => {
      if (all.length === 1) return [await digests.query(request, options)];
      // A shared call is not cancelled with one of its reads, and lasts as long as the longest of them.
      const timeoutMs = Math.max(...all.map((one) => one.options.timeoutMs));
      return await digestsOfEach.query({ requests: all.map((one) => one.request) }, { timeoutMs });
    });
    if ('error' in outcome) throw MendlogError.fromShape(outcome.error);
    return outcome.digests;
  };
}
