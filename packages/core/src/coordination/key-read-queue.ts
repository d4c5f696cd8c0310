/**
 * Reads of keys that wait for their round. What could not be answered anyway is refused before it waits, and what nobody waits
 * for any more before it is taken.
 */

import { BoundedQueue, tooMany } from '../bounded-queue.js';
import { responsesNeeded } from '../consistency.js';
import { MendlogError, toMendlogError } from '../errors.js';
import { LIMITS } from '../limits.js';
import { checkRecordKey } from '../record-key.js';
import { callerGone, PATIENT } from './caller.js';
import { replicaSetOf } from './group-commit.js';
import type { KeyQuery, KeyReadPorts } from './key-read-ports.js';
import type { KeyOutcome, KeyReadRequest } from './key-read-request.js';
import type { PendingRead } from './key-read-round.js';
import type { Exclusion } from './replica-selection.js';

export class KeyReadQueue {
  readonly #ports: KeyReadPorts;
  readonly #line = new BoundedQueue<PendingRead>({
    itemsMax: LIMITS.readQueueMax,
    bytesMax: LIMITS.readQueueBytesMax,
    waitMsMax: LIMITS.queueWaitMsMax,
    refusal: tooMany('reads'),
  });
  /** Reads that are not answered: they wait here, or are in a round. */
  #open = 0;

  constructor(ports: KeyReadPorts) {
    this.#ports = ports;
  }

  get length(): number {
    return this.#line.length;
  }

  /** More comes than goes. */
  get isStalled(): boolean {
    return this.#line.isStalled;
  }

  /** Calls back once, with an outcome for each question in order. */
  submit(request: KeyReadRequest, answer: (outcomes: KeyOutcome[]) => void): void {
    const { questions, levelOf, repair, bytesMax = Number.POSITIVE_INFINITY, caller = PATIENT } = request;
    const outcomes = new Array<KeyOutcome>(questions.length);
    let open = questions.length;
    let bytes = 0;
    const isOverfull = () => bytes >= bytesMax;
    if (open === 0) answer(outcomes);
    for (const [index, question] of questions.entries()) {
      const finish = (outcome: KeyOutcome) => {
        const length = outcome.ok ? (outcome.frame?.length ?? 0) : 0;
        outcomes[index] = length > 0 && isOverfull() ? TOO_MUCH : outcome;
        bytes += length;
        if (--open === 0) answer(outcomes);
      };
      const end = (outcome: KeyOutcome) => {
        this.#open--;
        finish(outcome);
      };
      try {
        const nowMs = this.#ports.elapsedMs();
        const inFlight = this.#open - this.#line.length;
        if (!this.#line.hasRoom(bytesOf(question), inFlight)) throw this.#line.refusal(nowMs);
        // One that no store can look up would spoil the round that it is asked in.
        checkRecordKey(question.key);
        const primaries = this.#ports.replicaSet(question.partition);
        const level = levelOf(question.partition);
        const needed = responsesNeeded(level, primaries.length);
        const read = {
          question,
          caller,
          primaries,
          level,
          needed,
          repair,
          excluded: NOBODY,
          isOverfull,
          end,
        };
        this.#line.add(read, bytesOf(question), nowMs);
        this.#open++;
      } catch (thrown) {
        finish(failureOf(thrown));
      }
    }
  }

  /** The oldest reads that fit one ask, by the round that each belongs to. */
  takeAlike(): Iterable<PendingRead[]> {
    const rounds = new Map<string, PendingRead[]>();
    for (let count = 0; count < LIMITS.rangesMax; ) {
      const read = this.#line.takeOldest();
      if (read === undefined) break;
      if (read.isOverfull() || read.caller.isCancelled) {
        read.end(read.caller.isCancelled ? GONE : TOO_MUCH);
        continue;
      }
      count++;
      const excluded = [...read.excluded.keys()].join('\n');
      const id = `${read.needed} ${read.repair} ${excluded} ${replicaSetOf(read.primaries)}`;
      const together = rounds.get(id);
      if (together === undefined) rounds.set(id, [read]);
      else together.push(read);
    }
    return rounds.values();
  }

  /** As many were taken as may be under way. */
  turned(): void {
    this.#line.turned(this.#ports.elapsedMs());
  }

  /** A read is to be made anew, without some replicas. */
  again(read: PendingRead, excluded: ReadonlyMap<string, Exclusion>): void {
    try {
      const again = this.#moved(read) ?? { ...read, excluded };
      this.#line.add(again, bytesOf(read.question), this.#ports.elapsedMs());
    } catch (thrown) {
      read.end(failureOf(thrown));
    }
  }

  /** The read of a partition that was given other replicas since: as if it came now. Throws TOO_FEW_NODES. */
  #moved(read: PendingRead): PendingRead | undefined {
    const primaries = this.#ports.replicaSet(read.question.partition);
    if (primaries.length === read.primaries.length) return undefined;
    return { ...read, primaries, needed: responsesNeeded(read.level, primaries.length), excluded: NOBODY };
  }
}

function bytesOf({ partition, key }: KeyQuery): number {
  return partition.length + key.length;
}

const NOBODY: ReadonlyMap<string, Exclusion> = new Map();

const TOO_MUCH: KeyOutcome = failureOf(
  new MendlogError('TOO_LARGE', 'the records of one read are over its limit: read this key again'),
);

/** Nobody waits for it any more. */
export const GONE: KeyOutcome = failureOf(callerGone());

function failureOf(thrown: unknown): KeyOutcome {
  return { ok: false, error: toMendlogError(thrown).toShape() };
}
