/**
 * The tails of a node or gateway. It sends each reader to a replica in which its cursor has a place, preferably this
 * one, and on to the next if that fails.
 */
import { MendlogError, toMendlogError } from '@mendlog/core';
import { isLimitReached, type LimitUsage, limitError } from '@mendlog/core/extensions';
import { itemsOf } from '@mendlog/transport/items';
import type { Runtime } from '@mendlog/transport/runtime';
import {
  type ChangesPage,
  type ChangesRequest,
  type Cursor,
  type FollowPage,
  type FollowRequest,
  isTransient,
  storeTag,
} from '@mendlog/transport/tail';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Tails } from '../../protocol/record-service.ts';
import type { ChangeFeed } from './change-feed.ts';
import { clusterChanges } from './cluster-changes.ts';
import type { Readers } from './serve-reader.ts';

interface TailServiceParts extends CommonParts<'runtime' | 'peers' | 'placement'> {
  readonly clocks: { stampMs(): number };
  readonly tailsMax: number;
  /** This node's replica. A gateway has none. */
  readonly own?: {
    readonly store: { readonly storeId: string };
    readonly readers: Readers;
    readonly feed: ChangeFeed;
  };
}

/** How long a reader does not return to a replica that has failed it. */
const AVOID_MS = 5000;
/** The flow-control window of a forwarded reader: its replica may send two pages ahead. */
export const FORWARDED_BYTES: number = 256 * 1024;
const NO_PLACE = 2;

export class TailService implements Tails {
  readonly runtime: Runtime;
  readonly #parts: TailServiceParts;
  /** The tag of each peer's store. */
  readonly #stores = new Map<string, number>();
  #open = 0;

  constructor(parts: TailServiceParts) {
    this.runtime = parts.runtime;
    this.#parts = parts;
    parts.peers.onHeartbeat((node, { storeId }) => this.#stores.set(node, storeTag(storeId)));
  }

  get usage(): LimitUsage {
    const { own, peers, tailsMax: max } = this.#parts;
    return { limit: 'tails', ...(own && { node: peers.self }), used: this.#open, max };
  }

  admit(): Disposable {
    if (isLimitReached({ used: this.#open, max: this.#parts.tailsMax })) throw limitError(this.usage);
    this.#open++;
    return { [Symbol.dispose]: () => void this.#open-- };
  }

  nowMs(): number {
    return this.#parts.clocks.stampMs();
  }

  /** A gateway does not know the release of the other gateways. */
  mayMeetPreviousRelease(): boolean {
    const { own, peers } = this.#parts;
    return own === undefined || !peers.areAllUpgraded;
  }

  changes(request: ChangesRequest, signal: AbortSignal | undefined): AsyncIterable<ChangesPage> {
    const { own, peers } = this.#parts;
    const open = (node: string, ended: AbortSignal | undefined): AsyncIterable<ChangesPage> => {
      if (own !== undefined && node === peers.self) return own.feed.changes(request, ended);
      const { changes } = peers.connectionTo(node).call.batches;
      return itemsOf((how) => changes.subscribe({ ...request, here: true }, how), { signal: ended });
    };
    if (request.here && own) return open(peers.self, signal);
    // A tail begins at its first complete page. A consumer, which has no start time, uses every page.
    return clusterChanges(this.#parts, open, { signal, mustComplete: Boolean(request.sinceMs) });
  }

  follow(request: FollowRequest, signal: AbortSignal | undefined): AsyncIterable<FollowPage> {
    const { own } = this.#parts;
    return request.here && own ? own.readers.serve(request, signal) : this.#routed(request, signal);
  }

  async *#routed(request: FollowRequest, signal: AbortSignal | undefined): AsyncGenerator<FollowPage> {
    const { partition } = request;
    const failedMs = new Map<string, number>();
    let { cursor } = request;
    for (let error: MendlogError | undefined; ;) {
      // In one outage, each node is tried once.
      const [node, next] = this.#candidates(partition, cursor, failedMs, error ? Infinity : AVOID_MS);
      const isPlaced = (other: string | undefined): boolean =>
        other !== undefined && (cursor.places.length === 0 || this.#rankOf(other, cursor) < NO_PLACE);
      // A replica that is only busy is worth waiting for, if the others would repeat records.
      if (node === undefined || (error?.code === 'OVERLOADED' && !isPlaced(node)))
        throw error ?? new MendlogError('UNAVAILABLE', `no replica of ${partition} can be reached`);
      try {
        const here = isPlaced(next) ? 'unless behind' : 'even if behind';
        for await (const page of this.#pagesAt(node, { ...request, cursor, here }, signal)) {
          ({ cursor } = page);
          if (page.records > 0 || page.isCaughtUp) error = undefined;
          yield page;
          // A forwarded reader returns to this node, or to its first replica, once that has caught up.
          if (node === this.#parts.peers.self) continue;
          if ((this.#candidates(partition, cursor, failedMs, AVOID_MS)[0] ?? node) !== node) break;
        }
        signal?.throwIfAborted();
      } catch (thrown) {
        signal?.throwIfAborted();
        if (!isTransient(toMendlogError(thrown))) throw thrown;
        // The first error is that of the replica that should have served.
        error ??= toMendlogError(thrown);
        failedMs.set(node, this.runtime.now());
      }
    }
  }

  #pagesAt(node: string, request: FollowRequest, signal: AbortSignal | undefined): AsyncIterable<FollowPage> {
    const { own, peers } = this.#parts;
    if (own !== undefined && node === peers.self) return own.readers.serve(request, signal);
    const { follow } = peers.connectionTo(node).call.batches;
    // A gateway does not know the partition's own replication factor, so it lets the node choose.
    const input = own === undefined ? { ...request, here: undefined } : request;
    return itemsOf((how) => follow.subscribe(input, how), { windowBytes: FORWARDED_BYTES, signal });
  }

  /** The nodes that may serve a reader, best first. */
  #candidates(
    partition: string,
    cursor: Cursor,
    failedMs: ReadonlyMap<string, number>,
    avoidMs: number,
  ): string[] {
    const { own, peers, placement } = this.#parts;
    const replicas = placement.oldReplicas(partition);
    const all = own === undefined ? [...new Set([...replicas, ...peers.nodeIds])] : replicas;
    const nowMs = this.runtime.now();
    const rank = (node: string): number => 2 * this.#rankOf(node, cursor) + Number(node !== peers.self);
    return all
      .filter((node) => peers.isAlive(node) && nowMs - (failedMs.get(node) ?? -Infinity) >= avoidMs)
      .sort((a, b) => rank(a) - rank(b));
  }

  /** 0 if the reader can resume at the node without repeats, 1 if it may repeat some, and else NO_PLACE. */
  #rankOf(node: string, { places }: Cursor): number {
    const { own, peers } = this.#parts;
    const store =
      own !== undefined && node === peers.self ? storeTag(own.store.storeId) : this.#stores.get(node);
    const place = places.find((one) => one.store === store);
    return place === undefined ? NO_PLACE : Number(place.isBehind === true);
  }
}
