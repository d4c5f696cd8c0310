/**
 * Tracks each partition's head, which is the highest counter that this coordinator knows: stored locally, learned in a
 * counter round, or assigned to a write in flight. A head never decreases.
 */
import { checkCounterJump } from '../../record/versions-and-ids.ts';
import { Turns } from './pipelined-append-turns.ts';

export class AssignedHeads {
  /** The groups that were given counters lately. */
  readonly turns = new Turns();
  readonly #storedHead: (partition: string) => number;
  readonly #heads = new Map<string, number>();

  constructor(storedHead: (partition: string) => number) {
    this.#storedHead = storedHead;
  }

  head(partition: string): number {
    return Math.max(this.#storedHead(partition), this.#heads.get(partition) ?? 0);
  }

  /** Raises the head to a counter from a peer or client. Throws CLOCK_JUMP if it is implausibly far ahead. */
  raise(partition: string, counter: number): void {
    const head = this.head(partition);
    checkCounterJump(head, counter);
    if (counter > head) this.#heads.set(partition, counter);
  }

  /** Records a peer's counters. Returns false if they are invalid. */
  learn(partitions: readonly string[], counters: readonly number[]): boolean {
    if (counters.length !== partitions.length || !counters.every(Number.isSafeInteger)) return false;
    try {
      for (const [i, partition] of partitions.entries()) this.raise(partition, counters[i] as number);
      return true;
    } catch {
      return false;
    }
  }

  /** Frees a partition's head if the store has one as high, as it has after a drop. */
  release(partition: string): void {
    if (this.head(partition) === this.#storedHead(partition)) this.#heads.delete(partition);
  }

  /** Allocates `count` consecutive counters and returns the first. */
  take(partition: string, count: number): number {
    const first = this.head(partition) + 1;
    // @mutation counters-not-kept
    this.#heads.set(partition, first + count - 1);
    return first;
  }
}
