// Each scenario runs on an ordinary and on a serial partition of one cluster, and must have the same results on both.

import type { Client, Partition } from '@mendlog/client';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { createNode } from '@mendlog/node';
import { BareCluster, type Create } from '@mendlog/test-support/bare-cluster';
import { all, allValues } from '@mendlog/test-support/collect';
import { countOf } from '@mendlog/test-support/count';
import { describe, expect, test, vi } from 'vitest';
import { memoryStoreOptions } from '../../support/memory-store-options.ts';

vi.setConfig({ testTimeout: 120_000 });

const SOON = { timeout: 30_000 };
const ALL = { consistency: 'ALL' } as const;
const OPTIONS = { reconciliation: {}, retention: { intervalMs: 100 }, tombstones: { purgeIntervalMs: 200 } };

interface Subject {
  readonly client: Client;
  readonly partition: Partition<unknown>;
  /** A pattern that matches only this partition and its relatives. */
  readonly pattern: string;
  /** The name of another partition of the same kind. */
  relative(name: string): string;
}

/** Runs the scenario on both kinds, and expects equal results apart from names, times and origins. */
async function onBoth(
  client: Client,
  name: string,
  scenario: (subject: Subject) => Promise<unknown>,
): Promise<void> {
  const results: string[] = [];
  for (const [kind, suffix] of [
    ['ordinary', ''],
    ['decided', '@serial'],
  ]) {
    const stem = `${name}.${kind}`;
    const result = await scenario({
      client,
      partition: client.partition(`${stem}${suffix}`),
      pattern: `${stem}*`,
      relative: (other) => `${stem}.${other}${suffix}`,
    });
    const text = JSON.stringify(
      result,
      (key, value) => (['timeMs', 'cursor', 'uid'].includes(key) ? undefined : value),
      1,
    );
    results.push(
      text
        .replaceAll(stem, name)
        .replaceAll('@serial', '')
        .replace(/(\d)-[0-9a-z]{13}\b/g, '$1'),
    );
  }
  expect(results[1], name).toBe(results[0]);
}

/** Writes 12 records, of which 9 appends, one key and one tombstone remain. */
async function fill(partition: Partition<unknown>): Promise<void> {
  for (let n = 0; n < 8; n++) await partition.append({ n, level: n % 2 ? 'error' : 'info' });
  await partition.append({ n: 8 }, { idempotencyKey: 'once' });
  await partition.append({ n: 8 }, { idempotencyKey: 'once' });
  await partition.put('kept', { n: 9 });
  await partition.put('gone', { n: 10 });
  await partition.delete('gone');
}

const recordsOf = (partition: Partition<unknown>) => all(partition.scan(ALL));

async function reads({ client, partition, pattern, relative }: Subject): Promise<unknown> {
  await fill(partition);
  await client.partition(relative('more')).append({ n: 20, level: 'error' });
  const names = [pattern, relative('more')];
  const found: unknown[] = [];
  for (let cursor: string | undefined, isFirst = true; isFirst || cursor !== undefined; isFirst = false) {
    const page = await client.query(names, 'level:error | fields _partition, n', { limit: 2, cursor });
    found.push(...page.rows);
    cursor = page.next;
  }
  expect(found).toHaveLength(5);
  return [
    found,
    await recordsOf(partition),
    await all(partition.scan({ reverse: true, limit: 3 })),
    await all(partition.entries()),
    [await partition.get('kept'), await partition.get('gone'), await partition.read(3)],
    (await client.query(partition.name, '* | stats by (level) count() as n | sort by (level)')).rows,
    await countOf(client, pattern, 'error'),
    (await all(client.partitions({ prefix: pattern.slice(0, -1) })))
      .map(({ name }) => name)
      .sort((a, b) => a.length - b.length),
  ];
}

async function tails({ partition }: Subject): Promise<unknown> {
  await partition.append('before');
  const onBegin = vi.fn();
  const tail = partition.tail({ onBegin });
  const first = tail.next();
  await vi.waitFor(() => expect(onBegin).toHaveBeenCalled(), SOON);
  await partition.put('k', 1);
  const { value: put } = await first;
  await partition.delete('k');
  const { value: deleted } = await tail.next();
  await tail.return();
  await partition.append('after');
  const resumed = partition.tail({ from: deleted?.cursor });
  const { value: after } = await resumed.next();
  await resumed.return();
  expect(after).toMatchObject({ value: 'after' });
  return [put, deleted, after];
}

