/**
 * Finds the records in which the replicas of many partitions differ, and changes nothing.
 *
 *   roots --differ--> digest rows --> listings --> gaps --> pause --> listings of what has changed --> ...
 *
 * A gap is the records of a range that one replica holds and another lacks. Writes in flight cause gaps too, so the
 * comparison is repeated after pauses, and ends as soon as no gap is left. A key that is being overwritten can be in a
 * gap twice, when its record arrives and when that is replaced, so confirming a difference takes at least three
 * comparisons.
 */
import { chunksOf, forEachConcurrently, LIMITS, rangeOfCounters, type VersionRange } from '@mendlog/core';
import {
  type CompleteListing,
  countersOfGaps,
  EMPTY_REPLICA,
  type Gap,
  gapsBetween,
  type ReplicaSummary,
  remainingGaps,
} from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import type { PartitionCheck } from './partition-check.ts';
import type { ReplicaReaders } from './replica-readers.ts';

export interface Effort {
  /** The pauses between comparisons. A write that takes longer than their sum counts as missing. */
  readonly pausesMs: readonly number[];
  /** The most differing segments per partition in which records are listed and counted. */
  readonly segmentsMax: number;
}

interface Suspect {
  readonly check: PartitionCheck;
  readonly partition: string;
  readonly range: VersionRange;
  /** The gaps found so far. Undefined before the first comparison. */
  gaps?: Gap[];
}

/** The most segments whose gaps are held in memory at once, over all partitions of a batch. */
const SEGMENTS_MAX = 8192;
/**
 * For each pass, the fewest segments that a partition may list. A partition that remains undecided goes on to the next
 * pass, which has smaller batches.
 */
const SHARES_MIN = [1, 32, 4096];
/** The number of full listings that fit in a message. */
const RANGES_PER_CALL = 60;
const DESCENTS_MAX = 64;
const LISTING_CALLS_MAX = 4;

/** Runs the checks, and yields them in batches as they end. The caller should clear their `gaps` to free the memory. */
export async function* findGaps(
  { runtime, readers }: { readonly runtime: Runtime; readonly readers: ReplicaReaders },
  checks: readonly PartitionCheck[],
  { pausesMs, segmentsMax }: Effort,
): AsyncGenerator<PartitionCheck[]> {
  let undecided = checks;
  for (const shareMin of SHARES_MIN) {
    const left: PartitionCheck[] = [];
    for (const batch of chunksOf(undecided, SEGMENTS_MAX / shareMin)) {
      const share = Math.max(shareMin, Math.min(segmentsMax, Math.floor(SEGMENTS_MAX / batch.length)));
      await firstLook(readers, batch, share);
      let dueMs = runtime.now();
      for (const pauseMs of pausesMs) {
        const open = batch.filter(({ gaps }) => gaps.length > 0);
        if (open.length === 0) break;
        dueMs += pauseMs;
        await runtime.pause(Math.max(0, dueMs - runtime.now()));
        await lookAgain(readers, open);
      }
      left.push(...batch.filter(({ isUndecided }) => isUndecided));
      yield batch.filter(({ isUndecided }) => !isUndecided);
    }
    undecided = left;
  }
  yield [...undecided];
}

/** Runs one check to its end, and returns its groups of gaps. */
export async function gapsOf(
  parts: Parameters<typeof findGaps>[0],
  check: PartitionCheck,
  effort: Effort,
): Promise<Gap[][]> {
  for await (const _ended of findGaps(parts, [check], effort));
  return check.gaps;
}

/** Picks a partition's summaries from those of whole nodes. */
export function summariesFor(
  { partition, replicas }: PartitionCheck,
  byNode: ReadonlyMap<string, ReadonlyMap<string, ReplicaSummary>>,
): Map<string, ReplicaSummary> {
  const responding = replicas.filter((node) => byNode.has(node));
  return new Map(responding.map((node) => [node, byNode.get(node)?.get(partition) ?? EMPTY_REPLICA]));
}

async function firstLook(readers: ReplicaReaders, checks: PartitionCheck[], share: number): Promise<void> {
  await changedAmong(readers, checks);
  const suspects: Suspect[] = [];
  await forEachConcurrently(checks, DESCENTS_MAX, async (check) => {
    for (const counters of await check.differingRanges(readers, share))
      suspects.push({ check, partition: check.partition, range: rangeOfCounters(counters) });
  });
  await list(readers, suspects);
}

async function lookAgain(readers: ReplicaReaders, checks: PartitionCheck[]): Promise<void> {
  const suspects: Suspect[] = [];
  for (const check of await changedAmong(readers, checks))
    for (const gaps of check.gaps.splice(0))
      suspects.push({
        check,
        partition: check.partition,
        range: rangeOfCounters(countersOfGaps(gaps)),
        gaps,
      });
  await list(readers, suspects);
}

async function changedAmong(readers: ReplicaReaders, checks: PartitionCheck[]): Promise<PartitionCheck[]> {
  const namesOn = (node: string) =>
    checks.filter(({ replicas }) => replicas.includes(node)).map(({ partition }) => partition);
  const nodes = checks.flatMap(({ replicas }) => replicas);
  const byNode = await readers.fromEach(nodes, (node) => readers.summaries(node, namesOn(node)));
  return checks.filter((check) => check.update(summariesFor(check, byNode)));
}

/** Adds the gaps that are open now to their checks. */
async function list(readers: ReplicaReaders, suspects: readonly Suspect[]): Promise<void> {
  const calls = [...chunksOf(suspects, Math.min(RANGES_PER_CALL, LIMITS.rangesMax))];
  await forEachConcurrently(calls, LISTING_CALLS_MAX, async (chunk) => {
    for (const [suspect, listings] of await listingsOf(readers, chunk)) {
      if (suspect.gaps === undefined)
        for (const [node, { entries }] of listings) suspect.check.countBytes(node, entries.length);
      const now = gapsBetween(listings);
      suspect.gaps = suspect.gaps === undefined ? now : remainingGaps(suspect.gaps, now);
    }
  });
  for (const { check, gaps = [] } of suspects) if (gaps.length > 0) check.gaps.push(gaps);
}

/**
 * Fetches each node's listings. Replicas with the same contents share one, since listing is most of a comparison's
 * cost.
 */
async function listingsOf(
  readers: ReplicaReaders,
  suspects: readonly Suspect[],
): Promise<Map<Suspect, Map<string, CompleteListing>>> {
  const planned = suspects.map((suspect) => ({
    suspect,
    groups: suspect.check.groupsOfEqual(readers.available(suspect.check.replicas)),
  }));
  const listedBy = (node: string) =>
    planned.filter(({ groups }) => groups.has(node)).map(({ suspect }) => suspect);
  const nodes = new Set(planned.flatMap(({ groups }) => [...groups.keys()]));
  const byNode = await readers.fromEach(nodes, (node) => readers.listings(node, listedBy(node)));
  // A node that has failed is no longer available, so another lists for its group.
  if (byNode.size < nodes.size) return await listingsOf(readers, suspects);
  return new Map(
    planned.map(({ suspect, groups }) => {
      const listings = new Map<string, CompleteListing>();
      for (const [first, group] of groups) {
        const listing = byNode.get(first)?.get(suspect);
        if (listing !== undefined) for (const node of group) listings.set(node, listing);
      }
      return [suspect, listings];
    }),
  );
}
