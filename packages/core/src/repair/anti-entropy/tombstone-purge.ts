/**
 * Purges a partition's tombstones, but only with proof that it is safe: otherwise a replica that missed a
 * deletion would resurrect the record. A pure state machine: the caller performs each step on the replicas.
 *
 *   states    get each replica's fence and purge watermark  --> purge on those that lag, and then states again
 *                                                           --> fence; or nothing, if there is nothing new to purge
 *   fence     make all reject writes up to a counter        --> digests
 *   digests   get each replica's digest up to the fence     --> purge on all, if they are equal; otherwise sessions
 *   sessions  repair the replicas that differ               --> digests
 *   purge     remove tombstones and raise the watermark     --> nothing (done)
 *
 * The attempt ends as `unproven` if a replica refuses the fence, loses it, or keeps lagging or differing.
 *
 * Invariant: the highest purge watermark rises only to a counter at which every replica has been fenced, and has then
 * reported the same digest.
 *
 * Example: a key was deleted at counter 90 while C was down, so C still has the old value. A, B and C are fenced at 90,
 * and C's digest differs. A session brings C the tombstone, the digests then match, and all three purge up to 90.
 *
 * The proof: once every replica has the fence, only repairs can add records at or below it, and the replicas
 * are identical there. So no replica holds a record that those tombstones deleted. After purging, a replica
 * accepts no new records at or below the watermark, so a repair still in flight cannot resurrect one. See
 * docs/consistency.md for the cost.
 *
 * Every replica must take part. One that has purged less than the others catches up first.
 */
import { equalBytes } from '../../common/bytes.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';

/**
 * A replica's fence (it rejects writes up to this counter) and purge watermark (it has removed tombstones up to it).
 */
interface PurgeState {
  readonly fencedTo: number;
  readonly purgedTo: number;
}

/** A replica's PurgeState with the digest of its records at or below the fence, or undefined if that is unavailable. */
export interface PurgeDigest extends PurgeState {
  readonly digest: Uint8Array | undefined;
}

/** The next step. It applies to all replicas unless it lists `nodes`. */
export type PurgeStep =
  | { readonly need: 'states' }
  | { readonly need: 'fence'; readonly counter: number; readonly purgedTo: number }
  | { readonly need: 'digests'; readonly upTo: number }
  /** Run a session with each of these nodes. */
  | { readonly need: 'sessions'; readonly nodes: readonly string[] }
  | { readonly need: 'purge'; readonly counter: number; readonly nodes: readonly string[] }
  | { readonly need: 'nothing'; readonly outcome: PurgeOutcome };

export type PurgeOutcome =
  /** All replicas were instructed to purge. */
  | 'purged'
  /** Everything old enough is already purged. */
  | 'idle'
  /** The replicas kept differing, or one changed during the attempt. Retry later. */
  | 'unproven';

/** Maximum rounds of sessions with differing replicas. */
const SESSIONS_MAX = 3;
/** Maximum attempts to catch up lagging replicas. */
const CATCH_UPS_MAX = 2;

export class TombstonePurge {
  readonly #self: string;
  readonly #replicas: readonly string[];
  readonly #settledHead: number;
  #counter = 0;
  #purgedTo = 0;
  #catchUps = 0;
  #sessions = 0;
  #isProven = false;

  /**
   * `primaries` is the partition's replica set. `settledHead` is a counter that the partition reached at least two
   * write timeouts ago, so no write at or below it is in flight.
   */
  constructor(options: { self: string; primaries: readonly string[]; settledHead: number }) {
    this.#self = options.self;
    this.#replicas = options.primaries;
    this.#settledHead = options.settledHead;
  }

  /** Whether the replicas are known to be fenced and identical up to the counter of the current `purge` step. */
  get isProven(): boolean {
    return this.#isProven;
  }

  start(): PurgeStep {
    return { need: 'states' };
  }

  states(states: ReadonlyMap<string, PurgeState>): PurgeStep {
    const all = this.#ofAll(states);
    this.#purgedTo = Math.max(...all.map(({ purgedTo }) => purgedTo));
    const lagging = this.#replicas.filter((node) => states.get(node)?.purgedTo !== this.#purgedTo);
    if (lagging.length > 0) {
      if (this.#catchUps++ >= CATCH_UPS_MAX) return end('unproven');
      return { need: 'purge', counter: this.#purgedTo, nodes: lagging };
    }
    this.#counter = Math.max(this.#settledHead, ...all.map(({ fencedTo }) => fencedTo));
    if (this.#counter <= this.#purgedTo) return end('idle');
    return { need: 'fence', counter: this.#counter, purgedTo: this.#purgedTo };
  }

  /** Takes, per replica, whether it raised the fence. */
  fenced(raised: ReadonlyMap<string, boolean>): PurgeStep {
    if (this.#ofAll(raised).includes(false)) return end('unproven');
    return { need: 'digests', upTo: this.#counter };
  }

  digests(digests: ReadonlyMap<string, PurgeDigest>): PurgeStep {
    // A store that was replaced meanwhile does not have the fence.
    const isSame = ({ fencedTo, purgedTo }: PurgeState) =>
      fencedTo >= this.#counter && purgedTo === this.#purgedTo;
    if (!this.#ofAll(digests).every(isSame)) return end('unproven');
    const own = digests.get(this.#self)?.digest;
    // @mutation one-replica-not-asked
    const differing = this.#replicas.filter((node) => !equalBytes(own, digests.get(node)?.digest));
    // @mutation purged-without-proof
    if (differing.length === 0) {
      this.#isProven = true;
      return { need: 'purge', counter: this.#counter, nodes: this.#replicas };
    }
    const peers = differing.filter((node) => node !== this.#self);
    if (peers.length === 0 || this.#sessions++ >= SESSIONS_MAX) return end('unproven');
    return { need: 'sessions', nodes: peers };
  }

  /** Call when the sessions of a `sessions` step have finished. */
  compared(): PurgeStep {
    return { need: 'digests', upTo: this.#counter };
  }

  /** Call after a `purge` step. A node that has not purged catches up in a later attempt. */
  purged(): PurgeStep {
    return this.#isProven ? end('purged') : { need: 'states' };
  }

  /** Returns the responses in replica order. Throws UNREACHABLE if one is missing, since the proof needs them all. */
  #ofAll<Response>(responses: ReadonlyMap<string, Response>): Response[] {
    return this.#replicas.map((node) => {
      const response = responses.get(node);
      if (response === undefined)
        throw new MendlogError('UNREACHABLE', `${node} did not take part in a purge`);
      return response;
    });
  }
}

function end(outcome: PurgeOutcome): PurgeStep {
  return { need: 'nothing', outcome };
}
