// tRPC's infinite queries add `direction` to the input, and pass each page's `next` as `cursor`.
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { createTRPCUntypedClient, httpBatchLink, httpBatchStreamLink } from '@trpc/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { API } from '../../../src/process/all-calls.ts';

type Page = Record<string, unknown> & { readonly next?: string };

const KEYS = ['a', 'b', 'c', 'd', 'e'];
const INPUTS: Record<string, object> = {
  'records.entries': { partitionId: 'a' },
  'records.scan': { partitionId: 'a' },
  'search.rows': { partition: 'a' },
  'search.records': { partition: 'a' },
};
const PAGED = [...API.procedures]
  .filter(
    ([, { type, output }]) => type === 'query' && output instanceof z.ZodObject && 'next' in output.shape,
  )
  .map(([path]) => path);

let cluster: BareCluster;
beforeAll(async () => {
  cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  for (const name of KEYS) for (const key of KEYS) await client.partition(name).put(key, key);
});
afterAll(() => cluster[Symbol.asyncDispose]());

function query(
  path: string,
  input: object,
  link: typeof httpBatchLink | typeof httpBatchStreamLink = httpBatchLink,
): Promise<Page> {
  const api = createTRPCUntypedClient({ links: [link({ url: `${cluster.urlOf('n1')}/trpc` })] });
  return api.query(path, { ...INPUTS[path], ...input }) as Promise<Page>;
}

async function pagesOf(path: string, input: object): Promise<Page[]> {
  const pages: Page[] = [];
  do pages.push(await query(path, { ...input, limit: 2, cursor: pages.at(-1)?.next, direction: 'forward' }));
  while (pages.at(-1)?.next !== undefined && pages.length < 20);
  return pages;
}

test.each(PAGED)('infinite queries: a query that returns `next` takes their input (%s)', async (path) => {
  for (const link of [httpBatchLink, httpBatchStreamLink])
    for (const first of [{}, { cursor: null }]) await query(path, { ...first, direction: 'forward' }, link);
  for (const [input, named] of [
    [{ direction: 'backward' }, 'direction: expected "forward"'],
    [{ direction: 'forward', cursor: 7 }, 'cursor: '],
    [{ direction: 'forward', limitt: 7 }, 'limitt'],
  ] as const)
    await expect(query(path, input)).rejects.toMatchObject({
      data: { mendlog: { code: 'BAD_REQUEST', message: expect.stringContaining(named) } },
    });
});

test.each([
  ['records.entries', 'records', {}],
  ['records.entries', 'records', { after: 'a' }],
  ['records.scan', 'records', {}],
  ['records.scan', 'records', { from: '2', to: '4' }],
  ['records.scan', 'records', { from: '2', to: '4', reverse: true }],
  ['search.rows', 'rows', {}],
  ['search.records', 'records', {}],
  ['partitions.list', 'partitions', {}],
])('infinite queries: the pages add up to the whole list (%s, %s, %j)', async (path, list, input) => {
  expect(PAGED).toContain(path);
  const pages = await pagesOf(path, input);
  expect(pages.length).toBeGreaterThan(1);
  expect(pages.flatMap((page) => page[list])).toEqual((await query(path, input))[list]);
});

test('infinite queries: a query without pages refuses `direction`', async () => {
  await expect(query('records.get', { partitionId: 'a', key: 'a', direction: 'forward' })).rejects.toThrow(
    'direction',
  );
});
