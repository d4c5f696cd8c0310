/** Turns the observations of one link into its condition, which changes rarely enough to choose coordinators by. */
import { FlapDamper } from './flap-damper.ts';
import { LossDetector } from './loss-detector.ts';
import type { LinkCondition, LinkState } from './node-condition.ts';

const ROUND_TRIPS = 7;
/** Heartbeats sent within this interval, as after a start, count as one round-trip sample. */
const SAMPLE_MS = 200;
/** The reported latency rises only if the round trip exceeds 1.5 times that latency by more than this. */
const LATENCY_STEP_MS = 8;
/** A link is slow if messages wait at two or more checks in a row, for this long in total, although data is moving. */
const BACKLOG_MS = 450;
/**
 * The longest wait that does not count as a backlog. Two such waits in a row reset the total; a single one may just
 * fall between two commits.
 */
const WAIT_MS_MIN = 60;
/**
 * The most that a wait counts if it has ended before the check. Such a wait may have been a pause of the other node, so
 * the next check has to confirm it.
 */
const ENDED_WAIT_MS_MAX = 250;
/** How long a slow link is reported, to cover the gaps between transfers. */
const SLOW_REPORT_MS = 3000;
/**
 * The time that links get to connect before one that is down is avoided. Nodes connect to one another in no particular
 * order, so a short outage means little.
 */
export const RECONNECT_MS = 1500;

export interface LinkObservation {
  readonly isAlive: boolean;
  readonly isSuspected: boolean;
  /** How long ago any link of this node last came up or went down. */
  readonly stableMs: number;
  /** The other node is recovering, or this one has hints for it. */
  readonly lacksRecords?: boolean;
}

export class LinkJudge {
  readonly loss = new LossDetector();
  readonly #to: string;
  readonly #silence = new FlapDamper(2000);
  /**
   * Keeps a slow link avoided. It holds longer than the other faults, because a slow link looks fine once it is
   * avoided.
   */
  readonly #slowness = new FlapDamper(5000);
  readonly #distance = new FlapDamper(2000);
  #roundTrips: number[] = [];
  #sampledMs = Number.NEGATIVE_INFINITY;
  #latencyMs = 0;
  #backlogMs = 0;
  #shortWaits = 0;
  #wasDown = false;
  #presence: 'unknown' | 'present' | 'returning' = 'unknown';
  #slowUntilMs = Number.NEGATIVE_INFINITY;

  constructor(to: string) {
    this.#to = to;
  }

  /** The shortest of the recent round trips. */
  get roundTripMs(): number | undefined {
    return this.#roundTrips.length === 0 ? undefined : Math.min(...this.#roundTrips);
  }

  /**
   * Records the round trip of a heartbeat. `lagMs` is the event-loop lag of both nodes together. Lag averages half a
   * loop iteration and a round trip can wait for two, so four times the lag is discounted.
   */
  roundTrip(tookMs: number, lagMs: number, nowMs: number): void {
    const sentMs = nowMs - tookMs;
    const earlierMs = sentMs - this.#sampledMs < SAMPLE_MS ? this.#roundTrips.pop() : undefined;
    if (earlierMs === undefined) this.#sampledMs = sentMs;
    this.#roundTrips = [...this.#roundTrips, Math.min(tookMs, earlierMs ?? tookMs)].slice(-ROUND_TRIPS);
    if (this.#roundTrips.length < ROUND_TRIPS) return;
    const shortestMs = Math.min(...this.#roundTrips);
    if (shortestMs - 4 * lagMs > 1.5 * this.#latencyMs + LATENCY_STEP_MS)
      this.#latencyMs = Math.round(shortestMs);
    const isAsFar = this.#latencyMs > 0 && 1.5 * shortestMs >= this.#latencyMs;
    if (!this.#distance.observe(isAsFar, nowMs) && this.#latencyMs > 0)
      this.#latencyMs = shortestMs > LATENCY_STEP_MS ? Math.round(shortestMs) : 0;
  }

  /**
   * Records how long outgoing messages have waited for the network: now, and at most since the last call. Call it after
   * each heartbeat interval in which traffic has arrived.
   */
  backlog(
    { waitedMs, peakMs }: Readonly<Record<'waitedMs' | 'peakMs', number>>,
    lagMs: number,
    nowMs: number,
  ): void {
    const processingMs = 6 * lagMs;
    const networkMs = Math.min(BACKLOG_MS - 1, waitedMs - processingMs);
    if (networkMs <= WAIT_MS_MIN) {
      if (++this.#shortWaits > 1) this.#backlogMs = 0;
      const endedMs = Math.min(ENDED_WAIT_MS_MAX, peakMs - processingMs);
      if (endedMs > WAIT_MS_MIN) this.#backlogMs += endedMs;
      return;
    }
    this.#shortWaits = 0;
    this.#backlogMs += networkMs;
    if (this.#backlogMs >= BACKLOG_MS) this.#slowUntilMs = nowMs + SLOW_REPORT_MS;
  }

  judge({ isAlive, isSuspected, stableMs, lacksRecords }: LinkObservation, nowMs: number): LinkCondition {
    const working: LinkState = nowMs < this.#slowUntilMs ? 'slow' : 'up';
    const state = !isAlive ? 'down' : isSuspected ? 'silent' : working;
    const isDamped = this.#silence.observe(state === 'silent', nowMs);
    if (state !== working) this.#wasDown = state === 'down';
    // One silence that led to an outage is over with it. Otherwise the returning node would coordinate until its peers
    // reach it again, and then step aside for what is left of the damping time.
    const wasSilent = isDamped && !(state === working && this.#wasDown && !this.#silence.hasRecurred);
    const wasSlow = this.#slowness.observe(state === 'slow', nowMs);
    const isAvoided = wasSilent || wasSlow || (state === 'down' && stableMs > RECONNECT_MS);
    if (isAlive && !lacksRecords) this.#presence = 'present';
    else if (!isAlive && this.#presence === 'present') this.#presence = 'returning';
    const isBehind = lacksRecords && this.#presence === 'returning';
    const wasSilentOnce = state === 'up' && wasSilent && !wasSlow && !this.#silence.hasRecurred;
    return {
      to: this.#to,
      state,
      latencyMs: this.#latencyMs,
      isAvoided,
      ...(isBehind && { isBehind }),
      ...(wasSilentOnce && { wasSilentOnce }),
      ...(this.loss.isLossy(nowMs) && { isLossy: true }),
    };
  }
}
