/**
 * Detects divergence that no hint accounts for, within seconds and under load.
 *
 * A fingerprint is a 6-byte hash of a partition's records and watermarks, and each replica remembers its recent ones. A
 * partition's leader sends its fingerprint to the other replicas after each change, at most once a second. The request
 * follows the leader's writes on their connection, so a healthy replica has had that fingerprint. Followers also
 * compare with the leader. A node that is recovering or has pending hints is known to differ, and is skipped. Core's
 * unverified-partitions.ts decides when a mismatch leads to a repair.
 *
 * When the comparable nodes change, earlier matches no longer count. A sketch of all partitions then finds those that
 * differ from each peer (partition-differences.ts), and only these are compared like changed ones.
 */

import { type FingerprintSource, toMendlogError } from '@mendlog/core';
import { MatchTimes, type ReplicaVerdict, UnverifiedPartitions } from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { endsWithin } from '@mendlog/transport/timed-waits';
import { reportUnlessCoded } from '../../common/task-errors.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import {
  fingerprintRequest,
  type Sample,
  verdictsOf,
  watermarksOf,
} from '../../protocol/fingerprint-check.ts';
import type { Heartbeat } from '../../protocol/heartbeat-messages.ts';
import type { VerificationReport } from '../../protocol/verification-messages.ts';
import type { Backlog, ChangedPartitions } from './changed-partitions.ts';
import type { PartitionDifferences } from './partition-differences.ts';

export interface DivergenceDetectorOptions
  extends CommonParts<'runtime' | 'log' | 'store' | 'peers' | 'placement'> {
  readonly fingerprints: FingerprintSource;
  readonly changedPartitions: ChangedPartitions;
  readonly differences: PartitionDifferences;
  /** What this node's heartbeats report. */
  readonly status: () => DetectorStatus;
  readonly isPaused: () => boolean;
  /** Requests the repair of a diverged partition. `differing` are the peers that did not match. */
  readonly repair: (partition: string, differing: readonly string[]) => Promise<unknown>;
}

type DetectorStatus = Pick<Heartbeat, 'votes' | 'hintsFor' | 'hasFingerprints'>;
type NodeVerdict = ReplicaVerdict & { readonly nodeId: string };

const ROUND_MS = 500;
const TIMEOUT_MS = 1000;
/** How long a round waits for sketches. What a slower one finds is left to a later round. */
const SKETCH_WAIT_MS = 200;
const LAG_MS_MAX = 30_000;
const UNKNOWN: ReplicaVerdict = { is: 'unknown' };

export class DivergenceDetector {
  readonly #runtime: Runtime;
  readonly #options: DivergenceDetectorOptions;
  readonly #unverified = new UnverifiedPartitions();
  readonly #matches = new MatchTimes();
  readonly #heartbeats = new Map<string, Heartbeat>();
  readonly #rounds: Task;
  #comparable: ReadonlySet<string> = new Set();
  /** The epoch, the comparable nodes and their processes. When they change, all partitions are compared. */
  #view = '';
  /** The time since which at least one node has been skipped. */
  #incompleteSinceMs: number | undefined;
  /** The fingerprints that the previous round could not verify. */
  readonly #previous = new Map<string, number>();
  readonly #changes: Backlog;
  /** The comparable peers with which all partitions have yet to be compared in this view, and since when. */
  #unsketched = new Map<string, number>();
  readonly #sketching = new Set<string>();
  /** The partitions that sketches have found since the last round. */
  readonly #found = new Set<string>();

  constructor(options: DivergenceDetectorOptions) {
    this.#options = options;
    this.#runtime = options.runtime;
    this.#changes = options.changedPartitions.follow();
    options.peers.onHeartbeat((nodeId, heartbeat) => this.#heartbeats.set(nodeId, heartbeat));
    this.#rounds = tasksOf(this.#runtime).every('divergence-detection', ROUND_MS, () =>
      this.#round().catch(this.#failed),
    );
  }

