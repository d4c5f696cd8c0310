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
} from '@mendlog/core';
import { packSnapshots, storeSnapshots, unpackSnapshots } from '../protocol/packed-snapshots.js';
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
  const sidesHere = (names: readonly string[]) => names.map((partition) => replicaSummary(store, partition));
  let step: ExchangeStep = exchange.start();
  for (;;) {
    checkOpen();
    switch (step.need) {
      case 'sides': {
        const { sides } = await peer.sides.query({ partitions: [...step.partitions] });
        step = exchange.sides(sidesHere(step.partitions), sides);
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
        const wholes = unpackSnapshots(await peer.wholes.query({ partitions: [...step.partitions] }));
        checkSnapshots(step.partitions, wholes);
        const taken = await storeSnapshots(store, wholes);
        count(bytesReceived, wholes);
        step = exchange.pulled(
          wholes.map((whole, i): MovedPartition => {
            const here = replicaSummary(store, whole.records.partition);
            return { here, there: whole.side, isWhole: isWhole(whole) && taken[i] === true };
          }),
        );
        break;
      }
      case 'push': {
        const wholes = partitionSnapshots(store, step.partitions);
        const { sides, taken } = await peer.fill.mutate(packSnapshots(wholes));
        count(bytesSent, wholes);
        step = exchange.pushed(
          wholes.map((whole, i): MovedPartition => {
            const there = sides[i] ?? whole.side;
            return { here: whole.side, there, isWhole: isWhole(whole) && taken[i] === true };
          }),
        );
        break;
      }
      case 'nothing':
        return { ...step.outcome, bytesSent, bytesReceived };
    }
  }
}

function count(bytes: Map<string, number>, wholes: readonly PartitionSnapshot[]): void {
  for (const { records } of wholes)
    bytes.set(records.partition, (bytes.get(records.partition) ?? 0) + records.bytes.length);
}
