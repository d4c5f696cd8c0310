/**
 * Tracks the health of this node's disk and network links, and the last health report of each peer. These decide which
 * node coordinates, and which replicas are queried (core/src/cluster/fitness).
 *
 * A peer can be in the following states, from worst to mildest. Several can hold at once. coordinator-choice.ts ranks
 * them.
 *
 *   state          the peer                                         effect
 *   not isAlive    has no connection, or has missed its heartbeats  it gets no calls
 *   isSuspected    has been silent briefly                          it is the last choice as coordinator
 *   hasLostQuorum  says that it cannot reach a majority             a read that timed out there is sent elsewhere
 *   isImpaired     is suspected, or reports a stalled disk          it is asked last, and awaited only if needed
 *   isBypassed     is any of the three above, or on a slow link     calls that wait for it move to another node
 *   isBehind       lacks records, according to any node             just after its start, others coordinate
 *
 * Invariant: these states affect only speed and availability. They never make a quorum smaller, and it is safe for
 * nodes to disagree about who coordinates.
 *
 * Example: B's disk stalls, and B reports that in a heartbeat. A now counts B as impaired, so it queries B last, and
 * chooses the next replica to coordinate B's partitions.
 */
import {
  type AsideReason,
  asideReasonOf,
  type Blame,
  blameForLinks,
  type ClusterFitness,
  CutLinks,
  chooseCoordinator,
  isAtFault,
  isLate,
  type LinkCondition,
  LinkJudge,
  LOSS_WINDOW_MS,
  linkTo,
  type NodeCondition,
  RECONNECT_MS,
} from '@mendlog/core/cluster';
import type { ReplicaSet } from '@mendlog/core/quorum';
import type { Connection } from '@mendlog/transport/connection';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../common/log.ts';
import type { Heartbeat } from '../protocol/heartbeat-messages.ts';
import { Bypass, type BypassOptions } from './bypass.ts';
import type { DiskMonitor } from './disk-monitor.ts';
import { LoopLag } from './loop-lag.ts';
import { PauseMeter } from './pause-meter.ts';

export interface WatchedPeer {
  readonly id: string;
  readonly alive: boolean;
  readonly connection: Pick<
    Connection<object>,
    'isSuspected' | 'aside' | 'backlogMs' | 'takePeakBacklogMs' | 'pendingBytes' | 'abandon'
  >;
  /** Traffic has arrived in the last heartbeat interval. */
  readonly hasTraffic: boolean;
}

interface FitnessOptions extends BypassOptions {
  readonly runtime: Runtime;
  readonly log: Log;
  readonly heartbeatMs: number;
  /** Watches this node's disk. Undefined on a gateway, which has no store. */
  readonly diskMonitor?: DiskMonitor | undefined;
  readonly peers: ReadonlyMap<string, WatchedPeer>;
}

interface PeerState {
  /** Whether the peer had announced that it lacks a quorum when its last report arrived. */
  hadLostQuorum?: boolean;
  readonly judge: LinkJudge;
  report?: NodeCondition | undefined;
  isRecovering?: boolean;
}

/** The penalties that distanceTo() gives to avoided and impaired nodes. Both exceed any round trip in milliseconds. */
const AVOIDED = 10_000;
const IMPAIRED = 100_000;
/**
 * The number of heartbeat intervals for which a node reports that it is starting, not counting those in which it lacks
 * records. That is long enough to hear from all its live peers.
 */
const STARTING_TICKS = 6;
/** Pending requests above this size can delay a heartbeat even on a healthy link, so that delay is not packet loss. */
const TRANSFER_BYTES = 32 * 1024;

