// Resuming a tail of patterns from its cursor, in Node.js and in a page.
import { createClient as createPageClient } from '@mendlog/browser';
import { createClient, type TailGap } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { counters } from '@mendlog/test-support/records';
import { takeUntil, valuesUntil } from '@mendlog/test-support/tails';
import { expect, test, vi } from 'vitest';

const clientOf = (cluster: BareCluster) =>
  createClient({ nodes: Object.values(cluster.urls), timeoutMs: 20_000 });

test('pattern tail: the last cursor of a backlog resumes after it', async () => {
  await using cluster = await BareCluster.start(1);
  await using client = clientOf(cluster);
  const page = createPageClient({ url: cluster.urlOf('n1') });
  for (const i of counters(1, 20)) await client.partition(`chat.${i}`).appendAll([1, 2]);
  const wallMs = Date.now;
  using _later = vi.spyOn(Date, 'now').mockImplementation(() => wallMs() + 60_000);
  for (const reader of [client, page]) {
    const take = async (from: string | undefined, count: number) => {
      await using tail = reader.tail('chat.*', { from });
      return await takeUntil<{ value?: unknown; cursor: string }>(tail, (_, taken) => taken === count);
    };
    const old = reader === client ? 40 : 41;
    const backlog = await take('start', old);
    expect(await take(backlog[0]?.cursor, old)).toHaveLength(old);
    if (reader === client) await client.partition('chat.1').append('new');
    expect(await take(backlog.at(-1)?.cursor, 1)).toMatchObject([{ value: 'new' }]);
  }
  await expect(page.partition('chat.1').tail({ from: '2' }).next()).rejects.toThrow('takes no number');
});

test('pattern tail: records that were trimmed since a cursor are a gap, and older ones are not', async () => {
  await using cluster = await BareCluster.start();
  await using client = clientOf(cluster);
  const write = async (name: string, values: unknown[], trimmedTo: number) => {
    await client.partition(name).appendAll(values, { consistency: 'ALL' });
    await client.partition(name).trim(trimmedTo);
  };
  await write('chat.old', [1, 2], 2);
  const [wallMs, date] = [Date.now, new Date()];
  await expect.poll(wallMs, { timeout: 5000 }).toBeGreaterThan(date.getTime() + 500);
  await using first = client.tail('chat.*');
  await client.partition('chat.seen').append('seen');
  const from = (await first.next()).value?.cursor;
  await write('chat.emptied', [1, 2], 2);
  await write('chat.rest', [1, 2, 'kept'], 2);
  await cluster.stop('n1');
  await cluster.start('n1');
  await cluster.allSeen();
  for (const reader of [client, createPageClient({ url: cluster.urlOf('n1') })]) {
    const gaps: TailGap[] = [];
    await using told = reader.tail('chat.*', { from, onGap: (gap) => gaps.push(gap) });
    await valuesUntil(told, 'kept');
    expect(gaps.map(({ partition, to }) => `${partition} ${to}`).sort()).toEqual([
      'chat.emptied 2',
      'chat.rest 2',
    ]);
    await expect(reader.tail('chat.*', { from }).next()).rejects.toMatchObject({ code: 'RECORDS_MISSED' });
    for (const start of ['start', date] as const) {
      await using fresh = reader.tail('chat.*', { from: start });
      expect(await valuesUntil(fresh, 'kept')).toContain('kept');
    }
  }
});
