/**
 * Replica selection for quorum reads of keys and ranges. Tracks which replicas were queried, have responded,
 * are late or are excluded, and picks the next one.
 */

import { type ErrorShape, MendlogError } from '../errors/mendlog-error.ts';
import { codeOf } from '../errors/thrown.ts';
import type { ReplicaSet } from './consistency-levels.ts';

/**
 * Why a read stops using a replica, and asks another in its place:
 *
 *   failed      The request failed, or the replica cannot read the records.
 *   no vote     The replica is recovering, for example after a restore or on a new disk. It may lack writes that it
 *               once acknowledged, so its response must not count toward a quorum until it is in sync again. A node
 *               that is unsure whether the partition is placed on it says the same. No election is involved.
 *   disk full   The replica cannot store a read repair, because its disk is full or failing.
 */
export type Exclusion = 'failed' | 'no vote' | 'disk full';

/** Maps the error of a failed request to the reason for excluding that replica. */
export function exclusionFor(thrown: unknown): Exclusion {
  const code = codeOf(thrown);
  if (code === 'DISK_FULL' || code === 'DISK_FAILED') return 'disk full';
  return code === 'NO_VOTE' ? 'no vote' : 'failed';
}

/** Whether a read failed after a disk had refused its repair, so that it may succeed without repairing. */
export function isRepairRefused({ details }: Pick<ErrorShape, 'details'>): boolean {
  return details?.isRepairRefused === true;
}

/** What a coordinator needs to know about the nodes in order to choose replicas. */
export interface ReplicaPorts {
  readonly self: string;
  /** Returns the partition's replicas. The array is the same object for as long as the replica set is unchanged. */
  replicaSet(partition: string): ReplicaSet;
  /**
   * Whether a node is in sync on the partition, rather than recovering it. Exact for this node. For a peer, true only
   * if it is known to be in sync on all partitions.
   */
  isInSyncOn(partition: string, node: string): boolean;
  isAlive(node: string): boolean;
  /** Whether a live node has briefly stopped responding, or has a stalled disk. Defaults to false. */
  isImpaired?(node: string): boolean;
  /** Whether calls move away from a live node, because it is impaired or on a slow link. Defaults to false. */
  isBypassed?(node: string): boolean;
  /** The expected response time of a node in milliseconds, plus a penalty if it is unhealthy. Defaults to 0. */
  distanceTo?(node: string): number;
  /** This process's event-loop lag. */
  lagMs?(): number;
  /** The total time for which this process has been paused. Defaults to 0. */
  pausedMs?(): number;
}

/** The clock by which requests wait in a queue. It skips this process's pauses, which are no sign of overload. */
export function queueTimeMs(ports: Pick<ReplicaPorts, 'pausedMs'> & { elapsedMs(): number }): number {
  return ports.elapsedMs() - (ports.pausedMs?.() ?? 0);
}

/**
 * The time after which a fetch or read repair is overdue. `takeStuck` adds to it for event-loop lag and for the latency
 * of the other replicas.
 */
const OVERDUE_MS = 200;

export class ReplicaSelection<Ask extends { readonly node: string }, Response> {
  /** The full replica set. */
  readonly replicas: readonly string[];
  /** Number of responses required. */
  readonly needed: number;
  /** Excluded replicas, with the reason. */
  readonly excluded: Map<string, Exclusion>;
  /** Slow replicas, which are tried after the others. */
  readonly late = new Set<string>();
  /** The replica whose fetch or repair this read gave up waiting for. It is tried after the healthy replicas. */
  passedOver: string | undefined;
  /** Pending requests by ID. */
  readonly waiting = new Map<number, Ask>();
  /** Responses, in arrival order. */
  readonly responses = new Map<string, Response>();

  constructor(
    replicas: readonly string[],
    needed: number,
    excluded: Iterable<readonly [string, Exclusion]> = [],
  ) {
    this.replicas = replicas;
    this.needed = needed;
    this.excluded = new Map(excluded);
  }

