/**
 * Expands `prefix*` patterns. A node knows only the partitions that it holds and those in the catalog, so
 * the list is complete only if every possible replica set has a read quorum among the nodes that respond.
 * It uses calls that earlier releases serve too.
 */

import { LIMITS, MendlogError } from '@mendlog/core';
import { allowsPartition, cursorAfter } from '@mendlog/core/cluster';
import { type ConsistencyLevel, responsesNeeded } from '@mendlog/core/quorum';
import type { Peers } from '../../../peers/peers.js';
import type { Placement } from '../../../peers/placement.js';
import type { Handlers } from '../../../protocol/handler-types.js';
import type { RequestedLevel } from '../../../protocol/record-service.js';
import { forwardedFor, type RequestCaller } from '../../../protocol/request-caller.js';
import type { ReplicaRecovery } from '../../../repair/recovery/replica-recovery.js';
import type { NodeCalls } from '../all-calls.js';
import type { partitions } from '../partitions/procedures.js';

export interface NameSources {
  readonly peers: Peers<NodeCalls>;
  readonly placement: Pick<Placement, 'replicationFactor'>;
  readonly recovery: Pick<ReplicaRecovery, 'greeting'>;
  readonly listHere: Handlers<typeof partitions>['list'];
  readonly consistency: ConsistencyLevel;
  readonly readTimeoutMs: number;
}

interface NamesRequest {
  readonly level: RequestedLevel;
  readonly caller: RequestCaller;
}

interface NodeNames {
  readonly names: readonly string[];
  readonly isInSync: boolean;
}

const NO_NAMES: NodeNames = { names: [], isInSync: false };
const PAGE_NAMES = 1000;

/** Returns the names in order. Rejects with UNAVAILABLE or TOO_LARGE. */
export function partitionsMatching(
  sources: NameSources,
  patterns: readonly string[],
  how: NamesRequest,
): Promise<string[]> {
  return sources.peers.view.retried(() => matchingIn(sources, patterns, how));
}

async function matchingIn(
  sources: NameSources,
  patterns: readonly string[],
  { level, caller }: NamesRequest,
): Promise<string[]> {
  const wildcards = patterns.filter((pattern) => pattern.endsWith('*'));
  if (wildcards.length === 0) return patterns.toSorted();
  const { voters: nodeIds } = sources.peers;
  const { replicationFactor } = sources.placement;
  const needed = responsesNeeded(level ?? sources.consistency, replicationFactor);
  const responses = await Promise.all(
    nodeIds.map((node) => namesOn(sources, node, { wildcards, caller }).catch(() => NO_NAMES)),
  );
  const missing = nodeIds.filter((_, i) => responses[i]?.isInSync !== true);
  if (missing.length > replicationFactor - needed)
    throw new MendlogError(
      'UNAVAILABLE',
      `the partitions that match a pattern cannot be listed: ${missing.join(', ')} cannot be reached or are still recovering`,
      { details: { needed, missing } },
    );
  const exact = patterns.filter((pattern) => !pattern.endsWith('*'));
  const names = new Set([...exact, ...responses.flatMap((response) => response.names)]);
  if (names.size <= LIMITS.searchPartitionsMax) return [...names].sort();
  throw new MendlogError(
    'TOO_LARGE',
    `more than ${LIMITS.searchPartitionsMax} partitions match; use a longer prefix`,
  );
}

async function namesOn(
  { peers, recovery, listHere, readTimeoutMs }: NameSources,
  node: string,
  { wildcards, caller }: { readonly wildcards: readonly string[]; readonly caller: RequestCaller },
): Promise<NodeNames> {
  const options = { ...forwardedFor(caller), timeoutMs: readTimeoutMs };
  const call = node === peers.self ? undefined : peers.connectionTo(node).call;
  // Before the names, which are complete only if the node was in sync by then.
  const { epoch } = peers.view;
  const heartbeat = await call?.peer.heartbeat.query({}, options);
  const { votes } = heartbeat ?? recovery.greeting;
  // A node in a later epoch may have discarded partitions.
  await peers.view.reach(heartbeat?.membership?.epoch ?? 0);
  const wanted = { read: wildcards };
  const names: string[] = [];
  let cursor = cursorAfter(wanted, '');
  while (cursor !== undefined && names.length <= LIMITS.searchPartitionsMax) {
    const input = { cursor, limit: PAGE_NAMES };
    const page = await (call === undefined
      ? listHere(input, caller)
      : call.partitions.list.query(input, options));
    for (const { partitionId } of page.partitions)
      if (allowsPartition(wanted, 'read', partitionId)) names.push(partitionId);
    cursor = page.next === undefined ? undefined : cursorAfter(wanted, page.next);
  }
  peers.view.expect(epoch);
  return { names, isInSync: votes === true };
}
