/** Compares the replicas of all partitions, for whoever looks: by what has changed, and once for all who ask within a moment. */

import { toMendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Peers } from '../../replication/membership/peer-liveness.js';
import type { Placement } from '../../replication/membership/placement.js';
import type { HeldChanges, HeldCursor } from '../../replication/protocol/node-status.js';
import type { NodeCalls } from '../all-calls.js';
import { type ComparedReplicas, ReplicaTable } from './replica-table.js';

export interface ReplicaSources {
  readonly runtime: Runtime;
  readonly peers: Peers<NodeCalls>;
  readonly placement: Placement;
  /** Of this process, where it is a node. */
  readonly ownChanges?: (after: HeldCursor | undefined) => HeldChanges;
}

type Answer = ComparedReplicas & { readonly unreachable?: string[] };

const KEPT_MS = 1000;
/** An answer that has cost much is good for longer: so long for each replica that had changed. */
const KEPT_MS_A_CHANGE = 2;
const KEPT_MS_MAX = 10_000;
const PARTITIONS_MAX = 200;
const IN_TIME = { timeoutMs: 2000 };

export function replicaComparison(sources: ReplicaSources): () => Promise<Answer> {
  const { runtime, peers, placement } = sources;
  const table = new ReplicaTable((partition) => placement.replicaSet(partition));
  const cursors = new Map<string, HeldCursor | undefined>();
  let last: Promise<Answer> | undefined;
  let untilMs = 0;

  const compare = async (): Promise<Answer> => {
    untilMs = Number.POSITIVE_INFINITY;
    const unreachable: string[] = [];
    let changes = 0;
    await Promise.all(
      peers.nodeIds.map(async (id) => {
        const told = await changesOf(sources, id, cursors.get(id)).catch(() => undefined);
        cursors.set(id, told?.cursor);
        if (told === undefined || told.isAll) table.forget(id);
        if (told === undefined) unreachable.push(id);
        else table.learn(id, told.partitions);
        changes += told?.partitions.length ?? 0;
      }),
    );
    untilMs = runtime.now() + Math.min(KEPT_MS_MAX, Math.max(KEPT_MS, KEPT_MS_A_CHANGE * changes));
    return {
      ...table.compared(PARTITIONS_MAX),
      ...(unreachable.length > 0 ? { unreachable: unreachable.sort() } : {}),
    };
  };

  return () => {
    if (last === undefined || runtime.now() >= untilMs) last = compare();
    return last;
  };
}

async function changesOf(
  { peers, ownChanges }: ReplicaSources,
  id: string,
  after: HeldCursor | undefined,
): Promise<HeldChanges> {
  if (id === peers.self && ownChanges !== undefined) return ownChanges(after);
  const { peer, cluster } = peers.connectionTo(id).call;
  try {
    return await peer.held.query({ after }, IN_TIME);
  } catch (thrown) {
    if (toMendlogError(thrown).code !== 'NOT_FOUND') throw thrown;
    // A node of an earlier release tells everything, each time.
    const [summary] = await cluster.summary.query(undefined, IN_TIME);
    return { cursor: undefined, isAll: true, partitions: summary?.partitions ?? [] };
  }
}
