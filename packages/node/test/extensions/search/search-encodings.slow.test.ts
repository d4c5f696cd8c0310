// Searches return the same results from records in memory and from compressed blocks.

import type { Client, SearchOptions } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { countOf } from '@mendlog/test-support/count';
import { lineFrame } from '@mendlog/test-support/log-lines';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { expect, test } from 'vitest';

const APP_LINE = String.raw`{"msg":"no depot\nLookupError"}`;
const LINES = ['\x1b[31mfailure\x1b[39m: unpaid', JSON.stringify({ log: APP_LINE }), `stderr F ${APP_LINE}`];
const step = (n: number) => JSON.stringify({ time: `2027-01-01T00:00:00.000${n}Z`, step: n });
const filler = counters(10, 1000).map((n) => lineFrame(n));

async function hitsOf(client: Client, options: SearchOptions<{ step: number }>) {
  return await all(client.search('*', 'step:*', options));
}

async function expectAnswers(client: Client) {
  const totals = ['failure', '"failure: unpaid"', 'LookupError', 'log:LookupError'].map(
    async (query) => await countOf(client, '*', query),
  );
  expect(await Promise.all(totals)).toEqual([1, 1, 2, 1]);
  const hits = await hitsOf(client, {});
  expect(hits.map(({ value }) => value.step)).toEqual([4, 3, 2, 1, 0]);
  for (const [i, hit] of hits.entries())
    expect(await hitsOf(client, { limit: 1, after: hits[i - 1]?.cursor })).toEqual([hit]);
  expect(await countOf(client, '*', '*')).toBe(1990);
  expect((await client.query('*', '* | top 1 by (msg)')).rows).toEqual([
    { msg: 'request completed', hits: 1970 },
  ]);
}

test('search: finds coloured and wrapped words, and orders timestamps within a millisecond', async () => {
  await using cluster = await BareCluster.start();
  const groups = Object.entries({ a: [step(3), step(0), step(1), ...LINES], b: [step(4), step(2)] }).map(
    ([name, lines]) => groupOf(name, [...lines.map((line, i) => frame(i + 1, line)), ...filler]),
  );
  await Promise.all(cluster.ids.map((id) => cluster.storeOnlyOn(id, groups)));
  await cluster.withClient(expectAnswers);
  await cluster.stopAll();
  await cluster.startAll();
  await cluster.withClient(expectAnswers);
  await cluster.withClient(async (client) => {
    const [first, ...rest] = await hitsOf(client, {});
    expect(await hitsOf(client, { after: first?.cursor })).toEqual(rest);
    await client.partition('b').trim(1);
    expect(await hitsOf(client, { after: first?.cursor })).toEqual(rest);
  });
});
