/**
 * Runs an exchange with one peer: core's state machine compares many partitions at once, and selects those to
 * transfer as snapshots.
 */

import {
  checkSnapshots,
  Exchange,
  type ExchangedPartition,
  type ExchangeStep,
  isWhole,
  type MovedPartition,
  type PartitionSnapshot,
  partitionSnapshots,
  replicaSummary,
} from '@mendlog/core/repair';
import { packSnapshots, storeSnapshots, unpackSnapshots } from '../../protocol/packed-snapshots.js';
import { adoptTrim } from './adopt-trim.js';
import type { SessionPeers } from './run-session.js';

export interface ExchangeReport {
  /** Partitions that are now equal on both replicas. */
  readonly equal: ReadonlyMap<string, ExchangedPartition>;
  /** Partitions that need their own session. */
  readonly left: readonly string[];
  /** Bytes of records. */
  readonly bytesSent: ReadonlyMap<string, number>;
  readonly bytesReceived: ReadonlyMap<string, number>;
}

export async function runExchange(
  { store, purges, peer: connection }: Required<Omit<SessionPeers, 'kernel' | 'runtime'>>,
  partitions: readonly string[],
  /** Throws if the node is closing. */
  checkOpen: () => void = () => {},
): Promise<ExchangeReport> {
  const { peer } = connection.call;
  const exchange = new Exchange(partitions);
  const bytesSent = new Map<string, number>();
  const bytesReceived = new Map<string, number>();
  const localSummaries = (names: readonly string[]) =>
    names.map((partition) => replicaSummary(store, partition));
  let step: ExchangeStep = exchange.start();
  for (;;) {
    checkOpen();
    switch (step.need) {
      case 'sides': {
        const { sides } = await peer.sides.query({ partitions: [...step.partitions] });
        step = exchange.sides(localSummaries(step.partitions), sides);
        break;
      }
      case 'raise':
        await Promise.all(
          step.marks.map(async ({ partition, trimTo, purgeTo }) => {
            if (trimTo > store.trimmedTo(partition)) await adoptTrim(store, { partition, counter: trimTo });
            if (purgeTo > store.purgedTo(partition))
              exchange.fetched(partition, await purges.raise(partition, purgeTo));
          }),
        );
        step = exchange.raised();
        break;
      case 'pull': {
        const snapshots = unpackSnapshots(await peer.wholes.query({ partitions: [...step.partitions] }));
        checkSnapshots(step.partitions, snapshots);
        const taken = await storeSnapshots(store, snapshots);
        count(bytesReceived, snapshots);
        step = exchange.pulled(
          snapshots.map((snapshot, i): MovedPartition => {
            const here = replicaSummary(store, snapshot.records.partition);
            return { here, there: snapshot.side, isWhole: isWhole(snapshot) && taken[i] === true };
          }),
        );
        break;
      }
      case 'push': {
        const snapshots = partitionSnapshots(store, step.partitions);
        const { sides, taken } = await peer.fill.mutate(packSnapshots(snapshots));
        count(bytesSent, snapshots);
        step = exchange.pushed(
          snapshots.map((snapshot, i): MovedPartition => {
            const there = sides[i] ?? snapshot.side;
            return { here: snapshot.side, there, isWhole: isWhole(snapshot) && taken[i] === true };
          }),
        );
        break;
      }
      case 'nothing':
        return { ...step.outcome, bytesSent, bytesReceived };
    }
  }
}

function count(bytes: Map<string, number>, snapshots: readonly PartitionSnapshot[]): void {
  for (const { records } of snapshots)
    bytes.set(records.partition, (bytes.get(records.partition) ?? 0) + records.bytes.length);
}
