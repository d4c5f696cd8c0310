// `sort by (_time)` returns pages that are exactly the newest-first result in reverse.
import type { Client } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { frame, groupOf } from '@mendlog/test-support/records';
import { expect, test } from 'vitest';

const START_MS = 1_798_000_000_000;
/** Times repeat, differ within a millisecond and arrive late. The counters cover three spans of the digest tree. */
const EVENTS = Array.from({ length: 24_000 }, (_, n) => {
  const ms = START_MS + (n % 97 === 0 ? (n * 7919) % 3000 : n >> 3);
  const time = new Date(ms).toISOString().replace('Z', `${n % 3}00000Z`);
  return { time, n, level: n % 5 === 0 ? 50 : 30, msg: `request completed ${'x'.repeat(250)}` };
});
const partitionOf = (n: number) => (n % 4 === 0 ? 'a' : 'b');
const OLDEST_FIRST = EVENTS.toSorted(
  (a, b) => a.time.localeCompare(b.time) || partitionOf(b.n).localeCompare(partitionOf(a.n)) || a.n - b.n,
);

async function numbersOf(client: Client, query: string, options = {}) {
  const numbers = [];
  let cursor: string | undefined;
  do {
    const { rows, next } = await client.query('*', query, { limit: 1000, ...options, cursor });
    numbers.push(...rows.map(({ n }) => n));
    cursor = next;
  } while (cursor !== undefined);
  return numbers;
}

async function expectAnswers(client: Client) {
  const all = OLDEST_FIRST.map(({ n }) => n);
  expect(await numbersOf(client, '* | sort by (_time)')).toEqual(all);
  expect(await numbersOf(client, 'level:50 | sort by (_time) | limit 90', { limit: 7 })).toEqual(
    all.filter((n) => n % 5 === 0).slice(0, 90),
  );
  const range = { fromTimeMs: START_MS + 1000, toTimeMs: START_MS + 1099, limit: 33 };
  const newestFirst = await numbersOf(client, '*', range);
  expect(newestFirst.length).toBeGreaterThan(700);
  expect(await numbersOf(client, '* | sort by (_time) | fields n', range)).toEqual(newestFirst.toReversed());
}

test('query: oldest first has no limit, in memory, in blocks, and where replicas differ', async () => {
  await using cluster = await BareCluster.start();
  const groupsOf = (events: typeof EVENTS) =>
    [...Map.groupBy(events, ({ n }) => `${partitionOf(n)} ${n >> 12}`)].map(([name, own]) =>
      groupOf(
        name[0] ?? '',
        own.map((event) => frame(1 + 6 * event.n, JSON.stringify(event))),
      ),
    );
  for (const id of cluster.ids)
    for (const group of groupsOf(id === 'n1' ? EVENTS.filter(({ n }) => n % 5000 > 0) : EVENTS))
      await cluster.storeOnlyOn(id, [group]);
  await cluster.withClient(expectAnswers);
  await cluster.stopAll();
  await cluster.startAll();
  await cluster.withClient(expectAnswers);
});
