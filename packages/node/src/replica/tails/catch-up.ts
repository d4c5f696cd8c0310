/**
 * Acts when readers have to wait for their replica to become level. At first it only asks again, since writes in flight
 * make replicas differ. Then it repairs what stands in the way, and finally it sends the readers elsewhere.
 */
import { MendlogError, rangeOfCounters, toMendlogError } from '@mendlog/core';
import { tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { RangeReads } from '../../quorum/range-reads.ts';
import type { AntiEntropy } from '../../repair/anti-entropy/anti-entropy.ts';
import type { WatchedPartition } from './watched-partition.ts';

export interface CatchUpParts extends CommonParts<'runtime' | 'store' | 'peers' | 'placement'> {
  readonly antiEntropy: Pick<AntiEntropy, 'pullNow'>;
  readonly ranges: Pick<RangeReads, 'read'>;
}

interface Rounds {
  /** Makes a change to a watch, and wakes its readers. */
  change(watch: WatchedPartition, apply: () => void): void;
  askAgain(watch: WatchedPartition): void;
}

/** A round and a head that readers have been waiting for. */
interface Owed {
  readonly round: number;
  readonly head: number;
  readonly sinceMs: number;
  retryMs: number;
}

/** How long replicas may differ before this one repairs. */
const PATIENCE_MS = 200;
/** How long this replica may fail to level before its readers try another. */
const STALL_MS = 2000;
const RETRY_MS = { min: 25, max: 1000 };
/** A replica that lacks more records than this leaves its readers to another, if it can. */
const BEHIND_RECORDS = 1000;
const REPAIRS_MAX = 32;

export class CatchUp {
  readonly #parts: CatchUpParts;
  readonly #rounds: Rounds;
  readonly #owed = new Map<WatchedPartition, Owed>();
  #isScheduled = false;
  #repairs = 0;

  constructor(parts: CatchUpParts, rounds: Rounds) {
    this.#parts = parts;
    this.#rounds = rounds;
  }

  /** Notes whether a watch is level. Call it after each change. */
  account(watch: WatchedPartition): void {
    const { round, levelRound, own, failure } = watch;
    const owed = this.#owed.get(watch);
    if (levelRound >= (owed?.round ?? 0)) [watch.stall, watch.isBehind] = [undefined, false];
    if (failure !== undefined || (levelRound >= round && watch.hasReached(own.head)))
      this.#owed.delete(watch);
    else if (owed === undefined || (levelRound >= owed.round && watch.hasReached(owed.head))) {
      const sinceMs = this.#parts.runtime.now();
      this.#owed.set(watch, { round, head: own.head, sinceMs, retryMs: sinceMs + RETRY_MS.min });
      this.#schedule();
    } else if (levelRound >= owed.round && levelRound < round) {
      // A record that stays above the bound must not hide that later rounds fail.
      this.#owed.set(watch, { ...owed, round, sinceMs: this.#parts.runtime.now() });
    }
  }

  #schedule(): void {
    const { runtime } = this.#parts;
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const retryAll = (): void => {
      const nowMs = runtime.now();
      for (const [watch, owed] of this.#owed)
        if (nowMs >= owed.retryMs && !watch.isBusy)
          tasksOf(runtime).watch('tail-levelling', this.#retry(watch, owed));
      this.#isScheduled = false;
      if (this.#owed.size > 0) this.#schedule();
    };
    runtime.setTimeout(retryAll, RETRY_MS.min).unref();
  }

  async #retry(watch: WatchedPartition, owed: Owed): Promise<void> {
    const nowMs = this.#parts.runtime.now();
    const waitedMs = nowMs - owed.sinceMs;
    if (waitedMs >= PATIENCE_MS && this.#repairs >= REPAIRS_MAX) return;
    owed.retryMs = nowMs + Math.min(RETRY_MS.max, Math.max(RETRY_MS.min, waitedMs / 2));
    if (waitedMs >= PATIENCE_MS) {
      const { levelRound } = watch;
      [watch.isBusy, this.#repairs] = [true, this.#repairs + 1];
      await this.#repair(watch, owed).finally(() => {
        [watch.isBusy, this.#repairs] = [false, this.#repairs - 1];
      });
      if (levelRound < owed.round && watch.levelRound === levelRound && waitedMs >= STALL_MS)
        this.#stall(watch);
    }
    if (this.#owed.has(watch)) this.#rounds.askAgain(watch);
  }

  async #repair(watch: WatchedPartition, owed: Owed): Promise<void> {
    const wasLevel = watch.levelRound >= owed.round;
    await this.#pull(watch, owed);
    if (wasLevel) await this.#raiseWitnesses(watch);
  }

  async #pull(watch: WatchedPartition, owed: Owed): Promise<void> {
    const { runtime, peers, placement, antiEntropy } = this.#parts;
    const { partition } = watch;
    const setBehind = (isBehind: boolean): void =>
      this.#rounds.change(watch, () => {
        watch.isBehind = isBehind;
      });
    for (const [node, answer] of watch.differing.sort(([, a], [, b]) => a.records - b.records)) {
      // Being level with a witness that is stuck, as on a full disk, leaves the bound at its head.
      const raisesBound = Math.min(answer.question.head, answer.head) > watch.bound;
      if ((watch.levelRound >= owed.round && !raisesBound) || !peers.isAlive(node)) continue;
      setBehind(answer.records > watch.own.records + BEHIND_RECORDS);
      // A pull can wait for a hung disk, the rate limit or another sender's reservation.
      // @mutation readers-wait-for-any-pull
      const slow = runtime.setTimeout(() => setBehind(true), STALL_MS);
      try {
        // @mutation levels-without-pulling
        if (!(await antiEntropy.pullNow(partition, node))) continue;
        const { states } = peers.connectionTo(node).call.peer;
        const [after] = (
          await states.query({ asked: [[partition, placement.replicasCounted(partition), 0]] })
        ).states;
        if (after) this.#rounds.change(watch, () => watch.pulledFrom(node, answer, after.trimmedTo));
      } catch (thrown) {
        watch.error = toMendlogError(thrown);
      } finally {
        runtime.clearTimeout(slow);
      }
    }
  }

  /** A record above the bound may be acknowledged, by a replica that has failed since. A quorum read spreads it. */
  async #raiseWitnesses(watch: WatchedPartition): Promise<void> {
    const { store, ranges } = this.#parts;
    const { partition, bound, own, published } = watch;
    const last = { ...rangeOfCounters({ from: bound + 1, to: own.head }), limit: 1, descending: true };
    if (bound >= own.head || store.list(partition, last).entries.length === 0)
      this.#rounds.change(watch, () => {
        watch.emptyTo = own.head;
      });
    else if (published === undefined)
      await ranges.read(partition, [last], 'QUORUM').catch((thrown: unknown) => {
        watch.error = toMendlogError(thrown);
      });
  }

  #stall(watch: WatchedPartition): void {
    const { partition, error } = watch;
    const why = `${this.#parts.peers.self} cannot compare ${partition} with a majority of its replicas`;
    this.#rounds.change(watch, () => {
      watch.stall = new MendlogError('UNAVAILABLE', error ? `${why}: ${error.message}` : why);
    });
  }
}
