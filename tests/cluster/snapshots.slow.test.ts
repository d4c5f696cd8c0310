// Every whole read of a serial partition is one snapshot, or fails with CONFLICT (I39), in every interface.

import { createClient as createBrowserClient } from '@mendlog/browser';
import type { Partition } from '@mendlog/client';
import { createGateway, createNode } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
import { counters } from '@mendlog/test-support/records';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { SearchCoordinator } from '../../packages/node/src/extensions/search/coordination/search-coordinator.ts';

const previous = await loadRelease(PREVIOUS_RELEASE);
/** More than a page of any interface. */
const ACCOUNTS = 1200;
let cluster: BareCluster;
let gateway: Awaited<ReturnType<typeof createGateway>>;

beforeAll(async () => {
  cluster = await BareCluster.start(3);
  gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  await vi.waitFor(async () => expect((await fetch(`${gateway.urls[0]}/readyz`)).status).toBe(200), 20_000);
});
afterAll(async () => {
  await gateway[Symbol.asyncDispose]();
  await cluster[Symbol.asyncDispose]();
});

interface Account {
  readonly balance: number;
}

/** Each transfer also closes an account, opens another, and appends an event whose balance makes up for a fee. */
async function openBank(partition: Partition<unknown>) {
  const keyOf = (i: number) => `account${String(i).padStart(5, '0')}`;
  await partition.writeAll(counters(1, ACCOUNTS).map((i) => ({ put: keyOf(i), value: { balance: 10 } })));
  let n = 0;
  return () => {
    n++;
    return partition.writeAll([
      { put: keyOf(1), value: { balance: 10 - n } },
      { put: keyOf(ACCOUNTS), value: { balance: 10 + n } },
      { delete: keyOf(n === 1 ? 600 : ACCOUNTS + n - 1) },
      { put: keyOf(ACCOUNTS + n), value: { balance: 10 } },
      { append: { balance: n } },
      { append: { balance: -n } },
    ]);
  };
}

function expectWhole(balances: readonly number[]): void {
  expect(balances.reduce((sum, balance) => sum + balance)).toBe(10 * ACCOUNTS);
}

interface Page {
  readonly records?: { readonly message?: string }[];
  readonly rows?: Account[];
  readonly next?: string;
  readonly code?: string;
}

/** Yields the balances of each page, and sends the requests to each URL in turn. */
async function* restPages(urls: readonly string[], path: string, as = 'cursor'): AsyncGenerator<number[]> {
  for (let [i, cursor] = [0, '']; ; i++) {
    const page = (await (await fetch(`${urls[i % urls.length]}${path}${cursor}`)).json()) as Page;
    if (page.code !== undefined) throw Object.assign(new Error(JSON.stringify(page)), page);
    const accounts =
      page.rows ?? page.records?.flatMap(({ message }) => (message ? JSON.parse(message) : [])) ?? [];
    yield accounts.map(({ balance }) => Number(balance));
    if (page.next === undefined) return;
    cursor = `&${as}=${encodeURIComponent(page.next)}`;
  }
}

const PATHS: Record<string, (name: string) => [path: string, as?: string]> = {
  scan: (name) => [`/api/scan/${name}?limit=250`],
  'reverse-scan': (name) => [`/api/scan/${name}?limit=250&reverse=true`, 'to'],
  keys: (name) => [`/api/keys/${name}?limit=250`, 'after'],
  search: (name) => [`/api/search?partition=${name}&limit=250`],
  query: (name) => [`/api/query?partition=${name},none*&limit=250&q=*|fields balance`],
};
const pagesOf = (urls: readonly string[], kind: string, name: string) =>
  restPages(urls, ...(PATHS[kind]?.(name) ?? ['']));

test.each(Object.keys(PATHS))(
  'REST: the pages of a %s are one snapshot, through any node or gateway',
  async (kind) => {
    const name = `${kind}@serial`;
    const transfer = await openBank(cluster.client('n1').partition(name));
    await transfer();
    const balances: number[] = [];
    for await (const page of pagesOf([...gateway.urls, ...Object.values(cluster.urls)], kind, name)) {
      balances.push(...page);
      await transfer();
    }
    expectWhole(balances);
    expect(balances).toContain(9);
    expect(balances).toHaveLength(ACCOUNTS + (kind === 'keys' ? 0 : 2));
  },
);

test('whole reads: each is a snapshot beside transfers that never pause', async () => {
  const [client, name, url] = [cluster.client('n1'), 'busy@serial', cluster.urlOf('n2')];
  const transfer = await openBank(client.partition(name));
  const browser = createBrowserClient({ url });
  onTestFinished(() => browser.close());
  const balancesOf = (records: AsyncIterable<{ readonly value: unknown }>) =>
    Array.fromAsync(records, ({ value }) => (value as Account).balance);
  const inLines = (text: string) =>
    text
      .trim()
      .split('\n')
      .map((line) => Number(/balance"?[:=]"?(-?\d+)/.exec(line)?.[1]));
  const logsql = async (query: string) =>
    inLines(await (await fetch(`${url}/select/logsql/query?query={partition="${name}"} | ${query}`)).text());
  const sum = '* | stats sum(balance) as balance';
  const reads = [
    async () => (await client.query<Account>(name, sum)).rows.map(({ balance }) => balance),
    async () => (await browser.query<Account>('busy*', sum)).rows.map(({ balance }) => balance),
    () => balancesOf(client.search(name, '')),
    () => balancesOf(browser.search(name, '')),
    () => balancesOf(browser.partition(name).scan()),
    () => balancesOf(browser.partition(name).scan({ reverse: true })),
    () => logsql('fields balance'),
    () => logsql('stats sum(balance) as balance'),
  ];
  let isOver = false;
  const transfers = (async () => {
    while (!isOver) await transfer();
  })();
  try {
    for (let round = 0; round < 3; round++) for (const read of reads) expectWhole(await read());
    const { stdout } = await runMendlog([
      'query',
      '--cluster',
      url,
      '--json',
      name,
      '* | fields balance | limit 100000',
    ]);
    expectWhole(inLines(stdout));
  } finally {
    isOver = true;
    await transfers;
  }
}, 120_000);

