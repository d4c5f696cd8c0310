/**
 * This node's clock beside those of its peers, which tell theirs with each heartbeat. Core decides what follows; this reads
 * the clocks, says once whose is off, and keeps the time for the next start.
 */

import {
  type ClockNote,
  type ClockReading,
  type ClocksApart,
  ClusterClock,
  toMendlogError,
} from '@mendlog/core';
import type { Runtime, Timer } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.js';
import type { Peers } from './peer-liveness.js';

export interface ClocksOptions {
  readonly runtime: Runtime;
  readonly peers: Pick<Peers, 'self' | 'nodeIds' | 'onHeartbeat'>;
  readonly log: Log;
  /** The last time of which this node was sure, where anybody knows. */
  readonly sureMs?: number | undefined;
  /** Keeps the time of which this node is sure. */
  readonly keep?: (sureMs: number) => Promise<void>;
}

const BEAT_MS = 250;
const KEEP_MS = 60_000;
const ROUND_TRIP_MAX_MS = 2000;
/** So far behind its clock the sure time is worth a word. */
const BEHIND_SAID_MS = 3_600_000;

export class Clocks {
  readonly #runtime: Runtime;
  readonly #options: ClocksOptions;
  readonly #clock: ClusterClock;
  readonly #timer: Timer;
  #keptAtMs: number;
  #keeping: Promise<void> = Promise.resolve();
  /** What was last said, so that it is said once. */
  #saidOff = '';
  #hasSaidBehind = false;

  constructor(options: ClocksOptions) {
    const { peers, sureMs } = options;
    this.#options = options;
    this.#runtime = options.runtime;
    this.#keptAtMs = this.#runtime.now();
    this.#clock = new ClusterClock({ self: peers.self, nodes: peers.nodeIds, sureMs }, this.#reading());
    peers.onHeartbeat((nodeId, { clock }, askedMs) => {
      const answeredMs = this.#runtime.now();
      // It was told in the middle, give or take half of the way: a process that stood still meanwhile knows nothing of it.
      const isKnown = answeredMs - askedMs <= ROUND_TRIP_MAX_MS;
      if (clock !== undefined && isKnown) this.#clock.told(nodeId, clock, (askedMs + answeredMs) / 2);
    });
    this.#timer = this.#runtime.setInterval(() => this.#beat(), BEAT_MS);
  }

  /** What peers are told. */
  get note(): ClockNote {
    const now = this.#reading();
    return { timeMs: now.wallMs, sureMs: Math.floor(this.#clock.ownTrustedMs(now)) };
  }

  /** What records are stamped with. */
  stampMs(): number {
    return this.#clock.stampMs(this.#reading());
  }

  /** The time that has come by the word of a majority of the nodes; undefined while fewer are heard. */
  sureMs(): number | undefined {
    return this.#clock.sureMs(this.#reading());
  }

  /** The same as far as this node knows, also while it is alone. */
  ownTrustedMs(): number {
    return Math.floor(this.#clock.ownTrustedMs(this.#reading()));
  }

  /** How far the sure time is behind this node's clock. */
  get behindMs(): number {
    const now = this.#reading();
    return Math.max(0, now.wallMs - (this.#clock.sureMs(now) ?? this.#clock.ownTrustedMs(now)));
  }

  /** How far the clock of a node is ahead of the others'; 0 where it is not off, or nobody knows. */
  aheadMs(nodeId: string): number {
    return Math.round(this.#clock.apart?.aheadMs.get(nodeId) ?? 0);
  }

  async close(): Promise<void> {
    this.#runtime.clearInterval(this.#timer);
    await this.#keep();
  }

  #beat(): void {
    this.#clock.beat(this.#reading());
    const { apart } = this.#clock;
    if (apart !== undefined) {
      this.#sayOff(apart);
      this.#sayBehind(apart);
    }
    if (this.#runtime.now() - this.#keptAtMs >= KEEP_MS) void this.#keep();
  }

  #sayOff({ aheadMs, isDecided }: ClocksApart): void {
    const nodes = [...aheadMs.keys()].sort();
    const said = `${nodes.join(' ')}${isDecided ? '' : '?'}`;
    if (said === this.#saidOff || (nodes.length === 0 && this.#saidOff === '')) return;
    this.#saidOff = nodes.length === 0 ? '' : said;
    const { log } = this.#options;
    const aheadSeconds = Object.fromEntries(
      nodes.map((node) => [node, Math.round(this.aheadMs(node) / 1000)]),
    );
    if (nodes.length === 0) log.info('the clocks of the nodes agree again');
    else if (isDecided)
      log.warn('the clock of a node is wrong: the time of the others counts', { aheadSeconds });
    else
      log.warn(
        'the clocks of the nodes are apart, and too few are there to tell whose is wrong: the earlier time counts',
        {
          aheadSeconds,
        },
      );
  }

  /** Where the clocks agree, or there is but one: else that is said. */
  #sayBehind({ aheadMs }: ClocksApart): void {
    const { behindMs } = this;
    if (behindMs < BEHIND_SAID_MS / 2) this.#hasSaidBehind = false;
    if (behindMs < BEHIND_SAID_MS || aheadMs.size > 0 || this.#hasSaidBehind) return;
    this.#hasSaidBehind = true;
    this.#options.log.warn(
      'the clock is further ahead than time has passed here: the node was stopped, or the clock is wrong; retention by age follows slowly',
      { seconds: Math.round(behindMs / 1000) },
    );
  }

  #keep(): Promise<void> {
    const { keep, log } = this.#options;
    this.#keptAtMs = this.#runtime.now();
    const sureMs = this.ownTrustedMs();
    this.#keeping = this.#keeping
      .then(() => keep?.(sureMs))
      .catch((thrown: unknown) => {
        // The one that is there still does: it keeps records longer.
        log.debug('the time could not be kept', { error: toMendlogError(thrown).message });
      });
    return this.#keeping;
  }

  #reading(): ClockReading {
    return { wallMs: this.#runtime.wallMs(), elapsedMs: this.#runtime.now() };
  }
}
