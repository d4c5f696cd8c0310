/** The messages between a reader and the nodes. */
import type { TailGap } from '@mendlog/core';
import type { Level } from '@mendlog/core/quorum';
import type { Runtime } from '../runtime.ts';
import type { Cursor } from './cursor.ts';

export interface FollowRequest {
  readonly partition: string;
  readonly cursor: Cursor;
  /** A state, as in Change, that the reader has had whole. In a store with that state, it needs no place, and repeats nothing. */
  readonly knownState?: string | undefined;
  /** At a level that one replica satisfies, the reader needs no majority, and may deliver out of order. */
  readonly consistency?: Level | undefined;
  /**
   * Asks this replica to serve the reader instead of choosing one. With `unless behind`, another can take the reader
   * without repeats, so this one refuses if it has much to catch up.
   */
  readonly here?: 'unless behind' | 'even if behind' | undefined;
}

/** The next records of a reader: by version, or else those that have arrived below its cursor. */
export interface FollowPage {
  readonly packed: Uint8Array;
  readonly records: number;
  /** The cursor after this page. */
  readonly cursor: Cursor;
  /** For late records, the arrival and ordinal of the cursor's first place after each. */
  readonly late?: readonly (readonly [arrival: number, ordinal: number])[] | undefined;
  readonly gaps?: readonly Omit<TailGap, 'partition'>[] | undefined;
  /** The versions of records of which no replica has an intact copy. */
  readonly lost?: readonly string[] | undefined;
  /** The partition's highest counter on the serving replica. */
  readonly head: number;
  /** Set on the page that completes what a majority held when the request began. */
  readonly isCaughtUp?: boolean | undefined;
  /** Set with `isCaughtUp` if the replica holds nothing further: the state that is now delivered, as in Change. */
  readonly state?: string | undefined;
  /** Set in a serial partition if the next page follows at once, and may have more of this page's last write. */
  readonly mayEndInWrite?: boolean | undefined;
  /** Set if the reader had no place in the store, and has skipped records by their time. */
  readonly hasUsedTime?: boolean | undefined;
}

export interface ChangesRequest {
  /** Names and `prefix*` patterns. */
  readonly patterns: readonly string[];
  /** Begins with the partitions that have records of this time or later. With 0, those include the emptied ones. */
  readonly sinceMs?: number | undefined;
  /** The shortest time between two reports of a node. */
  readonly everyMs?: number | undefined;
  /** Asks for the changes of this node only. */
  readonly here?: boolean | undefined;
}

/** A partition as one replica held it after a change. */
export interface Change {
  readonly partition: string;
  readonly head: number;
  readonly trimmedTo: number;
  /** Equal on replicas with the same head and records. */
  readonly state: string;
  /** Set in the listing if the replica knows that a record of `sinceMs` or later was trimmed. */
  readonly hasTrimmedSince?: boolean;
}

/**
 * Merges two reports of a partition. A majority has the higher head, so it also reports any record that only the other
 * replica had. Different states with one head give a state that no replica has.
 */
export function mergeChanges(before: Change | undefined, change: Change): Change {
  if (before === undefined) return change;
  const { partition, head, state } = change.head > before.head ? change : before;
  const isAmbiguous = change.head === before.head && change.state !== before.state;
  return { partition, head, trimmedTo: before.trimmedTo, state: isAmbiguous ? '' : state };
}

export interface ChangesPage {
  readonly changes: readonly Change[];
  /** Set if the partitions that `sinceMs` asks for are all reported, and no change can be missed: the node's time. */
  readonly completeMs?: number | undefined;
}

/** The subscriptions through which a client, node or gateway reads. Each ends only by throwing, or when its signal aborts. */
export interface TailSource {
  readonly runtime: Runtime;
  /** Throws if no node will ever serve a tail: the client is closed, or its token is refused. */
  expectAccess?(): void;
  follow(request: FollowRequest, signal: AbortSignal | undefined): AsyncIterable<FollowPage>;
  changes(request: ChangesRequest, signal: AbortSignal | undefined): AsyncIterable<ChangesPage>;
}
