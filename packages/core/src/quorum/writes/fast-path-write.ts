/**
 * A fast-path write is a group commit without a counter round. The coordinator assigns versions immediately,
 * and a peer accepts them only if it is in sync and knows no counter as high. With three replicas, the
 * coordinator and the first peer to accept form a majority, which proves what a counter round would: no
 * previously acknowledged write has as high a version. The coordinator stores nothing until then, so an
 * unconfirmed version is never stored.
 *
 *   open --a peer has accepted---------------------------> proven: stored locally too; peers that refused get
 *    |                                                     a normal write, peers that failed get a hint
 *    +--all responded, and none can have stored it-------> refuted: new versions after a counter round
 *    +--all responded, and one may have stored it--------> unknown
 *
 * The fast path saves a lone commit one round trip, but delays later commits, whose versions must wait for
 * its verdict. So the coordinator uses it only while commits arrive one at a time.
 *
 * An unknown outcome is a WRITE_TIMEOUT. The coordinator has no copy to hint, so anti-entropy reconciles it.
 * The same happens, after the timeout, if one peer refuses and the other is silent, although a counter round
 * would have succeeded. Later writes wait up to 100 ms for a verdict; a write that is refuted after they have
 * proceeded fails with UNAVAILABLE.
 */
import type { MendlogError } from '../../errors/mendlog-error.js';
import type { Cohort } from './group-commit.js';

/** Consecutive commits, including this one, that must have run alone before the fast path is used. */
export const ALONE_BEFORE_FAST_PATH = 4;
/** Additional lone commits required after a refusal, which suggests that another node is coordinating. */
export const ALONE_AFTER_REFUSAL = 16;

export type FastPathVerdict = 'open' | 'proven' | 'refuted' | 'unknown';

export class FastPathWrite {
  readonly #silent: Set<string>;
  readonly #mayBeStored: (failure: MendlogError) => boolean;
  readonly #refusers = new Set<string>();
  readonly #failures = new Map<string, MendlogError>();
  #isProven = false;

  /** `mayBeStored` returns whether a peer that failed with this error may still have stored the commit. */
  constructor(peers: readonly string[], mayBeStored: (failure: MendlogError) => boolean) {
    this.#silent = new Set(peers);
    this.#mayBeStored = mayBeStored;
  }

  get verdict(): FastPathVerdict {
    if (this.#isProven) return 'proven';
    if (this.#silent.size > 0) return 'open';
    // @mutation fast-path-restarted-in-doubt
    return [...this.#failures.values()].some(this.#mayBeStored) ? 'unknown' : 'refuted';
  }

  /** Peers that stored nothing because they know a counter as high or are recovering. */
  get refusers(): ReadonlySet<string> {
    return this.#refusers;
  }

  get failures(): ReadonlyMap<string, MendlogError> {
    return this.#failures;
  }

  /** Counts even if the peer's store was replaced since: the proof holds, and the lost copy is a failure. */
  accepted(node: string): void {
    this.#silent.delete(node);
    this.#isProven = true;
  }

  /** Overrides a failure that was presumed earlier, since this is the peer's own response. */
  refused(node: string): void {
    this.#silent.delete(node);
    this.#failures.delete(node);
    this.#refusers.add(node);
  }

  failed(node: string, failure: MendlogError): void {
    if (this.#silent.delete(node)) this.#failures.set(node, failure);
  }
}

/** Whether the coordinator plus one peer are enough for both the counter round and the write quorum. */
export function canUseFastPath(
  { replicas, quorum, inRealTime, isApart }: Cohort,
  ports: { readonly self: string; isAlive(node: string): boolean },
): boolean {
  return (
    inRealTime &&
    !isApart &&
    replicas.length === 3 &&
    quorum.needed === 2 &&
    replicas.includes(ports.self) &&
    replicas.every((node) => ports.isAlive(node))
  );
}
