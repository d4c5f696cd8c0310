// I39 and I40: scans, listings, exports and queries beside writes, on three nodes and through a gateway.
import { createClient as createBrowserClient } from '@mendlog/browser';
import { type Client, createClient, type Partition } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { createGateway, type Gateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { exportFromCluster } from '@mendlog/transfer';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest';

const KEYS = Array.from({ length: 2500 }, (_, i) => `user${1000 + i}`);
const [FIRST, MIDDLE, LAST] = ['user1000', 'user2200', 'user3499'];

let cluster: BareCluster;
let gateway: Gateway;
let client: Client;
let reader: Client;
let partitions = 0;

beforeAll(async () => {
  cluster = await BareCluster.start();
  gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  client = createClient({ nodes: Object.values(cluster.urls) });
  reader = createClient({ nodes: gateway.urls });
});

afterEach(() => vi.restoreAllMocks());

afterAll(async () => {
  await Promise.all([client.close(), reader.close()]);
  await gateway.close();
  await cluster[Symbol.asyncDispose]();
});

/** A new partition in which each key has the value 100. */
async function accounts(suffix = '', keys = KEYS): Promise<Partition<number>> {
  const partition = client.partition<number>(`accounts${++partitions}${suffix}`);
  await partition.putMany(keys.map((key) => [key, 100]));
  return partition;
}

/** Collects the items, and makes a change after the first. */
async function allBeside<Item>(items: AsyncIterable<Item>, change: () => Promise<unknown>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) if (found.push(item) === 1) await change();
  return found;
}

/** Counts the reader's requests, and runs `change` with that count after each response. */
function afterEachRequest(change: (count: number) => unknown = () => {}): { count: number } {
  const pool = poolOf(reader);
  const read = pool.read.bind(pool);
  const requests = { count: 0 };
  vi.spyOn(pool, 'read').mockImplementation(async (...call) => {
    const result = await read(...call);
    await change(++requests.count);
    return result;
  });
  return requests;
}

const keysOf = (records: readonly { key?: string | undefined }[]) => records.flatMap(({ key }) => key ?? []);
const sumOf = (records: readonly { value: number }[]) => records.reduce((sum, { value }) => sum + value, 0);

test.each([
  ['Node.js', false],
  ['Node.js', true],
  ['browser', false],
  ['browser', true],
])('scan: has each overwritten key once (%s, reverse: %s)', async (kind, reverse) => {
  const partition = await accounts();
  await partition.append(1);
  const browser = createBrowserClient({ url: gateway.urls[0] });
  onTestFinished(() => browser.close());
  const found = await allBeside<{ key?: string | undefined }>(
    (kind === 'browser' ? browser.partition(partition.name) : reader.partition(partition.name)).scan({
      reverse,
    }),
    () => partition.putMany([FIRST, MIDDLE, LAST].map((key) => [key, 0])),
  );
  expect(keysOf(found).sort()).toEqual(KEYS);
  expect(found).toHaveLength(KEYS.length + 1);
});

test('scan: with a bound, it is a range of the log', async () => {
  for (const partition of [await accounts(), await accounts('@serial')])
    expect(keysOf(await allBeside(partition.scan({ from: 1 }), () => partition.put(FIRST, 0)))).toEqual([
      ...KEYS,
      FIRST,
    ]);
});

test('export: has each overwritten key once', async () => {
  const partition = await accounts('', [...KEYS, ...KEYS.map((key) => `${key}b`)]);
  const chunks: string[] = [];
  for await (const chunk of exportFromCluster(reader, partition.name))
    if (chunks.push(chunk) === 2) await partition.putMany([FIRST, `${LAST}b`].map((key) => [key, 0]));
  const keys = keysOf(
    chunks
      .join('')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  );
  expect([keys.length, new Set(keys).size]).toEqual([5000, 5000]);
});

test('query: counts and returns each key once while keys are overwritten', async () => {
  const partition = await accounts();
  await partition.appendAll([1, 2, 3]);
  await partition.putMany(KEYS.slice(0, 50).map((key) => [key, 777]));
  let isWriting = true;
  const writers = Array.from({ length: 8 }, async (_, writer) => {
    for (let i = writer; isWriting; i = (i + 8 * 37) % KEYS.length)
      await Promise.all([
        partition.put(KEYS[i] as string, i < 50 ? 777 : 100),
        partition.put(KEYS[i % 50] as string, 777),
      ]);
  });
  try {
    for (let round = 0; round < 5; round++) {
      expect((await reader.query(partition.name, '* | stats count() n')).rows).toEqual([{ n: 2503 }]);
      expect((await reader.query(partition.name, '777')).rows).toHaveLength(50);
    }
  } finally {
    isWriting = false;
    await Promise.all(writers);
  }
});

test.each(['entries', 'scan', 'reverse'])(
  'snapshot: transfers between its requests keep the sum (%s)',
  async (kind) => {
    const partition = await accounts('@serial');
    await partition.append(0);
    afterEachRequest((count) =>
      partition.writeAll([
        { put: FIRST, value: 100 - count },
        { delete: KEYS[count] as string },
        { put: `a${count}`, value: 100 },
        { append: 0 },
        { put: LAST, value: 100 + count },
      ]),
    );
    const source = reader.partition<number>(partition.name);
    const found = await all(
      kind === 'entries' ? source.entries() : source.scan({ reverse: kind === 'reverse' }),
    );
    const keys = keysOf(found);
    expect([sumOf(found), keys.length]).toEqual([250_000, 2500]);
    const ids = found.map(({ id }) => (kind === 'reverse' ? -id : id));
    if (kind === 'entries') return expect(keys).toEqual(keys.toSorted());
    expect(ids).toEqual(ids.toSorted((a, b) => a - b));
    expect(found.length - keys.length).toBe(1 + keys.filter((key) => key.startsWith('a')).length);
  },
);

