/** The slow path of a search: range reads, which merge and repair the replicas' records, filtered on this node. */

import {
  cursorPages,
  decodeItems,
  forEachConcurrently,
  frameCounter,
  framePutKey,
  LIMITS,
  packItems,
  rangeOfCounters,
  rowIndexOf,
  toMendlogError,
  type VersionRange,
} from '@mendlog/core';
import type { CompiledQuery, Extent } from '@mendlog/query';
import type { ReadOutcome } from '../../../protocol/record-service.ts';
import { SCANS_MAX, type SearchParts } from './search-parts.ts';
import type { SearchRequest } from './search-request.ts';
import type { SearchSnapshots } from './search-snapshots.ts';

interface Scan {
  readonly partition: string;
  /** What is still to be read. */
  range: VersionRange | undefined;
}

const PAGE_RECORDS = 250;
/**
 * The maximum number of attempts per read. A long search makes many reads, and one that times out must not discard the
 * work of the others.
 */
const ATTEMPTS_MAX = 3;

export class MergedReads {
  /** The partitions that a read has found to exist. */
  readonly known = new Set<string>();
  /** The partitions whose keys were collected from a listing, with the indexes of the spans that hold them. */
  readonly listed = new Map<string, Set<number>>();
  readonly #parts: SearchParts;
  readonly #request: SearchRequest;
  readonly #compiledFor: (partition: string) => CompiledQuery;
  /** Set once many concurrent reads have overloaded a link or a replica. The search then makes fewer at a time. */
  #isCongested = false;

  constructor(parts: SearchParts, request: SearchRequest, compiledFor: (partition: string) => CompiledQuery) {
    this.#parts = parts;
    this.#request = request;
    this.#compiledFor = compiledFor;
  }

  /** Collects the matches in the extents. Rejects like a range read. */
  async search(extents: readonly Extent[]): Promise<void> {
    const scans = extents.map(
      ({ partition, counters }): Scan => ({
        partition,
        range: { ...rangeOfCounters(counters), limit: PAGE_RECORDS, descending: true },
      }),
    );
    const partitions = new Set(extents.map(({ partition }) => partition)).size;
    if (partitions > SCANS_MAX && !this.#isCongested)
      try {
        const concurrency = Math.min(partitions, this.#parts.requestsMax());
        return await forEachConcurrently(scans, concurrency, (scan) => this.#finish(scan, 1));
      } catch (thrown) {
        if (!['READ_TIMEOUT', 'OVERLOADED'].includes(toMendlogError(thrown).code)) throw thrown;
        this.#isCongested = true;
      }
    await forEachConcurrently(scans, SCANS_MAX, (scan) => this.#finish(scan, ATTEMPTS_MAX));
  }

  /** Collects the matches among the partitions' keys, each once. From this call on, `search()` skips their puts. */
  async listKeys(partitions: readonly string[], snapshots?: SearchSnapshots): Promise<void> {
    const { entries, replicaFilter } = this.#parts;
    const { level, caller } = this.#request;
    if (entries === undefined) return;
    const concurrency = Math.max(SCANS_MAX, this.#parts.requestsMax());
    const listings = partitions.map((partition) => [partition, new Set<number>()] as const);
    for (const listing of listings) this.listed.set(...listing);
    await forEachConcurrently(listings, concurrency, async ([partition, spans]) => {
      const pages = cursorPages(async (after) => {
        const keys = { prefix: '', after, limit: LIMITS.rangesMax };
        if (snapshots === undefined) return await entries(partition, keys, level, caller);
        const { packed, next } = await snapshots.keys(partition, keys);
        return { frames: decodeItems(packed), next };
      });
      for await (const { frames } of pages) {
        await replicaFilter.turn(caller);
        for (const frame of frames) spans.add(rowIndexOf(frameCounter(frame), 1));
        this.#collect(partition, frames);
      }
    });
  }

  async #read(partition: string, range: VersionRange, attemptsMax: number): Promise<ReadOutcome[]> {
    const { level, caller } = this.#request;
    for (let attempts = 1; ; attempts++) {
      try {
        return await this.#parts.ranges.read(partition, [range], level, caller);
      } catch (thrown) {
        if (attempts >= attemptsMax || toMendlogError(thrown).code !== 'READ_TIMEOUT') throw thrown;
      }
    }
  }

  async #finish(scan: Scan, attemptsMax: number): Promise<void> {
    const { caller } = this.#request;
    const { replicaFilter } = this.#parts;
    const { partition } = scan;
    while (scan.range !== undefined) {
      await replicaFilter.turn(caller);
      const [outcome] = await this.#read(partition, scan.range, attemptsMax);
      const { frames = [], next, isKnown = false } = outcome ?? {};
      if (isKnown) this.known.add(partition);
      await replicaFilter.turn(caller);
      const isUnlisted = (frame: Uint8Array): boolean => framePutKey(frame) === undefined;
      this.#collect(partition, this.listed.has(partition) ? frames.filter(isUnlisted) : frames);
      scan.range = next && { ...scan.range, to: next };
    }
  }

  #collect(partition: string, frames: readonly Uint8Array[]): void {
    const { collector } = this.#request;
    const packed = packItems(partition, frames);
    collector.add(packed, this.#compiledFor(partition).match(packed, { window: collector.goal.window }));
    this.#parts.pacer.noteCall();
    this.#parts.metrics.filtered('merged', packed.bytes.length);
  }
}
