/**
 * Replica selection for quorum reads of keys and ranges. Tracks which replicas were queried, have responded,
 * are late or are excluded, and picks the next one.
 */

import { MendlogError } from '../errors/mendlog-error.js';
import { codeOf } from '../errors/thrown.js';

/** Why a replica is excluded: it failed or cannot read its records, is recovering, or has no room for a repair. */
export type Exclusion = 'failed' | 'no vote' | 'disk full';

/** Maps the error of a failed request to the reason for excluding that replica. */
export function exclusionFor(thrown: unknown): Exclusion {
  const code = codeOf(thrown);
  return code === 'NO_VOTE' ? 'no vote' : code === 'DISK_FULL' ? 'disk full' : 'failed';
}

export interface ReplicaPorts {
  readonly self: string;
  isAlive(node: string): boolean;
  /** The node is alive, but silent or unable to flush. By default none is. */
  isImpaired?(node: string): boolean;
  /** Lower for a node that is expected to respond sooner. By default all are equal. */
  distanceTo?(node: string): number;
  /** This process's event-loop lag. */
  lagMs?(): number;
}

/** How long a fetch or a repair may take, if other replicas are near. */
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
  /** The replica on which this read was stuck. */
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
   * The replicas that can be queried next, best first: by distance, with this node before equally near ones. Then
   * come late ones, the one that was passed over, those that may be recovering, and finally impaired ones.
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
   * A pending request that the read should give up, to start over with other replicas: one to an impaired replica, or
   * the first that is overdue. Enough others must be left. That replica is then tried last, but not excluded.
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
      // Starting over takes a few round trips, which must be worth it. Under overload it only adds work.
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

  /** Builds the error for too few replicas. `canBeAsked` is called only for live nodes. */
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
      ? 'did not respond or could not read the data (health lists corrupt records)'
      : `cannot be reached${withoutVote.length > 0 ? ' or are still recovering' : ''}`;
    const causes = [
      ...(others.length > 0 ? [`${others.join(', ')} ${why}`] : []),
      ...(full.length > 0 ? [`${full.join(', ')} could not store a read repair: the disk is full`] : []),
    ];
    const code = hasFailure || full.length > 0 ? 'READ_TIMEOUT' : 'UNAVAILABLE';
    const message = `${needed} replicas are needed and ${causes.join(', and ')}`;
    return new MendlogError(code, message, { details: { needed, missing, withoutVote } });
  }
}
