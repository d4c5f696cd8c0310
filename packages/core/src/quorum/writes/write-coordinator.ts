/**
 * Coordinates writes: batches queued writes into a group commit, assigns versions, stores it on the replicas,
 * and responds to each request once enough replicas have flushed it.
 *
 *   submit --> queue --> [ counter round --> versions --> store here | at peers | hints ] --> respond
 *                         \____________ one group commit, several in flight ____________/
 *
 * The states of a commit (commit-and-assign-versions.ts) are:
 *
 *   counter round   It learns the highest counters from a majority, and waits for earlier commits to get versions.
 *   versioned       It has been sent to the replicas, and waits for W acknowledgements and for the local write.
 *   over            All outcomes are reported. It remains until the other replicas respond, to keep hints if they fail.
 *
 * Invariant: a write is acknowledged only once W replicas have flushed it, or at ANY, once a hint holds it. With the
 * `real-time` write order, its version exceeds that of every write that a majority had acknowledged before it arrived.
 *
 * Example, with N=3, W=2 and C down: A's highest counter is 7, and B reports 9. The write gets counter 10. A stores it
 * together with a hint for C, and responds when B has flushed it too.
 *
 * This is a synchronous state machine: its methods are events, and all I/O goes through WritePorts. A write joins only
 * a counter round that starts after it arrived, because a commit takes no more writes once its round has started.
 * Rounds overlap and finish in any order, but versions are assigned in commit order, so a client's writes are ordered
 * as sent. A commit that overlaps no other may skip the round: see fast-path-write.ts.
 */

import { BufferViews } from '../../common/bytes.ts';
import { LIMITS } from '../../common/limits.ts';
import { assert } from '../../errors/assert.ts';
import { MendlogError, reasonOf } from '../../errors/mendlog-error.ts';
import type { ApplyResult } from '../../ports/store.ts';
import type { PackedGroup } from '../../protocol/packed.ts';
import { checkFrame } from '../../record/record.ts';
import { AssignedHeads } from './assigned-heads.ts';
import {
  type Cohort,
  cohortsOf,
  countResponse,
  type PendingWrite,
  partitionsOf,
  responseOf,
  settleCohort,
  splitCohort,
  withdrawAcknowledgement,
} from './cohorts-and-outcomes.ts';
import { type Commit, groupsOf, hasAllOutcomes, refuseSome } from './commit-and-assign-versions.ts';
import { hintsFor } from './commit-hints.ts';
import { CounterRound, type HeadsRequest, NOT_IN_SYNC } from './counter-round.ts';
import type { FastPathWrite } from './fast-path-write.ts';
import { VersionSequencer } from './order-of-commits.ts';
import { ReplicaBacklogs } from './replica-backlogs.ts';
import { countTooLate, type RefusingMark } from './stale-writes.ts';
import type { WritePorts } from './write-ports.ts';
import { WriteQueue, type WriteRequest } from './write-queue.ts';
import type { WriteOutcome } from './write-request.ts';
import { placeAgain } from './write-targets.ts';

export class WriteCoordinator {
  readonly #ports: WritePorts;
  readonly #heads: AssignedHeads;
  readonly #queue: WriteQueue;
  readonly #commits = new Map<number, Commit>();
  readonly #sequencer: VersionSequencer;
  readonly #backlogs: ReplicaBacklogs;
  /**
   * The commits that still await an outcome or the local write. The rest of `#commits` only wait for replicas beyond
   * their quorum.
   */
  readonly #unfinished = new Set<Commit>();
  #inFlight = 0;
  #nextCommit = 1;
  #isScheduled = false;

  constructor(ports: WritePorts) {
    this.#ports = ports;
    this.#heads = new AssignedHeads((partition) => ports.storedHead(partition));
    this.#backlogs = new ReplicaBacklogs(ports);
    this.#queue = new WriteQueue(ports, this.#heads);
    this.#sequencer = new VersionSequencer(ports, this.#heads, (commit) => this.#replicate(commit));
  }

  get queuedBytes(): number {
    return this.#queue.bytes;
  }

  /** True if writes arrive faster than they complete. Lower-priority work should wait. */
  get isOverloaded(): boolean {
    return this.#queue.isStalled;
  }

  /** Nothing is queued and every replica has responded. */
  get isIdle(): boolean {
    return this.#queue.length === 0 && this.#commits.size === 0;
  }

