/** Reads and writes the positions of a pattern's consumer: when a worker gets a turn at a partition, and when it commits. */

import type { MendlogError } from '@mendlog/core';
import { type Cursor, type FollowRequest, passedTo } from '@mendlog/transport/tail';
import type { OriginalCaller } from '../../protocol/identity.ts';
import type { Uses } from '../../replica/extension-host.ts';
import { type ConsumerStore, consumerId, type Progress, type StoredConsumer } from './consumer-store.ts';
import type { DuePartitions, Hold } from './due-partitions.ts';
import { withFirstPages } from './first-pages.ts';
import { newPosition } from './first-run.ts';
import type { LeasePolls } from './lease-polls.ts';
import type { CommitRequest, TakeResponse, Turn } from './messages.ts';
import type { PatternWorker } from './pattern-worker.ts';
import { committed, isAhead, leaseOf, refusalOf } from './positions.ts';
import type { ReplicaStores } from './replica-stores.ts';

export interface TurnParts extends Uses<'runtime' | 'store' | 'records'> {
  readonly stored: ConsumerStore;
  readonly stores: ReplicaStores;
  /** The leases of the processes that consume only one partition, and the drops as this node knows them. */
  readonly polls: Pick<LeasePolls, 'isLeased' | 'droppedTo'>;
  /** Whether a call of such a process, or of an administrator, is changing the position. */
  readonly isChanging: (id: string) => boolean;
  readonly ignoresTime: (
    positions: readonly (readonly [id: string, cursor: Cursor | undefined])[],
  ) => Promise<boolean[]>;
  /** The counter up to which a drop has removed a partition's records, as the cluster knows it. */
  readonly drops: { droppedTo(partition: string): Promise<number> };
}

interface Grant {
  readonly worker: PatternWorker;
  readonly holds: readonly Hold[];
  readonly expectCurrent: () => Promise<unknown>;
}

/** How long a worker is not offered a partition that it was refused, and none while a process of its own consumes it. */
const REST_MS = { refused: 60_000, leased: 500 };
/** A backlog of up to this many counters is sent with its turn. */
const SMALL_BACKLOG = 100;

/** Resolves to the turns at those partitions that have something to handle, and releases the others. */
export async function grantTurns(
  parts: TurnParts,
  partitions: DuePartitions,
  { worker, holds, expectCurrent }: Grant,
): Promise<Pick<TakeResponse, 'turns' | 'refused'>> {
  const { runtime, store, stored, stores, polls, drops, isChanging, ignoresTime } = parts;
  const { caller, request } = worker;
  const picked = holds.map(({ due }) => due.partition);
  // A call that begins from now on sees the hold. An earlier one may grant a lease that the read below misses.
  const wasChanging = picked.map((partition) => isChanging(consumerId(partition, request.name)));
  const [positions] = await Promise.all([
    readPositions(stored, request.name, picked, caller),
    expectCurrent(),
  ]);
  const granted: { hold: Hold; id: string; progress: Progress; isChanged: boolean }[] = [];
  const refused = [];
  for (const [i, { partition, id, found, refusal }] of positions.entries()) {
    const hold = holds[i] as Hold;
    const { head, state } = hold.due;
    if (!partitions.has(hold)) continue;
    if (state !== '' && found?.state === state && !stores.hasMoved(partition, found)) hold.isDone = true;
    else if (refusal !== undefined) {
      worker.refused.set(partition, runtime.now() + REST_MS.refused);
      refused.push({ partition, error: refusal.toShape() });
    } else if (wasChanging[i] || (found !== undefined && polls.isLeased(id, found))) {
      const { position = 0 } = found ?? {};
      partitions.progressed(hold, position, !wasChanging[i] && position >= head, undefined);
      partitions.rests.set(partition, runtime.now() + REST_MS.leased);
    } else {
      const progress = found ?? newPosition(request.from, caller.callerPrincipal);
      const isChanged = found === undefined || found.owner !== undefined;
      granted.push({ hold, id, progress: { ...progress, owner: undefined }, isChanged });
      continue;
    }
    partitions.release(hold);
  }
  const ignoring = await ignoresTime(granted.map(({ id, progress }) => [id, progress.cursor]));
  const turns = await Promise.all(
    granted.map(async ({ hold: { due, turn }, progress }, i) => {
      const { partition } = due;
      // A drop is not reported as a change, so it may be newer than the report.
      const trimmedTo = Math.max(due.trimmedTo, store.trimmedTo(partition));
      const isOvertaken =
        trimmedTo > Math.max(progress.position, progress.startsAfter ?? 0, polls.droppedTo(partition));
      const dropped = isOvertaken ? await drops.droppedTo(partition) : polls.droppedTo(partition);
      return { partition, turn, ...leaseOf(progress, ignoring[i] === true, dropped) };
    }),
  );
  const small = new Map<Turn, FollowRequest>();
  for (const [i, { hold, progress }] of granted.entries()) {
    const turn = turns[i] as Turn;
    if (hold.due.head - passedTo(turn.cursor) <= SMALL_BACKLOG)
      small.set(turn, { partition: turn.partition, cursor: turn.cursor, knownState: progress.state });
  }
  // A position is stored before it is handled, so that its lag shows, and purges and imports take note of it.
  // The former owner of an expired lease must find that it has lost it.
  const [withPages] = await Promise.all([
    withFirstPages(parts.records.tails, turns, small),
    stored.writeProgress(
      granted.flatMap(({ id, progress, isChanged }) => (isChanged ? [[id, progress] as const] : [])),
    ),
  ]);
  return { turns: withPages, refused };
}

