// Large results do not hold the event loop. The tests count the work in each of its turns.
import type { Client } from '@mendlog/client';
import type { AppRouter } from '@mendlog/node';
import { planQuery } from '@mendlog/query';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { createTRPCClient, createWSClient, httpBatchLink, httpBatchStreamLink, wsLink } from '@trpc/client';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { scanThread } from '../../../src/extensions/search/scan-thread.ts';

const START_MS = 1_798_000_000_000;
const GROUPS = 20_000;
const STATS = '{partition="many"} | stats by (id) count() a, sum(n) b';
const RANGE = { step: '1s', start: `${START_MS}`, end: `${START_MS + GROUPS * 1000}` };

let cluster: BareCluster;
let client: Client;

beforeAll(async () => {
  cluster = await BareCluster.start(1);
  client = cluster.client('n1');
  const linesOf = (length: number, fieldsOf: (n: number) => object) =>
    Array.from({ length }, (_, n) => ({ time: START_MS + n * 1000, n, ...fieldsOf(n) }));
  await client.partition('many').appendAll(linesOf(GROUPS, (n) => ({ id: `${n}`.padEnd(100, '-') })));
  await client.partition('wide').appendAll(linesOf(GROUPS, (n) => ({ [`key${n}`]: 'x' })));
});

afterEach(() => void vi.restoreAllMocks());
afterAll(() => cluster[Symbol.asyncDispose]());

async function ask(path: string, parameters: Record<string, string>): Promise<string> {
  const response = await fetch(`${cluster.urlOf('n1')}${path}?${new URLSearchParams(parameters)}`);
  return response.ok ? await response.text() : `${response.status} ${await response.text()}`;
}

/** Also returns the most characters that were joined or written as JSON, in one turn of the event loop. */
async function counted<Result>(work: () => Promise<Result>): Promise<{ result: Result; most: number }> {
  const [{ stringify }, { join }] = [JSON, Array.prototype];
  let [characters, most] = [0, 0];
  const count = (text: string): string => {
    if (characters === 0) setImmediate(() => (characters = 0));
    characters += text?.length ?? 0;
    most = Math.max(most, characters);
    return text;
  };
  // Spies would remember every call.
  JSON.stringify = (...args: [unknown]) => count(stringify(...args));
  Array.prototype.join = function (separator) {
    return count(join.call(this, separator));
  };
  try {
    return { result: await work(), most };
  } finally {
    [JSON.stringify, Array.prototype.join] = [stringify, join];
  }
}

test.for<[string, Record<string, string>, mark: RegExp, count: number]>([
  ['query', { query: '{partition="wide"} n:<1500', format: 'csv' }, /,x/g, 1500],
  ['query', { query: STATS }, /"b"/g, GROUPS],
  ['stats_query', { query: STATS, time: RANGE.end }, /__name__/g, 2 * GROUPS],
  ['stats_query_range', { query: STATS, ...RANGE }, /__name__/g, 2 * GROUPS],
  ['hits', { query: '{partition="many"}', field: 'id', step: '1w' }, /total/g, GROUPS],
  ['field_values', { query: '{partition="many"}', field: 'id' }, /hits/g, GROUPS],
  ['/api/query', { partition: 'many', q: '* | stats by (id) count() a' }, /"a"/g, GROUPS],
  ['/trpc/search.rows', { input: '{"partition":"many","q":"* | stats by (id) count() a"}' }, /"a"/g, GROUPS],
])('event loop: %s makes a large response in slices (%j)', async ([route, parameters, mark, count]) => {
  const path = route.startsWith('/') ? route : `/select/logsql/${route}`;
  const { result: text, most } = await counted(() => ask(path, parameters));
  expect(text.match(mark)?.length).toBe(count);
  expect(text.length).toBeGreaterThan(2_000_000);
  expect(most).toBeLessThan(1_000_000);
});

