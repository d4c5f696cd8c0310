/** Serves the peer calls for hint replay, anti-entropy, tombstone purges and the Merkle view. */

import { decodePacked, encodeItems, MendlogError, unpackRecordItems } from '@mendlog/core';
import { partitionSnapshots, replicaSummary, serveItems, serveSymbols } from '@mendlog/core/repair';
import { runCooperatively } from '../../common/run-cooperatively.ts';
import { fingerprintResponse } from '../../protocol/fingerprint-check.ts';
import type { Handlers } from '../../protocol/handler-types.ts';
import { packSnapshots, unpackSnapshots } from '../../protocol/packed-snapshots.ts';
import type { jobCalls } from '../../protocol/peer-calls/job-calls.ts';
import type { repairCalls } from '../../protocol/peer-calls/repair-calls.ts';
import { serveRange } from '../../repair/anti-entropy/range-streaming.ts';
import { storeSnapshots } from '../../repair/anti-entropy/store-snapshots.ts';
import { purgeDigest } from '../../repair/anti-entropy/tombstone-purger.ts';
import { treeView } from '../../repair/merkle-view/compare.ts';
import type { Replica } from '../replica-lifecycle.ts';

export function repairHandlers(replica: Replica): Handlers<typeof repairCalls> {
  const { runtime, self: nodeId, store, kernel, catalog, recovery, antiEntropy } = replica;
  const { purges, fingerprints, differences, trees, merkle } = replica;
  const { intake } = replica.copier;
  /**
   * Reads a page, and delays the response while client requests are being served. That slows the whole transfer,
   * because the caller requests no further page until it has this one.
   */
  const paced = async <Page extends { readonly packed: Uint8Array }>(read: () => Page): Promise<Page> => {
    const slices = intake.pacer.begin();
    const page = read();
    await slices.did(page.packed.length);
    return page;
  };
  return {
    offer: (offer) => intake.offered(offer),
    replay({ packed, source, claim, isUrgent }) {
      const groups = decodePacked(packed);
      const take = () => intake.store(groups, { source, isUrgent }).finally(() => intake.release(claim));
      // Count replayed hints here for the healing history, because the store cannot tell them from writes.
      return source === undefined && replica.deliveries
        ? replica.deliveries.count('hints-replayed', groups, take)
        : take();
    },
    sides: ({ partitions, from }) => ({
      sides: partitions.map((partition) => replicaSummary(store, partition)),
      // This node fetches nothing while anti-entropy is paused.
      brought:
        from === undefined || antiEntropy.isPaused
          ? []
          : partitions.filter((partition) => recovery.willFetch(partition, from)),
    }),
    wholes: ({ partitions, bytesMax }) =>
      paced(() => packSnapshots(partitionSnapshots(store, partitions, bytesMax))),
    async fill(input) {
      const snapshots = unpackSnapshots(input);
      const stored = await storeSnapshots({ store, intake }, snapshots).finally(() =>
        intake.release(input.claim),
      );
      return { sides: snapshots.map(({ records }) => replicaSummary(store, records.partition)), ...stored };
    },
    stretch: (request) => paced(() => serveRange(store, request)),
    items: ({ partition, items, bytesMax }) =>
      paced(() => {
        const { frames, ...rest } = serveItems(store, partition, unpackRecordItems(items), bytesMax);
        return { packed: encodeItems(partition, frames), ...rest };
      }),
    symbols: async (request, caller) => ({
      answer: await runCooperatively(runtime, serveSymbols(store, kernel, request), caller),
    }),
    rows: ({ partition, level, ranges }) => ({ rows: store.rows(partition, level, ranges) }),
    root: ({ partition }) => replicaSummary(store, partition),
    roots: ({ after, limit }) => ({
      roots: Array.from(store.summaries({ after }).take(limit), ({ partition }) => ({
        partition,
        ...replicaSummary(store, partition),
      })),
    }),
    differingRoots: async (request) => ({ found: await differences.serve(request) }),
    async verify(request) {
      if (fingerprints === undefined)
        throw new MendlogError('NOT_FOUND', `${nodeId} does not compare fingerprints`);
      await catalog.writes.settled();
      await differences.update();
      return fingerprintResponse({ store, source: fingerprints }, request, (one) =>
        differences.hasFingerprint(one),
      );
    },
    proofReport: () => replica.reportExchange.ownReport(),
    scanBytes: (request) => replica.deepScans.advance(request),
    proofs: (page) => ({ proofs: replica.reportExchange.ownPage(page) }),
    verified: (result) => replica.verifiedTimes.verified(result),
    placeholders: ({ partition, versions }) => ({
      placeholders: store.integrity.placeholders(partition, versions),
    }),
    repair: async ({ partition, reason, nodes, priority }) => ({
      jobId: await antiEntropy.queue(partition, reason, { nodes, priority }),
    }),
    fence: async ({ partition, counter, purgedTo }) => ({
      raised: await catalog.writes.fence(partition, counter, purgedTo),
    }),
    purge: async ({ partition, counter }) => void (await purges.raise(partition, counter)),
    purgeDigest: (request) => purgeDigest(store, kernel, request),
    tree: ({ partition, reach }) => treeView({ trees, store }, partition, reach),
    compare: async ({ partition, other }, caller) => {
      const { records: _, ...comparison } = await merkle.compare(partition, other, caller);
      return comparison;
    },
  };
}

/** Serves the peer calls that pause and resume repair. */
export function jobHandlers({
  antiEntropy: { control, holds },
  repairPause,
}: Replica): Handlers<typeof jobCalls> {
  return {
    pauseRepair: (pause) => repairPause.adopt(pause),
    pauseJob: ({ jobId, isPaused }) => (isPaused ? control.pause(jobId) : control.resume(jobId)),
    holdPartition: (hold) => holds.adopt(hold),
  };
}
