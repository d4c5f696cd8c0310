/**
 * Lets the outline requests of one event-loop iteration share a few calls per peer. An outline is a replica's digests
 * for part of a partition, which a search compares across a quorum.
 */

import { LIMITS, MendlogError } from '@mendlog/core';
import type { Outline, OutlineRequest } from '@mendlog/query';
import { atIterationEnd, SharedCalls } from '@mendlog/transport/shared-calls';
import type { CommonParts } from '../peers/common-parts.ts';
import type { Peers } from '../peers/peers.ts';
import type { OutlineOutcome } from '../protocol/peer-calls/read-calls.ts';

interface OutlineSources extends CommonParts<'runtime' | 'readTimeoutMs'> {
  readonly peers: Pick<Peers, 'connectionTo'>;
}

type PeerRequest = OutlineRequest & { readonly replicas: number };

export type FetchOutline = (node: string, request: PeerRequest) => Promise<Outline>;

export function sharingOutlineCalls({
  runtime,
  peers,
  readTimeoutMs: timeoutMs,
}: OutlineSources): FetchOutline {
  const calls = new SharedCalls<PeerRequest, OutlineOutcome>({
    itemsMax: LIMITS.searchOutlinesMax,
    // When a replica is late, a separate timer sends each request to the next one. Those should share calls too.
    untilDue: atIterationEnd(runtime),
  });
  return async (node, request) => {
    // A connection is bound to a membership epoch, so a call never mixes epochs.
    const connection = peers.connectionTo(node);
    const outcome = await calls.submit(connection, request, async (all) => {
      const outcomes: OutlineOutcome[] = [];
      while (outcomes.length < all.length) {
        const requests = all.slice(outcomes.length);
        outcomes.push(...(await connection.call.peer.outlines.query({ requests }, { timeoutMs })));
      }
      return outcomes;
    });
    if ('error' in outcome) throw MendlogError.fromShape(outcome.error);
    return outcome;
  };
}
