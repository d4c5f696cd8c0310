/**
 * Gives commits their versions, in the order of their groups: each first asks a majority for its counters, and these rounds
 * overlap and end in any order. One that is proposed has versions without a round, and those behind it wait until it is decided.
 */
import { majorityOf } from '../consistency.js';
import { MendlogError } from '../errors.js';
import type { AssignedHeads } from './assigned-heads.js';
import { lastDeadlineMs } from './caller.js';
import {
  type Commit,
  giveVersions,
  isAnswered,
  refuseCohorts,
  refuseGone,
  refuseUnreachable,
  takeVersionsBack,
} from './commit.js';
import { CounterRound, type HeadsRequest, type Hopeless } from './counter-round.js';
import { ALONE_AFTER_REFUSAL, ALONE_BEFORE_PROPOSAL, canBeProposed, Proposal } from './fast-path-write.js';
import type { Cohort } from './group-commit.js';
import { answerOf } from './write-outcomes.js';
import type { WritePorts } from './write-ports.js';

export class VersionSequencer {
  readonly #ports: WritePorts;
  readonly #heads: AssignedHeads;
  readonly #versioned: (commit: Commit) => void;
  /** In the order of their groups, those without versions. */
  readonly #unversioned: Commit[] = [];
  /** Of the proposal that is not decided yet: the commits behind it get their versions after it. */
  #proposed: Commit | undefined;
  /** Commits in a row that began while no other waited for its outcome; less than none after a refusal. */
  #alone = 0;
  /** The commit that was given versions last. */
  #lastVersioned = 0;

  /** `versioned` is called as soon as a commit has its versions. */
  constructor(ports: WritePorts, heads: AssignedHeads, versioned: (commit: Commit) => void) {
    this.#ports = ports;
    this.#heads = heads;
    this.#versioned = versioned;
  }

  /** For a commit that needs no round, since it is alone; `others` are those that began before it. */
  proposalFor(cohorts: readonly Cohort[], others: Iterable<Commit>): Proposal | undefined {
    const { self } = this.#ports;
    const isAlone =
      this.#proposed === undefined && this.#unversioned.length === 0 && [...others].every(isAnswered);
    this.#alone = isAlone ? this.#alone + 1 : Math.min(0, this.#alone);
    const [cohort, ...rest] = cohorts;
    if (this.#alone < ALONE_BEFORE_PROPOSAL || cohort === undefined || rest.length > 0) return undefined;
    if (!canBeProposed(cohort, this.#ports)) return undefined;
    const peers = cohort.replicas.filter((node) => node !== self);
    return new Proposal(peers, (failure) => answerOf(failure) !== 'refused');
  }

  add(commit: Commit): void {
    this.#unversioned.push(commit);
    this.#ports.startTimer(commit.id, 'slow');
    this.#askHeads(commit);
  }

  headsReceived(commit: Commit, question: HeadsRequest, heads: readonly number[]): void {
    if (commit.isVersioned) return;
    // Counters that cannot be true: as if it had told nothing.
    if (this.#heads.learn(question.partitions, heads)) commit.round.told(question, heads);
    else commit.round.failed(question);
    this.#askHeads(commit);
  }

  headsFailed(commit: Commit, question: HeadsRequest): void {
    if (commit.isVersioned) return;
    commit.round.failed(question);
    this.#askHeads(commit);
  }

  /** A replica takes long: everybody is asked, and nobody waits for a proposal any longer. */
  isSlow(commit: Commit): void {
    if (!commit.isVersioned) this.#askHeads(commit, true);
    this.decided(commit);
  }

  /** A peer has refused a proposal: the next commits ask first. */
  proposalRefused(): void {
    this.#alone = -ALONE_AFTER_REFUSAL;
  }

  /** Those behind a proposal go on. */
  decided(commit: Commit): void {
    if (this.#proposed !== commit) return;
    this.#proposed = undefined;
    this.#giveVersions();
  }

  /** A proposal that lies nowhere can begin anew as long as nobody waits for nothing, and none behind it has gone ahead. */
  canRestart(commit: Commit): boolean {
    return !isAnswered(commit) && this.#lastVersioned <= commit.id;
  }

  /** Its versions are given again, after a counter round, before those of the commits behind it. */
  restart(commit: Commit): void {
    // Those whose writers are answered already are not written any more.
    for (const { isSettled, writes } of commit.cohorts)
      if (isSettled) for (const write of writes) write.isRefused = true;
    commit.cohorts = commit.cohorts.filter(({ isSettled }) => !isSettled);
    commit.proposal = undefined;
    commit.isVersioned = false;
    commit.unanswered.clear();
    commit.round = new CounterRound(commit.cohorts, this.#ports);
    takeVersionsBack(commit);
    this.#unversioned.unshift(commit);
    this.#proposed = undefined;
    this.#ports.stopTimers(commit.id);
    this.#ports.startTimer(commit.id, 'slow');
    this.#askHeads(commit);
  }

  #askHeads(commit: Commit, everybody = false): void {
    const questions = commit.round.ask((node) => this.#ports.isAlive(node), everybody);
    const refusals = commit.round
      .takeHopeless()
      .map((hopeless): [Cohort, MendlogError] => [hopeless.cohort, withoutMajority(hopeless, this.#ports)]);
    refuseCohorts(commit, new Map(refusals));
    const deadlineMs = lastDeadlineMs(commit.writes);
    for (const question of questions) this.#ports.askHeads(commit.id, question, deadlineMs);
    // As soon as the round is over, and then to those that wait behind it.
    if (commit.round.isOver) this.#giveVersions();
  }

  #giveVersions(): void {
    for (
      let first = this.#unversioned[0];
      first?.round.isOver && this.#proposed === undefined;
      first = this.#unversioned[0]
    ) {
      this.#unversioned.shift();
      first.isVersioned = true;
      this.#lastVersioned = first.id;
      refuseGone(first);
      refuseUnreachable(first, this.#ports);
      giveVersions(first, this.#heads, this.#ports);
      if (first.proposal !== undefined && first.cohorts.length > 0) this.#proposed = first;
      this.#versioned(first);
    }
  }
}

function withoutMajority({ cohort: { replicas }, withoutVote }: Hopeless, ports: WritePorts): MendlogError {
  const missing = replicas.filter((node) => !ports.isAlive(node));
  const why =
    withoutVote.length === 0 ? '' : `: the new store of ${withoutVote.join(' and ')} has no vote yet`;
  return new MendlogError('UNAVAILABLE', `no majority told its counters${why}: nothing was written`, {
    details: { needed: majorityOf(replicas.length), missing, withoutVote },
  });
}
