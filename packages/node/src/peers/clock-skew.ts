/**
 * Compares this node's clock with those that peers report in heartbeats. Core derives two times from them:
 *
 *   trusted time   A time that a majority of the nodes has reached. Retention uses it.
 *   common time    The median of the nodes' clocks. It dates the healing history, verifications and scrubs, and keys
 *                  expire by it.
 *
 * This class reads the clocks, logs each skew once, and persists the trusted time for the next start.
 */

import { toMendlogError } from '@mendlog/core';
import { type ClockReading, type ClocksApart, ClusterClock, CommonTime } from '@mendlog/core/cluster';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { Log } from '../common/log.ts';
import type { ClockNote } from '../protocol/heartbeat-messages.ts';
import type { MembershipView } from './membership-view.ts';
import type { Peers } from './peer-heartbeats.ts';

export interface ClocksOptions {
  readonly runtime: Runtime;
  readonly peers: Pick<Peers, 'self' | 'voters' | 'onHeartbeat'>;
  /** Reports membership changes. Without it, the nodes never change. */
  readonly view?: Pick<MembershipView, 'onChange'>;
  readonly log: Log;
  /** The last trusted time of this node, if known. */
  readonly trustedMs?: number | undefined;
  /** Persists the trusted time. */
  readonly keep?: (trustedMs: number) => Promise<void>;
}

const BEAT_MS = 250;
const PERSIST_MS = 60_000;
const ROUND_TRIP_MAX_MS = 2000;
/** A warning is logged when the trusted time is this far behind the wall clock. */
const BEHIND_WARN_MS = 3_600_000;

export class Clocks {
  readonly #runtime: Runtime;
  readonly #options: ClocksOptions;
  readonly #clock: ClusterClock;
  readonly #common: CommonTime;
  readonly #awaitingCorrection: ((correctionMs: number) => void)[] = [];
  readonly #beats: Task;
  #persistedAtMs: number;
  #persisting: Promise<void> = Promise.resolve();
  /** The last skew that was logged, to avoid repeating it. */
  #loggedSkew = '';
  #hasLoggedBehind = false;

  constructor(options: ClocksOptions) {
    const { peers, trustedMs } = options;
    this.#options = options;
    this.#runtime = options.runtime;
    this.#persistedAtMs = this.#runtime.now();
    this.#clock = new ClusterClock({ self: peers.self, nodes: peers.voters, trustedMs }, this.#reading());
    this.#common = new CommonTime(peers.self, peers.voters);
    options.view?.onChange(() => {
      this.#clock.setNodes(peers.voters);
      this.#common.setNodes(peers.voters);
    });
    peers.onHeartbeat((nodeId, { clock }, sentMs) => {
      const receivedMs = this.#runtime.now();
      // Assume the peer read its clock halfway. A long round trip, as in a process pause, is too imprecise.
      const isKnown = receivedMs - sentMs <= ROUND_TRIP_MAX_MS;
      if (isKnown && peers.voters.includes(nodeId))
        this.#clock.observe(
          nodeId,
          { timeMs: clock.timeMs, trustedMs: clock.sureMs },
          (sentMs + receivedMs) / 2,
        );
      this.#common.observe(nodeId, { ...clock, sentMs }, this.#reading());
    });
    this.#beats = tasksOf(this.#runtime)
      .every('clocks', BEAT_MS, () => this.#beat())
      .withoutBackoff();
  }

