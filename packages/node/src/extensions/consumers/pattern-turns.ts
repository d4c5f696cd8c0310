/** Reads and writes the positions of a pattern's consumer: when a worker gets a turn at a partition, and when it commits. */

import type { MendlogError } from '@mendlog/core';
import { type Cursor, passedTo } from '@mendlog/transport/tail';
import type { OriginalCaller } from '../../protocol/identity.ts';
import type { Uses } from '../../replica/extension-host.ts';
import { type ConsumerStore, consumerId, type Progress, type StoredConsumer } from './consumer-store.ts';
import type { DuePartitions } from './due-partitions.ts';
import { withFirstPages } from './first-pages.ts';
import { newPosition } from './first-run.ts';
import type { CommitRequest, TakeRequest, Turn } from './messages.ts';
import { committed, isAhead, leaseOf, refusalOf } from './positions.ts';

export interface TurnParts extends Uses<'runtime' | 'records'> {
  readonly stored: ConsumerStore;
  /** Whether a process that consumes only this partition holds the position. */
  readonly isLeased: (id: string, found: StoredConsumer) => boolean;
  readonly ignoresTime: (
    positions: readonly (readonly [id: string, cursor: Cursor | undefined])[],
  ) => Promise<boolean[]>;
  /** The counter up to which a drop has removed a partition's records: as this node knows it, and as the cluster does. */
  readonly recentDrop: (partition: string) => number;
  readonly droppedTo: (partition: string) => Promise<number>;
}

interface Grant {
  readonly worker: { readonly owner: string; readonly caller: OriginalCaller; readonly request: TakeRequest };
  /** The partitions, which the worker holds already. */
  readonly picked: readonly string[];
  readonly expectCurrent: () => Promise<unknown>;
}

/** How long a partition rests after its worker was refused it, and while a process of its own consumes it. */
const REST_MS = { refused: 60_000, leased: 500 };
/** A backlog of up to this many counters is sent with its turn. */
const SMALL_BACKLOG = 100;

/** Resolves to the turns at those partitions that have something to handle, and releases the others. */
export async function grantTurns(parts: TurnParts, partitions: DuePartitions, grant: Grant): Promise<Turn[]> {
  const { runtime, stored, isLeased, ignoresTime, recentDrop, droppedTo } = parts;
  const { owner, caller, request } = grant.worker;
  const [positions] = await Promise.all([
    readPositions(stored, request.name, grant.picked, caller),
    grant.expectCurrent(),
  ]);
  const granted: { partition: string; id: string; progress: Progress; trimmedTo: number; isNew: boolean }[] =
    [];
  for (const { partition, id, found, refusal } of positions) {
    const hold = partitions.holds.get(partition);
    if (hold?.owner !== owner) continue;
    const { head, state, trimmedTo } = hold.due;
    if (found !== undefined && state !== '' && found.state === state) {
      hold.isDone = true;
      partitions.release(partition);
    } else if (refusal !== undefined) partitions.refuse(partition, refusal, runtime.now() + REST_MS.refused);
    else if (found !== undefined && isLeased(id, found)) {
      partitions.progressed(partition, found.position, found.position >= head, undefined);
      partitions.release(partition);
      partitions.rests.set(partition, runtime.now() + REST_MS.leased);
    } else {
      const progress = found ?? newPosition(request.from, caller.callerPrincipal);
      granted.push({ partition, id, progress, trimmedTo, isNew: found === undefined });
    }
  }
  const ignoring = await ignoresTime(granted.map(({ id, progress }) => [id, progress.cursor]));
  const turns = await Promise.all(
    granted.map(async ({ partition, progress, trimmedTo }, i) => {
      const isOvertaken =
        trimmedTo > Math.max(progress.position, progress.startsAfter ?? 0, recentDrop(partition));
      const dropped = isOvertaken ? await droppedTo(partition) : recentDrop(partition);
      return { partition, ...leaseOf(progress, ignoring[i] === true, dropped) };
    }),
  );
  const isSmall = ({ partition, cursor }: Turn): boolean =>
    (partitions.holds.get(partition)?.due.head ?? 0) - passedTo(cursor) <= SMALL_BACKLOG;
  // A position is stored before it is handled, so that its lag shows, and purges and imports take note of it.
  const [withPages] = await Promise.all([
    withFirstPages(parts.records.tails, turns, isSmall),
    stored.writeProgress(
      granted.flatMap(({ id, progress, isNew }) => (isNew ? [[id, progress] as const] : [])),
    ),
  ]);
  return withPages;
}

/** Stores a worker's commits. Resolves to whether it still holds each partition. */
export async function commitTurns(
  { runtime, stored, ignoresTime }: TurnParts,
  partitions: DuePartitions | undefined,
  { name, owner, commits, ...caller }: CommitRequest & OriginalCaller,
): Promise<boolean[]> {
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
  const outcomes = commits.map(({ partition, generation, cursor, state }, i) => {
    const position = positions[i] as Position;
    const { id, found, refusal } = position;
    const hold = partitions?.holds.get(partition);
    if (refusal !== undefined || found?.generation !== generation || ignoring[suspects.indexOf(position)])
      return false;
    const isHeld = hold?.owner === owner && !hold.isRevoked;
    const principal = found.principal ?? caller.callerPrincipal;
    // Accept a former owner's commit too, or two processes with slow handlers would repeat one batch for ever.
    if (cursor !== undefined && (isHeld || isAhead(cursor, found)))
      writes.push([id, { ...found, ...committed(cursor), state, principal, owner: undefined }]);
    return isHeld;
  });
  await stored.writeProgress(writes);
  for (const [i, { partition, cursor, isCaughtUp = false, state, restMs }] of commits.entries()) {
    if (partitions?.holds.get(partition)?.owner !== owner) continue;
    if (outcomes[i] && cursor !== undefined)
      partitions.progressed(partition, committed(cursor).position, isCaughtUp, state);
    if (restMs === undefined) continue;
    partitions.release(partition);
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

async function readPositions(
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
