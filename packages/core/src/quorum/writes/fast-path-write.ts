/**
 * A fast-path write is a group commit without a counter round. The coordinator assigns versions immediately, and a peer
 * accepts them only if it is in sync and all counters that it knows are lower. With three replicas, the coordinator and
 * the first peer to accept form a majority, which proves what a counter round would: every previously acknowledged
 * write has a lower version. The states, called verdicts, are:
 *
 *   open --a peer has accepted---------------------------> proven: stored locally too; peers that refused get
 *    |                                                     a normal write, peers that failed get a hint
 *    +--all responded, and none can have stored it-------> refuted: new versions after a counter round
 *    +--all responded, and one may have stored it--------> unknown
 *
 * Invariant: the coordinator stores nothing until a peer has accepted, so an unconfirmed version is never stored.
 *
 * Example: A's highest counter is 7, so it sends the write as 8. B's is 7 too, so B stores the write, and then A does.
 * Had B and C both known counter 9, they would have refused, and A would have assigned 10 after a counter round.
 *
 * The fast path saves a commit one round trip, but delays later commits, whose versions must wait for its verdict. So
 * the coordinator uses it only while commits arrive one at a time.
 *
 * An unknown outcome is reported as WRITE_TIMEOUT. The coordinator has no copy to keep a hint for, so anti-entropy
 * reconciles the replicas. The same happens, after the timeout, if one peer refuses and the other has just gone
 * silent, although a counter round would have succeeded. Later writes of the same partition wait for the verdict, and
 * others for up to 100 ms.
 */
import type { MendlogError } from '../../errors/mendlog-error.ts';
import type { ReplicaPorts } from '../replicas-to-read.ts';
import { type Cohort, responseOf } from './cohorts-and-outcomes.ts';

/** The fast path is used once this many commits in a row, including the new one, have not overlapped another. */
export const ALONE_BEFORE_FAST_PATH = 4;
/**
 * How many more non-overlapping commits are required after a peer has refused a fast-path write. A refusal suggests
 * that another node is coordinating the partition too.
 */
export const ALONE_AFTER_REFUSAL = 16;

export type FastPathVerdict = 'open' | 'proven' | 'refuted' | 'unknown';

export class FastPathWrite {
  readonly #silent: Set<string>;
  /** Whether a peer that failed with this error may still have stored the commit. */
  readonly #mayBeStored = (failure: MendlogError): boolean => responseOf(failure) !== 'refused';
  readonly #refusers = new Set<string>();
  readonly #failures = new Map<string, MendlogError>();
  #isProven = false;

  constructor(peers: readonly string[]) {
    this.#silent = new Set(peers);
  }

  get verdict(): FastPathVerdict {
    if (this.#isProven) return 'proven';
    if (this.#silent.size > 0) return 'open';
    // @mutation fast-path-restarted-in-doubt
    return [...this.#failures.values()].some(this.#mayBeStored) ? 'unknown' : 'refuted';
  }

  /** The peers that stored nothing, because they know an equal or higher counter or are recovering. */
  get refusers(): ReadonlySet<string> {
    return this.#refusers;
  }

  get failures(): ReadonlyMap<string, MendlogError> {
    return this.#failures;
  }

  /**
   * Records a peer's acceptance, which proves the versions. It counts even if the peer's store has been replaced since:
   * the proof still holds, and the lost copy remains recorded as a failure.
   */
  accepted(node: string): void {
    this.#silent.delete(node);
    this.#isProven = true;
  }

  /** Records a peer's refusal. As the peer's own response, it overrides a failure that was presumed earlier. */
  refused(node: string): void {
    this.#silent.delete(node);
    this.#failures.delete(node);
    this.#refusers.add(node);
  }

  failed(node: string, failure: MendlogError): void {
    if (this.#silent.delete(node)) this.#failures.set(node, failure);
  }
}

/**
 * Whether the coordinator plus one peer are enough for both the counter round and the write quorum, and both peers can
 * be expected to respond promptly, which a refutation needs.
 */
export function canUseFastPath(
  { replicas, quorum, inRealTime, isApart }: Cohort,
  ports: ReplicaPorts,
): boolean {
  return (
    inRealTime &&
    !isApart &&
    replicas.length === 3 &&
    quorum.needed === 2 &&
    replicas.includes(ports.self) &&
    replicas.every((node) => ports.isAlive(node) && !ports.isBypassed?.(node))
  );
}
