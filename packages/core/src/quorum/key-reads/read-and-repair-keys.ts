/**
 * Coordinates key reads. Queries R replicas, repairs those that lack the winning record, and responds once R
 * replicas hold it, so that no later quorum read can miss it (Attiya, Bar-Noy and Dolev).
 *
 *   submit --> [ query R replicas for versions, one also for records --> fetch missing records --> repair ] --> respond
 *
 * A round is a batch of reads that query the same replicas. Its states are `asking` until R replicas have responded,
 * `fetching` while a winning (newest) record is known only by its version, and `repairing` until R replicas hold each
 * winner.
 *
 * Invariant: with blocking repair, a read returns a record only once R replicas hold it.
 *
 * Example, with N=3 and R=2: A has version 7 of a key, and B has version 9. Version 9 wins, and is sent to A. The read
 * responds when A has flushed it, or when C turns out to have it too.
 *
 * A round may query a replica beyond the R that it needs, in three ways:
 *
 *   speculative   While `asking`, because a response is late (speculative-reads.ts). It counts like any other.
 *   `isExtra`     While `repairing`, because a repair needs a flush. If the additional replica already holds the
 *                 record, then R replicas do, and the read does not wait for the flush.
 *   `spare`       From the start, for a single read soon after a mismatch, because mismatches come in bursts. The other
 *                 R replicas are all asked for the record, so that the read takes one round trip even if they differ.
 *
 * Reads submitted in one event-loop iteration are batched into one round per replica set. While many rounds are in
 * flight, new reads queue up and form larger batches. "Absent" is a valid response. A replica is replaced, while others
 * remain, if it fails, is slow, or reports a key as `unknown` (its record is corrupt) or `no vote` (the replica is
 * recovering). This is a synchronous state machine: its methods are events, and all I/O goes through KeyReadPorts.
 */

import { LIMITS } from '../../common/limits.ts';
import { assert } from '../../errors/assert.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import { compareHoldings } from '../../protocol/key-claims.ts';
import { APPEND_NAMESPACE } from '../../record/record-key.ts';
import { type KeyRepair, keyRepairs } from '../read-repair/pack-repairs.ts';
import type { Exclusion } from '../replicas-to-read.ts';
import { SpeculativeReads } from '../speculative-reads.ts';
import type { KeyReadPorts, KeyResponses } from './key-read-ports.ts';
import { GONE, KeyReadQueue } from './key-read-queue.ts';
import type { KeyOutcome, KeyReadRequest } from './key-read-request.ts';
import { KeyReadRound, type PendingRead, type RoundRequest } from './key-read-round.ts';
import { isHeldBy, trimmedAppend, winnerOf } from './key-winner.ts';

/** For this long after replicas have disagreed, a read that runs alone queries a spare replica from the start. */
const MISMATCH_BURST_MS = 1000;

export class KeyReadCoordinator {
  readonly #ports: KeyReadPorts;
  readonly #queue: KeyReadQueue;
  readonly #speculation = new SpeculativeReads();
  readonly #rounds = new Map<number, KeyReadRound>();
  readonly #requests = new Map<number, RoundRequest>();
  /** In-flight repairs whose reads did not have to wait for them. */
  readonly #unawaited = new Set<number>();
  /** The number of rounds that count toward LIMITS.readRoundsMax. A round stops counting once it is slow. */
  #inFlight = 0;
  #nextRound = 1;
  #nextRequest = 1;
  #isScheduled = false;
  #mismatchMs = Number.NEGATIVE_INFINITY;

  constructor(ports: KeyReadPorts) {
    this.#ports = ports;
    this.#queue = new KeyReadQueue(ports);
  }

  /** Number of rounds that queried an extra replica because one was late. */
  get speculative(): number {
    return this.#speculation.made;
  }

  get queued(): number {
    return this.#queue.length;
  }

  /** True if reads arrive faster than they complete. Lower-priority work should wait. */
  get isOverloaded(): boolean {
    return this.#queue.isStalled;
  }

  /** Queues key reads for a round. Calls `respond` once, with an outcome for each query in order. */
  submit(request: KeyReadRequest, respond: (outcomes: KeyOutcome[]) => void): void {
    this.#queue.submit(request, respond);
    this.#schedule();
  }

