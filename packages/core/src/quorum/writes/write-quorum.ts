/**
 * Counts replica responses to one write and decides its outcome.
 *
 * This is a pure state machine, whose states are called verdicts. An acknowledgement means that the replica has flushed
 * the record.
 *
 *   waiting --acks = needed--> acknowledged
 *           --every replica refused------------------------------------> refused
 *           --so many failed that needed is out of reach, or time is up--> unknown
 *
 * Invariant: each replica counts once, and any verdict other than `waiting` is final. Later responses only determine
 * which replicas need a hint.
 *
 * Example, with 2 of 3 needed: A acknowledges and B fails, so the verdict is still `waiting`. It becomes `acknowledged`
 * if C acknowledges, and `unknown` if C fails or refuses, because A has the record.
 *
 * There is no "failed" verdict: a write that was sent may become visible later, so its outcome is unknown unless every
 * replica reports that it stored nothing (a full disk, for example). While all responses so far are refusals, the rest
 * are awaited even if the level is out of reach. A write that has too few live replicas from the start is rejected
 * before it is sent.
 */

import { assert } from '../../errors/assert.ts';

type WriteVerdict = 'waiting' | 'acknowledged' | 'refused' | 'unknown';
/** A replica's response to a write. `refused` proves that it stored nothing; after `failed` it may have the write. */
export type ReplicaResponse = 'pending' | 'acknowledged' | 'refused' | 'failed';

export class WriteQuorum {
  readonly needed: number;
  readonly #responses = new Map<string, ReplicaResponse>();
  #acks = 0;
  #refusals = 0;
  #pending: number;
  #verdict: WriteVerdict = 'waiting';

  /** `replicas` are the nodes the write was sent to. */
  constructor(replicas: readonly string[], needed: number) {
    this.needed = needed;
    this.#pending = replicas.length;
    for (const replica of replicas) this.#responses.set(replica, 'pending');
    this.#decide();
  }

  /** Returns an independent copy of the current state. */
  copy(): WriteQuorum {
    const copy = new WriteQuorum([], this.needed);
    for (const [replica, response] of this.#responses) copy.#responses.set(replica, response);
    copy.#acks = this.#acks;
    copy.#refusals = this.#refusals;
    copy.#pending = this.#pending;
    copy.#verdict = this.#verdict;
    return copy;
  }

  get verdict(): WriteVerdict {
    return this.#verdict;
  }

  get acks(): number {
    return this.#acks;
  }

  /** Records a replica's first response. Duplicates and responses from other nodes are ignored. */
  answer(replica: string, response: Exclude<ReplicaResponse, 'pending'>): WriteVerdict {
    if (this.#responses.get(replica) !== 'pending') return this.#verdict;
    this.#responses.set(replica, response);
    this.#pending--;
    if (response === 'acknowledged') this.#acks++;
    if (response === 'refused') this.#refusals++;
    this.#decide();
    return this.#verdict;
  }

  /** Withdraws a replica's acknowledgement unless the verdict is final. Returns whether it did. */
  lose(replica: string): boolean {
    if (this.#verdict !== 'waiting' || this.#responses.get(replica) !== 'acknowledged') return false;
    this.#responses.set(replica, 'failed');
    this.#acks--;
    this.#decide();
    return true;
  }

  timeUp(): WriteVerdict {
    if (this.#verdict === 'waiting') this.#verdict = 'unknown';
    return this.#verdict;
  }

  #decide(): void {
    assert(this.#acks + this.#refusals + this.#pending <= this.#responses.size, 'each replica counts once');
    if (this.#verdict !== 'waiting') return;
    // @mutation one-acknowledgement-too-few
    // @mutation refused-by-one
    if (this.#acks >= this.needed) this.#verdict = 'acknowledged';
    else if (this.#refusals > 0 && this.#refusals === this.#responses.size) this.#verdict = 'refused';
    else if (this.#acks + this.#pending < this.needed && !this.#mayBeRefused()) this.#verdict = 'unknown';
  }

  #mayBeRefused(): boolean {
    return this.#refusals > 0 && this.#refusals + this.#pending === this.#responses.size;
  }
}