/**
 * Stores a worker's commits. Resolves to whether it still holds each partition. `partitions` is undefined if the worker
 * has not called this node's dispatcher yet, as after a change of coordinator. Its turns then go on.
 */
export async function commitTurns(
  { runtime, stored, ignoresTime }: TurnParts,
  partitions: DuePartitions | undefined,
  { name, owner, commits, ...caller }: CommitRequest & OriginalCaller,
): Promise<boolean[]> {
  const holds = commits.map(({ partition, turn }) => {
    const hold = partitions?.holds.get(partition);
    return hold?.owner === owner && hold.turn === turn ? hold : undefined;
  });
  const positions = await readPositions(
    stored,
    name,
    commits.map(({ partition }) => partition),
    caller,
  );
  // A cursor that has skipped by time may have missed imported records. An import is recorded before it stores any.
  const suspects = positions.filter((_, i) => commits[i]?.hasUsedTime);
  const ignoring = await ignoresTime(suspects.map(({ id, found }) => [id, found?.cursor]));
  const writes: [string, Progress][] = [];
  const outcomes = commits.map(({ generation, cursor, state }, i) => {
    const [position, hold] = [positions[i] as Position, holds[i]];
    const { id, found, refusal } = position;
    if (refusal !== undefined || found?.generation !== generation || ignoring[suspects.indexOf(position)])
      return false;
    const isHeld = hold !== undefined && partitions?.has(hold) === true && !hold.isRevoked;
    const principal = found.principal ?? caller.callerPrincipal;
    // Accept a former owner's commit too, or two processes with slow handlers would repeat one batch for ever.
    // @mutation state-of-the-commit
    if (cursor !== undefined && (isHeld || isAhead(cursor, found)))
      writes.push([id, { ...found, ...committed(cursor), state, principal }]);
    return isHeld || partitions === undefined;
  });
  await stored.writeProgress(writes);
  for (const [i, { partition, cursor, isCaughtUp = false, state, restMs }] of commits.entries()) {
    const hold = holds[i];
    if (hold === undefined || partitions?.has(hold) !== true) continue;
    if (outcomes[i] && cursor !== undefined)
      partitions.progressed(hold, committed(cursor).position, isCaughtUp, state);
    if (restMs === undefined) continue;
    partitions.release(hold);
    if (restMs > 0) partitions.rests.set(partition, runtime.now() + restMs);
  }
  return outcomes;
}

interface Position {
  readonly partition: string;
  readonly id: string;
  readonly found: StoredConsumer | undefined;
  readonly refusal: MendlogError | undefined;
}

export async function readPositions(
  stored: ConsumerStore,
  name: string,
  partitions: readonly string[],
  caller: OriginalCaller,
): Promise<Position[]> {
  const ids = partitions.map((partition) => consumerId(partition, name));
  const [all, restrictions] = await Promise.all([
    stored.read(ids),
    caller.callerToken === null ? [] : stored.restrictions(ids),
  ]);
  return partitions.map((partition, i) => {
    const [found, tokens] = [all[i], restrictions[i]];
    const refusal = refusalOf(caller, { partition, name, principal: found?.principal, tokens });
    return { partition, id: ids[i] as string, found, refusal };
  });
}