  /** Starts as many rounds as the limits allow. */
  pump(): void {
    this.#isScheduled = false;
    while (
      this.#queue.length > 0 &&
      this.#inFlight < LIMITS.readRoundsMax &&
      this.#rounds.size < LIMITS.unansweredReadRoundsMax
    )
      for (const reads of this.#queue.takeAlike()) this.#begin(reads);
    this.#queue.turned();
  }

  /** A replica has responded to a read. */
  onResponse(id: number, responses: KeyResponses): void {
    const request = this.#take(id);
    if (request === undefined) return;
    const { round, node, reads } = request;
    // Extra and spare queries are awaited only when they are fast, so they would bias the latency estimate.
    if (node !== this.#ports.self && !request.isExtra && node !== round.spare)
      this.#speculation.answered(request, this.#ports.elapsedMs());
    if (this.#endIfCancelled(round)) return;
    if (request.isExtra) this.#onExtraResponse(request, responses);
    else if (responses.states.length !== reads.length) this.#excludeReplica(request);
    else if (round.phase === 'fetching') this.#onFetched(request, responses);
    else {
      round.responses.set(node, responses);
      if (round.hasEnoughResponses) this.#merge(round);
    }
  }

  /** A node did not respond, or did not store a repair. */
  onFailure(id: number, why: Exclusion = 'failed'): void {
    this.#unawaited.delete(id);
    const request = this.#take(id);
    if (request === undefined || request.isExtra || this.#endIfCancelled(request.round)) return;
    this.#excludeReplica(request, why);
  }

  /** Whether no read waits for this repair request any more, because a quorum already holds its records. */
  isUnawaited(id: number): boolean {
    return this.#unawaited.has(id);
  }

  /** A replica has flushed a repair. */
  onRepairStored(id: number): void {
    this.#unawaited.delete(id);
    const request = this.#take(id);
    if (request === undefined) return;
    const { round, reads } = request;
    for (const [i, read] of round.reads.entries()) {
      const winner = round.winners[i];
      if (winner !== undefined && reads.includes(read)) winner.repaired = true;
    }
    this.#proceed(round);
  }

  /**
   * Handles a slow round: it stops counting toward the in-flight limit, and may query one more replica. If a fetch or
   * repair is stuck on a replica, the affected reads restart and prefer other replicas.
   */
  onSlow(id: number): void {
    const round = this.#rounds.get(id);
    if (round === undefined || this.#endIfCancelled(round)) return;
    this.#release(round);
    if (round.phase !== 'asking') {
      this.#passOverStuck(round);
      return;
    }
    round.spare = undefined;
    if (round.hasEnoughResponses) {
      this.#merge(round);
      return;
    }
    const [node] = this.#usable(round);
    if (node === undefined || !this.#speculation.isDue(round.waiting.values(), this.#ports.elapsedMs()))
      return;
    this.#query({ round, node, reads: round.reads }, true);
  }

  #passOverStuck(round: KeyReadRound): void {
    const nowMs = this.#ports.elapsedMs();
    const id = round.takeStuck(
      this.#ports,
      (node) => this.#isInSync(round, node),
      ({ sinceMs }) => nowMs - sinceMs,
    );
    const request = id === undefined ? undefined : this.#take(id);
    if (request === undefined || request.isExtra) return;
    this.#requeue(round, request.reads);
    this.#proceed(round);
  }

  /** A node's store was replaced, so its earlier responses are void. The affected reads are restarted. */
  onStoreReplaced(node: string): void {
    for (const round of [...this.#rounds.values()]) {
      const isQueried = [...round.waiting.values()].some((request) => request.node === node);
      if (!isQueried && !round.responses.has(node)) continue;
      this.#requeue(round, round.reads, { node, why: 'failed' });
      this.#end(round);
    }
  }

  /** Restarts all reads in a new membership epoch, because a quorum must not mix responses from two epochs. */
  onEpochChanged(): void {
    for (const round of [...this.#rounds.values()]) {
      this.#requeue(round, round.reads);
      this.#end(round);
    }
    this.#queue.placeAgain();
  }

  /** A round's time has run out, so its reads fail. */
  onTimeout(id: number): void {
    const round = this.#rounds.get(id);
    if (round === undefined) return;
    const needed = [...round.waiting.values()].filter(({ isExtra }) => !isExtra);
    const waiting = needed.map(({ node }) => node).join(', ');
    this.#fail(round, new MendlogError('READ_TIMEOUT', `${waiting} did not respond in time`));
  }

  /** Ends the round, without further queries or repairs, if all its reads were abandoned. */
  #endIfCancelled(round: KeyReadRound): boolean {
    if (!round.reads.every(({ caller }) => caller.isCancelled)) return false;
    for (const { end } of round.reads) end(GONE);
    this.#end(round);
    return true;
  }

  #schedule(): void {
    if (this.#queue.length === 0 || this.#isScheduled) return;
    this.#isScheduled = true;
    this.#ports.schedule();
  }

  #begin(reads: PendingRead[]): void {
    const round = new KeyReadRound(this.#nextRound++, reads);
    this.#inFlight++;
    this.#rounds.set(round.id, round);
    this.#speculation.begun();
    const { lateAfterMs } = this.#speculation;
    this.#ports.startTimers(round.id, { lateAfterMs, deadlineMs: round.deadlineMs });
    const nodes = this.#expectsMismatch(round) ? this.#usable(round).slice(0, round.needed + 1) : [];
    round.spare = nodes[round.needed];
    if (round.spare === undefined) this.#queryMore(round, round.needed);
    else for (const node of nodes) this.#query({ round, node, reads }, node !== round.spare);
  }

  /**
   * Whether to query a spare replica from the start, because replicas have disagreed recently. That adds messages, so
   * it is done only for a single read while no other round is open. It is not done for the lookup of a retried append,
   * where differences are normal.
   */
  #expectsMismatch({ reads, needed, repair }: KeyReadRound): boolean {
    if (reads.length > 1 || this.#rounds.size > 1 || needed === 1 || repair !== 'blocking') return false;
    if (this.#unawaited.size >= LIMITS.unansweredReadRoundsMax) return false;
    return (
      reads[0]?.question.key[0] !== APPEND_NAMESPACE &&
      this.#ports.elapsedMs() - this.#mismatchMs < MISMATCH_BURST_MS
    );
  }

  #usable(round: KeyReadRound): string[] {
    return round.candidates(this.#ports, (node) => this.#isInSync(round, node));
  }

  #isInSync({ reads }: KeyReadRound, node: string): boolean {
    return reads.every(({ question }) => this.#ports.isInSyncOn(question.partition, node));
  }

  /** Queries `count` more replicas, or fails the reads if too few are available. */
  #queryMore(round: KeyReadRound, count: number): void {
    const usable = this.#usable(round);
    if (usable.length < count) {
      this.#fail(round, round.tooFew(this.#ports));
      return;
    }
    const isFirst = round.responses.size === 0 && round.waiting.size === 0;
    for (const [i, node] of usable.slice(0, count).entries())
      this.#query({ round, node, reads: round.reads }, isFirst && i === 0);
  }

  #query(what: Omit<RoundRequest, 'sinceMs'>, withRecords: boolean): void {
    const { round, node, reads } = what;
    const id = this.#register(what);
    const questions = reads.map(({ question }) => question);
    const { replicas, deadlineMs } = round;
    this.#ports.sendRead(id, node, { questions, withRecords, replicas: replicas.length, deadlineMs });
  }

  /** Registers a request that the round waits for, and returns its ID. */
  #register(what: Omit<RoundRequest, 'sinceMs'>): number {
    const id = this.#nextRequest++;
    const request = { sinceMs: this.#ports.elapsedMs(), ...what };
    what.round.waiting.set(id, request);
    this.#requests.set(id, request);
    return id;
  }

  /** Removes and returns a pending request; undefined if it is no longer awaited. */
  #take(id: number): RoundRequest | undefined {
    const request = this.#requests.get(id);
    if (request === undefined) return undefined;
    this.#requests.delete(id);
    request.round.waiting.delete(id);
    return request;
  }

  #abandonRequests(round: KeyReadRound): void {
    const nowMs = this.#ports.elapsedMs();
    if (round.phase === 'asking')
      for (const request of round.waiting.values())
        if (request.node !== this.#ports.self && request.node !== round.spare)
          this.#speculation.givenUp(request, nowMs);
    for (const id of round.waiting.keys()) this.#requests.delete(id);
    round.waiting.clear();
  }

  /** Replaces a failed replica. After the query phase, the affected reads restart without it. */
  #excludeReplica({ round, node, reads }: RoundRequest, why: Exclusion = 'failed'): void {
    if (round.phase === 'asking') {
      round.excluded.set(node, why);
      if (round.responses.size + round.waiting.size < round.needed) this.#queryMore(round, 1);
      else if (round.hasEnoughResponses) this.#merge(round);
      return;
    }
    this.#requeue(round, reads, { node, why });
    this.#proceed(round);
  }

  /** Removes reads from a round and requeues them, optionally excluding a node. */
  #requeue(
    round: KeyReadRound,
    reads: readonly PendingRead[],
    without?: { node: string; why: Exclusion },
  ): void {
    const gone = new Set(reads);
    const left = round.reads.flatMap((read, i) => (gone.has(read) ? [] : [i]));
    for (const read of round.reads) {
      if (!gone.has(read)) continue;
      const excluded = new Map([...round.excluded, ...read.excluded]);
      if (without !== undefined) excluded.set(without.node, without.why);
      this.#queue.again({ ...read, passedOver: round.passedOver }, excluded);
    }
    round.winners = left.map((i) => round.winners[i]);
    round.reads = left.map((i) => round.reads[i] as PendingRead);
    this.#schedule();
  }

  /** Moves a round on from fetching or repairing, once nothing but an extra query is pending. */
  #proceed(round: KeyReadRound): void {
    for (const { isExtra } of round.waiting.values()) if (!isExtra) return;
    if (round.phase === 'fetching') this.#repair(round);
    else this.#respond(round);
  }

  /** Chooses the winner of each read, and fetches those whose records no response has included. */
  #merge(round: KeyReadRound): void {
    assert(round.phase === 'asking', 'the winners of a round are chosen once');
    this.#abandonRequests(round);
    round.phase = 'fetching';
    round.winners = round.reads.map((_, i) => winnerOf(round.responses, i));
    const { reads } = round;
    for (const [i, read] of reads.entries()) {
      if (round.winners[i] !== undefined || read.question.key[0] !== APPEND_NAMESPACE) continue;
      const trimmed = trimmedAppend(round.responses, i);
      if (trimmed !== undefined) round.trimmed.set(read, trimmed);
    }
    // Restart a read without any replica whose record of the key is corrupt ('unknown') or that is recovering ('no
    // vote'). Such a response does not count toward the quorum.
    for (const [node, { states }] of round.responses) {
      // @mutation unknown-counted
      const unknown = reads.filter((_, i) => states[i] === 'unknown');
      if (unknown.length > 0) this.#requeue(round, unknown, { node, why: 'failed' });
      const recovering = reads.filter((_, i) => states[i] === 'no vote');
      if (recovering.length > 0) this.#requeue(round, recovering, { node, why: 'no vote' });
    }
    const unread = new Map<string, PendingRead[]>();
    for (const [i, winner] of round.winners.entries()) {
      if (winner === undefined || winner.frame !== undefined) continue;
      unread.getOrInsert(winner.holder, []).push(round.reads[i] as PendingRead);
    }
    for (const [node, wanted] of unread) this.#query({ round, node, reads: wanted }, true);
    this.#proceed(round);
  }

