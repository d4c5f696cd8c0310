/**
 * Checks I27: a put that its client has abandoned never overwrites that client's next acknowledged write of the key.
 * Linearizability alone would allow it, since a write with an unknown outcome may take effect at any later time.
 */

import { compareVersions, decodeFrame, formatVersion } from '@mendlog/core';
import type { Operation } from '../history/history-line.ts';
import type { World } from '../world/world.ts';
import type { RecordLedger } from './record-ledger.ts';

export function checkAbandonedWrites(
  world: World,
  ledger: RecordLedger,
  operations: readonly Operation[],
): void {
  for (const put of operations) {
    if (put.op !== 'put' || put.outcome !== 'unknown') continue;
    const { partition, key, value } = put;
    // Values are unique, so a value identifies its write.
    const stored = ledger
      .all(partition)
      .find(({ frame }) => Buffer.from(decodeFrame(frame).value).toString() === value);
    if (stored === undefined) continue;
    world.count('abandoned put stored');
    for (const { version } of operations.filter((other) => isLaterWrite(other, put)))
      if (version !== null && compareVersions(stored.version, version) > 0)
        world.violated(
          'I27',
          `the abandoned put of ${key}=${value} is ${stored.name}, and its client then wrote ${formatVersion(version)}`,
          partition,
        );
  }
}

function isLaterWrite(other: Operation, { client, partition, key, end }: Operation): boolean {
  const isSameKey = other.partition === partition && other.key === key;
  return isSameKey && other.op !== 'get' && other.client === client && end !== null && other.start > end;
}