export class Fitness implements ClusterFitness {
  /** Whether this node holds hints for a peer. Set by hinted handoff, which starts later. */
  hasHintsFor: (nodeId: string) => boolean = () => false;
  readonly #options: FitnessOptions;
  readonly #states = new WeakMap<WatchedPeer, PeerState>();
  readonly #lag: LoopLag;
  readonly #pauses: PauseMeter;
  readonly #bypass: Bypass;
  readonly #cutLinks = new CutLinks();
  readonly #listeners: (() => void)[] = [];
  #own: NodeCondition = { links: [], lagMs: 0 };
  #blame = new Map<string, Blame>();
  #startingTicks = STARTING_TICKS;
  #behind = new Set<string>();
  #aside: AsideReason | undefined;
  /** A summary of the condition when the listeners were last called. */
  #announced = '';
  /**
   * Whether the cluster is healthy: no live node reports a problem with itself or another live node, and all agree on
   * which nodes are down.
   */
  #isAllWell = true;
  #livenessChangedMs: number;
  /**
   * Whether this node has been eligible to coordinate since its start. Until then, changes of `aside` are not logged.
   */
  #hasCoordinated = false;

  constructor(options: FitnessOptions) {
    this.#options = options;
    this.#bypass = new Bypass(options, this);
    this.#pauses = new PauseMeter(options.runtime);
    this.#lag = new LoopLag(options.heartbeatMs);
    this.#livenessChangedMs = options.runtime.now();
    if (options.diskMonitor !== undefined) options.diskMonitor.onStall = () => this.update();
  }

  get own(): NodeCondition {
    return this.#own;
  }

  /** The peers that have stopped responding, but are not down yet. */
  get silentPeers(): string[] {
    return this.#own.links.filter(({ state }) => state === 'silent').map(({ to }) => to);
  }

  /** This node's condition for a heartbeat response, which must include a pause that has only just ended. */
  get report(): NodeCondition {
    const pauseMs = this.#pauses.longestMs;
    return pauseMs === undefined ? this.#own : { ...this.#own, pauseMs };
  }

  /**
   * Why this node has stepped aside, leaving coordination to other nodes; undefined if it has not. This is judged among
   * all members, so the result may differ for a partition that has only some of them as replicas.
   */
  get aside(): AsideReason | undefined {
    return this.#aside;
  }