test('snapshot: applies more writes than fit in one page', async () => {
  const partition = await accounts('@serial');
  afterEachRequest(async (count) => {
    if (count === 2)
      for (const value of [1, 2])
        await partition.putMany(
          KEYS.flatMap((key) => [
            [key, value],
            [`${key}b`, value],
          ]),
        );
  });
  expect(sumOf(await all(reader.partition<number>(partition.name).entries()))).toBe(10_000);
});

test('snapshot: a limit or prefix reads only its keys, and more if those are deleted', async () => {
  const partition = await accounts('@serial');
  const source = reader.partition(partition.name);
  const requests = afterEachRequest();
  expect(keysOf(await all(source.entries({ limit: 2, after: FIRST })))).toEqual(KEYS.slice(1, 3));
  expect(keysOf(await all(source.entries({ prefix: 'user349' })))).toEqual(KEYS.slice(-10));
  expect(requests.count).toBe(8);
  vi.restoreAllMocks();
  afterEachRequest(
    (count) =>
      count === 2 &&
      partition.writeAll([{ delete: FIRST }, { put: 'other', value: 1 }, { put: LAST, value: 1 }]),
  );
  expect(keysOf(await all(source.entries({ prefix: 'user', limit: 2 })))).toEqual(KEYS.slice(1, 3));
});

test('snapshot: keys are in the order of their UTF-8 bytes', async () => {
  const keys = ['a', '\uff5e', '\u{1f600}'];
  expect(keysOf(await all((await accounts('@serial', keys.toReversed())).entries()))).toEqual(keys);
});

test('snapshot: starts again after a trim, and gives up if one overtakes each attempt', async () => {
  const partition = await accounts('@serial', ['a', 'b']);
  const source = reader.partition<number>(partition.name);
  const replace = async () => {
    const { id } = await partition.delete('a');
    await partition.put('b', 200);
    await partition.trim(id);
  };
  afterEachRequest((count) => count === 2 && replace());
  expect(await all(source.entries())).toMatchObject([{ key: 'b', value: 200 }]);
  vi.restoreAllMocks();
  const requests = afterEachRequest(replace);
  await expect(all(source.entries())).rejects.toMatchObject({ code: 'CONFLICT' });
  expect(requests.count).toBe(20);
});

test.each([{}, { reverse: true }, { to: 2501 }])(
  'snapshot: a trim or drop that would leave a hole in a scan is a CONFLICT (%o)',
  async (options) => {
    const scanBeside = async (change: (partition: Partition<unknown>) => Promise<unknown>) => {
      const partition = client.partition(`events${++partitions}@serial`);
      await partition.put('state', 0);
      await partition.appendAll(KEYS);
      return await allBeside(partition.scan(options), () => change(partition));
    };
    await expect(scanBeside((partition) => partition.trim(2000))).rejects.toMatchObject({ code: 'CONFLICT' });
    await expect(scanBeside((partition) => partition.drop())).rejects.toMatchObject({ code: 'CONFLICT' });
    // Going forward, these records have been read. In reverse, the scan ends earlier, also for the key.
    expect(await scanBeside((partition) => partition.trim(10))).toHaveLength(
      'reverse' in options ? 2491 : 2501,
    );
  },
);

test.each([false, true])(
  'scan up to a head: has the state there, or throws CONFLICT (reverse: %s)',
  async (reverse) => {
    const changes = [
      (partition: Partition<number>) => partition.put('a', 0),
      (partition: Partition<number>) => partition.put('c', 0),
      (partition: Partition<number>) => partition.delete('b'),
      async (partition: Partition<number>) => partition.trim((await partition.append(0)).id),
    ];
    for (const change of changes) {
      const partition = await accounts('@serial', ['a', 'a', 'b', 'c']);
      const to = await partition.head();
      await partition.append(1);
      expect(sumOf(await all(partition.scan({ to, reverse })))).toBe(300);
      await change(partition);
      await expect(all(partition.scan({ to, reverse }))).rejects.toMatchObject({ code: 'CONFLICT' });
    }
    const dense = await accounts('@serial', ['a', 'b', 'c']);
    await dense.put(reverse ? 'a' : 'c', 0);
    await expect(all(dense.scan({ to: 3, reverse }))).rejects.toMatchObject({ code: 'CONFLICT' });
  },
);

test('scan: appends cost few requests beside their pages', async () => {
  const requestsOf = async (name: string, options: { to?: number; reverse?: boolean }) => {
    await client.partition(name).appendAll(KEYS);
    const requests = afterEachRequest();
    await all(reader.partition(name).scan(options));
    vi.restoreAllMocks();
    return requests.count;
  };
  expect(await requestsOf('log1', {})).toBe(3);
  expect(await requestsOf('log2', { reverse: true })).toBe(4);
  expect(await requestsOf('log3@serial', {})).toBe(7);
  expect(await requestsOf('log4@serial', { to: 10 })).toBe(3);
});