  /** The highest counter this node knows: stored, or assigned to a write in flight. */
  head(partition: string): number {
    return this.#heads.head(partition);
  }

  /** Assigns a counter above a floor, to a record that the caller sends to the replicas itself. */
  reserve(partition: string, floor: number): number {
    this.#heads.raise(partition, floor);
    return this.#heads.take(partition, 1);
  }

  /** This node's response to a counter round: per partition, its highest counter or NOT_IN_SYNC. */
  reportHeads(partitions: readonly string[]): number[] {
    const { self } = this.#ports;
    return partitions.map((partition) =>
      this.#ports.isInSyncOn(partition, self) ? this.head(partition) : NOT_IN_SYNC,
    );
  }

  /** Queues the request's groups for a commit. Calls `respond` once, with an outcome for each group in order. */
  submit(request: WriteRequest, respond: (outcomes: WriteOutcome[]) => void): void {
    this.#queue.submit(request, respond);
    if (this.#queue.length === 0 || this.#isScheduled) return;
    this.#isScheduled = true;
    // Everything that arrives in this event-loop iteration joins one commit.
    this.#ports.schedule();
  }

  /** Starts as many group commits as the in-flight limits allow. */
  pump(): void {
    this.#isScheduled = false;
    // @mutation round-joined-late
    while (
      this.#queue.length > 0 &&
      this.#inFlight < LIMITS.groupCommitsMax &&
      this.#unfinished.size < LIMITS.unansweredCommitsMax
    ) {
      const writes = this.#queue.takeGroup();
      if (writes.length > 0) this.#begin(writes);
    }
    this.#queue.turned();
  }

  onHeads(id: number, request: HeadsRequest, heads: readonly number[]): void {
    const commit = this.#commits.get(id);
    if (commit !== undefined) this.#sequencer.headsReceived(commit, request, heads);
  }

  onHeadsFailure(id: number, request: HeadsRequest): void {
    const commit = this.#commits.get(id);
    if (commit !== undefined) this.#sequencer.headsFailed(commit, request);
  }

  /** Handles a commit that is slow: it stops counting toward the in-flight limit, so the next one can start. */
  onSlow(id: number): void {
    const commit = this.#commits.get(id);
    if (commit === undefined) return;
    this.#release(commit);
    this.#sequencer.onSlow(commit);
    this.pump();
  }

  /**
   * Whether this node, as a replica, accepts a peer's fast-path write: it must be in sync, and know only lower
   * counters.
   */
  accepts(groups: readonly PackedGroup[]): boolean {
    const { self } = this.#ports;
    const views = new BufferViews();
    // @mutation fast-path-below-head
    return groups.every(
      (group) =>
        this.#ports.isInSyncOn(group.partition, self) &&
        firstCounterIn(group, views.of(group)) > this.head(group.partition),
    );
  }

  /** A peer refused a fast-path write and stored nothing. */
  onFastPathRefused(id: number, node: string): void {
    this.#sequencer.onFastPathRefused();
    const commit = this.#commits.get(id);
    if (commit?.fastPath === undefined) return;
    if (commit.fastPath.verdict === 'proven') this.#ports.storeAt(commit.id, node, groupsOf(commit, node));
    else {
      commit.fastPath.refused(node);
      this.#judge(commit, commit.fastPath);
    }
  }

  onStored(id: number, node: string, { trimmed, fenced }: Pick<ApplyResult, 'trimmed' | 'fenced'>): void {
    const commit = this.#commits.get(id);
    if (commit === undefined) return;
    if (commit.fastPath?.verdict === 'open') {
      if (commit.isStale) {
        this.#verifyStale(commit);
        return;
      }
      this.#prove(commit, commit.fastPath, node);
    }
    for (const { partition, fencedTo } of fenced)
      this.#onOvertaken(commit, node, { code: 'FENCED', partition, upTo: fencedTo });
    for (const { partition, trimmedTo } of trimmed) {
      this.#onOvertaken(commit, node, { code: 'TRIMMED', partition, upTo: trimmedTo });
      this.#ports.takeOverTrim({ partition, trimmedTo });
    }
    this.#count(commit, node);
    this.#onResponse(commit, node);
  }

  /**
   * Handles a replica's report that its trim watermark or fence has passed the commit's counters. Later writes get
   * counters above that mark.
   */
  #onOvertaken(commit: Commit, node: string, mark: RefusingMark): void {
    this.#heads.learn([mark.partition], [mark.upTo]);
    countTooLate(commit, { node, self: this.#ports.self }, mark);
  }

  onNotStored(id: number, node: string, failure: MendlogError): void {
    const commit = this.#commits.get(id);
    if (commit === undefined) return;
    if (commit.fastPath?.verdict === 'open') {
      commit.fastPath.failed(node, failure);
      this.#judge(commit, commit.fastPath);
      return;
    }
    this.#count(commit, node, failure);
    // Keep a hint for a peer that failed. If the local write failed, store the commit's hints again by themselves,
    // except those that contain records: their failure has been counted in the write's outcome.
    // @mutation hint-dropped
    const hints =
      node === this.#ports.self
        ? commit.hints.filter(({ payload }) => payload === undefined)
        : hintsFor(commit.cohorts, node, this.#ports);
    for (const hint of hints) this.#ports.keepHint(hint);
    this.#onResponse(commit, node);
  }

  /**
   * Handles the replacement of a node's store, which loses what the node has acknowledged. Pending writes stop counting
   * those acknowledgements, and hints are kept for the new store.
   */
  onStoreReplaced(node: string): void {
    const failure = new MendlogError('CONNECTION_LOST', `the store of ${node} was replaced during the write`);
    for (const commit of [...this.#commits.values()]) {
      if (!commit.isVersioned) continue;
      if (commit.pending.has(node)) this.onNotStored(commit.id, node, failure);
      else if (withdrawAcknowledgement(commit.cohorts, node, failure)) {
        for (const hint of hintsFor(commit.cohorts, node, this.#ports)) this.#ports.keepHint(hint);
        this.#checkOver(commit);
      }
    }
  }

  onDropped(partition: string): void {
    this.#heads.release(partition);
  }

  /**
   * Handles a change of the partition's replica set, after which acknowledgements from the old set do not count. Writes
   * without a version are rejected; the outcome of the others is unknown.
   */
  onMoved(partition: string): void {
    const isOpen = ({ group, isRefused }: PendingWrite) => group.partition === partition && !isRefused;
    const why = `the replica set of ${partition} changed during the write`;
    const refusal = new MendlogError('UNAVAILABLE', `${why}: nothing was written`);
    this.#queue.refuse(partition, refusal);
    for (const commit of [...this.#commits.values()]) {
      if (commit.isVersioned) this.#failVersioned(commit, isOpen, new MendlogError('WRITE_TIMEOUT', why));
      else refuseSome(commit, new Set(commit.writes.filter(isOpen)), refusal);
    }
  }

  /**
   * Handles a new membership epoch. A quorum must not mix responses from two epochs, so writes without versions start
   * over on the current replicas, and the others are sent again with the same versions. An undecided fast-path write
   * first waits for its verdict.
   */
  onEpochChanged(): void {
    const versioned = [...this.#commits.values()].filter(({ isVersioned }) => isVersioned);
    this.#queue.placeAgain();
    this.#sequencer.epochChanged();
    for (const commit of versioned) {
      if (commit.fastPath?.verdict === 'open') commit.isStale = true;
      else this.#resend(commit);
    }
  }

  /**
   * Moves the writes that have no outcome yet to a new commit for the current replicas. The old commit remains only to
   * keep hints for replicas that fail.
   */
  #resend(commit: Commit): void {
    const open = commit.cohorts.filter(({ isSettled }) => !isSettled);
    for (const cohort of open) {
      cohort.isSettled = true;
      cohort.quorum.timeUp();
    }
    const writes = placeAgain(
      this.#ports,
      open.flatMap((cohort) => cohort.writes),
      (write, refusal) =>
        write.end(new MendlogError('WRITE_TIMEOUT', `outcome unknown: ${reasonOf(refusal)}`), 0),
    );
    if (writes.length > 0) {
      const again = this.#open(writes, cohortsOf(writes, this.#ports), undefined);
      again.isVersioned = true;
      for (const cohort of again.cohorts) cohort.isResent = true;
      this.#ports.startTimer(again.id, 'slow');
      this.#replicate(again);
    }
    this.#checkOver(commit);
  }

  /**
   * Handles the acceptance of a fast-path write that was sent in an earlier epoch. The acceptance confirms the
   * versions, but is no acknowledgement in this epoch, so the writes are sent again.
   */
  #verifyStale(commit: Commit): void {
    if (hasAllOutcomes(commit)) this.#ports.mayDiffer(partitionsOf(commit.writes));
    commit.pending.clear();
    commit.isDoneHere = true;
    this.#resend(commit);
    this.#sequencer.decided(commit);
  }

  /** Fails writes that already have versions, regardless of later responses. */
  #failVersioned(commit: Commit, isLeft: (write: PendingWrite) => boolean, failure: MendlogError): void {
    const left = commit.cohorts
      .filter(({ isSettled }) => !isSettled)
      .flatMap((cohort) => splitCohort(cohort, isLeft) ?? []);
    if (left.length === 0) return;
    commit.cohorts = [...commit.cohorts.filter(({ writes }) => writes.length > 0), ...left];
    for (const cohort of left) {
      cohort.quorum.timeUp();
      settleCohort(cohort, failure);
    }
    this.#checkOver(commit);
  }

  onTimeout(id: number): void {
    const commit = this.#commits.get(id);
    if (commit === undefined) return;
    for (const cohort of commit.cohorts) {
      cohort.quorum.timeUp();
      settleCohort(cohort);
    }
    this.#sequencer.onTimeout(commit);
    this.#checkOver(commit);
  }

  /** The messages that arrived during a pause of this process have been read. */
  onResumed(): void {
    this.#sequencer.onResumed();
  }

  /** Rejects queued and future writes. Writes in flight run to completion. */
  close(): void {
    this.#queue.close();
  }

  #begin(writes: readonly PendingWrite[]): void {
    const cohorts = cohortsOf(writes, this.#ports);
    const isAnyBehind = cohorts[0]?.replicas.some((node) => this.#backlogs.isBehind(node));
    const fastPath = isAnyBehind ? undefined : this.#sequencer.fastPathFor(cohorts, this.#unfinished);
    this.#sequencer.add(this.#open(writes, cohorts, fastPath));
  }

  #open(writes: readonly PendingWrite[], cohorts: Cohort[], fastPath: FastPathWrite | undefined): Commit {
    const commit: Commit = {
      id: this.#nextCommit++,
      writes,
      cohorts,
      round: new CounterRound(fastPath === undefined ? cohorts : [], this.#ports),
      fastPath,
      isStale: false,
      isVersioned: false,
      pending: new Set(),
      hints: [],
      isDoneHere: false,
      isReleased: false,
      isOver: false,
    };
    this.#commits.set(commit.id, commit);
    this.#unfinished.add(commit);
    this.#inFlight++;
    return commit;
  }

  /** Continues a fast-path write as a normal commit, once a peer has accepted it. */
  #prove(commit: Commit, fastPath: FastPathWrite, node: string): void {
    fastPath.accepted(node);
    this.#ports.storeHere(commit.id, groupsOf(commit, this.#ports.self), commit.hints);
    for (const peer of fastPath.refusers) this.#ports.storeAt(commit.id, peer, groupsOf(commit, peer));
    for (const [peer, failure] of fastPath.failures) this.onNotStored(commit.id, peer, failure);
    this.#sequencer.decided(commit);
  }

  /** Restarts or ends a fast-path write that no peer has accepted, once all peers have refused or failed. */
  #judge(commit: Commit, fastPath: FastPathWrite): void {
    const { verdict } = fastPath;
    if (verdict === 'open') return;
    if (verdict === 'unknown') this.#leaveInDoubt(commit, fastPath);
    else if (!hasAllOutcomes(commit)) this.#sequencer.restart(commit);
    else this.#endFastPath(commit, 'refused', undefined);
    this.#sequencer.decided(commit);
  }

  /**
   * Ends a fast-path write with an unknown outcome, because a peer may have stored it. It is not stored locally, so no
   * hint can be kept, and a comparison of the replicas is requested instead.
   */
  #leaveInDoubt(commit: Commit, { failures }: FastPathWrite): void {
    this.#endFastPath(
      commit,
      'failed',
      [...failures.values()].find((failure) => responseOf(failure) === 'failed'),
    );
    this.#ports.mayDiffer(partitionsOf(commit.writes));
  }

  #endFastPath(commit: Commit, response: 'refused' | 'failed', failure: MendlogError | undefined): void {
    for (const cohort of commit.cohorts) {
      for (const node of cohort.replicas) cohort.quorum.answer(node, response);
      settleCohort(cohort, failure);
    }
    commit.pending.clear();
    commit.isDoneHere = true;
    this.#checkOver(commit);
  }

  #replicate(commit: Commit): void {
    assert(commit.isVersioned, 'a commit has its versions before it is sent');
    const { self } = this.#ports;
    const replicas = new Set(commit.cohorts.flatMap(({ replicas }) => replicas));
    if (replicas.size > 0) this.#ports.startTimer(commit.id, 'time-up');
    const down = [...replicas].filter(
      (node) => !this.#ports.isAlive(node) || this.#backlogs.isSkipped(node, commit.cohorts),
    );
    for (const node of replicas) if (!down.includes(node)) commit.pending.add(node);
    // Hints for replicas that are down or skipped are written together with the records.
    // @mutation hint-for-the-dead-dropped
    commit.hints = down.flatMap((node) => hintsFor(commit.cohorts, node, this.#ports));
    if (commit.hints.some(({ payload }) => payload !== undefined)) commit.pending.add(self);
    for (const { isCarried, quorum, replicas: all } of commit.cohorts)
      if (isCarried && !all.some((node) => down.includes(node))) quorum.answer(self, 'refused');
    commit.isDoneHere = !commit.pending.has(self);
    // Usually all replicas get the same groups, so they share one array.
    const [first, ...others] = commit.cohorts;
    const same = first && others.length === 0 ? groupsOf(commit, first.replicas[0] ?? '') : undefined;
    const groupsFor = (node: string) =>
      same !== undefined && first?.replicas.includes(node) ? same : groupsOf(commit, node);
    const isFastPath = commit.fastPath !== undefined;
    for (const node of [...commit.pending]) {
      if (node === self) continue;
      if (isFastPath) this.#ports.sendFastPath(commit.id, node, groupsFor(node));
      else this.#ports.storeAt(commit.id, node, groupsFor(node));
    }
    // @mutation fast-path-stored-at-once
    if (!commit.isDoneHere && !isFastPath) this.#ports.storeHere(commit.id, groupsFor(self), commit.hints);
    for (const node of down) {
      // @mutation dead-replica-counted
      const failure = new MendlogError('UNREACHABLE', `node ${node} is not alive`);
      for (const cohort of commit.cohorts) countResponse(cohort, { node, self, failure, isQueried: false });
    }
    this.#checkOver(commit);
  }

  /** Counts a replica's response toward each of the commit's quorums. */
  #count(commit: Commit, node: string, failure?: MendlogError): void {
    try {
      for (const cohort of commit.cohorts) countResponse(cohort, { node, self: this.#ports.self, failure });
    } catch (thrown) {
      // After a failed assertion, the commit must not keep waiting for this replica, or the node could never close.
      this.#onResponse(commit, node);
      throw thrown;
    }
  }

  #onResponse(commit: Commit, node: string): void {
    commit.pending.delete(node);
    this.#backlogs.responded(commit.id, node);
    if (node === this.#ports.self) commit.isDoneHere = true;
    this.#checkOver(commit);
  }

  /**
   * Marks a commit as over once all its outcomes are reported and the local write has ended, which lets the next commit
   * start. Forgets the commit once the slower peers have responded too.
   */
  #checkOver(commit: Commit): void {
    if (hasAllOutcomes(commit) && commit.isDoneHere && !commit.isOver) {
      commit.isOver = true;
      this.#unfinished.delete(commit);
      this.#backlogs.add(commit);
      this.#ports.stopTimers(commit.id);
      this.#release(commit);
    }
    // If this node's disk has stalled, other nodes take over as coordinator. The writes that are already queued here
    // must not wait for that disk, so release the commit without its local write.
    if (!commit.isReleased && hasAllOutcomes(commit) && this.#ports.isImpaired?.(this.#ports.self))
      this.#release(commit);
    if (commit.isOver && commit.pending.size === 0) this.#commits.delete(commit.id);
    this.pump();
  }

  #release(commit: Commit): void {
    if (commit.isReleased) return;
    commit.isReleased = true;
    this.#inFlight--;
    assert(
      this.#inFlight >= 0 && this.#inFlight <= this.#unfinished.size,
      'only unfinished commits are in flight',
    );
  }
}

/** The first counter of a replicated group. `view` covers its whole buffer. Throws MALFORMED. */
function firstCounterIn({ bytes, ends }: PackedGroup, view: DataView): number {
  return checkFrame(view, bytes.byteOffset, bytes.byteOffset + (ends[0] ?? 0));
}
