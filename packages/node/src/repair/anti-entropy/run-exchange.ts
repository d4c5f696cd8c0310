/**
 * Runs an exchange with one peer: core's state machine compares many partitions at once, and selects those to
 * transfer as snapshots.
 */

import { ALL_COUNTERS } from '@mendlog/core';
import {
  bytesOfGroups,
  checkSnapshots,
  EMPTY_REPLICA,
  Exchange,
  type ExchangeOutcome,
  type ExchangeStep,
  hasAllRecords,
  type MovedPartition,
  missingByRoots,
  partitionFrames,
  partitionSnapshots,
  type ReplicaSummary,
  replicaSummary,
} from '@mendlog/core/repair';
import { packSnapshots, unpackSnapshots } from '../../protocol/packed-snapshots.ts';
import { bulkCalls } from '../../protocol/peer-calls/repair-calls.ts';
import { packedBytes } from '../copying/healing-link.ts';
import { adoptTrim } from './adopt-trim.ts';
import type { RepairPeers } from './session-peers.ts';
import { storeSnapshots } from './store-snapshots.ts';

export async function runExchange(
  replicas: RepairPeers,
  partitions: readonly string[],
): Promise<ExchangeOutcome> {
  const { runtime, store, purges, link, signal, onProgress } = replicas;
  const { peer } = replicas.peer.call;
  const exchange = new Exchange(partitions);
  const theirs = new Map<string, ReplicaSummary>();
  const localSummaries = (names: readonly string[]) =>
    names.map((partition) => replicaSummary(store, partition));
  let step: ExchangeStep = exchange.start();
  for (;;) {
    link.intake.checkOpen();
    switch (step.need) {
      case 'summaries': {
        const names = [...step.partitions];
        const { sides: summaries } = await bulkCalls(peer).summaries.query({ partitions: names });
        const ours = localSummaries(names);
        step = exchange.onSummaries(ours, summaries);
        for (const [i, partition] of names.entries()) {
          const [here, there] = [ours[i] ?? EMPTY_REPLICA, summaries[i] ?? EMPTY_REPLICA];
          theirs.set(partition, there);
          onProgress(partition, { missing: missingByRoots(here.root, there.root) });
        }
        break;
      }
      case 'raise':
        await Promise.all(
          step.marks.map(async ({ partition, trimTo, purgeTo }) => {
            if (trimTo > store.trimmedTo(partition)) await adoptTrim(store, { partition, counter: trimTo });
            if (purgeTo <= store.purgedTo(partition)) return;
            const fetched = await purges.raise(partition, purgeTo, (more) => onProgress(partition, more));
            exchange.onFetched(partition, fetched);
          }),
        );
        step = exchange.onWatermarksRaised();
        break;
      case 'pull': {
        const reservation = await link.intake.reserve(
          new Map(step.partitions.map((partition) => [partition, ALL_COUNTERS])),
          signal,
        );
        let backoffMs: number;
        try {
          step = exchange.onRechecked(localSummaries(step.partitions));
          if (step.need === 'pull') step = exchange.onPulled(await pull(replicas, [...step.partitions]));
          backoffMs = reservation.backoffMs();
        } finally {
          reservation.release();
        }
        if (backoffMs > 0) await runtime.pause(backoffMs);
        break;
      }
      case 'push':
        step = exchange.onPushed(await push(replicas, step.partitions, theirs));
        break;
      case 'nothing':
        for (const [partition, { recordsCompared }] of step.outcome.equal)
          onProgress(partition, { recordsCompared });
        return step.outcome;
    }
  }
}

async function pull(
  { store, peer, link, onProgress }: RepairPeers,
  partitions: string[],
): Promise<MovedPartition[]> {
  const snapshots = unpackSnapshots(
    await link.pull(
      (bytesMax) => bulkCalls(peer.call.peer).fetchSnapshots.query({ partitions, bytesMax }),
      packedBytes,
    ),
  );
  checkSnapshots(partitions, snapshots);
  const { taken, added } = await storeSnapshots({ store, intake: link.intake }, snapshots);
  return snapshots.map((snapshot, i) => {
    const { partition, bytes } = snapshot.records;
    onProgress(partition, { recordsRepaired: added[i] ?? 0, bytesReceived: bytes.length });
    return {
      here: replicaSummary(store, partition),
      there: snapshot.side,
      isCopied: hasAllRecords(snapshot) && taken[i] === true,
    };
  });
}

/**
 * Sends snapshots of the partitions to the peer, and updates `theirs`, the peer's last known summaries. If the peer
 * requests none of a partition's records, its summary stays as it was and the next round compares it again.
 */
async function push(
  { store, peer, link, onProgress }: RepairPeers,
  partitions: readonly string[],
  theirs: Map<string, ReplicaSummary>,
): Promise<MovedPartition[]> {
  const slices = link.intake.pacer.begin();
  const snapshots = partitionSnapshots(store, partitions, link.pushBytesMax);
  const all = snapshots.map(({ records }) => records);
  await slices.did(bytesOfGroups(all));
  const ours = new Map(snapshots.map(({ records, side }) => [records.partition, side]));
  const there = (partition: string): ReplicaSummary => theirs.get(partition) ?? EMPTY_REPLICA;
  const refused = new Set<string>();
  await link.push(partitionFrames(all), {
    peer,
    async send(groups, claim) {
      const page = groups.map((records) => ({ records, side: ours.get(records.partition) ?? EMPTY_REPLICA }));
      const { sides, taken, added } = await bulkCalls(peer.call.peer).storeSnapshots.mutate({
        ...packSnapshots(page),
        claim,
      });
      for (const [i, { partition, bytes }] of groups.entries()) {
        const side = sides[i] ?? EMPTY_REPLICA;
        onProgress(partition, { recordsRepaired: added[i] ?? 0, bytesSent: bytes.length, isPush: true });
        theirs.set(partition, side);
        if (taken[i] !== true) refused.add(partition);
      }
    },
  });
  return snapshots.map((snapshot) => {
    const { partition } = snapshot.records;
    return {
      here: snapshot.side,
      there: there(partition),
      isCopied: hasAllRecords(snapshot) && !refused.has(partition),
    };
  });
}
