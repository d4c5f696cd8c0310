/**
 * Finds which of a query's partitions contain a record that matches a filter, for the query's warnings. It tries a
 * sample of their newest records, then cached results (Findings), and then one search of the remaining partitions.
 */

import { frameVersion, itemAt, type PackedGroup, packItems, readFrame, type TimeWindow } from '@mendlog/core';
import {
  Aggregation,
  ALL_TIME,
  type CompiledPlan,
  type Hit,
  PartitionFinder,
  planQuery,
  type Reading,
  scanFrames,
} from '@mendlog/query';
import type { QueryScope } from '../query-scope.ts';
import type { Searched } from './findings.ts';

interface Sample {
  readonly frames: PackedGroup;
  /** The counter and the write time of the newest record. */
  readonly head: number;
  readonly writtenMs: number;
}

interface FindOptions {
  readonly window?: TimeWindow;
  /** Searches only the recent records of the sampled partitions. */
  readonly isRecent?: boolean;
}

const SAMPLED_PARTITIONS_MAX = 64;
const SAMPLE_BYTES_MAX = 64 * 1024;
/** The total number of records that a search with `isRecent` covers, divided evenly among the sampled partitions. */
const RECENT_RECORDS = 10_000;
const NAMED_PARTITIONS_MAX = 5;

export class Evidence {
  readonly scope: QueryScope;
  readonly partitions: readonly string[];
  readonly samples = new Map<string, Sample>();
  readonly #plans = new Map<string, CompiledPlan>();

  constructor(scope: QueryScope, partitions: readonly string[]) {
    this.scope = scope;
    this.partitions = partitions;
  }

  takeSamples(): Promise<void> {
    return this.scope.sample(this.partitions.slice(0, SAMPLED_PARTITIONS_MAX), (all) => {
      if (all.ends.length === 0) return;
      const [newest, ends] = [itemAt(all, 0), all.ends.filter((end) => end <= SAMPLE_BYTES_MAX)];
      this.samples.set(all.partition, {
        frames: { ...all, ends, bytes: new Uint8Array(all.bytes.subarray(0, ends.at(-1) ?? 0)) },
        head: frameVersion(newest).counter,
        writtenMs: readFrame(newest).timeMs,
      });
    });
  }

  #plan(query: string): CompiledPlan {
    return this.#plans.getOrInsertComputed(query, () => this.scope.matcher.compilePlan(planQuery(query)));
  }

  match(
    query: string,
    frames: PackedGroup,
    { window, reading }: { window?: TimeWindow; reading?: Reading } = {},
  ) {
    const { shownName, readingOf } = this.scope;
    return this.#plan(query)
      .on(shownName(frames.partition), reading ?? readingOf(frames.partition))
      .match(frames, { window });
  }

  async aggregate(query: string, hits: readonly Hit[]): Promise<ReturnType<CompiledPlan['finish']>> {
    const [{ shownName, readingOf, pace }, plan] = [this.scope, this.#plan(query)];
    const collector = new Aggregation({ kind: 'aggregate', window: ALL_TIME }, plan);
    for (const [partition, own] of Map.groupBy(hits, (hit) => hit.partition)) {
      const compiled = plan.on(shownName(partition), readingOf(partition));
      const frames = own.map(({ frame }) => frame);
      for (const _ of scanFrames({ partition, compiled, collector }, packItems(partition, frames)))
        await pace();
    }
    return await collector.finishInSlices(pace);
  }

  /** The partitions whose samples have a match. */
  async sampled(filter: string, partitions: readonly string[], window = ALL_TIME): Promise<string[]> {
    const found: string[] = [];
    for (const { frames } of partitions.flatMap((partition) => this.samples.get(partition) ?? [])) {
      await this.scope.pace();
      if (this.match(filter, frames, { window }).positions.length > 0) found.push(frames.partition);
    }
    return found;
  }

  /** Returns the partitions that contain a match of the filter. Rejects with the errors of a search. */
  async find(filter: string, partitions: readonly string[], options: FindOptions = {}): Promise<string[]> {
    const { scope, samples } = this;
    const { matcher, shownName } = scope;
    const { window = ALL_TIME, isRecent = false } = options;
    const depth = isRecent ? Math.ceil(RECENT_RECORDS / samples.size) : Infinity;
    const found = new Set(await this.sampled(filter, partitions, window));
    const open = new Map<string, Searched | undefined>();
    for (const partition of without(partitions, found)) {
      const [sample, { name, format }] = [samples.get(partition), scope.readingOf(partition)];
      const key = JSON.stringify([partition, scope.prefix, name, format, filter, depth]);
      const searched = sample && { key, window, head: sample.head };
      const hasMatch = searched && scope.findings.get(searched);
      if (hasMatch) found.add(partition);
      else if (hasMatch === undefined && (searched || !isRecent)) open.set(partition, searched);
    }
    if (open.size > 0) {
      const floorOf = (partition: string): number => (samples.get(partition)?.head ?? 0) - depth;
      const finder = new PartitionFinder(matcher, filter, { window, floorOf, shownName });
      await scope.search(finder.query, finder, {}, [...open.keys()]);
      for (const [partition, searched] of open) {
        if (finder.has(partition)) found.add(partition);
        if (searched) scope.findings.set(searched, finder.has(partition));
      }
    }
    return partitions.filter((partition) => found.has(partition));
  }

  /** Formats the first few partition names for a warning, without the tenant's prefix. */
  list(partitions: readonly string[]): string {
    const names = partitions.toSorted().slice(0, NAMED_PARTITIONS_MAX).map(this.scope.shownName).join(', ');
    const more = partitions.length - NAMED_PARTITIONS_MAX;
    return more > 0 ? `${names} and ${more} more` : names;
  }
}

export function without(all: readonly string[], some: Iterable<string>): string[] {
  const excluded = new Set(some);
  return all.filter((one) => !excluded.has(one));
}
