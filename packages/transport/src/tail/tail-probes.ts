/** Polls all replicas while one of them serves a tail, and acts on what their comparison finds. */

import { type MendlogError, toMendlogError } from '@mendlog/core';
import { majorityOf } from '@mendlog/core/quorum';
import type { Runtime } from '../runtime.js';
import { type Task, tasksOf } from '../tasks/index.js';
import { hasCurrentMajority, ReplicaComparison } from './replica-comparison.js';
import { lowWaterOf, type TailCursorTracker } from './tail-cursor.js';
import type { TailNode } from './tail-nodes.js';
import type { TailReplicas } from './tail-replicas.js';

export interface TailProbesOptions {
  readonly runtime: Runtime;
  readonly replicas: TailReplicas;
  readonly places: TailCursorTracker;
  readonly serving: TailNode;
  readonly onResponse: () => void;
  readonly onFailure: (error: MendlogError) => void;
  /** Another replica would serve better. */
  readonly onBehind: (node: TailNode) => void;
  /** Called once the tail has delivered what a majority of the replicas held. Until then, the rounds are fast. */
  readonly onCaughtUp: (() => void) | undefined;
}

/** A failover repeats the records of about three rounds. */
const ROUND_MS = 200;
/** The interval while no records arrive, or while a node is rejecting requests. */
const SLOW_ROUND_MS = 1000;

export class TailProbes implements Disposable {
  readonly #options: TailProbesOptions;
  readonly #comparison: ReplicaComparison;
  readonly #inFlight = new Set<string>();
  readonly #task: Task;
  #onCaughtUp: TailProbesOptions['onCaughtUp'];
  #ticks = 0;
  #fastUntilMs = 0;
  #slowUntilMs = 0;
  #isEarlierRelease = false;
  #isStopped = false;

  constructor(options: TailProbesOptions) {
    this.#options = options;
    this.#onCaughtUp = options.onCaughtUp;
    this.#comparison = new ReplicaComparison(options.serving.id);
    this.#task = tasksOf(options.runtime)
      .every('tail-probes', ROUND_MS, () => this.#tick())
      .withoutBackoff();
    this.#task.unref();
  }

  /** Records have arrived. */
  active(): void {
    this.#fastUntilMs = this.#options.runtime.now() + SLOW_ROUND_MS;
  }

  [Symbol.dispose](): void {
    this.#isStopped = true;
    this.#task.stop();
  }

  #tick(): void {
    const { runtime, replicas, serving } = this.#options;
    const nowMs = runtime.now();
    const isFast =
      (nowMs < this.#fastUntilMs || this.#onCaughtUp !== undefined) && nowMs >= this.#slowUntilMs;
    if (this.#ticks++ % (SLOW_ROUND_MS / ROUND_MS) !== 0 && !isFast) return;
    for (const node of [serving, ...replicas.known.filter(({ id }) => id !== serving.id)]) {
      if (this.#inFlight.has(node.id)) continue;
      this.#inFlight.add(node.id);
      (node === serving ? this.#probeServing() : this.#probeOther(node))
        .catch((thrown: unknown) => this.#failed(node, toMendlogError(thrown)))
        .finally(() => this.#inFlight.delete(node.id));
    }
  }

  async #probeOther(node: TailNode): Promise<void> {
    const { runtime, replicas } = this.#options;
    this.#comparison.observe(node.id, await replicas.end(node), runtime.now());
  }

  async #probeServing(): Promise<void> {
    const { runtime, replicas, places, serving, onResponse, onBehind } = this.#options;
    const question = this.#comparison.question(places.of(serving.id));
    const own = await replicas.end(serving, {
      fingerprints: [...question.others.values()].flatMap(({ end }) => end.status?.fingerprint ?? []),
      after: this.#isEarlierRelease ? question.place : undefined,
    });
    if (this.#isStopped) return;
    this.#isEarlierRelease = own.status === undefined;
    onResponse();
    const { covered, ahead } = this.#comparison.answer(question, own, runtime.now());
    if (covered.size > 0) places.covered(covered, own.primaries);
    const isMajority = covered.size >= majorityOf(own.primaries.length);
    places.gaps.compared(isMajority ? lowWaterOf([...covered.values()], own.primaries.length) : undefined);
    if (hasCurrentMajority(covered.values(), own.primaries.length)) {
      this.#onCaughtUp?.();
      this.#onCaughtUp = undefined;
    }
    const better = replicas.known.find((node) => ahead.includes(node.id) && node.isResponsive());
    if (better !== undefined) onBehind(better);
  }

  #failed(node: TailNode, error: MendlogError): void {
    const { runtime, serving, onFailure } = this.#options;
    if (this.#isStopped) return;
    // @mutation tail-stays-on-silent-replica
    if (error.code === 'RATE_LIMITED' || error.code === 'OVERLOADED')
      this.#slowUntilMs = runtime.now() + 10 * SLOW_ROUND_MS;
    else if (node === serving) onFailure(error);
    else this.#comparison.observe(node.id, undefined, runtime.now());
  }
}
