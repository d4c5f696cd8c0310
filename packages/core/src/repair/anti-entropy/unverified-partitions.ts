/**
 * Decides when the divergence detector compares or repairs partitions that changed since their replicas last agreed.
 * In-flight writes and trims cause mismatches too, so only a persistent one is a divergence. Time is counted in the
 * detector's rounds. A partition is in one of three states:
 *
 *   verified  not tracked                     --> fresh, when it changes
 *   fresh     compared in every second round  --> verified, if all replicas are equal; otherwise suspect
 *   suspect   compared in every round         --> verified, once all are equal; repaired while mismatches persist
 *
 * Invariant: a changed partition stays tracked until a round in which every compared replica is equal.
 *
 * Example: a follower has silently lost a record. The first mismatch makes the partition a suspect, and the third makes
 * judge() ask for a repair. Had a write merely been in flight, the next round would have found it equal or lagging.
 */

export type ReplicaVerdict =
  | { readonly is: 'equal' }
  /** The peer has reached the state that this replica had in the previous round, but not yet the current one. */
  | { readonly is: 'lagging' }
  /** The peer did not respond, or one of the replicas is in the middle of a trim or purge. */
  | { readonly is: 'unknown' }
  | { readonly is: 'different' }
  /**
   * The trim or purge watermarks differ. `lower` encodes the lower ones, so it changes while the replica that is behind
   * makes progress.
   */
  | { readonly is: 'other watermarks'; readonly lower: string };

/** The most partitions that one round compares. */
export const VERIFIED_MAX = 16_384;
/**
 * The most suspects (partitions that have mismatched before) in one round. The limit is lower because a peer is sent a
 * name and two hashes for a suspect, but only one hash for any other partition.
 */
const SUSPECTS_MAX = 1024;
const MISMATCHES_FOR_RECORDS = 3;
const MISMATCHES_FOR_WATERMARKS = 6;
/** The rounds for which a follower does not compare a partition that keeps changing, and leaves that to the leader. */
const FOLLOWER_ROUNDS = 8;
/** Backoff between repairs that fail to end a divergence. */
const BACKOFF_ROUNDS = { first: 4, max: 120 };

interface Unverified {
  sinceMs: number;
  readonly firstRound: number;
  changedRound: number;
  suspicion?: Suspicion;
}

interface Suspicion {
  mismatches: number;
  lower: string;
  stalledRounds: number;
  backoffRounds: number;
  repairRound: number;
}

export class UnverifiedPartitions {
  readonly #partitions = new Map<string, Unverified>();
  #round = 0;

  /** When the oldest unverified change was noticed; undefined if there is none. */
  get oldestMs(): number | undefined {
    let oldestMs: number | undefined;
    for (const { sinceMs } of this.#partitions.values()) oldestMs = Math.min(oldestMs ?? sinceMs, sinceMs);
    return oldestMs;
  }

  /** Begins a round with the partitions that have changed. */
  advance(changed: Iterable<string>, nowMs: number): void {
    const round = ++this.#round;
    for (const partition of changed) {
      const known = this.#partitions.get(partition);
      if (known === undefined)
        this.#partitions.set(partition, { sinceMs: nowMs, firstRound: round, changedRound: round });
      else known.changedRound = round;
    }
  }

  /** The partitions to compare now: suspects every round, others every second round. */
  due(leads: (partition: string) => boolean): { fresh: string[]; suspects: string[] } {
    const round = this.#round;
    const fresh: string[] = [];
    const suspects: string[] = [];
    for (const [partition, { firstRound, changedRound, suspicion }] of this.#partitions) {
      if (suspicion !== undefined) {
        if (suspects.length < SUSPECTS_MAX) suspects.push(partition);
      } else if (round % 2 === 0 && fresh.length < VERIFIED_MAX - 2 * SUSPECTS_MAX) {
        const isQuiet = round - changedRound >= 2;
        if (isQuiet || round - firstRound >= FOLLOWER_ROUNDS || leads(partition)) fresh.push(partition);
      }
    }
    return { fresh, suspects };
  }

  /** Takes the verdict of each compared replica. Returns whether the partition is to be repaired now. */
  judge(partition: string, verdicts: readonly ReplicaVerdict[], nowMs: number): boolean {
    const known = this.#partitions.get(partition);
    this.#partitions.delete(partition);
    if (known === undefined || verdicts.every(({ is }) => is === 'equal')) return false;
    // Move it to the back, so that the per-round limits starve no partition.
    this.#partitions.set(partition, known);
    const isFollowing = verdicts.every(({ is }) => is === 'equal' || is === 'lagging');
    if (isFollowing) known.sinceMs = nowMs;
    if (isFollowing || known.suspicion === undefined)
      known.suspicion = {
        mismatches: 0,
        lower: '',
        stalledRounds: 0,
        backoffRounds: BACKOFF_ROUNDS.first,
        repairRound: 0,
      };
    return this.#isConfirmed(known.suspicion, verdicts);
  }

  #isConfirmed(suspicion: Suspicion, verdicts: readonly ReplicaVerdict[]): boolean {
    if (verdicts.some(({ is }) => is === 'different')) suspicion.mismatches++;
    const lower = verdicts
      .flatMap((verdict) => (verdict.is === 'other watermarks' ? verdict.lower : []))
      .join();
    suspicion.stalledRounds =
      lower === '' ? 0 : 1 + (lower === suspicion.lower ? suspicion.stalledRounds : 0);
    suspicion.lower = lower;
    const isDiverged =
      suspicion.mismatches >= MISMATCHES_FOR_RECORDS || suspicion.stalledRounds >= MISMATCHES_FOR_WATERMARKS;
    if (!isDiverged || this.#round < suspicion.repairRound) return false;
    suspicion.mismatches = 0;
    suspicion.repairRound = this.#round + suspicion.backoffRounds;
    suspicion.backoffRounds = Math.min(2 * suspicion.backoffRounds, BACKOFF_ROUNDS.max);
    return true;
  }
}
