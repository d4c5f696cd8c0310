/**
 * What a replica knows about a partition that it serves to readers: up to which counter it may deliver by version.
 *
 * It notes its own head, and then asks the other replicas, the witnesses, for their head, root digest and position. It is
 * level with a witness once it has had that root, or has pulled the witness's records. When it is level with a majority,
 * the bound is the lowest of their heads.
 *
 * Invariant: if A was acknowledged by a majority before B began, and B is not above the bound, this replica has A. A
 * write that began after the witnesses answered has read one of those heads, and so is above the bound.
 *
 * Each change begins a round. An answer counts for the round in which it was asked for.
 */
import type { ArrivalCursor } from '@mendlog/core';
import { majorityOf } from '@mendlog/core/quorum';
import { type Place, placeAt } from '@mendlog/transport/tail';
import type { ReplicaState } from '../../protocol/peer-calls/read-calls.ts';

/** What this replica knew when it asked a witness. */
export interface Question {
  readonly round: number;
  /** The bound that the answer can give at most. */
  readonly head: number;
  /** Every write before this time had reached a replica or timed out. */
  readonly settledMs: number | undefined;
}

export interface Answer extends ReplicaState {
  readonly question: Question;
  readonly end: ArrivalCursor;
}

interface Witness {
  /** Its head at the last answer. */
  head: number;
  answeredRound: number;
  /** The last answer that this replica is level with. */
  level?: { readonly round: number; readonly bound: number; readonly head: number; readonly place: Place };
  /** An answer that this replica is not level with yet. */
  differing?: Answer | undefined;
  /** An answer whose records were pulled, except for those that the witness had trimmed by the end of the pull. */
  pulled?: Answer | undefined;
  settledMs?: number | undefined;
}

/** It must cover the commits of this replica that a witness can lag by. */
const ROOTS_MAX = 256;

export class Watch {
  readonly partition: string;
  readonly others: readonly string[];
  round = 0;
  /** The last round in which this replica was level with a majority. */
  levelRound = 0;
  own: ReplicaState;
  /** In a serial partition, the published head, and the round in which it was requested. */
  published: { readonly head: number; readonly round: number } | undefined;
  #bound = 0;
  readonly #witnesses = new Map<string, Witness>();
  /** The last round in which this replica had each of its recent roots. */
  readonly #roots = new Map<number, number>();

  constructor(partition: string, others: readonly string[], own: ReplicaState, isSerial: boolean) {
    this.partition = partition;
    this.others = others;
    this.own = own;
    this.published = isSerial ? { head: 0, round: 0 } : undefined;
    for (const node of others) this.#witnesses.set(node, { head: 0, answeredRound: 0 });
  }

  /** The owner of a serial partition may have published records in a later epoch, which this replica does not get. */
  get bound(): number {
    return Math.min(this.#bound, this.own.head);
  }

  /** The witnesses that make a majority with this replica. */
  get #needed(): number {
    return majorityOf(this.others.length + 1) - 1;
  }