  /**
   * Returns the live replicas that have not been queried or excluded, best first. Healthy replicas come first, then
   * late ones, `passedOver`, those that may be recovering, and impaired ones. Each class is ordered by distance, with
   * this node before equally near peers.
   */
  candidates(ports: ReplicaPorts, isNodeInSync: (node: string) => boolean): string[] {
    const queried = new Set<string>();
    for (const { node } of this.waiting.values()) queried.add(node);
    const rankOf = (node: string) =>
      ports.isImpaired?.(node)
        ? 4
        : !isNodeInSync(node)
          ? 3
          : node === this.passedOver
            ? 2
            : Number(this.late.has(node));
    const distanceOf = (node: string) => (ports.distanceTo?.(node) ?? 0) - (node === ports.self ? 1 : 0);
    return this.replicas
      .filter((node) => !this.excluded.has(node) && !this.responses.has(node) && !queried.has(node))
      .filter((node) => ports.isAlive(node))
      .map((node) => ({ node, rank: rankOf(node), distance: distanceOf(node) }))
      .sort((a, b) => a.rank - b.rank || a.distance - b.distance)
      .map(({ node }) => node);
  }

  /**
   * Returns the ID of a pending request that the read should give up, in order to start over with other replicas. That
   * is a request to an impaired replica or, once per read, one that is overdue. Returns undefined if there is none, or
   * if the other healthy replicas are too few for a quorum. The stuck replica becomes `passedOver`, but is not
   * excluded.
   */
  takeStuck(
    ports: ReplicaPorts,
    isNodeInSync: (node: string) => boolean,
    waitedMs: (ask: Ask) => number,
  ): number | undefined {
    const isFit = (node: string) =>
      !this.excluded.has(node) && ports.isAlive(node) && !ports.isImpaired?.(node) && isNodeInSync(node);
    for (const [id, ask] of this.waiting) {
      const { node } = ask;
      const others = this.replicas.filter((other) => other !== node && isFit(other));
      if (others.length < this.needed) continue;
      // Starting over takes a few round trips to the other replicas, so the limit grows with their distance. It also
      // grows with event-loop lag, because under overload starting over only adds work.
      const distances = others.map((other) => ports.distanceTo?.(other) ?? 0).sort((a, b) => a - b);
      const isOverdue =
        this.passedOver === undefined &&
        waitedMs(ask) > OVERDUE_MS + 20 * (ports.lagMs?.() ?? 0) + 3 * (distances[this.needed - 1] ?? 0);
      if (!isOverdue && !ports.isImpaired?.(node)) continue;
      this.passedOver = node;
      return id;
    }
    return undefined;
  }

  /** Builds the error for a read that has too few usable replicas. `canBeQueried` is called only for live nodes. */
  tooFew(ports: ReplicaPorts, canBeQueried: (node: string) => boolean = () => true): MendlogError {
    const { excluded, needed } = this;
    const isOut = (node: string) => !ports.isAlive(node) || !canBeQueried(node);
    const missing = this.replicas.filter((node) => excluded.has(node) || isOut(node));
    const withoutVote = missing.filter(
      (node) => excluded.get(node) === 'no vote' || (ports.isAlive(node) && !excluded.has(node)),
    );
    const full = missing.filter((node) => excluded.get(node) === 'disk full');
    const others = missing.filter((node) => !full.includes(node));
    const hasFailure = others.some((node) => excluded.get(node) === 'failed');
    const why = hasFailure
      ? 'did not respond or could not read the data (health shows which)'
      : `cannot be reached${withoutVote.length > 0 ? ' or are still recovering' : ''}`;
    const causes = [
      ...(others.length > 0 ? [`${others.join(', ')} ${why}`] : []),
      ...(full.length > 0
        ? [`${full.join(', ')} could not store a read repair: the disk is full or failing`]
        : []),
    ];
    const code = hasFailure || full.length > 0 ? 'READ_TIMEOUT' : 'UNAVAILABLE';
    const message = `${needed} replicas are needed and ${causes.join(', and ')}`;
    const details = { needed, missing, withoutVote, ...(full.length > 0 && { isRepairRefused: true }) };
    return new MendlogError(code, message, { details });
  }
}
