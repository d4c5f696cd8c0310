/**
 * An exchange compares many partitions between two replicas at once, and copies the small ones in full. One session
 * (merkle-descent-session.ts) per partition would waste round trips and small flushes. "Here" is the replica that runs the exchange,
 * and "there" is its peer.
 *
 * A pure state machine: the caller performs each step and passes in the result. A round has these steps, and there are
 * up to ROUNDS_MAX rounds:
 *
 *   summaries  get both replicas' summaries (root digest and watermarks) of the partitions that are still open
 *   raise      raise the local trim and purge watermarks, where the peer's are higher
 *   pull       fetch all of the peer's records of partitions that are tiny, or nearly empty on one replica
 *   push       send all local records of such partitions, if the peer has none or still differs after the pull
 *   nothing    done; a partition that needs anything else, or still differs after the last round, is left to a session
 *
 * Once all of a partition's records are pulled, this node has everything the peer held at that time, regardless of
 * concurrent writes.
 *
 * Invariant: each partition is in exactly one of three sets: still open, equal, or left to a session.
 *
 * Example: of three partitions, one is equal, one has 10 records that only the peer holds, and one lacks a record among
 * a million. The summaries settle the first, one pull settles the second, and the third is left to a session.
 */

import { equalBytes } from '../../common/bytes.ts';
import { LIMITS } from '../../common/limits.ts';
import { ROW_BYTES } from '../../digest/kernel.ts';
import { assert } from '../../errors/assert.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import { type ReplicaSummary, summariesAreEqual } from './merkle-descent-session.ts';
import { EMPTY_REPLICA, recordsOf } from './partition-snapshots.ts';

export interface RaisedMarks {
  readonly partition: string;
  readonly trimTo: number;
  readonly purgeTo: number;
}

export type ExchangeStep =
  /** Get both replicas' summaries of these partitions. */
  | { readonly need: 'summaries'; readonly partitions: readonly string[] }
  /** Raise the local watermarks. */
  | { readonly need: 'raise'; readonly marks: readonly RaisedMarks[] }
  /** Store the peer's partitionSnapshots() of a prefix of these partitions locally. */
  | { readonly need: 'pull'; readonly partitions: readonly string[] }
  /** Send the local partitionSnapshots() of a prefix of these partitions to the peer. */
  | { readonly need: 'push'; readonly partitions: readonly string[] }
  | { readonly need: 'nothing'; readonly outcome: ExchangeOutcome };

/** Both replicas' summaries of a partition after a transfer. */
export interface MovedPartition {
  readonly here: ReplicaSummary;
  readonly there: ReplicaSummary;
  /** Whether the snapshot had all of the sender's records, and the receiver accepted them all. */
  readonly isCopied: boolean;
}

interface ExchangedPartition {
  readonly missingHere: number;
  readonly missingThere: number;
  readonly recordsCompared: number;
}

export interface ExchangeOutcome {
  /** Partitions for which each replica now has everything the other held. */
  readonly equal: ReadonlyMap<string, ExchangedPartition>;
  /** Partitions that need their own session. */
  readonly left: readonly string[];
}

/** A partition with at most this many records is copied whole, whatever the difference. */
const FEW_RECORDS = 64;
/** The most rounds in an exchange. Later rounds pick up records written during earlier ones. */
const ROUNDS_MAX = 3;

/** The state of a partition that is still being compared. */
interface Open {
  here: ReplicaSummary;
  there: ReplicaSummary;
  missingHere: number;
  missingThere: number;
  recordsCompared: number;
}

export class Exchange {
  readonly #open: Map<string, Open>;
  readonly #equal = new Map<string, ExchangedPartition>();
  readonly #left: string[] = [];
  #rounds = 0;
  #raise: RaisedMarks[] = [];
  #pull: string[] = [];
  #push: string[] = [];

