/**
 * Checks I27: a put that its client has abandoned never overwrites that client's next acknowledged write of the key.
 * Linearizability alone would allow it, since a write with an unknown outcome may take effect at any later time.
 */

import { compareVersions, decodeFrame, formatVersion } from '@mendlog/core';
import type { Cluster } from '../cluster/cluster.js';
import type { Operation } from '../history/history-line.js';
import type { World } from '../world/world.js';
import type { RecordLedger } from './record-ledger.js';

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

/**
 * Tests a case that random faults seldom produce: a put arrives within its deadline, but after its client's next put.
 */
export async function checkLatePut(cluster: Cluster): Promise<void> {
  const { world, network } = cluster;
  await using client = cluster.connect('hasty');
  const partition = client.partition('loose-late');
  await partition.put('key', 'first');
  await world.scheduler.sleep(1000);
  const [coordinator] = cluster.replicasOf(partition.name);
  const delayMs = world.randomOf('epilogue').between(1200, 3000);
  const restore = network.shape([`hasty>${coordinator?.id}`], { delayMs });
  await partition.put('key', 'old').catch(() => world.count('late put abandoned'));
  const [next] = await partition.putMany([['key', 'new']]);
  restore();
  await world.scheduler.sleep(delayMs + 1000);
  if (next?.ok && (await partition.get('key'))?.value !== 'new')
    world.violated('I27', `a put that was ${delayMs} ms late has replaced the next one`, partition.name);
}

function isLaterWrite(other: Operation, { client, partition, key, end }: Operation): boolean {
  const isSameKey = other.partition === partition && other.key === key;
  return isSameKey && other.op !== 'get' && other.client === client && end !== null && other.start > end;
}
