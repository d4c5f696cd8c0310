// I39 and I40 beyond the 64 MiB that a scan, listing or export keeps in memory.
import { textCodec } from '@mendlog/client';
import { all } from '@mendlog/test-support/collect';
import { startCluster } from '@mendlog/testing';
import { exportFromCluster } from '@mendlog/transfer';
import { expect, test } from 'vitest';

const CONFLICT = { code: 'CONFLICT' };

/** Counts the items, and makes a change after the one at `place`. */
async function countOf(
  items: AsyncIterable<unknown>,
  place = 0,
  change?: () => Promise<unknown>,
): Promise<number> {
  let count = 0;
  for await (const _ of items) if (++count === place) await change?.();
  return count;
}

test('scan: over 64 MiB of keys, it throws CONFLICT if it has missed or repeated one, and an export warns', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const partition = cluster.client.partition('keys');
  const total = 72_000;
  const keyAt = (i: number) => String(i).padEnd(1000, '.');
  for (let at = 0; at < total; at += 1000)
    await partition.putMany(Array.from({ length: 1000 }, (_, i) => [keyAt(at + i), 0]));
  expect(await countOf(partition.scan({ reverse: true }), 1, () => partition.append(0))).toBe(total);
  await expect(
    countOf(partition.scan({ reverse: true }), 1, () => partition.put(keyAt(0), 1)),
  ).rejects.toMatchObject(CONFLICT);
  await expect(
    countOf(partition.scan(), 64_000, () => partition.put(keyAt(63_500), 1)),
  ).rejects.toMatchObject(CONFLICT);

  const warnings: string[] = [];
  const chunks = exportFromCluster(cluster.client, 'keys', { onWarning: (one) => warnings.push(one) });
  await countOf(chunks, 2, () => partition.put(keyAt(70_000), 1));
  expect(warnings).toEqual([expect.stringContaining('may list twice')]);
}, 180_000);

test('snapshot: over 64 MiB, it streams, and throws CONFLICT if one of its keys is written', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const partition = cluster.client.partition('large@serial', { codec: textCodec });
  const value = 'x'.repeat(1_000_000);
  for (let i = 10; i < 80; i++) await partition.put(`key${i}`, value);
  expect(await countOf(partition.entries({ prefix: 'key' }), 1, () => partition.put('other', ''))).toBe(70);
  expect(await countOf(partition.scan(), 1, () => partition.append(''))).toBe(71);
  const change = () => partition.put('key70', value);
  await expect(countOf(partition.scan(), 1, change)).rejects.toMatchObject(CONFLICT);
  await expect(countOf(partition.entries(), 1, change)).rejects.toMatchObject(CONFLICT);
  expect(await countOf(partition.entries({ limit: 60 }), 1, () => partition.delete('key60'))).toBe(60);
  expect(await all(partition.entries({ prefix: 'other' }))).toHaveLength(1);
}, 180_000);
