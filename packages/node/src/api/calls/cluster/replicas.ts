/** Compares the replicas of all partitions on demand. Fetches only changes and caches the result briefly. */

import type { CommonParts } from '../../../peers/common-parts.ts';
import type { Peers } from '../../../peers/peer-heartbeats.ts';
import type { HeldChanges, HeldCursor } from '../../../protocol/node-status.ts';
import type { ReplicaCalls } from '../replica-calls.ts';
import type { ComparedReplicas } from './procedures.ts';
import { ReplicaTable } from './replica-table.ts';

export interface ReplicaSources extends CommonParts<'runtime' | 'placement'> {
  readonly peers: Peers<ReplicaCalls>;
  /** Returns this node's partitions that have changed since the cursor. Absent on a gateway. */
  readonly ownChanges?: (after: HeldCursor | undefined) => HeldChanges;
}

const CACHE_MS = 1000;
/** Expensive results are cached longer: this long per changed replica. */
const CACHE_MS_PER_CHANGE = 2;
const CACHE_MS_MAX = 10_000;
const PARTITIONS_MAX = 200;
const CALL_OPTIONS = { timeoutMs: 2000 };

export function replicaComparison(sources: ReplicaSources): () => Promise<ComparedReplicas> {
  const { runtime, peers, placement } = sources;
  const table = new ReplicaTable((partition) => placement.replicaSet(partition));
  const cursors = new Map<string, HeldCursor | undefined>();
  let last: Promise<ComparedReplicas> | undefined;
  let untilMs = 0;

  const compare = async (): Promise<ComparedReplicas> => {
    untilMs = Number.POSITIVE_INFINITY;
    const unreachable: string[] = [];
    let changes = 0;
    await Promise.all(
      peers.nodeIds.map(async (id) => {
        const report = await changesOf(sources, id, cursors.get(id)).catch(() => undefined);
        cursors.set(id, report?.cursor);
        if (report === undefined || report.isAll) table.forget(id);
        if (report === undefined) unreachable.push(id);
        else table.learn(id, report.partitions);
        changes += report?.partitions.length ?? 0;
      }),
    );
    untilMs = runtime.now() + Math.min(CACHE_MS_MAX, Math.max(CACHE_MS, CACHE_MS_PER_CHANGE * changes));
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
  return await peers.connectionTo(id).call.peer.held.query({ after }, CALL_OPTIONS);
}