test('a query and its subqueries read one snapshot, or a trim between them ends it', async () => {
  await using own = await BareCluster.start(1);
  const client = own.client('n1');
  const shop = client.partition('shop@serial');
  let orders = 0;
  const order = () =>
    shop.writeAll([
      { append: { kind: 'order', order: ++orders } },
      { put: `payment${orders}`, value: { kind: 'payment', order: orders } },
    ]);
  await order();
  const { search } = SearchCoordinator.prototype;
  let afterSubquery: () => Promise<unknown> = order;
  const spy = vi.spyOn(SearchCoordinator.prototype, 'search');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(async function (this: SearchCoordinator, request, partitionsOf) {
    const partitions = await search.call(this, request, partitionsOf);
    if (request.query.startsWith('kind:payment')) await afterSubquery();
    return partitions;
  });
  const unpaid = 'kind:order NOT order:in(kind:payment | fields order)';
  expect((await client.query(shop.name, unpaid)).rows).toEqual([]);
  expect((await client.query(shop.name, `${unpaid} | count() n`)).rows).toEqual([{ n: 0 }]);
  expect(orders).toBe(3);
  afterSubquery = () => shop.trim(1);
  await expect(client.query(shop.name, unpaid)).rejects.toMatchObject({ code: 'CONFLICT' });
});

test('a snapshot outlasts its owner unless a key is written, and a trim of what it has returned ends it', async () => {
  await using own = await BareCluster.start(1);
  const begin = async (kind: string, name: string) => {
    const pages = pagesOf([own.urlOf('n1')], kind, name);
    const first: number[] = (await pages.next()).value;
    return async () => [first, ...(await Array.fromAsync(pages))].flat();
  };
  const beginAll = async (name: string) => {
    await openBank(own.client('n1').partition(name));
    return await Promise.all(Object.keys(PATHS).map((kind) => begin(kind, name)));
  };
  const [appended, put, trimmed] = [
    await beginAll('appended@serial'),
    await beginAll('put@serial'),
    await beginAll('trimmed@serial'),
  ];
  await own.client('n1').partition('trimmed@serial').trim(ACCOUNTS);
  for (const rest of trimmed) await expect(rest()).rejects.toMatchObject({ code: 'CONFLICT' });
  await own.stop('n1');
  await own.start('n1');
  await own.client('n1').partition('appended@serial').append({ balance: 1 });
  await own.client('n1').partition('put@serial').put('account00700', { balance: 1 });
  for (const rest of appended) expectWhole(await rest());
  for (const rest of put) await expect(rest()).rejects.toMatchObject({ code: 'CONFLICT' });
});

test('a search of more serial partitions than a cursor lists continues only while none is written', async () => {
  await using own = await BareCluster.start(1);
  const append = (i: number) => own.client('n1').partition(`many${i}@serial`).append({ balance: 1 });
  await Promise.all(counters(1, 257).map(append));
  const search = () => pagesOf([own.urlOf('n1')], 'search', 'many*');
  expect((await Array.fromAsync(search())).flat()).toHaveLength(257);
  const pages = search();
  await pages.next();
  await append(1);
  await expect(pages.next()).rejects.toMatchObject({ code: 'CONFLICT' });
}, 120_000);

test('erasing by filter goes through all pages of a serial partition whose keys are being written', async () => {
  const client = cluster.client('n1');
  const partition = client.partition('erased@serial');
  await partition.appendAll(counters(1, 2500).map((i) => `secret ${i}`));
  const puts: Promise<unknown>[] = [partition.put('k', 0)];
  const onProgress = (count: number) => void puts.push(partition.put('k', count));
  expect(await client.erase(partition.name, 'secret', { onProgress })).toMatchObject({ erased: 2500 });
  await Promise.all(puts);
});

test('upgrade: an owner of the previous release gives snapshots or CONFLICT, and its nodes serve a gateway', async () => {
  await using mixed = await BareCluster.start(3, {}, (options) =>
    (options.id === 'n1' ? createNode : previous.createNode)(options),
  );
  const outcomes = new Set<unknown>();
  // Each node owns some of these partitions.
  for (const name of counters(1, 6).map((i) => `p${i}@serial`)) {
    const transfer = await openBank(mixed.client('n1').partition(name));
    for (const kind of ['scan', 'keys', 'search']) {
      const read = () => pagesOf([mixed.urlOf('n1')], kind, name);
      expectWhole((await Array.fromAsync(read())).flat());
      const overtaken = Array.fromAsync(read(), (page) => transfer().then(() => page));
      outcomes.add(
        await overtaken.then(
          (pages) => expectWhole(pages.flat()),
          ({ code }) => code,
        ),
      );
    }
  }
  expect(outcomes).toEqual(new Set([undefined, 'CONFLICT']));

  await using old = await BareCluster.start(1, {}, previous.createNode);
  await using front = await createGateway({ listen: ['127.0.0.1:0'], nodes: old.urls });
  await openBank(old.client('n1').partition('old@serial'));
  for (const kind of ['scan', 'keys'])
    expectWhole((await Array.fromAsync(pagesOf(front.urls, kind, 'old@serial'))).flat());
}, 120_000);
