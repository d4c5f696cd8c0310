/**
 * Stores this coordinator's hints, and replays them when their target is up.
 *
 * A hint is a target and a list of versions. The payload is in this node's log or, if this node is not a
 * replica, in the hint itself. Replays, joins and drops are serialized per target.
 */

import type { HintBatch, StoredHintBatch } from '@mendlog/core';
import { hintedPartitions, hintedRecords, hintWithout } from '@mendlog/core/repair';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { KeyedMutex } from '../../common/keyed-mutex.ts';
import { reportUnlessCoded } from '../../common/task-errors.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { HealingRecorder } from '../history/healing-recorder.ts';
import { HintCounts, type HintSummary } from './hint-counts.ts';
import { HintJoiner } from './hint-joiner.ts';
import { type HintPlace, hintPages, hintsOf, pendingHints } from './hint-pages.ts';
import { HintReplay, type HintReplayOptions } from './send-hints-to-target.ts';

export interface HintedHandoffOptions extends HintReplayOptions {
  readonly peers: Pick<Peers, 'self' | 'canStore' | 'onAlive'>;
  readonly recorder?: HealingRecorder | undefined;
}

const TICK_MS = 500;

export class HintedHandoff {
  readonly counts: HintCounts;
  readonly #options: HintedHandoffOptions;
  readonly #replay: HintReplay;
  readonly #joiner: HintJoiner;
  /** Serializes the replaying, merging and dropping of hints, per target node. */
  readonly #work = new KeyedMutex();
  readonly #storing = new Set<Promise<void>>();
  readonly #ticks: Task;

  constructor(options: HintedHandoffOptions) {
    const { store, peers } = options;
    this.#options = options;
    this.counts = new HintCounts(options.recorder);
    this.#joiner = new HintJoiner(options, this.counts);
    this.#replay = new HintReplay(options, this.counts);
    for (const target of store.hintTargets())
      for (const hint of hintsOf(store, target)) this.counts.found(hint);
    this.#ticks = tasksOf(options.runtime).every('hints', TICK_MS, () => this.#tick());
    peers.onAlive((target) => this.#replaySoon(target));
  }

  /** Stores a hint on its own, for a target that seemed alive but did not acknowledge. Never rejects. */
  async keep(hint: HintBatch): Promise<void> {
    const storing = this.#persist(hint).finally(() => this.#storing.delete(storing));
    this.#storing.add(storing);
    await storing;
  }

  async #persist(hint: HintBatch): Promise<void> {
    try {
      this.counts.reserve([hint]);
      await this.#options.store.apply([], [hint]).catch((error: unknown) => {
        this.counts.release([hint]);
        throw error;
      });
      this.counts.stored([hint]);
    } catch (error) {
      this.#options.log.warn('a hint could not be stored', { target: hint.target, error });
      this.#options.recorder?.hintDropped(hint, 'not stored');
      this.#options.requestRepair(hint.target, hintedPartitions([hint]));
    }
  }

  stats(): HintSummary {
    // A target's last hints leave the store before their deletion is flushed and counted.
    const inProgress = this.counts.targets.filter((target) => this.#work.count(target) > 0);
    const waiting = [...this.#options.store.hintTargets(), ...inProgress].map(
      (target) => [target, this.counts.pendingFor(target)] as const,
    );
    const byTarget = Object.fromEntries(waiting.filter(([, count]) => count > 0));
    const agesMs = Object.values(this.agesMs());
    return {
      pending: Object.values(byTarget).reduce((sum, count) => sum + count, 0),
      byTarget,
      ...this.counts.totals,
      oldestAgeMs: agesMs.length > 0 ? Math.max(...agesMs) : null,
    };
  }

  /** The age of the oldest pending hint of each target that has any. */
  agesMs(): Record<string, number> {
    const { store, nowMs } = this.#options;
    const ages: Record<string, number> = {};
    for (const target of store.hintTargets()) {
      const [oldest] = store.hints({ target, limit: 1 });
      if (oldest !== undefined) ages[target] = Math.max(0, nowMs() - oldest.createdAtMs);
    }
    return ages;
  }

  /** Yields hints from a position, ordered by target and sequence number. */
  pending(from: HintPlace | undefined): Generator<StoredHintBatch> {
    return pendingHints(this.#options.store, from);
  }

  get expiryMs(): number {
    return this.#options.policy.expiryMs;
  }

  /** Discards an evenly spread fraction of the pending hints. Returns the number of records affected. */
  async drop(target: string | undefined, fraction: number): Promise<number> {
    let owed = 0;
    const isDropped = () => {
      owed += fraction;
      if (owed < 1) return false;
      owed -= 1;
      return true;
    };
    const { store } = this.#options;
    let dropped = 0;
    for (const one of target === undefined ? store.hintTargets() : [target])
      dropped += await this.#work.run(one, () => this.#dropFor(one, isDropped));
    return dropped;
  }

  async close(): Promise<void> {
    this.#ticks.stop();
    await Promise.all([this.#work.settled(), ...this.#storing]);
  }

  async #dropFor(target: string, isDropped: () => boolean): Promise<number> {
    let dropped = 0;
    for (const page of hintPages(this.#options.store, target)) {
      const lost = new Set<string>();
      // One flush per page, so that drops outpace the writes that add hints.
      const ended = await Promise.allSettled(
        page.map(async (hint) => {
          const count = await this.#dropOf(hint, isDropped);
          dropped += count;
          if (count > 0) for (const partition of hintedPartitions([hint])) lost.add(partition);
        }),
      );
      if (lost.size > 0) this.#options.requestRepair(target, [...lost]);
      for (const outcome of ended) if (outcome.status === 'rejected') throw outcome.reason;
    }
    return dropped;
  }

  async #dropOf(hint: StoredHintBatch, isDropped: () => boolean): Promise<number> {
    if (hint.isDamaged === true) return 0;
    const { store } = this.#options;
    const rest = hintWithout(hint, isDropped);
    const count = hintedRecords(hint) - hintedRecords(rest);
    if (count === 0) return 0;
    if (rest.groups.length === 0) await store.deleteHints([hint]);
    else await store.putHint(rest);
    this.counts.shrunk(hint, rest);
    return count;
  }

  /** Starts a replay for each target that has hints. If a disk failure prevents reading them, the next tick retries. */
  #tick(): void {
    const { log, store } = this.#options;
    try {
      for (const target of store.hintTargets()) this.#replaySoon(target);
    } catch (error) {
      reportUnlessCoded(this.#options.runtime, 'hints', error);
      log.debug('the hints cannot be read now', { error });
    }
  }

  #replaySoon(target: string): void {
    if (this.#ticks.isClosed || this.#work.count(target) > 0) return;
    const isOver = () => this.#ticks.isClosed || this.#work.count(target) > 1;
    this.#work
      .run(target, async () => {
        await this.#replay.run(target, isOver);
        await this.#joiner.run(target, () => isOver() || this.#options.peers.canStore(target));
      })
      .catch((error: unknown) => this.#options.log.warn('hint replay ended early', { target, error }));
  }
}
