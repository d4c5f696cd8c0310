import { majorityOf } from '@mendlog/core/quorum';
import { clusterRelation } from '@mendlog/core/repair';
import { readMeta, type StoreMeta } from '@mendlog/storage/data-dir';
import type { ConnectionKey } from '@mendlog/transport/connection';
import type { Heartbeat } from '../../protocol/heartbeat-messages.ts';
import { clusterMismatch, storeHash } from '../../repair/recovery/cluster-guard.ts';
import { probeNode } from './probe-node.ts';

/** How long to wait for each peer at startup. A slower peer is checked later, on its first heartbeat. */
const PROBE_MS = 2000;

/**
 * Checks that the data directory belongs to the same cluster as the peers. Rejects with BAD_CONFIG if a majority of the
 * nodes belongs to another cluster. Reads only meta.json, without opening the store.
 */
export async function expectSameCluster(
  dataDir: string,
  peerUrls: readonly string[],
  key: ConnectionKey,
): Promise<void> {
  const meta = metaIfAny(dataDir);
  // After a membership change, the configured peer list may not match the members, so a majority of it means nothing.
  // The node then checks each member on contact.
  if (meta?.cluster === undefined || meta.hasData !== true || meta.hasEpochs === true) return;
  const own = {
    identity: meta.cluster,
    store: storeHash(meta.storeId),
    stateMs: meta.restoredFrom?.madeAtMs,
  };
  const probes = await Promise.all(peerUrls.map((url) => probeNode(url, key, { timeoutMs: PROBE_MS })));
  const refusals = probes.flatMap(({ heartbeat }) => {
    if (heartbeat?.cluster === undefined) return [];
    const relation = clusterRelation(own, heartbeat.cluster);
    return relation === 'foreign' || relation === 'undone'
      ? clusterMismatch(meta.nodeId, heartbeat.node, relation)
      : [];
  });
  const [refusal] = refusals;
  if (refusal === undefined || refusals.length < majorityOf(peerUrls.length + 1)) return;
  // Otherwise the peers could only report this node as down.
  const failedStart = { node: meta.nodeId, reason: refusal.message };
  await Promise.all(peerUrls.map((url) => probeNode(url, key, { timeoutMs: PROBE_MS, failedStart })));
  throw refusal;
}

/** Returns the responses of those nodes at `urls` that are members of a cluster, except for the node `self`. */
export async function membersAt(
  urls: readonly string[],
  key: ConnectionKey,
  self: string,
): Promise<Heartbeat[]> {
  const probes = await Promise.all(urls.map((url) => probeNode(url, key, { timeoutMs: PROBE_MS })));
  return probes
    .flatMap(({ heartbeat }) => heartbeat ?? [])
    .filter(({ node, membership }) => node !== self && !membership?.isOutside);
}

function metaIfAny(dataDir: string): StoreMeta | undefined {
  try {
    return readMeta(dataDir);
  } catch {
    // Opening the store reports what is wrong.
    return undefined;
  }
}
