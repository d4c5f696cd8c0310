/** Refuses a data directory that has another history than its peers, if possible before anything in it is touched. */

import { createHash } from 'node:crypto';
import { type ClusterRelation, clusterRelation, MendlogError, majorityOf } from '@mendlog/core';
import type { ConnectionKey } from '@mendlog/transport/connection';
import { Connection } from '@mendlog/transport/connection';
import { timers } from '@mendlog/transport/timers';
import type { NodeCalls } from '../calls/all-calls.js';
import { readMeta, type StoreMeta } from '../storage/data-folder/meta.js';
import type { Heartbeat } from './greeting.js';

/** A peer that is slower is asked again with the first heartbeat. */
const PROBE_MS = 500;

export function storeHash(storeId: string): string {
  return createHash('sha256').update(storeId).digest('base64url').slice(0, 12);
}

export function clusterMismatch(node: string, peer: string, relation: ClusterRelation): MendlogError {
  const problem =
    relation === 'undone'
      ? `one of ${node} and ${peer} has a snapshot or backup that is newer than the state which the whole cluster was restored to`
      : `the data directories of ${node} and ${peer} belong to different clusters`;
  return new MendlogError(
    'BAD_CONFIG',
    `${problem}, and merging them would lose records. On the node that differs from the majority, move the directory aside, start with an ` +
      'empty one, and bring the records in with "mendlog export" and "mendlog import --into" (docs/recovery.md)',
    { details: { refused: 'cluster' } },
  );
}

/** Rejects with BAD_CONFIG if a majority of the nodes has another history. Only reads meta.json. */
export async function expectSameCluster(
  dataDir: string,
  peerUrls: readonly string[],
  key: ConnectionKey,
): Promise<void> {
  const meta = metaIfAny(dataDir);
  if (meta?.cluster === undefined || meta.hasData !== true) return;
  const own = {
    identity: meta.cluster,
    store: storeHash(meta.storeId),
    stateMs: meta.restoredFrom?.madeAtMs,
  };
  const heartbeats = await Promise.all(peerUrls.map((url) => probe(url, key)));
  const refusals = heartbeats.flatMap((heartbeat) => {
    if (heartbeat?.cluster === undefined) return [];
    const relation = clusterRelation(own, heartbeat.cluster);
    return relation === 'foreign' || relation === 'undone'
      ? clusterMismatch(meta.nodeId, heartbeat.node, relation)
      : [];
  });
  if (refusals.length >= majorityOf(peerUrls.length + 1)) throw refusals[0];
}

function metaIfAny(dataDir: string): StoreMeta | undefined {
  try {
    return readMeta(dataDir);
  } catch {
    // Opening the store reports what is wrong.
    return undefined;
  }
}

function probe(url: string, key: ConnectionKey): Promise<Heartbeat | undefined> {
  return new Promise((resolve) => {
    const end = (heartbeat?: Heartbeat): void => {
      resolve(heartbeat);
      timers.clearTimeout(timer);
      connection.close();
    };
    const timer = timers.setTimeout(end, PROBE_MS);
    const connection: Connection<NodeCalls> = new Connection({
      url,
      ...key,
      onOpen: () => void connection.call.peer.heartbeat.query({}).then(end, () => end()),
      onClose: () => timers.queueMicrotask(end),
    });
  });
}
