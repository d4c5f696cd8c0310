/**
 * The partitions that a pattern's consumer has yet to look at, in the order in which they changed, and those that its
 * workers hold. A partition that is neither takes no memory.
 *
 * A sweep is a listing of all partitions. Each entry remembers the first sweep that found it due, so a worker has caught
 * up once nothing is left from the sweep that it began with.
 */
import type { MendlogError } from '@mendlog/core';
import { type Change, mergeChanges } from '@mendlog/transport/tail';

export interface Due extends Change {
  readonly sweep: number;
  /** Whether replicas have reported different heads. */
  readonly hasDiffered?: boolean;
  /** Set if a worker was refused the partition, which then holds up no `onCaughtUp`. */
  readonly refusal?: MendlogError | undefined;
}

export interface Hold {
  readonly owner: string;
  due: Due;
  /** Whether the last commit has covered all that the replica held. */
  isDone: boolean;
  /** Set if the position was reset or restricted. The owner is told, and then gives the partition back. */
  isRevoked: boolean;
}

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

  add(change: Change | Due): void {
    const before = this.due.get(change.partition);
    const sweep = Math.min(before?.sweep ?? this.sweep, 'sweep' in change ? change.sweep : this.sweep);
    const merged = mergeChanges(before, change);
    const state = before?.state === '' || change.state === '' ? '' : merged.state;
    const hasDiffered = before !== undefined && (before.hasDiffered === true || before.head !== change.head);
    this.due.set(change.partition, { ...merged, state, sweep, hasDiffered, refusal: before?.refusal });
  }

  hold(partition: string, owner: string): Hold {
    const due = this.due.get(partition) ?? { ...unknownChange(partition), sweep: 0 };
    const hold = { owner, due, isDone: false, isRevoked: false };
    this.due.delete(partition);
    this.holds.set(partition, hold);
    return hold;
  }

  /** Notes how far a partition is handled. `state` is set if that is all that the replica held. */
  progressed(partition: string, position: number, isCaughtUp: boolean, state: string | undefined): void {
    const [hold, due] = [this.holds.get(partition), this.due.get(partition)];
    if (hold !== undefined) hold.isDone = state !== undefined;
    if (hold !== undefined && isCaughtUp) hold.due = { ...hold.due, sweep: this.sweep };
    // @mutation change-while-held
    if (due !== undefined && due.state === state) this.due.delete(partition);
    else if (due !== undefined && due.state !== '' && position >= due.head)
      this.due.set(partition, { ...due, sweep: this.sweep });
  }

  /** Ends a hold. The partition is due again, behind the others, unless all was handled. */
  release(partition: string): void {
    const hold = this.holds.get(partition);
    if (hold === undefined) return;
    this.holds.delete(partition);
    const due = this.due.get(partition);
    this.due.delete(partition);
    // @mutation dead-worker-keeps
    if (!hold.isDone || hold.isRevoked) this.add({ ...hold.due, state: '' });
    if (due !== undefined) this.add(due);
  }

  refuse(partition: string, refusal: MendlogError, untilMs: number): void {
    this.release(partition);
    this.due.set(partition, { ...(this.due.get(partition) as Due), refusal });
    this.rests.set(partition, untilMs);
  }

  /** Whether a wanted partition is left from this sweep or an earlier one. */
  hasBacklog(sweep: number, isWanted: (partition: string) => boolean): boolean {
    const isLeft = (due: Due): boolean => due.sweep <= sweep && isWanted(due.partition);
    return (
      this.holds.values().some(({ due }) => isLeft(due)) ||
      this.due.values().some((due) => due.refusal === undefined && isLeft(due))
    );
  }
}
