/**
 * Assigns versions to group commits in order, although their counter rounds overlap and finish in any order. The states
 * of a commit are:
 *
 *   in its counter round --> waiting for earlier commits --> versioned
 *
 * A fast-path write skips the round. While it is undecided, later commits wait, until it has a verdict. Once it is
 * slow, only a commit that shares a partition with it keeps waiting. If it is refuted, it returns to the front of the
 * queue and runs a counter round.
 *
 * Invariant: a commit gets its versions only after all earlier commits of its partitions have theirs, so a partition's
 * writes are ordered as they arrived.
 *
 * Example: the round of commit 2 ends first, so commit 2 waits. When the round of commit 1 ends with a highest counter
 * of 7, commit 1 gets counter 8, and then commit 2 gets 9.
 */

import { MendlogError } from '../../errors/mendlog-error.ts';
import { lastDeadlineMs } from '../caller.ts';
import { majorityOf } from '../consistency-levels.ts';
import type { AssignedHeads } from './assigned-heads.ts';
import { type Cohort, cohortsOf, partitionsOf, refuseWrite } from './cohorts-and-outcomes.ts';
import {
  type Commit,
  giveVersions,
  hasAllOutcomes,
  refuseCohorts,
  refuseGone,
  refuseUnreachable,
  takeVersionsBack,
} from './commit-and-assign-versions.ts';
import { CounterRound, type FailedCohort, type HeadsRequest } from './counter-round.ts';
import {
  ALONE_AFTER_REFUSAL,
  ALONE_BEFORE_FAST_PATH,
  canUseFastPath,
  FastPathWrite,
} from './fast-path-write.ts';
import type { WritePorts } from './write-ports.ts';
import { placeAgain } from './write-targets.ts';

/** A pause of this process that is longer than this may have made callers repeat their appends on another node. */
export const LONG_PAUSE_MS = 250;

export class VersionSequencer {
  readonly #ports: WritePorts;
  readonly #heads: AssignedHeads;
  readonly #versioned: (commit: Commit) => void;
  /** Commits without versions, oldest first. */
  readonly #unversioned: Commit[] = [];
  /** The undecided fast-path write, which later commits wait for. */
  #undecided: Commit | undefined;
  /**
   * The number of commits in a row that began while no other commit awaited its outcome. A refused fast-path write
   * makes it negative, which postpones the next one.
   */
  #alone = 0;
  /** The undecided fast-path write that is slow, which only later commits of its partitions wait for. */
  #slow: { readonly commit: Commit; readonly partitions: ReadonlySet<string> } | undefined;
  /** The process's total time in pauses when versions were last due. */
  #pausedMs = 0;
  #isResuming = false;

  /** `versioned` is called as soon as a commit has its versions. */
  constructor(ports: WritePorts, heads: AssignedHeads, versioned: (commit: Commit) => void) {
    this.#ports = ports;
    this.#heads = heads;
    this.#versioned = versioned;
  }

