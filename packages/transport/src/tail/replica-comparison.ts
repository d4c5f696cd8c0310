/**
 * Compares the replica that serves a tail with the others, to advance the tail's positions in them and to notice that
 * the serving one has fallen behind.
 *
 * A fingerprint is a hash of a replica's records, so replicas that receive the same writes pass through the same
 * fingerprints. If the serving replica has ever had another's fingerprint, it has received everything that the other
 * held then. Such a match is saved as a checkpoint, which takes effect once the tail has delivered all that the serving
 * replica had received at the match.
 */
import type { ArrivalCursor } from '@mendlog/core';
import { majorityOf } from '@mendlog/core/quorum';
import type { TailEnd } from './tail-messages.ts';

/** A snapshot of the other replicas' states and the tail's position, taken when the serving replica is polled. */
export interface Question {
  readonly others: ReadonlyMap<string, Observed>;
  readonly place: ArrivalCursor | undefined;
}

export interface Finding {
  /** Replicas whose records, as of these states, have all been delivered. */
  readonly covered: ReadonlyMap<string, TailEnd>;
  /** The replicas to switch to: they have been ahead for LAG_MS_MAX, or are in sync while the serving one is not. */
  readonly ahead: readonly string[];
}

interface Observed {
  readonly end: TailEnd;
  readonly atMs: number;
}

interface Checkpoint {
  readonly at: ArrivalCursor;
  readonly ends: ReadonlyMap<string, TailEnd>;
}

/** How long the serving replica may lack a counter that another has. */
const LAG_MS_MAX = 2000;
/** Checkpoints queue up behind a slow consumer. Beyond this many, every second one is dropped. */
export const CHECKPOINTS_MAX = 512;

export class ReplicaComparison {
  readonly #serving: string;
  readonly #others = new Map<string, Observed>();
  /** For each replica that is ahead, the state in which it was first seen to be. */
  readonly #leads = new Map<string, Observed>();
  #checkpoints: Checkpoint[] = [];
  #rewrites: number | undefined;

  constructor(serving: string) {
    this.#serving = serving;
  }

  get checkpoints(): number {
    return this.#checkpoints.length;
  }

  /** Records another replica's state. Undefined means that it did not respond, and clears what is known about it. */
  observe(node: string, end: TailEnd | undefined, nowMs: number): void {
    if (end !== undefined) this.#others.set(node, { end, atMs: nowMs });
    else for (const known of [this.#others, this.#leads]) known.delete(node);
  }

  question(place: ArrivalCursor | undefined): Question {
    return { others: new Map(this.#others), place };
  }

  /** Compares the serving replica's response with the other replicas' states at the time of the request. */
  answer({ others, place }: Question, own: TailEnd, nowMs: number): Finding {
    const matched = new Map([[this.#serving, own]]);
    const ahead: string[] = [];
    for (const [node, observed] of others) {
      const isMatch = contains(own, observed.end);
      // @mutation tail-place-without-proof
      if (isMatch) matched.set(node, observed.end);
      const lead = [this.#leads.get(node), observed].find((one) => one && one.end.head > own.head);
      if (isMatch || lead === undefined) this.#leads.delete(node);
      else this.#leads.set(node, lead);
      const lagMs = nowMs - (this.#leads.get(node)?.atMs ?? nowMs);
      const [isCurrent, isOwnCurrent] = [observed.end, own].map(({ status }) => status.isCurrent);
      // @mutation tail-stays-on-cut-off-replica
      if (isCurrent === isOwnCurrent ? lagMs >= LAG_MS_MAX : isCurrent) ahead.push(node);
    }
    // A repair moves a record to the end of the arrival order, which invalidates the checkpoints that included it.
    const { rewrites, isIntact } = own.status;
    const maySkip = rewrites === undefined && !isIntact;
    if (maySkip || rewrites !== this.#rewrites) this.#checkpoints = [];
    this.#rewrites = rewrites;
    if (!maySkip) this.#add({ at: own.end, ends: matched });
    return { covered: this.#take(({ at }) => own.isAllSeen || hasReached(place, at)), ahead };
  }

  #add({ at, ends }: Checkpoint): void {
    // Checkpoints at the same position take effect together, so they are kept as one.
    const same = hasReached(this.#checkpoints.at(-1)?.at, at) ? this.#checkpoints.pop() : undefined;
    const all = new Map(same?.ends);
    // Copy the Merkle root: it is a view, which would keep the whole buffer of its response alive.
    for (const [node, end] of ends) all.set(node, { ...end, root: new Uint8Array(end.root) });
    if (this.#checkpoints.length >= CHECKPOINTS_MAX)
      this.#checkpoints = this.#checkpoints.filter((_, i) => i % 2 === 1);
    this.#checkpoints.push({ at: same?.at ?? at, ends: all });
  }

  #take(isReached: (checkpoint: Checkpoint) => boolean): Map<string, TailEnd> {
    const reached = this.#checkpoints.splice(0, this.#checkpoints.findLastIndex(isReached) + 1);
    return new Map(reached.flatMap(({ ends }) => [...ends]));
  }
}

/** Whether `own` holds, or has held, every record of `other`. */
export function contains(own: TailEnd, other: TailEnd): boolean {
  const fingerprint = other.status.fingerprint;
  if (fingerprint !== undefined && own.status.passed.includes(fingerprint)) return true;
  return Buffer.compare(own.root, other.root) === 0;
}

/** Whether a majority of all `replicas` reports in `ends` that it is in sync and in contact with a quorum. */
export function hasCurrentMajority(ends: Iterable<TailEnd>, replicas: number): boolean {
  return [...ends].filter(({ status }) => status.isCurrent).length >= majorityOf(replicas);
}

export function hasReached(
  place: ArrivalCursor | undefined,
  { storeId, arrival, ordinal }: ArrivalCursor,
): boolean {
  if (place?.storeId !== storeId) return false;
  return place.arrival > arrival || (place.arrival === arrival && place.ordinal >= ordinal);
}
