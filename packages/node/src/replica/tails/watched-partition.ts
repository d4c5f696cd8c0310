/** A partition that this replica serves to readers: its Watch, and the readers that wait for it to change. */
import type { ArrivalCursor, MendlogError } from '@mendlog/core';
import type { Place } from '@mendlog/transport/tail';
import { Watch } from './watch.ts';

export class WatchedPartition extends Watch {
  readers = 0;
  /** The readers that are woken by every commit, and not only when the replica has become level. */
  eagerReaders = 0;
  /** The readers that wait for records, and those that wait to begin. A new reader must not wake thousands of idle ones. */
  readonly waiting = new Set<() => void>();
  readonly beginning = new Set<() => void>();
  /** The last round that was not begun for a new reader. */
  changedRound = 0;
  /** What the waiting readers were last woken to note in their cursors. */
  progress = '';
  /** The store's position after the partition's last commit, and that commit's time. */
  end: ArrivalCursor = { storeId: '', arrival: 0, ordinal: 0 };
  changedMs = 0;
  /** The last search that found no late record: none up to the counter has arrived between the two positions. */
  lateFree: { readonly after: Place; readonly end: ArrivalCursor; readonly counter: number } | undefined;
  /** A head up to which this replica has no record above the bound, as after a purge. */
  emptyTo = 0;
  /** Whether a pull, a read repair or a request for the published head is in flight. */
  isBusy = false;
  /** Whether a witness has far more records. */
  isBehind = false;
  /** The last error of an attempt to level. */
  error: MendlogError | undefined;
  /** Set while this replica has failed to level for so long that its readers should try another. */
  stall: MendlogError | undefined;
  /** Set once the watch is void, because it has no readers, or the replicas or this store have changed. */
  failure: MendlogError | undefined;

  /** Whether every record up to this head may be delivered. */
  hasReached(head: number): boolean {
    return Math.max(this.bound, this.emptyTo) >= head;
  }
}
