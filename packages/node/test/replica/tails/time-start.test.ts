// Tails and consumers that begin at a time.

import type { ConsumeOptions } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { parseCursor } from '@mendlog/transport/tail';
import { expect, test } from 'vitest';

test('start at a time: tails and consumers get the records written since, also after they resume', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const partition = client.partition<string>('p');
  const append = async (value: string): Promise<Date> => {
    const { timeMs = 0 } = (await partition.read((await partition.append(value)).id)) ?? {};
    await expect.poll(Date.now, { interval: 2 }).toBeGreaterThan(timeMs + 2);
    return new Date(timeMs);
  };
  const consume = async (options: ConsumeOptions = {}) => {
    const stop = new AbortController();
    const seen: unknown[] = [];
    await partition.consume('c', (records) => seen.push(...records.map(({ value }) => value)), {
      ...options,
      signal: stop.signal,
      onCaughtUp: () => stop.abort(),
      onGap: (gap) => seen.push(gap),
    });
    return seen;
  };
  const [a, b, c] = [await append('a'), await append('b'), await append('c')];

  const tail = partition.tail({ from: b });
  const { value: first } = await tail.next();
  expect(first).toMatchObject({ value: 'b' });
  expect(parseCursor('p', first?.cursor).sinceMs).toBe(b.getTime());
  const resumed = partition.tail({ from: first?.cursor });
  expect((await resumed.next()).value).toMatchObject({ value: 'c' });
  await Promise.all([tail.return(), resumed.return()]);

  expect(await consume({ from: c })).toEqual(['c']);
  expect(await consume({ from: a })).toEqual([]);
  expect(await client.consumers.reset('p', 'c', { to: b })).toMatchObject({ position: 1, lag: 2 });
  await partition.trim(1);
  expect(await consume()).toEqual(['b', 'c']);
  expect(await client.consumers.reset('p', 'c', { to: new Date('2999-01-01') })).toMatchObject({ lag: 0 });
  expect(await consume()).toEqual([]);
  await append('d');
  expect(await consume()).toEqual([]);
  await client.consumers.reset('p', 'c', { to: new Date(0) });
  expect(await consume()).toEqual(['b', 'c', 'd']);
  expect(await client.consumers.reset('missing', 'c', { to: b })).toMatchObject({ position: 0 });

  const invalid = new Date('soon');
  await expect(partition.tail({ from: invalid }).next()).rejects.toThrow('expected a valid Date');
  await expect(consume({ from: invalid })).rejects.toThrow("expected 'start', 'end', 'now' or a valid Date");
  await expect(client.consumers.reset('p', 'c', { to: invalid })).rejects.toThrow(
    "expected 'start', 'end', 'now' or a valid Date",
  );
});
