/** The fields of a node's health that concern damage. */
import { type DamagedBlock, formatVersion } from '@mendlog/core';
import { recordsIn } from '@mendlog/core/repair';
import type { NodeTotals } from '../../protocol/node-status.js';
import type { LossRecorder } from './loss-recorder.js';

const NAMED_MAX = 10;

export function lossTotals(parts: {
  readonly losses: LossRecorder;
  readonly corruptRecords: { isLost(block: DamagedBlock): boolean };
}): Pick<NodeTotals, 'losses' | 'lostRecords' | 'lostStores' | 'corruptRecords'> {
  const [losses, damaged] = [parts.losses.recent(), parts.losses.damaged()];
  const own = losses.filter(({ status, node }) => status === 'lost' && node === undefined);
  const count = recordsIn(own.find(({ cause }) => cause === 'corrupt records')?.partitions ?? []);
  const confirmed = damaged.filter((block) => parts.corruptRecords.isLost(block));
  // After a restart, the replicas have yet to confirm which blocks the saved loss is in.
  const named = confirmed.length > 0 ? confirmed : damaged;
  const lostStores = own.flatMap(({ cause, places }) => (cause === 'damaged store' ? places : []));
  return {
    lostRecords: count > 0 ? { count, first: firstRecords(named) } : undefined,
    lostStores: lostStores.length > 0 ? lostStores : undefined,
    ...(losses.length > 0 && { losses }),
    ...(recordsIn(damaged) > count && { corruptRecords: recordsIn(damaged) - count }),
  };
}

function firstRecords(blocks: readonly DamagedBlock[]): { partitionId: string; version: string }[] {
  const first = [];
  for (const { partition, versions } of blocks) {
    if (first.length === NAMED_MAX) break;
    for (const version of versions().slice(0, NAMED_MAX - first.length))
      first.push({ partitionId: partition, version: formatVersion(version) });
  }
  return first;
}
