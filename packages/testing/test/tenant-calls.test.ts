// Keyed batches and listings, as a service with a partition for each tenant uses them.

import { all } from '@mendlog/test-support/collect';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

const KEYED = { idempotencyKey: 'request' };

test('appendAll: a batch that conflicts stores nothing, also against keys without a batch hash', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  // Single appends store their keys as appendAll did in earlier releases.
  for (const [method, others] of [
    ['appendAll', ['xab', 'axc', 'abc', 'a', 'ba']],
    ['append', ['xab', 'axc', 'ba']],
  ] as const) {
    const log = cluster.client.partition(method);
    if (method === 'appendAll') await log.appendAll([...'ab'], KEYED);
    else
      for (const [i, value] of [...'ab'].entries())
        await log.append(value, { idempotencyKey: `request#${i}` });
    for (const other of others)
      await expect(log.appendAll([...other], KEYED)).rejects.toMatchObject({ code: 'IDEMPOTENCY_CONFLICT' });
    expect((await log.appendAll([...'ab'], KEYED)).map(({ isRepeat }) => isRepeat)).toEqual([true, true]);
    expect(await all(log.scan())).toHaveLength(2);
  }
  const raced = cluster.client.partition('raced');
  await Promise.allSettled(['ab', 'axyz'].map((values) => raced.appendAll([...values], KEYED)));
  expect(
    (await all(raced.scan()))
      .map(({ value }) => value)
      .sort()
      .join(''),
  ).toMatch(/^(ab|axyz)$/);

  const corrected = cluster.client.partition('corrected');
  await expect(corrected.appendAll([1, 2n], KEYED)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  expect((await corrected.appendAll([1, 2], KEYED)).map(({ isRepeat }) => isRepeat)).toEqual([false, false]);
  await expect(corrected.appendAll([1, 2, 3, 4n], KEYED)).rejects.toThrow('index 3');
  expect((await corrected.details())?.records).toBe(2);
});

test('partitions: a prefix selects exactly the names that begin with it', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const names = ['-', 'a', 'a-', 'a.', 'a.b', 'a0', 'az', 'azz', 'b', 'b.a'];
  await Promise.all(names.map((name) => cluster.client.partition(name).append(1)));
  for (const prefix of ['', 'c', ...names])
    expect((await all(cluster.client.partitions({ prefix }))).map(({ name }) => name)).toEqual(
      names.filter((name) => name.startsWith(prefix)),
    );
  await expect(all(cluster.client.partitions({ prefix: 'a*' }))).rejects.toThrow('without *');
});
