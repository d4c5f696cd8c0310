/**
 * Replica selection for quorum reads of keys and ranges. Tracks which replicas were queried, have responded,
 * are late or are excluded, and picks the next one.
 */

import { MendlogError } from '../errors/mendlog-error.js';

/** Why a replica is excluded: it failed or cannot read its records, or it is recovering. */
export type Exclusion = 'failed' | 'no vote';

export interface ReplicaPorts {
  readonly self: string;
  isAlive(node: string): boolean;
}

export class ReplicaSelection<Ask extends { readonly node: string }, Response> {
  /** The full replica set. */
  readonly replicas: readonly string[];
  /** Number of responses required. */
  readonly needed: number;
  /** Excluded replicas, with the reason. */
  readonly excluded: Map<string, Exclusion>;
  /** Slow replicas, which are tried after the others. */
  readonly late = new Set<string>();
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
   * The replicas that can be queried next, best first: this node, other peers, late peers, and finally those
   * that may be recovering.
   */
  candidates(ports: ReplicaPorts, isNodeInSync: (node: string) => boolean): string[] {
    const queried = new Set<string>();
    for (const { node } of this.waiting.values()) queried.add(node);
    const rankOf = (node: string) =>
      !isNodeInSync(node) ? 3 : this.late.has(node) ? 2 : node === ports.self ? 0 : 1;
    return this.replicas
      .filter((node) => !this.excluded.has(node) && !this.responses.has(node) && !queried.has(node))
      .filter((node) => ports.isAlive(node))
      .map((node) => ({ node, rank: rankOf(node) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ node }) => node);
  }

  /** Builds the error for too few replicas. `canBeAsked` is called only for live nodes. */
  tooFew(ports: ReplicaPorts, canBeQueried: (node: string) => boolean = () => true): MendlogError {
    const { excluded, needed } = this;
    const isOut = (node: string) => !ports.isAlive(node) || !canBeQueried(node);
    const missing = this.replicas.filter((node) => excluded.has(node) || isOut(node));
    const withoutVote = missing.filter(
      (node) => excluded.get(node) === 'no vote' || (ports.isAlive(node) && !excluded.has(node)),
    );
    const [code, why] = [...excluded.values()].includes('failed')
      ? ([
          'READ_TIMEOUT',
          'did not respond or could not read the data (health lists corrupt records)',
        ] as const)
      : withoutVote.length > 0
        ? (['UNAVAILABLE', 'cannot be reached or are still recovering'] as const)
        : (['UNAVAILABLE', 'cannot be reached'] as const);
    const message = `${needed} replicas are needed and ${missing.join(', ')} ${why}`;
    return new MendlogError(code, message, { details: { needed, missing, withoutVote } });
  }
}