async function consumers({ client, partition, pattern, relative }: Subject): Promise<unknown> {
  await partition.appendAll(['a', 'bad', 'b']);
  await client.partition(relative('more')).append('c');
  const deadLetter = `dead.${partition.name}`;
  const [stop, handled] = [new AbortController(), new Set<unknown>()];
  const consuming = client.consume(
    pattern,
    'worker',
    (records) => {
      if (records.some(({ value }) => value === 'bad')) throw new Error('bad');
      for (const { value } of records) handled.add(value);
    },
    { signal: stop.signal, deadLetter, attemptsMax: 1, batchRecordsMax: 1, onError() {} },
  );
  await expect.poll(() => handled.size, SOON).toBe(3);
  await client.partition(relative('late')).append('d');
  await expect.poll(() => handled.size, SOON).toBe(4);
  stop.abort();
  await consuming;

  await partition.append('e');
  const [again, resumed] = [new AbortController(), [] as unknown[]];
  await partition.consume('worker', (records) => void resumed.push(...records.map(({ value }) => value)), {
    signal: again.signal,
    onCaughtUp: () => again.abort(),
  });
  const dead = await all(client.partition(deadLetter).scan());
  expect([resumed, dead.length]).toEqual([['e'], 1]);
  return [[...handled].sort(), dead];
}

async function removals({ client, partition, relative }: Subject): Promise<unknown> {
  await fill(partition);
  const { trimmedTo } = await partition.trim(3);
  const trimmed = await recordsOf(partition);
  await partition.update({ retention: { maxRecords: 4 } });
  await expect.poll(async () => (await recordsOf(partition)).length, SOON).toBeLessThanOrEqual(4);
  await partition.drop();
  const dropped = [await partition.details(), await recordsOf(partition)];
  const reused = await partition.append({ n: 'new' }, { idempotencyKey: 'once' });

  const [exact, matched] = [client.partition(relative('exact')), client.partition(relative('matched.1'))];
  await client.retention.set(exact.name, { maxAgeMs: 1 });
  await client.retention.set(`${matched.name.replace(/1.*/, '')}*`, { maxAgeMs: 1 });
  const next: number[] = [];
  for (const ruled of [exact, matched]) {
    await fill(ruled);
    // A rule leaves the current values of keys.
    await expect.poll(() => recordsOf(ruled), SOON).toMatchObject([{ key: 'kept' }]);
    next.push((await ruled.put('kept', 1)).id);
  }
  return [trimmedTo, trimmed, dropped, reused.id, next];
}

const inMemory: Create = ({ dataDir: _, id = '', ...options }) =>
  createNode({ ...options, id, store: new MemoryStore({ ...memoryStoreOptions(), storeId: id }) });

describe.each<[string, Create]>([
  ['the default engine', createNode],
  ['a custom engine', inMemory],
])('serial partitions on %s', (_, create) => {
  test('reads, tails, consumers and removals are as in ordinary ones', async () => {
    await using cluster = await BareCluster.start(3, OPTIONS, create);
    const client = cluster.client('n1');
    for (const scenario of [reads, tails, consumers, removals]) await onBoth(client, scenario.name, scenario);
    await expect.poll(() => client.cluster.verify(), SOON).toMatchObject({ isEqual: true });
  });
});

test('serial partitions: a replica that missed writes, or lost its disk, heals as in ordinary ones', async () => {
  await using cluster = await BareCluster.start(3, OPTIONS);
  await onBoth(cluster.client('n1'), 'healed', async ({ client, partition, pattern }) => {
    await partition.append('first');
    await cluster.stop('n3');
    await fill(partition);
    await cluster.start('n3');
    await cluster.converged();
    await cluster.restartEmpty('n2');
    await cluster.allSeen();
    await expect.poll(() => client.cluster.verify({ deep: true }), SOON).toMatchObject({ isEqual: true });
    await partition.append('last', ALL);
    return [await recordsOf(partition), await countOf(client, pattern, '', ALL)];
  });
});

test('serial partitions: they move to new members under writes, as ordinary ones do', async () => {
  await using cluster = BareCluster.empty();
  await cluster.form(['a', 'b', 'c']);
  for (const id of ['d', 'e', 'f']) await cluster.start(id);
  const client = cluster.client('c');
  await onBoth(client, 'moved', async ({ partition }) => fill(partition).then(() => recordsOf(partition)));
  const counter = client.partition<number>('counter@serial');
  let [isOver, count] = [false, 0];
  const writing = (async () => {
    for (; !isOver; count++)
      await counter.writeAll(
        [
          { put: 'n', value: count },
          { append: count, ifHead: 2 * count },
        ],
        { idempotencyKey: `${count}` },
      );
  })();
  const moving = (async () => {
    await client.cluster.change({ add: ['d', 'e', 'f'] });
    await client.cluster.change({ remove: ['a', 'b', 'c'] });
  })().finally(() => {
    isOver = true;
  });
  await Promise.all([moving, writing]);
  for (const id of ['a', 'b', 'c']) await cluster.stop(id);
  const after = cluster.client('d');
  await onBoth(after, 'moved', async ({ partition }) => fill(partition).then(() => recordsOf(partition)));
  expect(await after.partition(counter.name).head()).toBe(2 * count);
  expect(await allValues(after.partition(counter.name).scan())).toHaveLength(count + 1);
});