  /** Notes this replica's state. Call it after each change, and before each question and answer. */
  observe(own: ReplicaState): void {
    this.own = own;
    this.#roots.delete(own.root);
    this.#roots.set(own.root, this.round);
    if (this.#roots.size > ROOTS_MAX) this.#roots.delete(this.#roots.keys().next().value as number);
    for (const [node, witness] of this.#witnesses) {
      const { differing, pulled } = witness;
      if (pulled !== undefined && pulled.trimmedTo <= own.trimmedTo) {
        witness.pulled = undefined;
        this.#levelWith(node, pulled, false);
      }
      if (differing !== undefined && this.#hasHad(differing)) this.#levelWith(node, differing, true);
    }
    if (this.#needed > 0) return;
    this.#bound = this.published?.head ?? own.head;
    this.levelRound = this.published?.round ?? this.round;
  }

  question(node: string, settledMs: number | undefined): Question {
    if (this.published !== undefined) return { ...this.published, settledMs };
    // With five replicas or more, further witnesses must have reached the bound before this one answers.
    const heads = [...this.#witnesses].flatMap(([other, { head }]) => (other === node ? [] : head));
    const reached = heads.sort((a, b) => b - a)[this.#needed - 2] ?? Number.POSITIVE_INFINITY;
    return { round: this.round, head: Math.min(this.own.head, reached), settledMs };
  }

  /** Takes a witness's answer. Undefined means that it is not in sync. */
  answered(node: string, question: Question, answer: Answer | undefined): void {
    const witness = this.#witnesses.get(node) as Witness;
    witness.answeredRound = question.round;
    witness.head = answer?.head ?? 0;
    if (answer === undefined) witness.differing = undefined;
    // @mutation heads-for-roots
    else if (this.#hasHad(answer)) this.#levelWith(node, answer, true);
    // A replica that lags by more than a round trip would never match the latest answer.
    else if ((witness.differing?.head ?? 0) <= this.own.head) witness.differing = answer;
  }

  /**
   * Notes a pull that began after the answer. What the witness had trimmed by its end may not have come, so the pull
   * counts once this replica has that trim too, and its readers get a gap.
   */
  pulledFrom(node: string, answer: Answer, trimmedTo: number): void {
    (this.#witnesses.get(node) as Witness).pulled = { ...answer, trimmedTo };
    this.observe(this.own);
  }

  /** Notes that this replica holds what the witness held. With `isSame`, it has had exactly those records. */
  #levelWith(node: string, answer: Answer, isSame: boolean): void {
    const witness = this.#witnesses.get(node) as Witness;
    const { round, head, settledMs } = answer.question;
    if ((witness.differing?.question.round ?? 0) <= round) witness.differing = undefined;
    if (round < (witness.level?.round ?? 0)) return;
    // @mutation bound-is-own-head
    const bound = this.published === undefined ? Math.min(head, answer.head) : head;
    witness.level = { round, bound, head: isSame ? answer.head : -1, place: placeAt(answer.end) };
    // The time holds only if the witness had all that this replica had at the question.
    if (isSame && (this.#roots.get(answer.root) ?? 0) >= round)
      witness.settledMs = settledMs ?? witness.settledMs;
    const levels = [...this.#witnesses.values()].flatMap(({ level }) => level ?? []);
    const ofMajority = (values: number[]): number => values.sort((a, b) => b - a)[this.#needed - 1] ?? 0;
    this.levelRound = Math.max(this.levelRound, ofMajority(levels.map((level) => level.round)));
    this.#bound = Math.max(this.#bound, ofMajority(levels.map((level) => level.bound)));
  }

  /** The answers that this replica could become level with by pulling. */
  get differing(): [node: string, answer: Answer][] {
    return [...this.#witnesses].flatMap(([node, { differing }]) => (differing ? [[node, differing]] : []));
  }

  hasAnswered(node: string, round: number): boolean {
    return (this.#witnesses.get(node)?.answeredRound ?? 0) >= round;
  }

  /** Whether a reader could resume at the witness without repeats. */
  isCurrent(node: string): boolean {
    return (this.#witnesses.get(node)?.level?.head ?? -1) >= this.own.head;
  }

  /** The places in the witnesses, for a cursor that has passed all of this replica's records up to the counter. */
  placesAt(counter: number): Place[] {
    return [...this.#witnesses.values()].flatMap(({ level }) =>
      level === undefined ? [] : level.head < counter ? { ...level.place, isBehind: true } : level.place,
    );
  }

  /** The time before which a majority holds every record, or 0. Infinity without other replicas. */
  get settledMs(): number {
    // @mutation time-from-majority
    return Math.min(...Array.from(this.#witnesses.values(), ({ settledMs = 0 }) => settledMs));
  }

  /** A witness that has removed more may have removed records that never reached this replica. */
  #hasHad({ root, trimmedTo, purgedTo }: ReplicaState): boolean {
    return this.#roots.has(root) && trimmedTo <= this.own.trimmedTo && purgedTo <= this.own.purgedTo;
  }
}
