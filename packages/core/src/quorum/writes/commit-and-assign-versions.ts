/**
 * The state of one group commit: a batch of writes that get their versions and are replicated together. It lasts from
 * the first counter round to the last replica response. write-coordinator.ts describes its stages.
 */

import { BufferViews } from '../../common/bytes.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import type { HintBatch } from '../../ports/store.ts';
import { itemStart, type PackedGroup } from '../../protocol/packed.ts';
import { isStamped, stampDraft, unstampDraft } from '../../record/record.ts';
import { requestAbandoned } from '../caller.ts';
import type { AssignedHeads } from './assigned-heads.ts';
import { type Cohort, type PendingWrite, refuseWrite } from './cohorts-and-outcomes.ts';
import type { CounterRound } from './counter-round.ts';
import type { FastPathWrite } from './fast-path-write.ts';
import { headLimitRefusal } from './head-limit.ts';
import type { WritePorts } from './write-ports.ts';
import { tooFewReplicas } from './write-queue.ts';

export interface Commit {
  readonly id: number;
  /** The commit's writes in arrival order, which is also version order. */
  readonly writes: readonly PendingWrite[];
  /** The writes that have not been rejected, grouped by replica set and quorum size. */
  cohorts: Cohort[];
  round: CounterRound;
  /** Set if the commit took the fast path, without a counter round. */
  fastPath: FastPathWrite | undefined;
  /** Whether the membership epoch changed while the commit's fast-path write was undecided. */
  isStale: boolean;
  /** Versions have been assigned. */
  isVersioned: boolean;
  /** Replicas that have not responded yet, including this node. */
  readonly pending: Set<string>;
  /**
   * Hints for the replicas that were down or too far behind to be sent the commit. They are stored with the records.
   */
  hints: readonly HintBatch[];
  /** The local write has finished, or will not happen. */
  isDoneHere: boolean;
  /** The commit no longer counts toward the in-flight limit. */
  isReleased: boolean;
  /** All outcomes are reported and local work is done. Peers may still respond. */
  isOver: boolean;
}

/** Whether every write in the commit has an outcome. */
export function hasAllOutcomes({ isVersioned, cohorts }: Commit): boolean {
  return isVersioned && cohorts.every(({ quorum }) => quorum.verdict !== 'waiting');
}

/** The groups that `node` must store. */
export function groupsOf({ cohorts }: Commit, node: string): PackedGroup[] {
  const groups: PackedGroup[] = [];
  for (const { replicas, writes } of cohorts)
    if (replicas.includes(node)) for (const { group } of writes) groups.push(group);
  return groups;
}

/**
 * Fails all writes of the given cohorts, and removes those from the commit. Call it only before versions are assigned.
 */
export function refuseCohorts(commit: Commit, refusals: ReadonlyMap<Cohort, MendlogError>): void {
  if (refusals.size === 0) return;
  commit.cohorts = commit.cohorts.filter((cohort) => !refusals.has(cohort));
  for (const [{ writes }, refusal] of refusals) for (const write of writes) refuseWrite(write, refusal);
}

/** Rejects individual writes. Only valid before they are assigned versions. */
export function refuseSome(commit: Commit, refused: ReadonlySet<PendingWrite>, refusal: MendlogError): void {
  refuseEach(commit, new Map([...refused].map((write) => [write, refusal])));
}

function refuseEach(commit: Commit, refusals: ReadonlyMap<PendingWrite, MendlogError>): void {
  for (const cohort of commit.cohorts) cohort.writes = cohort.writes.filter((write) => !refusals.has(write));
  commit.cohorts = commit.cohorts.filter(({ writes }) => writes.length > 0);
  for (const [write, refusal] of refusals) refuseWrite(write, refusal);
}

/** Rejects writes whose callers gave up during the counter round. Nothing is written yet. */
export function refuseGone(commit: Commit): void {
  const gone = commit.writes.filter(({ isRefused, caller }) => !isRefused && caller.isCancelled);
  if (gone.length > 0) refuseSome(commit, new Set(gone), requestAbandoned());
}

/** Rejects the cohorts whose live replicas have become too few since the writes were queued. Nothing is written yet. */
export function refuseUnreachable(commit: Commit, ports: WritePorts): void {
  const refusals = new Map<Cohort, MendlogError>();
  for (const cohort of commit.cohorts) {
    const { replicas, quorum, isCarried } = cohort;
    const alive = replicas.filter((node) => ports.isAlive(node)).length + (isCarried ? 1 : 0);
    if (alive < quorum.needed) refusals.set(cohort, tooFewReplicas(ports, replicas, quorum.needed));
  }
  refuseCohorts(commit, refusals);
}

/** Assigns each partition's next versions to the writes, in arrival order. */
export function giveVersions(commit: Commit, heads: AssignedHeads, ports: WritePorts): void {
  const timeMs = ports.nowMs();
  const origin = ports.incarnation;
  const views = new BufferViews();
  const refusals = new Map<PendingWrite, MendlogError>();
  for (const write of commit.writes) {
    if (write.isRefused || write.decidedBy !== undefined) continue;
    const { partition, bytes, ends, headMax } = write.group;
    const view = views.of(write.group);
    const base = bytes.byteOffset;
    let at = base;
    if (isStamped(view, at)) {
      refusals.set(write, alreadyStamped());
      continue;
    }
    try {
      const refusal =
        (headMax === undefined ? undefined : headLimitRefusal(write, heads.head(partition))) ??
        heads.turns.refusalOf(write.group);
      if (refusal !== undefined) {
        refusals.set(write, refusal);
        continue;
      }
      write.firstCounter = heads.take(partition, ends.length);
      heads.turns.take(write.group);
    } catch (cause) {
      const why = `the store of ${ports.self} cannot be read: nothing was written`;
      refusals.set(write, new MendlogError('UNAVAILABLE', why, { cause }));
      continue;
    }
    for (let i = 0; i < ends.length; i++) {
      stampDraft(view, at, { counter: write.firstCounter + i, origin }, timeMs);
      at = base + (ends[i] as number);
    }
  }
  if (refusals.size > 0) refuseEach(commit, refusals);
}

/** The error for a buffer that was submitted twice, which shows only once versions have been written into it. */
function alreadyStamped(): MendlogError {
  const why = 'these drafts were already submitted in another write; nothing was written';
  return new MendlogError('MALFORMED', why);
}

/** Clears the versions so that they can be reassigned. */
export function takeVersionsBack({ writes }: Commit): void {
  for (const write of writes) write.group = unstamped(write.group);
}

/** Returns a copy of the group with its versions cleared. */
function unstamped(group: PackedGroup): PackedGroup {
  const bytes = group.bytes.slice();
  for (let i = 0; i < group.ends.length; i++) unstampDraft(bytes, itemStart(group, i));
  return { ...group, bytes };
}
