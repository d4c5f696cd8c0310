/** Polls all replicas while one of them serves a tail, and acts on what their comparison finds. */

import { type MendlogError, toMendlogError } from '@mendlog/core';
import { majorityOf } from '@mendlog/core/quorum';
import type { Runtime } from '../runtime.ts';
import { type Task, tasksOf } from '../tasks/index.ts';
import { advancePlace } from './advance-place.ts';
import { areFragmented } from './delivered-runs.ts';
import { hasCurrentMajority, hasReached, ReplicaComparison } from './replica-comparison.ts';
import { lowWaterOf, type TailCursorTracker } from './tail-cursor.ts';
import type { TailNode, TailWatch, WatchedTail } from './tail-nodes.ts';
import type { TailReplicas } from './tail-replicas.ts';

export interface TailProbesOptions {
  readonly runtime: Runtime;
  readonly partition: string;
  readonly watch: TailWatch | undefined;
  readonly replicas: TailReplicas;
  readonly places: TailCursorTracker;
  readonly serving: TailNode;
  readonly onResponse: () => void;
  readonly onCompared: (() => void) | undefined;
  readonly onFailure: (error: MendlogError) => void;
  /** Called when the tail should switch to `node`, which is ahead of the serving replica or in better health. */
  readonly onBehind: (node: TailNode) => void;
  /**
   * Called once the tail has delivered what a majority of the replicas held. Until then, it polls at the fast interval.
   */
  readonly onCaughtUp: (() => void) | undefined;
}

/** The polling interval while records arrive. A failover redelivers the records of about three intervals. */
const ROUND_MS = 200;
/** The polling interval while no records arrive, or while a node is rejecting requests. */
const SLOW_ROUND_MS = 1000;
/**
 * How long a tail goes without records before it leaves polling to the shared TailWatch. Its positions in the other
 * replicas have caught up by then.
 */
const IDLE_MS = 3000;

export class TailProbes implements WatchedTail, Disposable {
  readonly partition: string;
  readonly serving: TailNode;
  readonly #options: TailProbesOptions;
  readonly #comparison: ReplicaComparison;
  readonly #inFlight = new Set<string>();
  /** The nodes in which the tail's position is being advanced. */
  readonly #advancing = new Set<string>();
  /** The tail's own polling task. Undefined while the shared TailWatch polls for it. */
  #task: Task | undefined;
  #idleFromMs = 0;
  #onCaughtUp: TailProbesOptions['onCaughtUp'];
  #ticks = 0;
  #fastUntilMs = 0;
  #slowUntilMs = 0;
  #isStopped = false;

  constructor(options: TailProbesOptions) {
    this.#options = options;
    this.#onCaughtUp = options.onCaughtUp;
    this.#comparison = new ReplicaComparison(options.serving.id);
    this.partition = options.partition;
    this.serving = options.serving;
    this.#pollAlone();
  }

  /** Switches to fast polling. Call it when records arrive. */
  active(): void {
    this.#fastUntilMs = this.#options.runtime.now() + SLOW_ROUND_MS;
    this.#pollAlone();
  }

  /**
   * Compares the replicas at once if `onCaughtUp` is still pending. Call it when the tail has delivered all that its
   * replica had. Never rejects.
   */
  async reachedEnd(): Promise<void> {
    if (this.#onCaughtUp === undefined || this.#options.runtime.now() < this.#slowUntilMs) return;
    await Promise.all(this.#others.map((node) => this.#poll(node)));
    await this.#poll(this.serving);
  }

  probe(): void {
    for (const node of [this.serving, ...this.#others]) void this.#poll(node);
  }

  [Symbol.dispose](): void {
    this.#isStopped = true;
    this.#task?.stop();
    this.#options.watch?.delete(this);
  }

  get #others(): TailNode[] {
    return this.#options.replicas.known.filter(({ id }) => id !== this.serving.id);
  }

  #pollAlone(): void {
    const { runtime, watch } = this.#options;
    this.#idleFromMs = runtime.now() + IDLE_MS;
    if (this.#task !== undefined) return;
    watch?.add(this);
    this.#task = tasksOf(runtime)
      .every('tail-probes', ROUND_MS, () => this.#tick())
      .withoutBackoff()
      .unref();
  }

  #tick(): void {
    const { runtime, watch } = this.#options;
    const nowMs = runtime.now();
    const isFast =
      (nowMs < this.#fastUntilMs || this.#onCaughtUp !== undefined) && nowMs >= this.#slowUntilMs;
    if (this.#ticks++ % (SLOW_ROUND_MS / ROUND_MS) !== 0 && !isFast) return;
    this.probe();
    if (nowMs < this.#idleFromMs || this.#onCaughtUp !== undefined || !watch?.takeOver(this)) return;
    this.#task?.stop();
    this.#task = undefined;
  }

  async #poll(node: TailNode): Promise<void> {
    if (this.#isStopped || this.#inFlight.has(node.id)) return;
    this.#inFlight.add(node.id);
    await (node === this.serving ? this.#probeServing() : this.#probeOther(node))
      .catch((thrown: unknown) => this.#failed(node, toMendlogError(thrown)))
      .finally(() => this.#inFlight.delete(node.id));
  }

  /**
   * Advances the tail's position in another replica, if its delivered versions are fragmented (advance-place.ts). Never
   * rejects: the regular polls report a failing replica.
   */
  async #advance(node: TailNode): Promise<void> {
    const { places, replicas } = this.#options;
    const { cursor } = places;
    if (cursor?.node !== this.serving.id || !areFragmented(cursor.delivered) || this.#advancing.has(node.id))
      return;
    this.#advancing.add(node.id);
    const place = await advancePlace(replicas, cursor, node).catch(() => undefined);
    this.#advancing.delete(node.id);
    if (place === undefined || this.#isStopped || hasReached(places.of(node.id), place)) return;
    places.reached(node.id, place);
    places.serve(this.serving.id);
  }

  async #probeOther(node: TailNode): Promise<void> {
    const { runtime, replicas } = this.#options;
    this.#comparison.observe(node.id, await replicas.end(node), runtime.now());
  }

  async #probeServing(): Promise<void> {
    const { runtime, replicas, places, serving, onResponse, onBehind } = this.#options;
    const question = this.#comparison.question(places.of(serving.id));
    const own = await replicas.end(serving, {
      fingerprints: [...question.others.values()].flatMap(({ end }) => end.status.fingerprint ?? []),
      after: this.#onCaughtUp !== undefined ? question.place : undefined,
    });
    if (this.#isStopped) return;
    onResponse();
    const { covered, ahead } = this.#comparison.answer(question, own, runtime.now());
    if (covered.size > 0) places.covered(covered, own.primaries);
    const isMajority = covered.size >= majorityOf(own.primaries.length);
    places.gaps.compared(isMajority ? lowWaterOf([...covered.values()], own.primaries.length) : undefined);
    if (hasCurrentMajority(covered.values(), own.primaries.length)) {
      this.#onCaughtUp?.();
      this.#onCaughtUp = undefined;
    }
    this.#options.onCompared?.();
    if (covered.size === 0) for (const node of this.#others) void this.#advance(node);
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
