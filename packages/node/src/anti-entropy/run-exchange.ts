/**
 * Performs an exchange between this replica and one peer: core's state machine compares many partitions at once, and names
 * those that are to be moved whole.
 */

import {
  checkWholes,
  Exchange,
  type ExchangedPartition,
  type ExchangeStep,
  isWhole,
  type MovedPartition,
  sideSummary,
  type WholePartition,
  wholePartitions,
} from '@mendlog/core';
import { adoptTrim } from './adopt-trim.js';
import { packWholes, storeWholes, unpackWholes } from './packed-wholes.js';
import type { SessionPeers } from './run-session.js';

export interface ExchangeReport {
  /** Partitions that both sides hold alike now. */
  readonly equal: ReadonlyMap<string, ExchangedPartition>;
  /** Need a session each. */
  readonly left: readonly string[];
  /** Bytes of records. */
  readonly bytesSent: ReadonlyMap<string, number>;
  readonly bytesReceived: ReadonlyMap<string, number>;
}

export async function runExchange(
  { store, purges, peer: connection }: Required<Omit<SessionPeers, 'kernel'>>,
  partitions: readonly string[],
  /** Throws where the node ends meanwhile. */
  checkGoesOn: () => void = () => {},
): Promise<ExchangeReport> {
  const { peer } = connection.call;
  const exchange = new Exchange(partitions);
  const bytesSent = new Map<string, number>();
  const bytesReceived = new Map<string, number>();
  const sidesHere = (names: readonly string[]) => names.map((partition) => sideSummary(store, partition));
  let step: ExchangeStep = exchange.start();
  for (;;) {
    checkGoesOn();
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
        const wholes = unpackWholes(await peer.wholes.query({ partitions: [...step.partitions] }));
        checkWholes(step.partitions, wholes);
        const taken = await storeWholes(store, wholes);
        count(bytesReceived, wholes);
        step = exchange.pulled(
          wholes.map((whole, i): MovedPartition => {
            const here = sideSummary(store, whole.records.partition);
            return { here, there: whole.side, isWhole: isWhole(whole) && taken[i] === true };
          }),
        );
        break;
      }
      case 'push': {
        const wholes = wholePartitions(store, step.partitions);
        const { sides, taken } = await peer.fill.mutate(packWholes(wholes));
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

function count(bytes: Map<string, number>, wholes: readonly WholePartition[]): void {
  for (const { records } of wholes)
    bytes.set(records.partition, (bytes.get(records.partition) ?? 0) + records.bytes.length);
}
