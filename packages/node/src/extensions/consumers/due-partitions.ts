/**
 * The partitions that a pattern's consumer has yet to look at, in the order in which they changed, and those that its
 * workers hold. A partition that is neither takes no memory.
 *
 * A sweep is a listing of all partitions. Each entry remembers the first sweep that found it due, so a worker has caught
 * up once nothing is left from the sweep that it began with.
 */
import { type Change, mergeChanges } from '@mendlog/transport/tail';

export interface Due extends Change {
  readonly sweep: number;
  /** Whether replicas have reported different heads. */
  readonly hasDiffered?: boolean;
}

export interface Hold {
  readonly owner: string;
  /** Higher than that of the partition's earlier turns, whose commits and claims may be late. */
  readonly turn: number;
  due: Due;
  /** Whether the last commit has covered all that the replica held. */
  isDone: boolean;
  /** Set if the position was reset or restricted. The owner is told, and then gives the partition back. */
  isRevoked: boolean;
}

/** The sweep of a hold whose turn has caught up. */
const CAUGHT_UP = Number.POSITIVE_INFINITY;

/** Stands in for a report where only a turn can tell whether the partition has something to handle. */
export function unknownChange(partition: string): Change {
  return { partition, head: 0, trimmedTo: 0, state: '' };
}

export class DuePartitions {
  sweep = 0;
  readonly due = new Map<string, Due>();
  readonly holds = new Map<string, Hold>();
  /** The partitions that get no turn for now, with the time until which. */
  readonly rests = new Map<string, number>();
  #turns = 0;

  add(change: Change | Due): void {
    const before = this.due.get(change.partition);
    const sweep = Math.min(before?.sweep ?? this.sweep, 'sweep' in change ? change.sweep : this.sweep);
    const merged = mergeChanges(before, change);
    const state = before?.state === '' || change.state === '' ? '' : merged.state;
    const hasDiffered = before !== undefined && (before.hasDiffered === true || before.head !== change.head);
    const trimmedTo = Math.max(merged.trimmedTo, change.trimmedTo);
    this.due.set(change.partition, { ...merged, trimmedTo, state, sweep, hasDiffered });
  }

  /** Begins a turn, or continues one that another dispatcher began and numbered. */
  hold(partition: string, owner: string, turn: number = this.#turns + 1): Hold {
    this.#turns = Math.max(this.#turns, turn);
    const due = this.due.get(partition) ?? { ...unknownChange(partition), sweep: 0 };
    const hold = { owner, turn, due, isDone: false, isRevoked: false };
    this.due.delete(partition);
    this.holds.set(partition, hold);
    return hold;
  }

  heldBy(owner: string): Hold[] {
    return [...this.holds.values().filter((hold) => hold.owner === owner)];
  }

  /** Whether the hold has not ended. */
  has(hold: Hold): boolean {
    return this.holds.get(hold.due.partition) === hold;
  }

  /** Notes how far a partition is handled. `state` is set if that is all that the replica held. */
  progressed(hold: Hold, position: number, isCaughtUp: boolean, state: string | undefined): void {
    const { partition } = hold.due;
    const due = this.due.get(partition);
    hold.isDone = state !== undefined;
    if (isCaughtUp) hold.due = { ...hold.due, sweep: CAUGHT_UP };
    // @mutation change-while-held
    if (due !== undefined && due.state === state) this.due.delete(partition);
    else if (due !== undefined && due.state !== '' && position >= due.head)
      this.due.set(partition, { ...due, sweep: this.sweep });
  }

  /** Ends a hold. The partition is due again, behind the others, unless all was handled. */
  release(hold: Hold): void {
    if (!this.has(hold)) return;
    const { partition } = hold.due;
    this.holds.delete(partition);
    const due = this.due.get(partition);
    this.due.delete(partition);
    // @mutation dead-worker-keeps
    if (!hold.isDone || hold.isRevoked) this.add({ ...hold.due, state: '' });
    if (due !== undefined) this.add(due);
  }

  releaseAll(owner: string, except: ReadonlySet<string>): void {
    for (const hold of this.heldBy(owner)) if (!except.has(hold.due.partition)) this.release(hold);
  }

  /** Whether a turn that has caught up goes on in a partition that a later sweep has found. Only a new turn clears that. */
  holdsUpSweep(owner: string): boolean {
    return this.heldBy(owner).some(
      ({ due }) => due.sweep === CAUGHT_UP && (this.due.get(due.partition)?.sweep ?? CAUGHT_UP) < this.sweep,
    );
  }

  /** Whether a wanted partition is left from this sweep or an earlier one. */
  hasBacklog(sweep: number, isWanted: (partition: string) => boolean): boolean {
    const isLeft = (due: Due): boolean => due.sweep <= sweep && isWanted(due.partition);
    return this.holds.values().some(({ due }) => isLeft(due)) || this.due.values().some(isLeft);
  }
}
