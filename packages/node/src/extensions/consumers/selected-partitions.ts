/**
 * Lists the partitions that the consumers over patterns select. A consumer stores a position only at its first turn at a
 * partition, but it lags there, and can miss records, from the first write on.
 */
import { LIMITS, PARTITION_NAME_PATTERN, type Store } from '@mendlog/core';
import { covers } from '@mendlog/core/cluster';
import { isInternalPartition } from '@mendlog/core/extensions';
import { matching } from '../../common/matching-partitions.ts';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';
import {
  type ConsumerStore,
  consumerId,
  type IdsPage,
  type IdsRequest,
  mergePages,
  partitionOf,
  READ_CONSUMERS_MAX,
} from './consumer-store.ts';
import { selects } from './pattern-worker.ts';
import type { ConsumerPeers } from './peer-calls.ts';

interface SelectionSources extends Uses<'store'> {
  readonly peers: ConsumerPeers;
  readonly stored: ConsumerStore;
}

interface NamesRequest {
  readonly patterns: string[];
  readonly after: string;
}

/** A page of the IDs that the consumers' positions have or will have. Some may name a partition that does not exist. */
export async function selectedIds(
  sources: SelectionSources,
  { prefix, after = '' }: IdsRequest,
  caller: RequestCaller,
): Promise<IdsPage> {
  const consumers = await sources.stored.patterns(caller);
  const patterns = [...new Set(consumers.flatMap(({ started }) => started.flatMap((one) => one.patterns)))];
  const { ids: partitions, next } =
    prefix === '' && patterns.length > 0
      ? await namesInCluster(sources, { patterns, after }, caller)
      : { ids: [partitionOf(prefix)], next: undefined };
  const ids = consumers.flatMap(({ name, started, readable }) =>
    partitions
      .filter((one) => started.some((selection) => selects(selection, one)))
      .filter((one) => readable.some((pattern) => covers(pattern, one)) && !isInternalPartition(one))
      .map((one) => consumerId(one, name)),
  );
  return { ids: ids.filter((id) => id > after), next };
}

/** The first names that can begin an ID after `after`, from the nodes that respond. */
async function namesInCluster(
  { store, peers }: SelectionSources,
  { patterns, after }: NamesRequest,
  caller: RequestCaller,
): Promise<IdsPage> {
  const request = { patterns: patterns.length > LIMITS.rangesMax ? ['*'] : patterns, after };
  const others = peers.worthWaitingFor(peers.nodeIds).filter((node) => node !== peers.self);
  const theirs = others.map((node) =>
    peers
      .connectionTo(node)
      .call.peer.writtenNames.query(request, forwardedFor(caller))
      .catch(() => []),
  );
  const pages = [writtenNames(store, request), ...(await Promise.all(theirs))].map((ids) => ({
    ids,
    next: ids[READ_CONSUMERS_MAX - 1],
  }));
  const { ids, next } = mergePages(pages, READ_CONSUMERS_MAX);
  // The name `a` sorts before `a-b`, but the ID `a/x` after it.
  const shorter = Array.from(after, (_, i) => after.slice(0, i + 1));
  return { ids: [...shorter.filter((name) => PARTITION_NAME_PATTERN.test(name)), ...ids], next };
}

/** The first matching partitions of this node's store, including those that retention has emptied. */
export function writtenNames(store: Store, { patterns, after }: NamesRequest): string[] {
  return matching(patterns, (prefix) => store.summaries({ prefix, after }))
    .map(({ partition }) => partition)
    .take(READ_CONSUMERS_MAX)
    .toArray();
}