  /** The age of the oldest change that has not been verified against all other replicas. */
  get unverifiedMs(): number {
    const nowMs = this.#runtime.now();
    const { oldestMs = nowMs } = this.#unverified;
    return nowMs - Math.min(oldestMs, this.#incompleteSinceMs ?? nowMs, ...this.#unsketched.values());
  }

  get matched(): VerificationReport['matched'] {
    const matched = this.#matches.matched(this.#runtime.now());
    return (
      matched && { ...matched, nodes: [...this.#comparable].filter((nodeId) => this.#isCovered(nodeId)) }
    );
  }

  /** Whether the detector keeps up with this peer, so that a scheduled comparison would find nothing more. */
  isVerified(nodeId: string): boolean {
    const lagMs = this.#runtime.now() - (this.#unverified.oldestMs ?? Number.POSITIVE_INFINITY);
    return this.#isCovered(nodeId) && lagMs < LAG_MS_MAX;
  }

  /** Whether each partition is either tracked, or has been equal to this node's since the view changed. */
  #isCovered(nodeId: string): boolean {
    const { self } = this.#options.peers;
    return this.#comparable.has(self) && this.#comparable.has(nodeId) && !this.#unsketched.has(nodeId);
  }

  async close(): Promise<void> {
    await this.#rounds.close();
  }

  readonly #failed = (thrown: unknown): void => {
    reportUnlessCoded(this.#runtime, 'divergence-detection', thrown);
    this.#options.log.debug('fingerprints could not be compared', { error: toMendlogError(thrown).message });
  };

  async #round(): Promise<void> {
    const { peers, isPaused, repair } = this.#options;
    const isNewView = this.#updateView();
    // The sketches of a view cover all earlier changes.
    if (isNewView || !this.#comparable.has(peers.self)) this.#changes.takeAll();
    if (!this.#comparable.has(peers.self)) return;
    if (this.#unsketched.size > 0 && !isPaused()) {
      const sketches = this.#unsketched.keys().map((nodeId) => this.#sketch(nodeId));
      await endsWithin(this.#runtime, SKETCH_WAIT_MS, Promise.all(sketches));
      if (this.#rounds.isClosed) return;
    }
    const [changed, beganMs] = [this.#changes.takeAll(), this.#runtime.now()];
    this.#unverified.advance([...changed, ...this.#found], beganMs);
    this.#found.clear();
    this.#matches.advance(changed, beganMs);
    if (isPaused()) return;
    const { fresh, suspects } = this.#unverified.due((partition) => this.#leaderOf(partition) === peers.self);
    const verdicts = await this.#compare([...fresh, ...suspects], new Set(suspects));
    this.#matches.judge(verdicts);
    const nowMs = this.#runtime.now();
    for (const [partition, ofReplicas] of verdicts) {
      if (!this.#unverified.judge(partition, ofReplicas, nowMs) || this.#rounds.isClosed) continue;
      const differing = ofReplicas.flatMap(({ is, nodeId }) => (is === 'different' ? nodeId : []));
      // @mutation divergence-ignored
      repair(partition, differing).catch(this.#failed);
    }
  }

  /** Finds the partitions that differ from a peer's, unless that is in progress. The next round retries after a failure. */
  async #sketch(nodeId: string): Promise<void> {
    if (this.#sketching.has(nodeId)) return;
    this.#sketching.add(nodeId);
    const unsketched = this.#unsketched;
    try {
      // @mutation new-view-not-compared
      const differing = await this.#options.differences.differingFrom(nodeId);
      for (const partition of differing) this.#found.add(partition);
      this.#matches.differ(differing);
      unsketched.delete(nodeId);
    } catch (thrown) {
      this.#failed(thrown);
    } finally {
      this.#sketching.delete(nodeId);
    }
  }

  /** Returns whether the view has changed. */
  #updateView(): boolean {
    const { peers, status } = this.#options;
    const statusOf = (nodeId: string) => (nodeId === peers.self ? status() : this.#heartbeats.get(nodeId));
    const alive = peers.nodeIds.filter((nodeId) => peers.isAlive(nodeId));
    const hinted = new Set(alive.flatMap((nodeId) => statusOf(nodeId)?.hintsFor ?? []));
    const inSync = alive.filter((nodeId) => statusOf(nodeId)?.votes === true && !hinted.has(nodeId));
    this.#incompleteSinceMs =
      inSync.length === peers.nodeIds.length ? undefined : (this.#incompleteSinceMs ?? this.#runtime.now());
    const comparable = inSync.filter((nodeId) => statusOf(nodeId)?.hasFingerprints === true);
    const view = `${peers.view.epoch} ${comparable.map((nodeId) => `${nodeId} ${this.#heartbeats.get(nodeId)?.process}`)}`;
    if (view === this.#view) return false;
    this.#view = view;
    this.#comparable = new Set(comparable);
    const others = comparable.filter((nodeId) => nodeId !== peers.self);
    this.#unsketched = new Map(others.map((nodeId) => [nodeId, this.#runtime.now()]));
    this.#matches.reset();
    return true;
  }

  async #compare(
    partitions: readonly string[],
    suspects: ReadonlySet<string>,
  ): Promise<Map<string, NodeVerdict[]>> {
    const { store, fingerprints, peers } = this.#options;
    const verdicts = new Map<string, NodeVerdict[]>();
    const byPeer = new Map([...this.#comparable].map((nodeId): [string, Sample[]] => [nodeId, []]));
    for (const partition of partitions) {
      const fingerprint = fingerprints.current(partition);
      verdicts.set(partition, fingerprint === undefined ? [{ is: 'unknown', nodeId: peers.self }] : []);
      if (fingerprint === undefined) continue;
      const sample = suspects.has(partition)
        ? {
            partition,
            fingerprint,
            suspect: { watermarks: watermarksOf(store, partition), previous: this.#previous.get(partition) },
          }
        : { partition, fingerprint };
      for (const nodeId of this.#targetsOf(partition)) byPeer.get(nodeId)?.push(sample);
    }
    this.#previous.clear();
    await Promise.all(
      [...byPeer].map(async ([nodeId, samples]) => {
        const found = await this.#verifyWith(nodeId, samples);
        for (const [i, { partition, fingerprint }] of samples.entries()) {
          verdicts.get(partition)?.push({ ...(found[i] ?? UNKNOWN), nodeId });
          if (found[i]?.is !== 'equal') this.#previous.set(partition, fingerprint);
        }
      }),
    );
    return verdicts;
  }

  /** Sends fingerprints to a peer, and returns a verdict for each. Returns none if the peer does not respond. */
  async #verifyWith(nodeId: string, samples: readonly Sample[]): Promise<ReplicaVerdict[]> {
    if (samples.length === 0) return [];
    try {
      const { verify } = this.#options.peers.connectionTo(nodeId).call.peer;
      return verdictsOf(samples, await verify.query(fingerprintRequest(samples), { timeoutMs: TIMEOUT_MS }));
    } catch (thrown) {
      this.#failed(thrown);
      return [];
    }
  }

  #leaderOf(partition: string): string | undefined {
    return this.#options.placement.replicaSet(partition).find((nodeId) => this.#comparable.has(nodeId));
  }

  #targetsOf(partition: string): readonly string[] {
    const { peers, placement } = this.#options;
    const replicas = placement.replicaSet(partition).filter((nodeId) => this.#comparable.has(nodeId));
    if (!replicas.includes(peers.self)) return [];
    return replicas[0] === peers.self ? replicas.slice(1) : replicas.slice(0, 1);
  }
}
