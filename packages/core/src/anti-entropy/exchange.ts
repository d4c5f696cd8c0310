/**
 * An exchange: two replicas compare many partitions at once, and give each other small ones as a whole. Pure: the shell
 * fetches what a step needs and hands it in.
 *
 *   sides --equal---------------------------> done
 *     ^ ^\--a watermark is lower here: raise
 *     | |\--small, or nearly empty on one side: pull, then push where this side has more --equal--> done
 *     | |                                                                                    \--> next round
 *     |  \--anything else, and what still differs after some rounds --> left to a session of its own (session.ts)
 *
 * Where there are many partitions a session for each costs more than what it moves: round trips, and flushes of few
 * records. A partition that was pulled whole is here as far as the peer held it then, whatever is written meanwhile.
 */
import { ROW_BYTES } from '../digest/kernel.js';
import { MendlogError } from '../errors.js';
import { LIMITS } from '../limits.js';
import { EMPTY_REPLICA, recordsOf } from './partition-snapshots.js';
import { type ReplicaSummary, rememberTheSame, summariesAreEqual } from './session.js';

export interface RaisedMarks {
  readonly partition: string;
  readonly trimTo: number;
  readonly purgeTo: number;
}

export type ExchangeStep =
  /** What stands for each of these, on both sides. */
  | { readonly need: 'sides'; readonly partitions: readonly string[] }
  /** This side is to raise its watermarks. */
  | { readonly need: 'raise'; readonly marks: readonly RaisedMarks[] }
  /** The first of these, as partitionSnapshots() of the peer gives them, are to be stored here. */
  | { readonly need: 'pull'; readonly partitions: readonly string[] }
  /** The first of these, as partitionSnapshots() gives them here, are to be stored by the peer. */
  | { readonly need: 'push'; readonly partitions: readonly string[] }
  | { readonly need: 'nothing'; readonly outcome: ExchangeOutcome };

/** What two sides hold of a partition once records were moved. */
export interface MovedPartition {
  readonly here: ReplicaSummary;
  readonly there: ReplicaSummary;
  /** All that the giving side held was taken. */
  readonly isWhole: boolean;
}

export interface ExchangedPartition {
  readonly missingHere: number;
  readonly missingThere: number;
  readonly recordsCompared: number;
}

export interface ExchangeOutcome {
  /** Everything is here that the peer held of these, and the peer has what is here. */
  readonly equal: ReadonlyMap<string, ExchangedPartition>;
  /** Need a session each. */
  readonly left: readonly string[];
}

/** A partition with so few records is moved whole, whatever differs. */
const FEW_RECORDS = 64;
/** Moves, and what was written meanwhile. */
const ROUNDS_MAX = 3;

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
    return { need: 'sides', partitions: [...this.#open.keys()] };
  }

  /** One for each partition that was asked for, in order. */
  sides(here: readonly ReplicaSummary[], there: readonly ReplicaSummary[]): ExchangeStep {
    if (there.length !== this.#open.size || !there.every(isSide))
      throw new MendlogError('MALFORMED', 'other partitions were asked for');
    for (const [i, [partition, open]] of [...this.#open].entries()) {
      open.here = here[i] ?? EMPTY_REPLICA;
      open.there = there[i] ?? EMPTY_REPLICA;
      this.#sort(partition, open);
    }
    return this.#next();
  }

  /** Raising a purge watermark has fetched so many records. */
  fetched(partition: string, records: number): void {
    this.#take(partition).missingHere += records;
  }

  raised(): ExchangeStep {
    this.#raise = [];
    return this.#next();
  }

  /** What the peer gave, for the first of the partitions that were asked for. */
  pulled(moved: readonly MovedPartition[]): ExchangeStep {
    for (const [partition, { here, there, isWhole }] of this.#taken(this.#pull, moved)) {
      const open = this.#take(partition);
      open.missingHere += gained(open.here, here);
      open.recordsCompared += recordsOf(there);
      open.here = here;
      open.there = there;
      if (!isWhole) this.#leave(partition);
      else if (summariesAreEqual(here, there)) this.#close(partition, open);
      else this.#push.push(partition);
    }
    return this.#next();
  }

  /** What the peer was given, of the first of the partitions that were to be. */
  pushed(moved: readonly MovedPartition[]): ExchangeStep {
    for (const [partition, { here, there, isWhole }] of this.#taken(this.#push, moved)) {
      const open = this.#take(partition);
      open.missingThere += gained(open.there, there);
      open.recordsCompared += recordsOf(here);
      if (!isWhole) this.#leave(partition);
      else if (summariesAreEqual(here, there)) this.#close(partition, open);
    }
    return this.#next();
  }

  #next(): ExchangeStep {
    if (this.#raise.length > 0) return { need: 'raise', marks: this.#raise };
    if (this.#pull.length > 0) return { need: 'pull', partitions: this.#pull };
    if (this.#push.length > 0) return { need: 'push', partitions: this.#push };
    return this.start();
  }

  #sort(partition: string, open: Open): void {
    const { here, there } = open;
    if (summariesAreEqual(here, there)) this.#close(partition, open);
    else if (
      here.trimmedTo > there.trimmedTo ||
      here.purgedTo > there.purgedTo ||
      !rememberTheSame(here, there) ||
      // Adopting a purge watermark copies the partition, which must not keep the others waiting.
      (here.purgedTo < there.purgedTo && recordsOf(there) > LIMITS.batchRecordsMax)
    )
      this.#leave(partition);
    else if (here.trimmedTo < there.trimmedTo || here.purgedTo < there.purgedTo)
      this.#raise.push({ partition, trimTo: there.trimmedTo, purgeTo: there.purgedTo });
    else if (!isMovedWhole(recordsOf(here), recordsOf(there))) this.#leave(partition);
    else if (recordsOf(there) > 0) this.#pull.push(partition);
    else this.#push.push(partition);
  }

  /** Takes the first ones off a list, one at least: it ends. */
  #taken(list: string[], moved: readonly MovedPartition[]): (readonly [string, MovedPartition])[] {
    if (moved.length === 0 || moved.length > list.length)
      throw new MendlogError('MALFORMED', 'other partitions were to be moved');
    const names = list.splice(0, moved.length);
    return moved.map((one, i) => [names[i] as string, one]);
  }

  #take(partition: string): Open {
    const open = this.#open.get(partition);
    if (open === undefined) throw new Error(`${partition} is not being compared`);
    return open;
  }

  #close(partition: string, { missingHere, missingThere, recordsCompared }: Open): void {
    this.#open.delete(partition);
    this.#equal.set(partition, { missingHere, missingThere, recordsCompared });
  }

  #leave(partition: string): void {
    this.#open.delete(partition);
    this.#left.push(partition);
  }
}

function isSide({ root, trimmedTo, purgedTo }: ReplicaSummary): boolean {
  return root.length === ROW_BYTES && Number.isSafeInteger(trimmedTo) && Number.isSafeInteger(purgedTo);
}

/** Digests find what differs in few bytes; where most of it does, or all is little, the records themselves are less. */
function isMovedWhole(here: number, there: number): boolean {
  const more = Math.max(here, there);
  return more <= FEW_RECORDS || (more <= LIMITS.batchRecordsMax && 2 * Math.min(here, there) <= more);
}

/** Some may have taken the place of others. */
function gained(before: ReplicaSummary, after: ReplicaSummary): number {
  if (after.root.every((byte, i) => byte === before.root[i])) return 0;
  return Math.max(1, recordsOf(after) - recordsOf(before));
}