  /** Whether this node cannot reach a quorum in time, so that clients should move their pending calls elsewhere. */
  get isStuck(): boolean {
    const { self, peers } = this.#options;
    const links = [...this.#own.links, ...[...peers.keys()].map((id) => linkTo(this.conditionOf(id), self))];
    // A node that has stepped aside for a slow link would forward the clients' writes over that link.
    if (this.#aside === 'links' && links.some((link) => link?.state === 'slow')) return true;
    return this.#bypass.isStuck(self);
  }

  /** The total time for which this process has been paused. */
  get pausedMs(): number {
    return this.#lag.pausedMs(this.#options.runtime.now());
  }

  /** Registers a listener for changes of `own` or `aside` that peers and clients should learn of at once. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  isAlive(nodeId: string): boolean {
    return nodeId === this.#options.self || (this.#options.peers.get(nodeId)?.alive ?? false);
  }

  isSuspected(nodeId: string): boolean {
    return this.#options.peers.get(nodeId)?.connection.isSuspected ?? false;
  }

  conditionOf(nodeId: string): NodeCondition | undefined {
    if (nodeId === this.#options.self) return this.#own;
    const peer = this.#options.peers.get(nodeId);
    return peer?.alive && !peer.connection.isSuspected ? this.#stateOf(peer).report : undefined;
  }

  blameOf(nodeId: string): Blame | undefined {
    return this.#blame.get(nodeId);
  }

  isCut(from: string, to: string): boolean {
    return this.#cutLinks.has(from, to);
  }

  isBehind(nodeId: string): boolean {
    return this.#behind.has(nodeId);
  }

  /** Whether a live node has briefly stopped responding, or reports a stalled disk. */
  isImpaired(nodeId: string): boolean {
    return !this.#isAllWell && (this.isSuspected(nodeId) || this.conditionOf(nodeId)?.disk === 'stalled');
  }

  isBypassed(nodeId: string): boolean {
    const peer = this.#options.peers.get(nodeId);
    return peer !== undefined && this.#bypass.has(peer);
  }

  /**
   * Whether the peer has announced on its connection that it lacks a quorum. That notice arrives a round trip before
   * the heartbeat response that says the same.
   */
  hasLostQuorum(nodeId: string): boolean {
    return this.#options.peers.get(nodeId)?.connection.aside === 'no quorum';
  }

  /** Whether a peer's notice that it lacks a quorum is newer than its last report. Others coordinate meanwhile. */
  isReportAwaited(nodeId: string): boolean {
    const peer = this.#options.peers.get(nodeId);
    return peer !== undefined && this.hasLostQuorum(nodeId) && !this.#stateOf(peer).hadLostQuorum;
  }

  latencyTo(nodeId: string): number {
    return linkTo(this.#own, nodeId)?.latencyMs ?? 0;
  }

  /** The measured round-trip time to a live peer. In contrast, latencyTo() changes only in coarse steps. */
  roundTripTo(nodeId: string): number | undefined {
    const peer = this.#options.peers.get(nodeId);
    return peer?.alive ? this.#stateOf(peer).judge.roundTripMs : undefined;
  }

  /**
   * Returns a sort key for a live node, lower if it is expected to respond sooner: its latency in milliseconds, plus a
   * penalty if it is unhealthy.
   */
  distanceTo(nodeId: string): number {
    if (this.#isAllWell) return 0;
    if (this.isImpaired(nodeId)) return IMPAIRED;
    const isAvoided =
      linkTo(this.#own, nodeId)?.isAvoided === true ||
      (nodeId !== this.#options.self && isAtFault(this.blameOf(nodeId))) ||
      this.conditionOf(nodeId)?.disk !== undefined;
    return this.latencyTo(nodeId) + (isAvoided ? AVOIDED : 0);
  }

  coordinatorAmong(replicas: ReplicaSet): string | undefined {
    return this.#isAllWell
      ? replicas.find((nodeId) => this.isAlive(nodeId))
      : chooseCoordinator(replicas, this);
  }

  /** Records the health report and the round-trip time of a peer's heartbeat response. */
  reported(peer: WatchedPeer, { condition: report, votes }: Heartbeat, sentMs: number): void {
    const [state, nowMs] = [this.#stateOf(peer), this.#options.runtime.now()];
    const isNews = this.isReportAwaited(peer.id) || essenceOf(state.report) !== essenceOf(report);
    state.report = report;
    state.hadLostQuorum = this.hasLostQuorum(peer.id);
    state.isRecovering = !votes;
    state.judge.roundTrip(nowMs - sentMs, this.#lagWith(state), nowMs);
    if (peer.alive) this.#watchForLoss(peer, nowMs - sentMs);
    if (isNews) this.update();
  }

  livenessChanged(): void {
    this.#livenessChangedMs = this.#options.runtime.now();
    this.update();
  }

  /** Samples the event-loop lag, the links' backlogs and the disk. Call it at each heartbeat interval. */
  tick(): void {
    const nowMs = this.#options.runtime.now();
    this.#lag.tick(nowMs);
    if (this.#startingTicks > 0 && !this.isBehind(this.#options.self)) this.#startingTicks--;
    for (const peer of this.#options.peers.values()) {
      const state = this.#stateOf(peer);
      const waits = { waitedMs: peer.connection.backlogMs, peakMs: peer.connection.takePeakBacklogMs() };
      if (peer.hasTraffic) state.judge.backlog(waits, this.#lagWith(state), nowMs);
    }
    this.#options.diskMonitor?.probe();
    this.update();
  }

  /**
   * Recomputes all conditions, and notifies the listeners of a change. Call it whenever one of the inputs has changed.
   */
  update(): void {
    const { self, peers, diskMonitor, runtime } = this.#options;
    const lagMs = this.#lag.meanMs;
    const reports = new Map<string, NodeCondition>();
    for (const nodeId of peers.keys()) {
      const report = this.conditionOf(nodeId);
      if (report !== undefined) reports.set(nodeId, report);
    }
    const disk = diskMonitor?.judge(
      [...reports.values()].flatMap(({ flushMs }) => flushMs ?? []),
      lagMs,
    );
    this.#own = {
      links: this.#judgeLinks(),
      lagMs,
      flushMs: diskMonitor?.flushMs,
      ...(disk && { disk }),
      ...(this.#startingTicks > 0 && { isStarting: true }),
      ...(this.#isReconnecting() && { isReconnecting: true }),
    };
    reports.set(self, this.#own);
    this.#blame = blameForLinks(reports, this.#blame);
    this.#cutLinks.update(reports, runtime.now());
    const links = [...reports.values()].flatMap((report) => report.links);
    this.#behind = new Set(links.filter(({ isBehind }) => isBehind).map(({ to }) => to));
    const down = [...peers.keys()].filter((nodeId) => !this.isAlive(nodeId));
    this.#isAllWell =
      !this.#cutLinks.areReopening &&
      ![...reports.keys()].some((nodeId) => this.isReportAwaited(nodeId)) &&
      [...reports.values()].every(
        (report) =>
          report.disk === undefined &&
          !report.isReconnecting &&
          !report.links.some(({ to }) => this.isAlive(to)) &&
          down.every((nodeId) => linkTo(report, nodeId) !== undefined),
      );
    const voters = this.#options.voters();
    this.#setAside(voters.includes(self) ? asideReasonOf(self, voters, this) : undefined);
    for (const peer of peers.values()) this.#bypass.review(peer);
    const essence = `${this.#aside} ${this.isStuck} ${essenceOf(this.#own)}`;
    if (essence === this.#announced) return;
    this.#announced = essence;
    for (const listener of this.#listeners) listener();
  }

  #watchForLoss(peer: WatchedPeer, tookMs: number): void {
    const { judge, report } = this.#stateOf(peer);
    const isBehindData = peer.connection.backlogMs > 0 || peer.connection.pendingBytes > TRANSFER_BYTES;
    const [ownMs, peerMs] = [this.#pauses.longestMs, report?.pauseMs];
    const pauseMs = ownMs === undefined || peerMs === undefined ? undefined : ownMs + peerMs;
    const roundTrip = { tookMs, usualMs: judge.roundTripMs ?? tookMs, pauseMs, isBehindData };
    judge.loss.observe(roundTrip, this.#options.runtime.now());
    if (isLate(roundTrip)) this.#pauses.runFor(LOSS_WINDOW_MS);
  }

  #isReconnecting(): boolean {
    const { runtime, voters } = this.#options;
    if (voters().every((nodeId) => this.isAlive(nodeId))) return false;
    if (this.#aside === 'no quorum') return this.#hasCoordinated;
    return this.#own.isReconnecting === true && runtime.now() - this.#livenessChangedMs <= RECONNECT_MS;
  }

  #judgeLinks(): LinkCondition[] {
    const nowMs = this.#options.runtime.now();
    const stableMs = nowMs - this.#livenessChangedMs;
    return [...this.#options.peers.values()]
      .map((peer) =>
        this.#stateOf(peer).judge.judge(
          {
            isAlive: peer.alive,
            isSuspected: peer.connection.isSuspected,
            stableMs,
            lacksRecords: this.#stateOf(peer).isRecovering || this.hasHintsFor(peer.id),
          },
          nowMs,
        ),
      )
      .filter(
        ({ state, latencyMs, isAvoided, isBehind, isLossy }) =>
          state !== 'up' || latencyMs > 0 || isAvoided || isBehind || isLossy,
      );
  }

  #setAside(reason: AsideReason | undefined): void {
    const { links, disk } = this.#own;
    if (this.#hasCoordinated && reason !== this.#aside) {
      const { log, diskMonitor } = this.#options;
      const isPool = reason === 'disk' && diskMonitor?.poolProblem === 'stalled';
      const cause = isPool ? { reason: 'thread pool' } : { reason, disk };
      if (reason === undefined) log.info('this node coordinates again');
      else log.info('this node steps aside as coordinator', { ...cause, links });
    }
    this.#hasCoordinated ||= reason === undefined;
    this.#aside = reason;
  }

  #lagWith({ report }: PeerState): number {
    return this.#lag.meanMs + (report?.lagMs ?? 0);
  }

  #stateOf(peer: WatchedPeer): PeerState {
    return this.#states.getOrInsertComputed(peer, () => ({ judge: new LinkJudge(peer.id) }));
  }
}

/** Serializes the parts of a condition that decide who coordinates, so that changes can be detected. */
function essenceOf(condition: NodeCondition | undefined): string {
  return JSON.stringify([condition?.disk, condition?.links, condition?.isReconnecting]);
}