test.for(['streamed batch', 'unusual batch', 'WebSocket'] as const)(
  "event loop: a large response passes tRPC's adapter in slices (%s)",
  async (way) => {
    const url = `${cluster.urlOf('n1')}/trpc`;
    const socket = createWSClient({ url: url.replace('http', 'ws'), lazy: { enabled: true, closeMs: 0 } });
    const link = {
      'streamed batch': httpBatchStreamLink({ url }),
      // A parameter of this name selects the adapter, as does an application that parses the body.
      'unusual batch': httpBatchLink({ url: `${url}?connectionParams={}` }),
      WebSocket: wsLink({ client: socket }),
    }[way];
    const { rows } = createTRPCClient<AppRouter>({ links: [link] }).search;
    // These would be changed by a careless replacement of text.
    const odd = { id: crypto.randomUUID(), text: "$& $' é😀" };
    await client.partition(`odd-${odd.id}`).append(odd);
    const large = { partition: 'many', q: '* | stats by (id) count() a | sort by (id)' };
    const inputs = [large, { partition: `odd-${odd.id}`, q: '* | fields id, text' }, large];
    const expected = await Promise.all(
      inputs.map(async (input) => JSON.parse(await ask('/api/query', input))),
    );
    const { result, most } = await counted(() => Promise.all(inputs.map((input) => rows.query(input))));
    await socket.close();
    expect(result.map(({ rows }) => rows.length)).toEqual([GROUPS, 1, GROUPS]);
    expect(JSON.stringify(result.map(({ rows }) => rows))).toBe(
      JSON.stringify(expected.map(({ rows }) => rows)),
    );
    expect(result[1]?.rows).toEqual([odd]);
    expect(most).toBeLessThan(1_000_000);
  },
);

test('event loop: a large binary response is encoded and decoded in slices', async () => {
  const { concat } = Buffer;
  const sizes: number[] = [];
  // Each slice is joined once by the node, and once by the client.
  vi.spyOn(Buffer, 'concat').mockImplementation((...args) => {
    const joined = concat(...args);
    sizes.push(joined.length);
    return joined;
  });
  const { rows } = await client.query('many', '* | stats by (id) count() a');
  expect(rows).toHaveLength(GROUPS);
  expect(sizes.filter((size) => size >= 32 * 1024 && size < 64 * 1024).length).toBeGreaterThan(100);
});

test('event loop: only large aggregates merge on the other thread, and its failure changes no result', async () => {
  const merge = vi.spyOn(scanThread, 'merge');
  const rowsOf = (q: string) => ask('/api/query', { partition: 'many', q });
  expect(await rowsOf('* | stats count() a')).toContain(`{"a":${GROUPS}}`);
  expect(merge).not.toHaveBeenCalled();

  const query = '* | stats by (id) sum(n) b | stats count() groups, sum(b) total';
  const expected = JSON.stringify({ groups: GROUPS, total: (GROUPS * (GROUPS - 1)) / 2 });
  expect(await rowsOf(query)).toContain(expected);
  expect(merge).toHaveBeenCalledWith(expect.objectContaining({ finishes: true }));
  expect(merge.mock.settledResults.every(({ value }) => value instanceof Uint8Array)).toBe(true);
  merge.mockResolvedValue(undefined);
  expect(await rowsOf(query)).toContain(expected);
});

test('event loop: searches wait while partial results are merged', async () => {
  const job = { plan: planQuery('* | count()'), partials: new Uint8Array(), finishes: false };
  const result = scanThread.merge(job);
  expect(scanThread.merging).toBeDefined();
  await Promise.all([result, scanThread.merging]);
  expect(scanThread.merging).toBeUndefined();

  const merged = Promise.withResolvers<void>();
  scanThread.merging = merged.promise;
  let isAnswered = false;
  const answer = ask('/api/query', { partition: 'many', q: '*' }).then(() => (isAnswered = true));
  for (let n = 0; n < 50; n++) await ask('/readyz', {});
  expect(isAnswered).toBe(false);
  scanThread.merging = undefined;
  merged.resolve();
  await answer;
});

test('event loop: too many groups, columns or bytes are refused', async () => {
  const functions = Array.from({ length: 25 }, (_, n) => `count() a${n}`).join();
  const copies = (count: number) => Array.from({ length: count }, (_, n) => ` | extract "<k${n}>" from id`);
  expect(
    await ask('/api/query', {
      partition: 'many',
      q: `*${copies(3).join('')} | stats by (id, k0, k1, k2) count()`,
    }),
  ).toMatch(/^413 .*too many groups/);
  expect(await ask('/select/logsql/query', { query: '{partition="wide"}', format: 'csv' })).toMatch(
    /^413 TOO_LARGE: CSV has at most 16384 columns/,
  );
  await client.partition('long').appendAll([...'abcdefgh'].map((id) => ({ id: id.repeat(400_000) })));
  expect(
    await ask('/select/logsql/stats_query', { query: `{partition="long"} | stats by (id) ${functions}` }),
  ).toMatch(/^413 TOO_LARGE: the response has over/);
});
