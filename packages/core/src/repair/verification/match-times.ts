/**
 * Tracks how recently the divergence detector has confirmed that the peers hold this replica's records. A match shows
 * only that a peer has at least these records, so replicas are equal as of the earliest time that all of them report.
 */
import type { ReplicaVerdict } from '../anti-entropy/unverified-partitions.ts';

export interface Matched {
  /** The peers have everything that this replica held this long ago, in every partition that is not in `behind`. */
  readonly ageMs: number;
  readonly behind: readonly string[];
}

/**
 * A partition whose last match is older than this is reported by name, in `behind`. One that is merely busy matches
 * sooner.
 */
const LAG_MS_MAX = 8000;
const BEHIND_MAX = 10_000;
const NEVER = Number.NEGATIVE_INFINITY;

export class MatchTimes {
  /** For each partition that has changed since it last matched, the time of the state that matched. */
  readonly #changed = new Map<string, number>();
  #roundMs = NEVER;
  #comparedMs = NEVER;

  /** Forgets all matches, because the peers have changed. All partitions must then be compared with them. */
  reset(): void {
    this.#changed.clear();
    this.#roundMs = NEVER;
    this.#comparedMs = NEVER;
  }

  /** Notes that these partitions differed when all were compared, and so have not matched since the reset. */
  differ(partitions: Iterable<string>): void {
    for (const partition of partitions) this.#changed.set(partition, NEVER);
  }

  /** Begins a round with the partitions that have changed since the previous one. */
  advance(changed: Iterable<string>, nowMs: number): void {
    for (const partition of changed)
      if (!this.#changed.has(partition)) this.#changed.set(partition, this.#roundMs);
    this.#roundMs = nowMs;
  }

  /** Records the peers' verdicts, which refer to each partition's state at the start of this round. */
  judge(verdicts: ReadonlyMap<string, readonly ReplicaVerdict[]>): void {
    for (const [partition, ofReplicas] of verdicts) {
      if (ofReplicas.every(({ is }) => is === 'equal')) this.#changed.delete(partition);
      else if (ofReplicas.every(({ is }) => is === 'equal' || is === 'lagging'))
        this.#changed.set(partition, this.#comparedMs);
    }
    this.#comparedMs = this.#roundMs;
  }

  /**
   * The time as of which the replicas matched, and the partitions that lag. Undefined before the first round, and
   * while too many partitions are behind to name them.
   */
  matched(nowMs: number): Matched | undefined {
    const behind: string[] = [];
    let asOfMs = this.#roundMs;
    for (const [partition, matchedMs] of this.#changed) {
      if (nowMs - matchedMs > LAG_MS_MAX) behind.push(partition);
      else asOfMs = Math.min(asOfMs, matchedMs);
    }
    return asOfMs === NEVER || behind.length > BEHIND_MAX ? undefined : { ageMs: nowMs - asOfMs, behind };
  }
}