  constructor(partitions: readonly string[]) {
    const nothing = { missingHere: 0, missingThere: 0, recordsCompared: 0 };
    this.#open = new Map(
      partitions.map((partition) => [partition, { here: EMPTY_REPLICA, there: EMPTY_REPLICA, ...nothing }]),
    );
  }

  start(): ExchangeStep {
    if (this.#open.size === 0 || this.#rounds >= ROUNDS_MAX) {
      const left = [...this.#left, ...this.#open.keys()];
      return { need: 'nothing', outcome: { equal: this.#equal, left } };
    }
    this.#rounds++;
    return { need: 'summaries', partitions: [...this.#open.keys()] };
  }

  /** Takes one summary per requested partition, in order. */
  onSummaries(here: readonly ReplicaSummary[], there: readonly ReplicaSummary[]): ExchangeStep {
    if (there.length !== this.#open.size || !there.every(isValidSummary))
      throw new MendlogError('MALFORMED', 'the summaries do not match the requested partitions');
    for (const [i, [partition, open]] of [...this.#open].entries()) {
      open.here = here[i] ?? EMPTY_REPLICA;
      open.there = there[i] ?? EMPTY_REPLICA;
      this.#planFor(partition, open);
    }
    return this.#next();
  }

  /** Counts records that were fetched while raising a purge watermark. */
  onFetched(partition: string, records: number): void {
    this.#stateOf(partition).missingHere += records;
  }

  onWatermarksRaised(): ExchangeStep {
    this.#raise = [];
    return this.#next();
  }

  /** Takes new local summaries of the partitions to pull, which another transfer may have filled meanwhile. */
  onRechecked(here: readonly ReplicaSummary[]): ExchangeStep {
    const partitions = this.#pull;
    this.#pull = [];
    for (const [i, partition] of partitions.entries()) {
      const open = this.#stateOf(partition);
      const summary = here[i] ?? EMPTY_REPLICA;
      open.missingHere += gained(open.here, summary);
      open.here = summary;
      this.#planFor(partition, open);
    }
    return this.#next();
  }

  /** Takes the results of a pull, for a prefix of the requested partitions. */
  onPulled(moved: readonly MovedPartition[]): ExchangeStep {
    for (const [partition, { here, there, isCopied }] of this.#takeCopied(this.#pull, moved)) {
      const open = this.#stateOf(partition);
      open.missingHere += gained(open.here, here);
      open.recordsCompared += recordsOf(there);
      open.here = here;
      open.there = there;
      if (!isCopied) this.#leaveToSession(partition);
      else if (summariesAreEqual(here, there)) this.#markEqual(partition, open);
      else this.#push.push(partition);
    }
    return this.#next();
  }

  /** Takes the results of a push, for a prefix of the requested partitions. */
  onPushed(moved: readonly MovedPartition[]): ExchangeStep {
    for (const [partition, { here, there, isCopied }] of this.#takeCopied(this.#push, moved)) {
      const open = this.#stateOf(partition);
      open.missingThere += gained(open.there, there);
      open.recordsCompared += recordsOf(here);
      if (!isCopied) this.#leaveToSession(partition);
      else if (summariesAreEqual(here, there)) this.#markEqual(partition, open);
    }
    return this.#next();
  }

  #next(): ExchangeStep {
    if (this.#raise.length > 0) return { need: 'raise', marks: this.#raise };
    if (this.#pull.length > 0) return { need: 'pull', partitions: this.#pull };
    if (this.#push.length > 0) return { need: 'push', partitions: this.#push };
    return this.start();
  }

  #planFor(partition: string, open: Open): void {
    const { here, there } = open;
    if (summariesAreEqual(here, there)) this.#markEqual(partition, open);
    else if (
      here.trimmedTo > there.trimmedTo ||
      here.purgedTo > there.purgedTo ||
      !equalBytes(here.retried, there.retried) ||
      // Adopting a purge watermark copies the partition, which must not keep the others waiting.
      (here.purgedTo < there.purgedTo && recordsOf(there) > LIMITS.batchRecordsMax)
    )
      this.#leaveToSession(partition);
    else if (here.trimmedTo < there.trimmedTo || here.purgedTo < there.purgedTo)
      this.#raise.push({ partition, trimTo: there.trimmedTo, purgeTo: there.purgedTo });
    else if (!isMovedWhole(recordsOf(here), recordsOf(there))) this.#leaveToSession(partition);
    else if (recordsOf(there) > 0) this.#pull.push(partition);
    else this.#push.push(partition);
  }

  /**
   * Removes the transferred partitions from the front of `list`, and pairs each name with its result. Throws MALFORMED
   * if there are too many results, or none: every transfer must make progress.
   */
  #takeCopied(list: string[], moved: readonly MovedPartition[]): (readonly [string, MovedPartition])[] {
    if (moved.length === 0 || moved.length > list.length)
      throw new MendlogError('MALFORMED', 'the transfer does not match the requested partitions');
    const names = list.splice(0, moved.length);
    return moved.map((one, i) => [names[i] as string, one]);
  }

  #stateOf(partition: string): Open {
    const open = this.#open.get(partition);
    assert(open !== undefined, 'each step concerns a partition that is being compared');
    return open;
  }

  #markEqual(partition: string, { missingHere, missingThere, recordsCompared }: Open): void {
    this.#open.delete(partition);
    this.#equal.set(partition, { missingHere, missingThere, recordsCompared });
  }

  #leaveToSession(partition: string): void {
    this.#open.delete(partition);
    this.#left.push(partition);
  }
}

function isValidSummary({ root, trimmedTo, purgedTo }: ReplicaSummary): boolean {
  return root.length === ROW_BYTES && Number.isSafeInteger(trimmedTo) && Number.isSafeInteger(purgedTo);
}

/**
 * Whether to copy a partition in full, given both replicas' record counts. That is cheaper than comparing digests if
 * the partition is tiny or nearly all of it differs.
 */
function isMovedWhole(here: number, there: number): boolean {
  const more = Math.max(here, there);
  return more <= LIMITS.snapshotRecordsMax && (more <= FEW_RECORDS || 8 * Math.min(here, there) <= more);
}

/** Estimates the records gained. At least 1 if the root changed, since records may replace others. */
function gained(before: ReplicaSummary, after: ReplicaSummary): number {
  if (equalBytes(after.root, before.root)) return 0;
  return Math.max(1, recordsOf(after) - recordsOf(before));
}
