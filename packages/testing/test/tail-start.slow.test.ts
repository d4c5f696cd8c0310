// I42: a tail starts when `tail()` is called, however late it is first read.
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { expect, test } from 'vitest';

test.for([
  [1, 'replies', 'QUORUM'],
  [3, 'replies', 'ONE'],
  [3, 'replies', 'QUORUM'],
  [3, 'replies@serial', 'QUORUM'],
] as const)(
  'tail: gets the append after the call, and not the one before (%i nodes, %s, %s)',
  async ([nodes, name, consistency]) => {
    await using cluster = await BareCluster.start(nodes);
    const [log, other] = [cluster.client('n1').partition(name), cluster.client('n1').partition(name)];
    for (let round = 0; round < 50; round++) {
      // At ONE, the replicas that tell the tail its start may all lack this record.
      await log.append('earlier', { consistency: 'QUORUM' });
      await using tail = log.tail();
      await (round % 2 === 0 ? log : other).append(round, { consistency });
      expect((await tail.next()).value?.value).toBe(round);
    }
  },
);

test('tail: starts at the call of a client that has not connected yet, and its cursor resumes', async () => {
  await using cluster = await BareCluster.start(3);
  const writer = cluster.client('n1').partition('replies');
  await writer.append('earlier', { consistency: 'ALL' });
  const longAfterMs = Date.now() + 1000;
  await expect.poll(() => Date.now(), { timeout: 5000 }).toBeGreaterThan(longAfterMs);
  const log = cluster.client('n2').partition('replies');
  await using tail = log.tail();
  await writer.appendAll([1, 2]);
  const { value: first } = await tail.next();
  await using resumed = log.tail({ from: first?.cursor });
  expect([first?.value, (await resumed.next()).value?.value]).toEqual([1, 2]);
});

test('tail: starts at the call although only one replica is left (ONE)', async () => {
  await using cluster = await BareCluster.start(3);
  const log = cluster.client('n1', { consistency: 'ONE' }).partition('replies');
  await log.append('earlier', { consistency: 'ALL' });
  await using tail = log.tail();
  await log.append('the reply', { consistency: 'ALL' });
  for (const id of ['n2', 'n3']) await cluster.stop(id);
  expect((await tail.next()).value?.value).toBe('the reply');
});
