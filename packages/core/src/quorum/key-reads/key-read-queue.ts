/**
 * Key reads waiting for a round. Reads that cannot succeed are rejected before they are queued, and abandoned
 * reads are dropped when they are dequeued.
 */

import { BoundedQueue, tooMany } from '../../common/bounded-queue.ts';
import { LIMITS } from '../../common/limits.ts';
import { MendlogError, toMendlogError } from '../../errors/mendlog-error.ts';
import { checkRecordKey } from '../../record/record-key.ts';
import { NO_DEADLINE, requestAbandoned } from '../caller.ts';
import { responsesNeeded } from '../consistency-levels.ts';
import { type Exclusion, queueTimeMs } from '../replicas-to-read.ts';
import { replicaSetOf } from '../writes/cohorts-and-outcomes.ts';
import type { KeyQuery, KeyReadPorts } from './key-read-ports.ts';
import type { KeyOutcome, KeyReadRequest } from './key-read-request.ts';
import type { PendingRead } from './key-read-round.ts';

export class KeyReadQueue {
  readonly #ports: KeyReadPorts;
  readonly #queue = new BoundedQueue<PendingRead>({
    itemsMax: LIMITS.readQueueMax,
    bytesMax: LIMITS.readQueueBytesMax,
    waitMsMax: LIMITS.queueWaitMsMax,
    refusal: tooMany('reads'),
  });
  /** The number of outstanding reads, queued or in a round. */
  #open = 0;

  constructor(ports: KeyReadPorts) {
    this.#ports = ports;
  }

  get length(): number {
    return this.#queue.length;
  }

  /** True if reads arrive faster than they complete. */
  get isStalled(): boolean {
    return this.#queue.isStalled;
  }

  /** Queues each read, or rejects it at once. Calls `respond` once, with an outcome for each query in order. */
  submit(request: KeyReadRequest, respond: (outcomes: KeyOutcome[]) => void): void {
    const { questions, levelOf, repair, bytesMax = Number.POSITIVE_INFINITY, caller = NO_DEADLINE } = request;
    const outcomes = new Array<KeyOutcome>(questions.length);
    let open = questions.length;
    let bytes = 0;
    if (open === 0) respond(outcomes);
    for (const [index, question] of questions.entries()) {
      // Reads end in any order. The first key always fits, so that a caller who reads the rest again makes progress.
      const isOverfull = () => index > 0 && bytes >= bytesMax;
      const finish = (outcome: KeyOutcome) => {
        const length = outcome.ok ? (outcome.frame?.length ?? 0) : 0;
        outcomes[index] = length > 0 && isOverfull() ? TOO_MUCH : outcome;
        bytes += length;
        if (--open === 0) respond(outcomes);
      };
      const end = (outcome: KeyOutcome) => {
        this.#open--;
        finish(outcome);
      };
      try {
        const nowMs = queueTimeMs(this.#ports);
        const inFlight = this.#open - this.#queue.length;
        if (!request.isAdmitted && !this.#queue.hasCapacity(bytesOf(question), inFlight))
          throw this.#queue.refusal(nowMs);
        // An invalid key would fail the whole round.
        checkRecordKey(question.key);
        const replicas = this.#ports.replicaSet(question.partition);
        const level = levelOf(question.partition);
        const needed = responsesNeeded(level, replicas);
        const read = {
          question,
          caller,
          replicas,
          level,
          needed,
          repair,
          excluded: NOBODY,
          isOverfull,
          end,
        };
        this.#queue.add(read, bytesOf(question), nowMs);
        this.#open++;
      } catch (thrown) {
        finish(failureOf(thrown));
      }
    }
  }

  /**
   * Dequeues the oldest reads that fit in one request. Groups those that can share a round: they have the same
   * replicas, exclusions, quorum size and repair mode.
   */
  takeAlike(): Iterable<PendingRead[]> {
    const rounds = new Map<string, PendingRead[]>();
    for (let count = 0; count < LIMITS.rangesMax;) {
      const read = this.#queue.takeOldest();
      if (read === undefined) break;
      if (read.isOverfull() || read.caller.isCancelled) {
        read.end(read.caller.isCancelled ? GONE : TOO_MUCH);
        continue;
      }
      count++;
      const excluded = [...read.excluded.keys()].join('\n');
      const id = `${read.needed} ${read.repair} ${excluded} ${replicaSetOf(read.replicas)}`;
      rounds.getOrInsert(id, []).push(read);
    }
    return rounds.values();
  }

  /** Updates `isStalled` from the reads that are left. Call it after dequeuing as many as may be in flight. */
  turned(): void {
    this.#queue.turned(queueTimeMs(this.#ports));
  }

  /**
   * Requeues a read, excluding some replicas. If the number of replicas has changed, the read instead starts over on
   * the current replicas, with none excluded.
   */
  again(read: PendingRead, excluded: ReadonlyMap<string, Exclusion>): void {
    const hasMoved = this.#ports.replicaSet(read.question.partition).length !== read.replicas.length;
    this.#add(read, () => (hasMoved ? this.#placed(read) : { ...read, excluded }));
  }

  /** Restarts the queued reads on their current replicas. */
  placeAgain(): void {
    for (const read of this.#queue.takeAll()) this.#add(read, () => this.#placed(read));
  }

  #add(read: PendingRead, again: () => PendingRead): void {
    try {
      this.#queue.add(again(), bytesOf(read.question), queueTimeMs(this.#ports));
    } catch (thrown) {
      read.end(failureOf(thrown));
    }
  }

  /** Returns the read with its current replicas and quorum size, and no exclusions. Throws TOO_FEW_NODES. */
  #placed(read: PendingRead): PendingRead {
    const replicas = this.#ports.replicaSet(read.question.partition);
    return { ...read, replicas, needed: responsesNeeded(read.level, replicas), excluded: NOBODY };
  }
}

function bytesOf({ partition, key }: KeyQuery): number {
  return partition.length + key.length;
}

const NOBODY: ReadonlyMap<string, Exclusion> = new Map();

const TOO_MUCH: KeyOutcome = failureOf(
  new MendlogError('TOO_LARGE', 'the response reached its size limit; read this key again'),
);

/** The outcome of an abandoned read. */
export const GONE: KeyOutcome = failureOf(requestAbandoned());

export function failureOf(thrown: unknown): KeyOutcome {
  return { ok: false, error: toMendlogError(thrown).toShape() };
}
