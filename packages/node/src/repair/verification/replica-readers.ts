/**
 * Reads digests and listings from any node, for one comparison. A node whose call fails is left out from then on,
 * so it costs one timeout.
 */

import {
  chunksOf,
  decodeItems,
  encodeItems,
  type IndexRange,
  type KeyState,
  LIMITS,
  type Listing,
  MendlogError,
  type RecordKey,
  rangeBehind,
  toMendlogError,
  unpackKeyStates,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import { type Caller, framesOf, requestAbandoned } from '@mendlog/core/quorum';
import { type ReplicaSummary, replicaSummary } from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { PeerCalls } from '../../peers/peer-heartbeats.ts';
import { bulkCalls } from '../../protocol/peer-calls/repair-calls.ts';
import type { ReplicaProblem } from '../../protocol/verification-messages.ts';
import { summariesOf } from '../anti-entropy/partition-differences.ts';

export type ReaderParts = CommonParts<'runtime' | 'log' | 'store' | 'peers'>;

interface ListedRange {
  readonly partition: string;
  readonly range: VersionRange;
}

const BULK = { lane: 'bulk' } as const;
const FRAMES_BYTES_MAX = 64 * 1024;
const LISTING_PAGES_MAX = 256;

export class ReplicaReaders {
  readonly failed = new Map<string, ReplicaProblem>();
  readonly #parts: ReaderParts;
  readonly #caller: Caller;

  constructor(parts: ReaderParts, caller: Caller) {
    this.#parts = parts;
    this.#caller = caller;
  }

  /**
   * Runs `read` for all nodes concurrently, and returns the results of those that respond. The others are added to
   * `failed`. Rejects only if the caller has stopped waiting.
   */
  async fromEach<Result>(
    nodes: Iterable<string>,
    read: (node: string) => Promise<Result>,
  ): Promise<Map<string, Result>> {
    if (this.#caller.isCancelled) throw requestAbandoned();
    const results = await Promise.all(
      [...new Set(nodes)].map(async (node): Promise<[string, Result][]> => {
        try {
          return this.failed.has(node) ? [] : [[node, await read(node)]];
        } catch (thrown) {
          const { peers, log } = this.#parts;
          log.debug('a replica could not be compared', { node, error: toMendlogError(thrown).message });
          this.failed.set(node, peers.isAlive(node) ? 'unresponsive' : 'down');
          return [];
        }
      }),
    );
    return new Map(results.flat());
  }

  /** The nodes that have not failed, beginning with this one, which is the cheapest to read. */
  available(nodes: readonly string[]): string[] {
    const { self } = this.#parts.peers;
    return nodes
      .filter((node) => !this.failed.has(node))
      .sort((a, b) => Number(b === self) - Number(a === self));
  }

  /** Returns the RPC interface of a peer, or undefined for this node. Throws UNREACHABLE. */
  remote(node: string): PeerCalls['peer'] | undefined {
    const { peers } = this.#parts;
    return node === peers.self ? undefined : peers.connectionTo(node).call.peer;
  }

  async allSummaries(node: string): Promise<Map<string, ReplicaSummary>> {
    const { store, peers } = this.#parts;
    if (node === peers.self) return new Map(store.summaries().map((one) => [one.partition, one]));
    return new Map(await Array.fromAsync(summariesOf(peers, node)));
  }

  /** The summaries of up to `limit` partitions, in name order. */
  async summariesAfter(
    node: string,
    page: { after: string; limit: number },
  ): Promise<Map<string, ReplicaSummary>> {
    const { roots = this.#parts.store.summaries(page).take(page.limit).toArray() } =
      (await this.remote(node)?.roots.query(page)) ?? {};
    if (roots.some(({ partition }) => partition <= page.after))
      throw new MendlogError('MALFORMED', `${node} repeats its partitions`);
    return new Map(roots.map((one) => [one.partition, one]));
  }

  async summaries(node: string, names: readonly string[]): Promise<Map<string, ReplicaSummary>> {
    const { store } = this.#parts;
    const remote = this.remote(node);
    if (remote === undefined) return new Map(names.map((name) => [name, replicaSummary(store, name)]));
    const found = new Map<string, ReplicaSummary>();
    for (const partitions of chunksOf(names, LIMITS.batchGroupsMax)) {
      const { sides } = await bulkCalls(remote).summaries.query({ partitions }, BULK);
      for (const [i, partition] of partitions.entries()) found.set(partition, present(sides[i]));
    }
    return found;
  }

  async rows(
    node: string,
    request: { partition: string; level: number; ranges: IndexRange[] },
  ): Promise<Uint8Array> {
    const response = await this.remote(node)?.rows.query(request, BULK);
    return response?.rows ?? this.#parts.store.rows(request.partition, request.level, request.ranges);
  }

  /** Reads one page of records by version from a node. `reached` is the number of versions that the page covers. */
  async frames(
    node: string,
    partition: string,
    versions: Version[],
  ): Promise<{ frames: readonly Uint8Array[]; unread: readonly Version[]; reached: number }> {
    const response = await this.remote(node)?.frames.query(
      { partition, versions, bytesMax: FRAMES_BYTES_MAX },
      BULK,
    );
    if (response === undefined) return framesOf(this.#parts.store, partition, versions, FRAMES_BYTES_MAX);
    return { frames: decodeItems(response.packed), unread: response.unread, reached: response.reached };
  }

  async keyStates(node: string, partition: string, keys: RecordKey[]): Promise<KeyState[]> {
    const response = await this.remote(node)?.keys.query(
      { packed: encodeItems(partition, keys), withRecords: false },
      BULK,
    );
    return response
      ? unpackKeyStates(response.states, keys.length)
      : this.#parts.store.keyStates(partition, keys);
  }

  async firstPages(node: string, ranges: ListedRange[]): Promise<Listing[]> {
    const response = await this.remote(node)?.list.query({ ranges }, BULK);
    return (
      response?.listings ?? ranges.map(({ partition, range }) => this.#parts.store.list(partition, range))
    );
  }

  /** Lists each range to its end. */
  async listings<Range extends ListedRange>(node: string, ranges: Range[]): Promise<Map<Range, Listing>> {
    const found = new Map<Range, Listing>();
    const first = await this.firstPages(
      node,
      ranges.map(({ partition, range }) => ({ partition, range })),
    );
    for (const [i, listed] of ranges.entries()) {
      let page = present(first[i]);
      const pages = [page.entries];
      for (let range = rangeBehind(listed.range, page); range; range = rangeBehind(range, page)) {
        if (pages.length === LISTING_PAGES_MAX) throw new MendlogError('TOO_LARGE', 'a listing does not end');
        page = present((await this.firstPages(node, [{ partition: listed.partition, range }]))[0]);
        pages.push(page.entries);
      }
      found.set(listed, pages.length === 1 ? page : { ...page, entries: Buffer.concat(pages) });
    }
    return found;
  }
}

function present<Item>(item: Item | undefined): Item {
  if (item === undefined) throw new MendlogError('MALFORMED', 'a response has fewer items than its request');
  return item;
}
