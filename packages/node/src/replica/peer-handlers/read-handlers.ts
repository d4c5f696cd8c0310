/** Serves the peer calls for quorum reads of keys and ranges. */

import {
  decodePacked,
  encodeItems,
  LIMITS,
  type Listing,
  toMendlogError,
  type VersionRange,
} from '@mendlog/core';
import { framesOf } from '@mendlog/core/quorum';
import { type Outline, type OutlineRequest, outlineOf } from '@mendlog/query';
import type { Handlers } from '../../protocol/handler-types.ts';
import { beforeLookup, hasPrefixes, listKeys, lookUpKeys } from '../../protocol/key-lookup.ts';
import { packPages } from '../../protocol/packed-pages.ts';
import type { DigestsRequest, OutlineOutcome, readCalls } from '../../protocol/peer-calls/read-calls.ts';
import { serveRanges } from '../../protocol/range-server.ts';
import { timeRangesOf } from '../../quorum/time-ranges.ts';
import type { Replica } from '../replica-lifecycle.ts';

export function readHandlers(replica: Replica): Handlers<typeof readCalls> {
  const { store, recovery, catalog, pacer } = replica;
  const outline = (request: OutlineRequest & { readonly replicas: number }): Outline => {
    recovery.expectInSync(request.partition, request.replicas);
    return {
      ...outlineOf(store, request),
      ...(request.wantsEntry && { entry: catalog.entry(request.partition) }),
    };
  };
  const digests = async ({ partition, ranges, replicas }: DigestsRequest) => {
    const check = () => recovery.expectInSync(partition, replicas);
    return { digests: (await serveRanges(replica, { ask: 'digests', partition, ranges }, check)).digests };
  };
  return {
    states: (request) => replica.feed.states(request),
    keys({ packed, withRecords, replicas }) {
      pacer.noteCall();
      const isInSyncOn = (partition: string, group: number) =>
        recovery.isInSyncHere(partition, replicas?.[group]);
      const groups = decodePacked(packed);
      const lookUp = () => lookUpKeys({ store, isInSyncOn }, groups, withRecords);
      return beforeLookup(store, groups)?.then(lookUp) ?? lookUp();
    },
    hasPrefixes: ({ more = [], ...first }) =>
      [first, ...more].flatMap(({ partition, replicas, prefixes }) => {
        recovery.expectInSync(partition, replicas);
        return hasPrefixes(store, partition, prefixes);
      }),

    listKeys({ partition, replicas, range, scan }) {
      recovery.expectInSync(partition, replicas);
      return listKeys(store, { partition, range, scan });
    },
    async list({ ranges: requested, asVote, replicas, withFrames }) {
      const listings: Listing[] = [];
      let packed: Uint8Array | undefined;
      for (const { partition, ranges } of byPartition(requested)) {
        const wantsFrames = withFrames === true && listings.length === 0;
        const response = await serveRanges(
          replica,
          { ask: 'listings', partition, ranges, ...(wantsFrames && { withFrames }) },
          () => asVote === true && recovery.expectInSync(partition, replicas),
        );
        listings.push(...response.listings);
        packed ??= response.frames && encodeItems(partition, response.frames);
      }
      return packed === undefined ? { listings } : { listings, packed };
    },
    async pages({ partition, ranges, replicas }) {
      pacer.noteCall();
      const check = () => recovery.expectInSync(partition, replicas);
      const { pages } = await serveRanges(replica, { ask: 'pages', partition, ranges }, check);
      return packPages(partition, pages);
    },
    digests(request) {
      pacer.noteCall();
      return digests(request);
    },
    digestsOfEach({ requests }) {
      pacer.noteCall();
      const failed = (thrown: unknown) => ({ error: toMendlogError(thrown).toShape() });
      return Promise.all(requests.map((request) => digests(request).catch(failed)));
    },
    async frames({ partition, versions, bytesMax }) {
      const { frames, unread, reached } =
        bytesMax === undefined
          ? await serveRanges(replica, { ask: 'frames', partition, versions })
          : framesOf(store, partition, versions, bytesMax);
      return { packed: encodeItems(partition, frames), unread, reached };
    },
    outlines({ requests }) {
      const outcomes: OutlineOutcome[] = [];
      let bytes = 0;
      for (const request of requests) {
        try {
          const outcome = outline(request);
          outcomes.push(outcome);
          bytes += outcome.rows.length;
        } catch (thrown) {
          outcomes.push({ error: toMendlogError(thrown).toShape() });
        }
        if (bytes >= LIMITS.searchOutlineBytesMax) break;
      }
      return outcomes;
    },
    timeRanges({ partition, replicas, fromMs, toMs, from, limit }) {
      recovery.expectInSync(partition, replicas);
      return timeRangesOf(store, partition, { time: { fromMs, toMs }, from, limit });
    },
  };
}

/** Groups consecutive ranges of one partition. */
function byPartition(requested: readonly { partition: string; range: VersionRange }[]) {
  const groups: { partition: string; ranges: VersionRange[] }[] = [];
  for (const { partition, range } of requested) {
    const last = groups.at(-1);
    if (last?.partition === partition) last.ranges.push(range);
    else groups.push({ partition, ranges: [range] });
  }
  return groups;
}
