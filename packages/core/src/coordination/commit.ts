/** A group commit, from its first counter round to the last answer of a replica. */
import { MendlogError } from '../errors.js';
import type { HintBatch } from '../ports/store.js';
import { BufferViews } from '../protocol/buffer-views.js';
import { itemStart, type PackedGroup } from '../protocol/packed.js';
import { isStamped, stampDraft, unstampDraft } from '../record.js';
import type { AssignedHeads } from './assigned-heads.js';
import { callerGone } from './caller.js';
import type { CounterRound } from './counter-round.js';
import type { Proposal } from './fast-path-write.js';
import { type Cohort, type PendingWrite, refuseWrite } from './group-commit.js';
import type { WritePorts } from './write-ports.js';
import { tooFewReplicas } from './write-queue.js';

export interface Commit {
  readonly id: number;
  /** In the order in which they came, which is that of their versions. */
  readonly writes: readonly PendingWrite[];
  cohorts: Cohort[];
  round: CounterRound;
  /** Where it went without a counter round. */
  proposal: Proposal | undefined;
  /** Versions are given. */
  isVersioned: boolean;
  /** Replicas that have not answered yet, this node included. */
  readonly unanswered: Set<string>;
  /** For replicas that were down, stored here with the records. */
  hints: readonly HintBatch[];
  /** It is stored here, or will not be. */
  isDoneHere: boolean;
  /** It counts no more among those under way. */
  isReleased: boolean;
  /** Its writes are answered, and this node is done with them; peers may still answer. */
  isOver: boolean;
}

/** Each of its writes has its outcome. */
export function isAnswered({ isVersioned, cohorts }: Commit): boolean {
  return isVersioned && cohorts.every(({ quorum }) => quorum.verdict !== 'waiting');
}

/** What a node is to store of it. */
export function groupsOf({ cohorts }: Commit, node: string): PackedGroup[] {
  const groups: PackedGroup[] = [];
  for (const { replicas, writes } of cohorts)
    if (replicas.includes(node)) for (const { group } of writes) groups.push(group);
  return groups;
}

/** Takes cohorts out of their commit, before versions are given. */
export function refuseCohorts(commit: Commit, refusals: ReadonlyMap<Cohort, MendlogError>): void {
  if (refusals.size === 0) return;
  commit.cohorts = commit.cohorts.filter((cohort) => !refusals.has(cohort));
  for (const [{ writes }, refusal] of refusals) for (const write of writes) refuseWrite(write, refusal);
}

/** Takes writes out of their commit, before versions are given to them. */
export function refuseSome(commit: Commit, refused: ReadonlySet<PendingWrite>, refusal: MendlogError): void {
  for (const cohort of commit.cohorts) cohort.writes = cohort.writes.filter((write) => !refused.has(write));
  commit.cohorts = commit.cohorts.filter(({ writes }) => writes.length > 0);
  for (const write of refused) refuseWrite(write, refusal);
}

/** Callers may have gone while the counters were asked for: nothing is written yet. */
export function refuseGone(commit: Commit): void {
  const gone = commit.writes.filter(({ isRefused, caller }) => !isRefused && caller.isCancelled);
  if (gone.length > 0) refuseSome(commit, new Set(gone), callerGone());
}

/** Replicas may have gone since the writes were admitted: nothing is written yet. */
export function refuseUnreachable(commit: Commit, ports: WritePorts): void {
  const refusals = new Map<Cohort, MendlogError>();
  for (const cohort of commit.cohorts) {
    const { replicas, quorum, isCarried } = cohort;
    const alive = replicas.filter((node) => ports.isAlive(node)).length + (isCarried ? 1 : 0);
    if (alive < quorum.needed) refusals.set(cohort, tooFewReplicas(ports, replicas, quorum.needed));
  }
  refuseCohorts(commit, refusals);
}

/** The next ones of each partition, in the order in which the writes came. */
export function giveVersions(commit: Commit, heads: AssignedHeads, ports: WritePorts): void {
  const timeMs = ports.nowMs();
  const origin = ports.incarnation;
  const views = new BufferViews();
  for (const write of commit.writes) {
    if (write.isRefused) continue;
    const { partition, bytes, ends } = write.group;
    const view = views.of(write.group);
    let at = bytes.byteOffset;
    if (isStamped(view, at)) {
      refuseStamped(commit, write);
      continue;
    }
    write.firstCounter = heads.take(partition, ends.length);
    for (let i = 0; i < ends.length; i++) {
      stampDraft(view, at, { counter: write.firstCounter + i, origin }, timeMs);
      at = bytes.byteOffset + (ends[i] as number);
    }
  }
}

/** The caller has submitted the same bytes twice: as long as they had no version, nobody could tell. */
function refuseStamped(commit: Commit, write: PendingWrite): void {
  const why = 'these drafts are those of another write: nothing was written';
  refuseSome(commit, new Set([write]), new MendlogError('MALFORMED', why));
}

/** They are to be given again. */
export function takeVersionsBack({ writes }: Commit): void {
  for (const write of writes) write.group = unstamped(write.group);
}

/** Drafts again, in bytes of their own. */
function unstamped(group: PackedGroup): PackedGroup {
  const bytes = group.bytes.slice();
  for (let i = 0; i < group.ends.length; i++) unstampDraft(bytes, itemStart(group, i));
  return { ...group, bytes };
}
