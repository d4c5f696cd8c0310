/**
 * Tracks a recovering store's progress against one peer. The peer's partitions are compared in name order, a page at a
 * time. Each is in one of three states:
 *
 *   not compared  its name is after the last page  --> done, if the peer's summary is equal; otherwise open
 *   open          it differs from the peer's       --> done, once a session has fetched the peer's records
 *   done
 *
 * Times are ticks of the logical clock in in-sync-state.ts, which advances whenever one more peer learns of this
 * store. A new tick restarts the comparison.
 *
 * Invariant: `doneAt` becomes a tick only when a comparison that began at that tick has covered all of the peer's
 * partitions, and none is open.
 *
 * Example: the peer has partitions a, b and c, and b differs. After the first page, a and c are done and b is open.
 * When a session has fetched b, the store has caught up with this peer.
 */

export interface ComparedPage {
  /** Partitions in which the peer differs. */
  readonly differing: readonly string[];
  /** The last name that was compared. */
  readonly last: string;
  /** The peer has no partitions after `last`. */
  readonly isLast: boolean;
}

/** The most partitions that one page compares. */
export const COMPARED_PAGE_MAX = 10_000;
/** Comparison pauses above this many open partitions, so at most twice as many are ever open. */
const OPEN_ENOUGH = COMPARED_PAGE_MAX;

export class CatchUp {
  /** The tick at which the current comparison began. */
  #beganAt = 0;
  /** The starting tick of the last comparison that finished with nothing open. */
  #doneAt = 0;
  #lastCompared = '';
  #hasComparedAll = false;
  #isComparing = false;
  readonly #open = new Set<string>();

  get doneAt(): number {
    return this.#doneAt;
  }

  get beganAt(): number {
    return this.#beganAt;
  }

  get open(): ReadonlySet<string> {
    return this.#open;
  }

  /** The name up to which the peer's partitions have been compared, or undefined if all have. */
  get comparedTo(): string | undefined {
    return this.#hasComparedAll ? undefined : this.#lastCompared;
  }

  /** Starts over, because earlier comparisons are now stale. */
  begin(atTick: number): void {
    this.#beganAt = atTick;
    this.#lastCompared = '';
    this.#hasComparedAll = false;
    this.#isComparing = false;
    this.#open.clear();
  }

  /** The name after which to compare the next page; undefined if no page is due. */
  next(): string | undefined {
    if (this.#hasComparedAll || this.#isComparing || this.#open.size > OPEN_ENOUGH) return undefined;
    this.#isComparing = true;
    return this.#lastCompared;
  }

  onCompared({ differing, last, isLast }: ComparedPage): void {
    this.#isComparing = false;
    for (const partition of differing) this.#open.add(partition);
    this.#lastCompared = last;
    this.#hasComparedAll = isLast;
    this.#checkDone();
  }

  onCompareFailed(): void {
    this.#isComparing = false;
  }

  onFetched(partition: string): void {
    if (this.#open.delete(partition)) this.#checkDone();
  }

  /** Whether this store has everything that the peer held in the partition at `sinceTick`. */
  hasFetched(partition: string, sinceTick: number): boolean {
    if (this.#doneAt >= sinceTick) return true;
    if (this.#beganAt < sinceTick || this.#open.has(partition)) return false;
    return this.#hasComparedAll || partition <= this.#lastCompared;
  }

  #checkDone(): void {
    if (this.#hasComparedAll && this.#open.size === 0) this.#doneAt = this.#beganAt;
  }
}
