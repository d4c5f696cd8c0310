/**
 * Whom a read of a quorum has asked, who has answered or is late, who does not count, and whom it asks next. Reads of keys
 * and of ranges are made of it.
 */

import { MendlogError } from '../errors.js';

/** It failed, or cannot give what it holds; or its store is new. */
export type Exclusion = 'failed' | 'no vote';

export interface ReplicaPorts {
  readonly self: string;
  isAlive(node: string): boolean;
}

export class ReplicaSelection<Ask extends { readonly node: string }, Answer> {
  /** All that there are. */
  readonly replicas: readonly string[];
  /** How many have to answer. */
  readonly needed: number;
  /** Those that do not count, and why. */
  readonly excluded: Map<string, Exclusion>;
  /** Others are asked before these. */
  readonly late = new Set<string>();
  /** What is not answered, by number. */
  readonly waiting = new Map<number, Ask>();
  /** In the order in which they came. */
  readonly answers = new Map<string, Answer>();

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
   * Who may be asked next: this node first, its records being at hand, then those that are late, and last those that may have
   * no vote.
   */
  candidates(ports: ReplicaPorts, isNodeInSync: (node: string) => boolean): string[] {
    const asked = new Set<string>();
    for (const { node } of this.waiting.values()) asked.add(node);
    const rankOf = (node: string) =>
      !isNodeInSync(node) ? 3 : this.late.has(node) ? 2 : node === ports.self ? 0 : 1;
    return this.replicas
      .filter((node) => !this.excluded.has(node) && !this.answers.has(node) && !asked.has(node))
      .filter((node) => ports.isAlive(node))
      .map((node) => ({ node, rank: rankOf(node) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ node }) => node);
  }

  /** Why there are not enough. `canBeAsked` is told of those that are alive. */
  tooFew(ports: ReplicaPorts, canBeAsked: (node: string) => boolean = () => true): MendlogError {
    const { excluded, needed } = this;
    const isOut = (node: string) => !ports.isAlive(node) || !canBeAsked(node);
    const missing = this.replicas.filter((node) => excluded.has(node) || isOut(node));
    const withoutVote = missing.filter(
      (node) => excluded.get(node) === 'no vote' || (ports.isAlive(node) && !excluded.has(node)),
    );
    const [code, why] = [...excluded.values()].includes('failed')
      ? ([
          'READ_TIMEOUT',
          'did not answer, or cannot read what they hold (health names corrupt records)',
        ] as const)
      : withoutVote.length > 0
        ? (['UNAVAILABLE', 'cannot be reached, or have a new store that has no vote yet'] as const)
        : (['UNAVAILABLE', 'cannot be reached'] as const);
    const message = `${needed} replicas are needed and ${missing.join(', ')} ${why}`;
    return new MendlogError(code, message, { details: { needed, missing, withoutVote } });
  }
}
