/** Starts a replica, joins it to its cluster, and shuts it down. Each stage uses only earlier stages. */

import { majorityOf } from '@mendlog/core/quorum';
import { checkLayout } from '../peers/check-and-record-layout.ts';
import { awaitAdmission, removedError } from '../peers/peer-admission.ts';
import type { PeerCalls } from '../peers/peer-heartbeats.ts';
import { type ClusterParts, startClusterParts } from './assembly/cluster-parts.ts';
import { type ReplicationContext, waitsToBeAdded } from './assembly/config.ts';
import { type MoveParts, startMoveParts } from './assembly/move-parts.ts';
import { type RepairParts, startRepairParts } from './assembly/repair-parts.ts';
import { type ServingParts, startServingParts } from './assembly/serving-parts.ts';

export type Replica<Calls extends PeerCalls = PeerCalls> = ReplicationContext &
  ClusterParts<Calls> &
  RepairParts &
  ServingParts &
  MoveParts;

/** How long a starting node waits for a majority to be up. */
const JOIN_TIMEOUT_MS = 1000;
/** How long a starting node waits for a majority to be in sync, after it has waited for one to be up. */
const IN_SYNC_TIMEOUT_MS = 2000;
/**
 * How long a starting single node waits to be in sync. With a new or restored store, it may first give the members of
 * any later epoch time to contact it.
 */
const ALONE_TIMEOUT_MS = 6000;

/**
 * Creates and starts the components of a replica. Rejects with BAD_CONFIG if the node was removed, or its store was
 * written under an incompatible node list or replication factor.
 */
export async function startReplica<Calls extends PeerCalls>(
  context: ReplicationContext,
): Promise<Replica<Calls>> {
  const { membership, isRemoved } = context.notes.membership() ?? {};
  if (isRemoved) throw removedError(context.self);
  if (membership === undefined && !waitsToBeAdded(context)) await checkLayout(context, context.layout);
  const cluster = { ...context, ...startClusterParts<Calls>(context) };
  const repair = { ...cluster, ...startRepairParts(cluster) };
  const serving = { ...repair, ...startServingParts(repair) };
  return { ...serving, ...startMoveParts(serving) };
}

/** Fetches catalog, watermarks and tokens from live peers before serving. Rejects with BAD_CONFIG. */
export async function syncMetadata(replica: Replica): Promise<void> {
  const { catalog, peers, catalogSync, watermarkSync, tokenSync, corruptRecords } = replica;
  await catalog.applyFloors();
  await peers.firstContact();
  await awaitAdmission(replica);
  await Promise.all([
    catalogSync.settled(),
    watermarkSync.settled(),
    tokenSync.settled(),
    corruptRecords.repair(),
  ]);
}

/** Announces the node and waits briefly for a majority, so the first write works. Rejects with BAD_CONFIG. */
export async function joinCluster(replica: Replica): Promise<void> {
  const { view, peers, recovery, announce, log } = replica;
  const majority = majorityOf(peers.voters.length);
  peers.announce();
  if (view.standing === 'waiting') {
    await announce();
    log.info('this node waits to be added with "mendlog cluster add"');
    return;
  }
  // A new cluster needs all its nodes, which have often been started at the same moment.
  await peers.untilAlive(
    recovery.absentFounders.length > 0 ? peers.voters.length : majority,
    JOIN_TIMEOUT_MS,
  );
  await awaitAdmission(replica);
  await recovery.untilInSync(majority, peers.nodeIds.length === 1 ? ALONE_TIMEOUT_MS : IN_SYNC_TIMEOUT_MS);
  const absent = peers.nodeIds.filter((nodeId) => !peers.isAlive(nodeId));
  if (absent.length > 0)
    log.info('some peers are not up yet', { absent, urls: absent.map((nodeId) => peers.urlOf(nodeId)) });
}

/** Rejects new writes, and waits for those in flight. */
export async function drainWrites({ serial, quorumWrites, peers }: Replica): Promise<void> {
  await serial().close();
  await quorumWrites.close();
  // Tell the peers the store's position after the last writes, so that they can detect a later rollback.
  peers.beatAll();
}

/** Stops all components, and resolves when nothing uses the store any more. Call it after the server has closed. */
export async function stopReplica(replica: Replica): Promise<void> {
  const { recovery, catalogSync, tokenSync, watermarkSync, layoutRecorder, clocks, peers, lineageChecks } =
    replica;
  await Promise.all([recovery.close(), replica.closeMoves()]);
  await Promise.all([replica.closeRepair(), replica.closeTasks()]);
  await Promise.all([
    catalogSync.settled(),
    tokenSync.settled(),
    watermarkSync.settled(),
    layoutRecorder.settled(),
    clocks.close(),
  ]);
  peers.close();
  await lineageChecks.rollback.close();
}
