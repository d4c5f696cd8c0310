/** Serves the peer calls for hint replay, anti-entropy, tombstone purges and the Merkle view. */

import { decodePacked, encodeItems, encodePacked, MendlogError, unpackRecordItems } from '@mendlog/core';
import {
  partitionSnapshots,
  replicaSummary,
  serveItems,
  serveSymbols,
  streamedPage,
} from '@mendlog/core/repair';
import { runCooperatively } from '../../common/run-cooperatively.js';
import { fingerprintResponse } from '../../protocol/fingerprint-check.js';
import type { Handlers } from '../../protocol/handler-types.js';
import { packSnapshots, storeSnapshots, unpackSnapshots } from '../../protocol/packed-snapshots.js';
import type { repairCalls } from '../../protocol/peer-calls/repair-calls.js';
import { purgeDigest } from '../../repair/anti-entropy/purge-digest.js';
import { treeView } from '../../repair/merkle-view/compare.js';
import { RootPages } from '../partition-summary-pages.js';
import type { Replica } from '../replica-lifecycle.js';

export function repairHandlers(replica: Replica): Handlers<typeof repairCalls> {
  const { runtime, self: nodeId, store, kernel, catalog, recovery, antiEntropy } = replica;
  const { purges, integrity, fingerprints, trees, merkle } = replica;
  const roots = new RootPages(store);
  return {
    replay: ({ packed, source }) => store.apply(decodePacked(packed), [], source),
    sides: ({ partitions, from }) => ({
      sides: partitions.map((partition) => replicaSummary(store, partition)),
      // This node fetches nothing while anti-entropy is paused.
      brought:
        from === undefined || antiEntropy.isPaused
          ? []
          : partitions.filter((partition) => recovery.brings(partition, from)),
    }),
    wholes: ({ partitions }) => packSnapshots(partitionSnapshots(store, partitions)),
    async fill(input) {
      const snapshots = unpackSnapshots(input);
      const taken = await storeSnapshots(store, snapshots);
      return { sides: snapshots.map(({ records }) => replicaSummary(store, records.partition)), taken };
    },
    stretch({ partition, format, ...range }) {
      const shipment = store.shipping?.format === format ? store.shipping?.read(partition, range) : undefined;
      if (shipment !== undefined) return { ...shipment, purgedTo: store.purgedTo(partition) };
      const { records, ...rest } = streamedPage(store, partition, range);
      return { packed: encodePacked([records]), ...rest };
    },
    items({ partition, items }) {
      const { frames, ...rest } = serveItems(store, partition, unpackRecordItems(items));
      return { packed: encodeItems(partition, frames), ...rest };
    },
    symbols: async (request, caller) => ({
      answer: await runCooperatively(runtime, serveSymbols(store, kernel, request), caller),
    }),
    rows: ({ partition, level, ranges }) => ({ rows: store.rows(partition, level, ranges) }),
    root: ({ partition }) => replicaSummary(store, partition),
    roots: ({ after, limit }) => ({ roots: roots.page(after, limit) }),
    async verify(request) {
      if (fingerprints === undefined)
        throw new MendlogError('NOT_FOUND', `${nodeId} does not compare fingerprints`);
      await catalog.writes.settled();
      return fingerprintResponse(store, fingerprints, request);
    },
    placeholders: ({ partition, versions }) => ({
      placeholders: integrity.placeholders(partition, versions),
    }),
    repair: async ({ partition, reason, nodes, priority }) => ({
      jobId: await antiEntropy.queue(partition, reason, { nodes, priority }),
    }),
    fence: async ({ partition, counter, purgedTo }) => ({
      raised: await store.fence(partition, counter, purgedTo),
    }),
    purge: async ({ partition, counter }) => void (await purges.raise(partition, counter)),
    purgeDigest: (request) => purgeDigest(store, kernel, request),
    tree: ({ partition, reach }) => treeView(trees, { store }, partition, reach),
    compare: ({ partition, other }) => merkle.compare(partition, other),
  };
}