  /** Returns a fast-path write if the new commit qualifies. `others` are the earlier commits. */
  fastPathFor(cohorts: readonly Cohort[], others: Iterable<Commit>): FastPathWrite | undefined {
    const { self } = this.#ports;
    const isAlone =
      this.#undecided === undefined && this.#unversioned.length === 0 && [...others].every(hasAllOutcomes);
    this.#alone = isAlone ? this.#alone + 1 : Math.min(0, this.#alone);
    const [cohort, ...rest] = cohorts;
    if (this.#alone < ALONE_BEFORE_FAST_PATH || cohort === undefined || rest.length > 0) return undefined;
    if (!canUseFastPath(cohort, this.#ports)) return undefined;
    return new FastPathWrite(cohort.replicas.filter((node) => node !== self));
  }

  add(commit: Commit): void {
    this.#unversioned.push(commit);
    this.#ports.startTimer(commit.id, 'slow');
    this.#queryHeads(commit);
  }

  headsReceived(commit: Commit, request: HeadsRequest, heads: readonly number[]): void {
    if (commit.isVersioned) return;
    // Invalid counters are treated as a failed request.
    if (this.#heads.learn(request.partitions, heads)) commit.round.responded(request, heads);
    else commit.round.failed(request);
    this.#queryHeads(commit);
  }

  headsFailed(commit: Commit, request: HeadsRequest): void {
    if (commit.isVersioned) return;
    commit.round.failed(request);
    this.#queryHeads(commit);
  }

  /**
   * Handles a slow commit: extends its counter round to all replicas or, if it is an undecided fast-path write, lets
   * later commits of other partitions proceed.
   */
  onSlow(commit: Commit): void {
    if (!commit.isVersioned) this.#queryHeads(commit, true);
    if (this.#undecided !== commit) return;
    this.#undecided = undefined;
    this.#slow = { commit, partitions: new Set(partitionsOf(commit.writes)) };
    this.#giveVersions();
  }

  /** Handles a commit that has timed out. It will not restart, so a slow one holds up nothing any longer. */
  onTimeout(commit: Commit): void {
    if (this.#slow?.commit === commit) this.decided(commit);
  }

  /** The messages that arrived during a pause of this process have been read. */
  onResumed(): void {
    this.#isResuming = false;
    this.#giveVersions();
  }

  /** A peer refused a fast-path write, so the next commits use counter rounds. */
  onFastPathRefused(): void {
    this.#alone = -ALONE_AFTER_REFUSAL;
  }

  /** Releases the commits waiting behind a fast-path write. */
  decided(commit: Commit): void {
    if (this.#undecided === commit) this.#undecided = undefined;
    else if (this.#slow?.commit === commit) this.#slow = undefined;
    else return;
    this.#giveVersions();
  }

  /** Runs a counter round for the commit and reassigns its versions, ahead of later commits. */
  restart(commit: Commit): void {
    // Writes whose outcome has already been reported are dropped.
    for (const { isSettled, writes } of commit.cohorts)
      if (isSettled) for (const write of writes) write.isRefused = true;
    commit.cohorts = commit.cohorts.filter(({ isSettled }) => !isSettled);
    commit.fastPath = undefined;
    commit.isVersioned = false;
    commit.pending.clear();
    if (commit.isStale) this.#placeAgain(commit);
    else commit.round = new CounterRound(commit.cohorts, this.#ports);
    takeVersionsBack(commit);
    this.#unversioned.unshift(commit);
    this.#undecided = undefined;
    this.#slow = undefined;
    this.#ports.stopTimers(commit.id);
    this.#ports.startTimer(commit.id, 'slow');
    this.#queryHeads(commit);
  }

  /** Restarts all counter rounds on the current replicas, after the membership epoch has changed. */
  epochChanged(): void {
    const commits = [...this.#unversioned];
    for (const commit of commits) this.#placeAgain(commit);
    for (const commit of commits) if (!commit.isVersioned) this.#queryHeads(commit);
  }

  #placeAgain(commit: Commit): void {
    commit.cohorts = cohortsOf(placeAgain(this.#ports, commit.writes, refuseWrite), this.#ports);
    commit.round = new CounterRound(commit.cohorts, this.#ports);
  }

  #queryHeads(commit: Commit, everybody = false): void {
    const queries = commit.round.nextRequests((node) => this.#ports.isAlive(node), everybody);
    const refusals = commit.round
      .takeFailed()
      .map((hopeless): [Cohort, MendlogError] => [hopeless.cohort, withoutMajority(hopeless, this.#ports)]);
    refuseCohorts(commit, new Map(refusals));
    const deadlineMs = lastDeadlineMs(commit.writes);
    for (const request of queries) this.#ports.askHeads(commit.id, request, deadlineMs);
    // Assign versions to this commit, and to any waiting behind it, as soon as the round ends.
    // @mutation versions-in-order-of-rounds
    if (commit.round.isOver) this.#giveVersions();
  }

  #giveVersions(): void {
    for (
      let first = this.#unversioned[0];
      first?.round.isOver && !this.#awaitsVerdict(first) && !this.#awaitsResumption(first);
      first = this.#unversioned[0]
    ) {
      this.#unversioned.shift();
      first.isVersioned = true;
      refuseGone(first);
      refuseUnreachable(first, this.#ports);
      giveVersions(first, this.#heads, this.#ports);
      if (first.fastPath !== undefined && first.cohorts.length > 0) this.#undecided = first;
      this.#versioned(first);
    }
  }

  #awaitsVerdict({ writes }: Commit): boolean {
    if (this.#undecided !== undefined) return true;
    const slow = this.#slow;
    if (slow === undefined || hasAllOutcomes(slow.commit)) return false;
    return writes.some(({ group, isRefused }) => !isRefused && slow.partitions.has(group.partition));
  }

  /**
   * Holds back versions after a pause, until the cancellations that arrived meanwhile have been read. An append that
   * was repeated on another node would otherwise be stored here too, and a tail would deliver both attempts.
   */
  #awaitsResumption(commit: Commit): boolean {
    const pausedMs = this.#ports.pausedMs?.() ?? 0;
    if (pausedMs - this.#pausedMs > LONG_PAUSE_MS && !this.#isResuming) {
      this.#isResuming = true;
      this.#ports.startTimer(commit.id, 'resumed');
    }
    this.#pausedMs = pausedMs;
    return this.#isResuming;
  }
}

function withoutMajority(
  { cohort: { replicas }, recovering }: FailedCohort,
  ports: WritePorts,
): MendlogError {
  const missing = replicas.filter((node) => !ports.isAlive(node));
  const why = recovering.length === 0 ? '' : ` (still recovering: ${recovering.join(', ')})`;
  return new MendlogError('UNAVAILABLE', `no majority of replicas is available${why}: nothing was written`, {
    details: { needed: majorityOf(replicas), missing, withoutVote: recovering },
  });
}