  /** The clock readings sent to peers. */
  get note(): ClockNote {
    const now = this.#reading();
    const correctionMs = this.#correctionAt(now);
    return {
      timeMs: now.wallMs,
      sureMs: Math.floor(this.#clock.ownTrustedMs(now)),
      ...(correctionMs !== undefined && { correctionMs }),
    };
  }

  /**
   * Returns the common time (the median of the nodes' clocks), which dates the healing history, verifications and
   * scrubs. It is the wall clock until enough clocks have been compared.
   */
  commonMs(): number {
    const now = this.#reading();
    return now.wallMs + (this.#correctionAt(now) ?? 0);
  }

  /** The common time minus the wall clock; undefined until enough clocks have been compared. */
  get correctionMs(): number | undefined {
    return this.#correctionAt(this.#reading());
  }

  /**
   * Registers a listener for the moment when `correctionMs` becomes known, before any corrected time is returned. The
   * listener is never called if the correction is already known.
   */
  onFirstCorrection(listener: (correctionMs: number) => void): void {
    if (this.correctionMs === undefined) this.#awaitingCorrection.push(listener);
  }

  /**
   * How far the timestamps in a peer's healing history and verification reports are ahead of the common time. It is 0
   * unless the peer has not corrected a wrong clock.
   */
  reportsAheadMs(nodeId: string): number {
    return this.#common.aheadMs(nodeId);
  }

  /** The time for record timestamps. */
  stampMs(): number {
    return this.#clock.stampMs(this.#reading());
  }

  /** The trusted time: one that a majority of the nodes has reached. Undefined without a majority. */
  trustedMs(): number | undefined {
    return this.#clock.trustedMs(this.#reading());
  }

  /** The time by which keys expire. It is the common time if that is known, because the trusted time lags after a stop. */
  expiryMs(): number {
    return this.correctionMs === undefined ? (this.trustedMs() ?? this.ownTrustedMs()) : this.commonMs();
  }

  /** This node's own trusted time, which is available even while it is isolated. */
  ownTrustedMs(): number {
    return Math.floor(this.#clock.ownTrustedMs(this.#reading()));
  }

  /** How far the trusted time is behind this node's clock. */
  get behindMs(): number {
    const now = this.#reading();
    return Math.max(0, now.wallMs - (this.#clock.trustedMs(now) ?? this.#clock.ownTrustedMs(now)));
  }

  /** How far a node's clock is ahead of the others; 0 if it is not skewed, or if that is unknown. */
  aheadMs(nodeId: string): number {
    return Math.round(this.#clock.apart?.aheadMs.get(nodeId) ?? 0);
  }

  async close(): Promise<void> {
    this.#beats.stop();
    await this.#persist();
  }

  #beat(): void {
    this.#clock.beat(this.#reading());
    const { apart } = this.#clock;
    if (apart !== undefined) {
      this.#logSkew(apart);
      this.#logBehind(apart);
    }
    if (this.#runtime.now() - this.#persistedAtMs >= PERSIST_MS) void this.#persist();
  }

  #logSkew({ aheadMs, isDecided }: ClocksApart): void {
    const nodes = [...aheadMs.keys()].sort();
    const skew = `${nodes.join(' ')}${isDecided ? '' : '?'}`;
    if (skew === this.#loggedSkew || (nodes.length === 0 && this.#loggedSkew === '')) return;
    this.#loggedSkew = nodes.length === 0 ? '' : skew;
    const { log } = this.#options;
    const aheadSeconds = Object.fromEntries(
      nodes.map((node) => [node, Math.round(this.aheadMs(node) / 1000)]),
    );
    if (nodes.length === 0) log.info('the clocks of the nodes agree again');
    else if (isDecided)
      log.warn('the clock of a node is wrong; using the time of the other nodes', { aheadSeconds });
    else
      log.warn(
        'node clocks disagree and too few nodes are up to tell which is wrong; using the earlier time',
        {
          aheadSeconds,
        },
      );
  }

  /**
   * Warns that the trusted time lags, if the clocks agree or there is a single node. Otherwise the skew warning covers
   * it.
   */
  #logBehind({ aheadMs }: ClocksApart): void {
    const { behindMs } = this;
    if (behindMs < BEHIND_WARN_MS / 2) this.#hasLoggedBehind = false;
    if (behindMs < BEHIND_WARN_MS || aheadMs.size > 0 || this.#hasLoggedBehind) return;
    this.#hasLoggedBehind = true;
    this.#options.log.warn(
      'the clock is ahead of trusted time (the node was stopped, or the clock is wrong); retention by age catches up gradually',
      { seconds: Math.round(behindMs / 1000) },
    );
  }

  #persist(): Promise<void> {
    const { keep, log } = this.#options;
    this.#persistedAtMs = this.#runtime.now();
    const trustedMs = this.ownTrustedMs();
    this.#persisting = this.#persisting
      .then(() => keep?.(trustedMs))
      .catch((thrown: unknown) => {
        // The previously stored time is still safe: it only makes retention keep records longer.
        log.debug('could not persist the trusted time', { error: toMendlogError(thrown).message });
      });
    return this.#persisting;
  }

  #correctionAt(reading: ClockReading): number | undefined {
    const correctionMs = this.#common.correctionMs(reading);
    if (correctionMs !== undefined)
      for (const listener of this.#awaitingCorrection.splice(0)) listener(correctionMs);
    return correctionMs;
  }

  #reading(): ClockReading {
    return { wallMs: this.#runtime.wallMs(), elapsedMs: this.#runtime.now() };
  }
}
