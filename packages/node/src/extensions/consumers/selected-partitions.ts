/**
 * Lists the partitions that the consumers over patterns select. A consumer stores a position only at its first turn at a
 * partition, but it lags there, and can miss records, from the first write on.
 */
import { MendlogError, PARTITION_NAME_PATTERN } from '@mendlog/core';
import { covers } from '@mendlog/core/cluster';
import { isInternalPartition } from '@mendlog/core/extensions';
import { majorityOf } from '@mendlog/core/quorum';
import { matching } from '../../common/matching-partitions.ts';
import { onLiveNodes } from '../../common/on-live-nodes.ts';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';
import {
  consumerId,
  type IdsPage,
  type IdsRequest,
  type KeyedPattern,
  mergePages,
  partitionOf,
  READ_CONSUMERS_MAX,
} from './consumer-store.ts';
import { patternsOf, selects } from './pattern-worker.ts';
import type { ConsumerPeers } from './peer-calls.ts';

interface SelectionSources extends Uses<'store' | 'recovery' | 'placement'> {
  readonly peers: ConsumerPeers;
}

interface NamesRequest {
  readonly patterns: string[];
  readonly after: string;
}

/** A page of the IDs that the consumers' positions have or will have. Some may name a partition that does not exist. */
export async function selectedIds(
  sources: SelectionSources,
  consumers: readonly KeyedPattern[],
  { prefix, after = '' }: IdsRequest,
  caller: RequestCaller,
): Promise<IdsPage> {
  const patterns = patternsOf(consumers.flatMap(({ pattern }) => pattern.started));
  const { ids: partitions, next } =
    prefix === '' && patterns.length > 0
      ? await namesInCluster(sources, { patterns, after }, caller)
      : { ids: [partitionOf(prefix)], next: undefined };
  const ids = consumers.flatMap(({ name, pattern: { started, readable } }) =>
    partitions
      .filter((one) => started.some((selection) => selects(selection, one)))
      .filter((one) => readable.some((pattern) => covers(pattern, one)) && !isInternalPartition(one))
      .map((one) => consumerId(one, name)),
  );
  return { ids: ids.filter((id) => id > after), next };
}

/**
 * The first names that can begin an ID after `after`. Rejects with UNAVAILABLE if so many nodes are missing that they alone
 * may have acknowledged a partition's writes.
 */
async function namesInCluster(
  sources: SelectionSources,
  request: NamesRequest,
  caller: RequestCaller,
): Promise<IdsPage> {
  const [{ peers, placement }, { after }] = [sources, request];
  const pages: IdsPage[] = [];
  const missing = await onLiveNodes(peers, async (node) => {
    const ids =
      node === peers.self
        ? writtenNames(sources, request)
        : await peers.connectionTo(node).call.peer.writtenNames.query(request, forwardedFor(caller));
    pages.push({ ids, next: ids[READ_CONSUMERS_MAX - 1] });
  });
  if (missing.length >= majorityOf(placement.replicationFactor))
    throw new MendlogError(
      'UNAVAILABLE',
      `the partitions of the consumers over patterns cannot be listed: ${missing.join(', ')} cannot be reached, are still recovering or need an upgrade`,
    );
  const { ids, next } = mergePages(pages, READ_CONSUMERS_MAX);
  // The name `a` sorts before `a-b`, but the ID `a/x` after it.
  const shorter = Array.from(after, (_, i) => after.slice(0, i + 1));
  return { ids: [...shorter.filter((name) => PARTITION_NAME_PATTERN.test(name)), ...ids], next };
}

/** The first matching partitions of this node's store, including those that retention has emptied. */
export function writtenNames(
  { store, recovery }: SelectionSources,
  { patterns, after }: NamesRequest,
): string[] {
  if (!recovery.isInSync) throw new MendlogError('NO_VOTE', 'the node is recovering');
  return matching(patterns, (prefix) => store.summaries({ prefix, after }))
    .map(({ partition }) => partition)
    .take(READ_CONSUMERS_MAX)
    .toArray();
}
