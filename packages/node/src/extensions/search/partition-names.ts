/**
 * Expands `prefix*` patterns. A node knows only the partitions that it holds and those in the catalog, so
 * the list is complete only if every possible replica set has a read quorum among the nodes that respond.
 * It waits for no more nodes than that.
 */

import { LIMITS, MendlogError, PARTITION_NAME_PATTERN, toMendlogError } from '@mendlog/core';
import { responsesNeeded } from '@mendlog/core/quorum';
import { knownNames } from '../../common/matching-partitions.ts';
import type { RequestedLevel } from '../../protocol/record-service.ts';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.ts';
import { callHedged, METADATA_LATE_MS } from '../../quorum/hedged-calls.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type { NodeNames, SearchPeers } from './peer-calls.ts';

export interface NameSources
  extends Uses<'store' | 'recovery' | 'catalog'>,
    Uses<'runtime' | 'consistency' | 'readTimeoutMs' | 'placement'> {
  readonly peers: SearchPeers;
}

export interface NamesRequest {
  readonly level: RequestedLevel;
  readonly caller: RequestCaller;
}

const NAME_CHARACTERS = '-.0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz';

/** Returns the sorted names of the partitions that match the patterns. Rejects with UNAVAILABLE or TOO_LARGE. */
export function partitionsMatching(
  sources: NameSources,
  patterns: readonly string[],
  how: NamesRequest,
): Promise<string[]> {
  return sources.peers.view.retried(() => matchingIn(sources, patterns, how));
}

/** Lists any number of partitions, by splitting a prefix that matches too many. It may add names that do not exist. */
export async function partitionsWithPrefix(
  prefix: string,
  matching: (patterns: readonly string[]) => Promise<string[]>,
): Promise<string[]> {
  try {
    return await matching([`${prefix}*`]);
  } catch (thrown) {
    if (toMendlogError(thrown).code !== 'TOO_LARGE') throw thrown;
  }
  let names = [prefix, `${prefix}@serial`].filter((name) => PARTITION_NAME_PATTERN.test(name));
  for (const next of NAME_CHARACTERS)
    names = names.concat(await partitionsWithPrefix(prefix + next, matching));
  return names;
}

async function matchingIn(
  sources: NameSources,
  patterns: readonly string[],
  { level, caller }: NamesRequest,
): Promise<string[]> {
  const wildcards = patterns.filter((pattern) => pattern.endsWith('*'));
  if (wildcards.length === 0) return patterns.toSorted();
  const { runtime, peers } = sources;
  const { voters } = peers;
  const { epoch } = peers.view;
  const { replicationFactor } = sources.placement;
  const needed = responsesNeeded(level ?? sources.consistency, replicationFactor);
  const spare = replicationFactor - needed;
  const ranked = peers.nearestFirst(voters);
  const names = new Set(patterns.filter((pattern) => !pattern.endsWith('*')));
  const responses = await callHedged(runtime, {
    lateMs: METADATA_LATE_MS,
    choose: (failures) => ({
      nodes: ranked.filter((node) => !failures.has(node)),
      needed: voters.length - spare,
    }),
    async send(node) {
      const options = { ...forwardedFor(caller), timeoutMs: sources.readTimeoutMs };
      const response =
        node === peers.self
          ? localNames(sources, wildcards)
          : await peers.connectionTo(node).call.peer.names.query({ wildcards }, options);
      for (const name of response.names) names.add(name);
      if (!response.isInSync) throw new MendlogError('NO_VOTE', `${node} is recovering`);
    },
  });
  peers.view.expect(epoch);
  const missing = voters.filter((node) => !responses.has(node));
  if (missing.length > spare)
    throw new MendlogError(
      'UNAVAILABLE',
      `the partitions that match a pattern cannot be listed: ${missing.join(', ')} cannot be reached or are still recovering`,
      { details: { needed, missing } },
    );
  if (names.size <= LIMITS.searchPartitionsMax) return [...names].sort();
  throw new MendlogError(
    'TOO_LARGE',
    `more than ${LIMITS.searchPartitionsMax} partitions match; use a longer prefix`,
  );
}

/** Lists the partitions known to this node that match the patterns. It stops at one more than a search takes. */
export function localNames(sources: NameSources, wildcards: string[]): NodeNames {
  return {
    names: knownNames(sources, { patterns: wildcards, limit: LIMITS.searchPartitionsMax + 1 }),
    isInSync: sources.recovery.isInSync,
  };
}
