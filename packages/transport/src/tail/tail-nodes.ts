/** The nodes that a tail reads from. A client reaches them by its pool, a node or gateway by its peers. */
import type { MendlogError } from '@mendlog/core';
import type { Query, Subscription } from '../calls.ts';
import { itemsOf } from '../items.ts';
import type { Runtime } from '../runtime.ts';
import type { TailEnd, TailEndQuery, TailItem, TailQuery } from './tail-messages.ts';

export interface TailNode {
  readonly id: string;
  /** Resolves when the node is reached, or every route to it has been tried. */
  connect?(): Promise<void>;
  isOpen(): boolean;
  isResponsive(): boolean;
  end(query: TailEndQuery, signal: AbortSignal): Promise<TailEnd>;
  /** Streams the replica's pages. When the signal aborts, the stream ends or throws the signal's reason. */
  pages(query: TailQuery, signal: AbortSignal): AsyncIterable<TailItem>;
}

/** A tail's subscription to its current replica, as a TailWatch sees it. */
export interface WatchedTail {
  readonly partition: string;
  readonly serving: TailNode;
  /** Polls the partition's replicas once. */
  probe(): void;
}

/** Polls for many idle tails together. */
export interface TailWatch {
  /** Registers a tail that does its own polling. For a tail that was taken over, this ends the shared polling. */
  add(tail: WatchedTail): void;
  /** Offers an idle tail for shared polling. Returns whether the watch polls for it from now on. */
  takeOver(tail: WatchedTail): boolean;
  delete(tail: WatchedTail): void;
}

export interface TailNodes {
  readonly runtime: Runtime;
  readonly watch?: TailWatch;
  /** All nodes, in order of preference. It changes with the members of the cluster. */
  readonly all: readonly TailNode[];
  /** Throws if no node will ever serve the tail: the client is closed, or its token is refused. */
  expectAccess(): void;
  /** The error for when no replica is open. */
  whyUnreachable?(): MendlogError;
}

export interface TailCalls {
  readonly tail: Subscription<TailQuery, TailItem>;
  readonly tailEnd: Query<TailEndQuery, TailEnd>;
}

/**
 * Implements a TailNode's `end` and `pages` on the RPCs from `calls`, which throws if the node cannot be reached.
 * `windowBytes` bounds how far the node sends ahead.
 */
export function tailCallsOf(calls: () => TailCalls, windowBytes?: number): Pick<TailNode, 'end' | 'pages'> {
  return {
    end: (query, signal) => calls().tailEnd.query(query, { signal }),
    pages: (query, signal) =>
      itemsOf<TailItem>((how) => calls().tail.subscribe(query, how), { signal, windowBytes }),
  };
}