  /**
   * Handles the response to a fetch of winning records. By now the holder may have a newer record, which the other
   * replicas then lack, or no record. Reads whose records did not fit in the response are requeued. They move closer to
   * the front of the batch each time, so this terminates.
   */
  #onFetched({ round, node, reads }: RoundRequest, { states, frames }: KeyResponses): void {
    const unread: PendingRead[] = [];
    const leftOut: PendingRead[] = [];
    const last = frames.findLastIndex((frame) => frame !== undefined);
    for (const [i, read] of reads.entries()) {
      const at = round.reads.indexOf(read);
      const winner = round.winners[at];
      const [holding, frame] = [states[i], frames[i]];
      if (winner === undefined) continue;
      const isHeld = holding !== undefined && typeof holding !== 'string';
      const order = isHeld ? compareHoldings(holding, winner.holding) : -1;
      if (order < 0) unread.push(read);
      else if (frame === undefined) (last !== -1 && i > last ? leftOut : unread).push(read);
      else if (isHeld) {
        const others = [...round.responses.keys()].filter((other) => other !== node);
        const lacking = order === 0 ? winner.lacking : others;
        round.winners[at] = { ...winner, holding, frame, lacking };
      }
    }
    if (unread.length > 0) this.#requeue(round, unread, { node, why: 'failed' });
    if (leftOut.length > 0) this.#requeue(round, leftOut);
    this.#proceed(round);
  }

  #repair(round: KeyReadRound): void {
    round.phase = 'repairing';
    // @mutation read-repair-skipped
    const repairs = round.repair === 'off' ? NO_REPAIRS : keyRepairs(round);
    // @mutation read-repair-not-awaited
    const isAwaited = round.repair === 'blocking';
    const numbered = repairs.map(({ node, reads, groups }) => {
      const id = isAwaited ? this.#register({ round, node, reads }) : this.#nextRequest++;
      return { id, node, groups, reads };
    });
    for (const { id, node, groups, reads } of numbered) this.#ports.sendRepair(id, node, groups, reads);
    if (round.waiting.size === 0) this.#respond(round);
    else this.#avoidWaiting(round);
  }

  /** Tries to respond before the repairs are flushed, by showing that R replicas already hold each winning record. */
  #avoidWaiting(round: KeyReadRound): void {
    this.#mismatchMs = this.#ports.elapsedMs();
    // Backpressure: if a replica falls behind on repairs, reads wait for it again.
    if (this.#unawaited.size >= LIMITS.unansweredReadRoundsMax) return;
    if (round.winners.every((winner) => round.isOnQuorum(winner))) this.#respondBeforeRepair(round);
    else this.#queryExtra(round);
  }

  /**
   * Queries one more replica while repairs are in flight. If it holds all the records under repair, they are on a
   * quorum and the round can respond early. Skipped if more than one replica lacks any of the records.
   */
  #queryExtra(round: KeyReadRound): void {
    const lacked = round.reads.filter((_, i) => (round.winners[i]?.lacking.length ?? 0) > 0);
    if (round.winners.some((winner) => (winner?.lacking.length ?? 0) > 1)) return;
    const [node] = this.#usable(round);
    if (node !== undefined) this.#query({ round, node, reads: lacked, isExtra: true }, false);
  }

  #onExtraResponse({ round, reads }: RoundRequest, responses: KeyResponses): void {
    for (const [i, read] of reads.entries()) {
      const winner = round.winners[round.reads.indexOf(read)];
      // Already requeued, or already on enough replicas.
      if (winner === undefined || winner.repaired) continue;
      // @mutation read-repair-not-verified
      if (!isHeldBy(responses, i, winner.holding)) return;
    }
    this.#respondBeforeRepair(round);
  }

  #respondBeforeRepair(round: KeyReadRound): void {
    for (const winner of round.winners) if (winner?.lacking.length === 1) winner.repaired = true;
    for (const id of round.waiting.keys()) this.#unawaited.add(id);
    this.#respond(round);
  }

  #respond(round: KeyReadRound): void {
    assert(
      round.winners.length === round.reads.length,
      'a round responds only once each read has its winner',
    );
    for (const [i, read] of round.reads.entries()) {
      const winner = round.winners[i];
      const trimmed = round.trimmed.get(read);
      const found = { ok: true, frame: winner?.frame, repaired: winner?.repaired ?? false } as const;
      read.end(trimmed === undefined ? found : { ...found, trimmed });
    }
    this.#end(round);
  }

  #fail(round: KeyReadRound, cause: MendlogError): void {
    const error = cause.toShape();
    for (const { end } of round.reads) end({ ok: false, error });
    this.#end(round);
  }

  #end(round: KeyReadRound): void {
    this.#abandonRequests(round);
    this.#ports.stopTimers(round.id);
    this.#rounds.delete(round.id);
    this.#release(round);
    this.#schedule();
  }

  /** Stops counting a round against the limit of rounds in flight. */
  #release(round: KeyReadRound): void {
    if (round.isReleased) return;
    round.isReleased = true;
    this.#inFlight--;
    assert(this.#inFlight >= 0 && this.#inFlight <= this.#rounds.size, 'only open rounds are in flight');
    this.#schedule();
  }
}

const NO_REPAIRS: readonly KeyRepair<PendingRead>[] = [];
