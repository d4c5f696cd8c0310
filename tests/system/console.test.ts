// Typical user flows of the console, in a real Chromium against real processes.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { type Command, mendlog } from '@mendlog/test-support/command';
import { shownBy } from '@mendlog/test-support/dev';
import { Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { expectAccessible, launchChromium, openPage } from './support/console.ts';

const TIMEOUT_MS = 120_000;
const folder = temporaryFolder();
let browser: Browser;
let dev: Command;
let url: string;
let devToken: string;

beforeAll(async () => {
  const basePort = await freeBasePort();
  url = `http://127.0.0.1:${basePort}`;
  dev = mendlog(['dev', '--base-port', `${basePort}`], { cwd: folder.path });
  browser = await launchChromium();
  devToken = (await shownBy(dev)).token;
}, TIMEOUT_MS);

afterAll(async () => {
  await browser.close();
  dev.killGroup('SIGINT');
  await dev.ended;
  folder[Symbol.dispose]();
});

async function signIn(page: Page): Promise<void> {
  await page.getByLabel('Access token').fill(devToken);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('link', { name: 'Access', exact: true }).waitFor();
}

test(
  'console: somebody kills a node, writes on, starts it again, and sees it heal',
  async () => {
    await using page = await openPage(browser, url);
    await signIn(page);
    await using client = createClient({ nodes: [url], token: devToken });
    const events = client.partition('events');
    await events.append('before');
    await page.getByText('All nodes are up').waitFor();
    await page.getByRole('button', { name: 'Kill node3' }).click();
    await page.getByText(/node3 is down\. It has been down since \d.+\d\. Writes still work/).waitFor();
    await events.appendAll(Array.from({ length: 500 }, (_, i) => `meanwhile ${i}`));
    await page.goto(`${url}/#/search?partition=events&query=meanwhile`);
    await page.getByRole('heading', { name: '500 records, 1 partition searched' }).waitFor();
    await page.getByText('confirmed by 2 of 3 replicas').waitFor();

    await page.getByRole('link', { name: 'Healing', exact: true }).first().click();
    await page.getByText('→ node3: 500 hints waiting').first().waitFor();
    await page.getByRole('link', { name: 'Cluster' }).click();
    await page.getByRole('button', { name: 'Start node3' }).click();
    await page.getByText('All nodes are up').waitFor();
    await page.getByRole('link', { name: 'Healing', exact: true }).first().click();
    await page.getByText(/All replicas are equal/).waitFor();
    await page.getByText('No hints are waiting.').waitFor();
    await page.getByRole('row', { name: 'events 3 equal' }).waitFor();
    expect(await page.getByRole('button', { name: 'Corrupt a block' }).count()).toBe(0);

    await page.getByRole('link', { name: 'events' }).click();
    await page.getByText(/Last verified equal: \d/).waitFor();
    await page.getByRole('link', { name: 'Merkle trees' }).click();
    await page.getByText('hold the same records').waitFor();
  },
  TIMEOUT_MS,
);

test(
  'console: somebody finds a record by its text, and follows a partition while it is written to',
  async () => {
    await using page = await openPage(browser, `${url}/#/partitions`);
    await signIn(page);
    await using client = createClient({ nodes: [url], token: devToken });
    const orders = client.partition('orders');
    const hostile = '<img src=x onerror="document.title=1"> & {"a": 1}';
    await orders.append({ item: 'tea' });
    await orders.append(hostile);
    await page.reload();
    await page.getByLabel('Search').fill('ORD');
    await page.getByRole('link', { name: 'orders' }).click();
    await page.getByText(hostile).waitFor();
    await page.getByText('{"item":"tea"}').click();
    await page.getByRole('row', { name: 'item string tea' }).waitFor();
    await orders.append('fresh');
    await page.getByText('fresh').waitFor();
    await page.getByRole('button', { name: 'Pause' }).click();
    await page.getByLabel('Search').fill('tea');
    await page.locator('.records li mark', { hasText: 'tea' }).first().waitFor();
    await page.getByText('fresh').waitFor({ state: 'detached' });
    expect(await page.locator('.records li').count()).toBe(1);
    expect(await page.title()).toBe('orders - Mendlog');

    await page.getByRole('button', { name: 'Drop' }).click();
    const sure = page.getByRole('button', { name: 'Drop partition' });
    expect(await sure.isDisabled()).toBe(true);
    await page.getByLabel('Type the partition name').fill('orders');
    await sure.click();
    await page.getByRole('heading', { name: 'Partitions', level: 2 }).waitFor();
    expect(await orders.details()).toBeUndefined();
  },
  TIMEOUT_MS,
);

test(
  'console: a partition shows its consumers, and their lag as it changes',
  async () => {
    await using client = createClient({ nodes: [url], token: devToken });
    const invoices = client.partition('invoices');
    await client.createPartition('invoices', { retention: { maxRecords: 10_000 }, waitFor: 'billing' });
    await client.consumers.reset('invoices', 'billing', { to: 'start' });
    await invoices.appendAll(Array.from({ length: 1200 }, (_, i) => i));
    await using page = await openPage(browser, `${url}/#/partitions`);
    await signIn(page);
    await page.getByRole('link', { name: 'invoices' }).click();
    await page.getByText('Retention waits for').waitFor();
    await page.getByRole('row', { name: 'billing stopped 1,200' }).waitFor();
    await expectAccessible(page);

    const stop = new AbortController();
    const consuming = invoices.consume('billing', () => {}, { signal: stop.signal });
    await page.getByRole('row', { name: 'billing active 0' }).waitFor();
    stop.abort();
    await consuming;
    await invoices.drop();
  },
  TIMEOUT_MS,
);

test(
  'console: everything is accessible, in light and dark, and fits 400 pixels',
  async () => {
    const sizes: BrowserContextOptions[] = [
      { colorScheme: 'light' },
      { colorScheme: 'dark', viewport: { width: 400, height: 800 } },
    ];
    for (const size of sizes) {
      await using page = await openPage(browser, url, size);
      await signIn(page);
      for (const name of ['Cluster', 'Healing', 'Partitions', 'Access']) {
        await page.getByRole('link', { name, exact: true }).first().click();
        await page.getByRole('heading').first().waitFor();
        await expectAccessible(page);
      }
    }
  },
  TIMEOUT_MS,
);

test(
  'console: below a path of another server, with a token that may only read',
  async () => {
    await using node = await createNode({
      dataDir: `${folder.path}/closed`,
      access: 'tokens',
      secret: 'a secret for the console',
    });
    const handler = node.handler('/logs', { open: true });
    const server = createServer((request, response) => handler(request, response));
    server.on('upgrade', handler.upgrade);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    await using owner = createClient({ nodes: [node.url], secret: 'a secret for the console' });
    await owner.partition('orders').append('for your eyes');
    const { token, id } = await owner.createToken('reader', { read: ['orders'] });

    await using page = await openPage(browser, `http://127.0.0.1:${port}/logs`);
    const field = page.getByLabel('Access token');
    await field.fill('mendlog_wrong');
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByText('is not known to this cluster').waitFor();
    await expectAccessible(page);
    await field.fill(token);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByRole('link', { name: 'orders' }).click();
    await page.getByText('for your eyes').waitFor();
    await owner.partition('payroll').append('not for your eyes');
    await page.getByRole('link', { name: 'Search' }).click();
    await page.getByRole('heading', { name: '1 record, 1 partition searched' }).waitFor();
    await page.getByRole('button', { name: 'Follow' }).click();
    await page.getByText('The latest arrival is at the top.').waitFor();
    await owner.partition('orders').append('pushed');
    await page.getByText('pushed').waitFor();
    expect(await page.getByText('not for your eyes').count()).toBe(0);
    await page.getByLabel('Partitions').fill('payroll');
    await page.keyboard.press('Enter');
    await page.getByText('FORBIDDEN').waitFor();
    await page.getByRole('link', { name: 'Partitions' }).click();
    await page.getByRole('link', { name: 'orders' }).click();
    await page.getByText('pushed').waitFor();
    for (const name of ['Drop', 'Trim', 'Options'])
      expect(await page.getByRole('button', { name }).count()).toBe(0);
    expect(await page.getByRole('link', { name: 'Cluster' }).count()).toBe(0);
    await page.getByRole('link', { name: 'Healing' }).click();
    await page.getByRole('heading', { name: 'Each partition has one replica' }).waitFor();
    await page.getByRole('row', { name: 'orders' }).waitFor();
    await page.getByText('No incidents are recorded.').waitFor();
    expect(await page.getByText(/payroll|FORBIDDEN|Pause repair|Nodes and links/).count()).toBe(0);
    await expectAccessible(page);
    expect(page.url()).not.toContain('mendlog_');

    await owner.revokeToken(id);
    await page.reload();
    await page.getByText('is revoked').waitFor();
    server.closeAllConnections();
    server.close();
  },
  TIMEOUT_MS,
);

test(
  'console: it shows a node that waits to be added, and then the change',
  async () => {
    using data = temporaryFolder();
    const options = { id: 'first', dataDir: `${data.path}/1`, listen: '127.0.0.1:0' };
    const founder = await createNode(options);
    await founder.close();
    await using first = await createNode({ ...options, join: founder.url });
    await using _second = await createNode({
      id: 'second',
      dataDir: `${data.path}/2`,
      listen: '127.0.0.1:0',
      join: first.url,
    });
    await using client = createClient({ nodes: [first.url] });
    for (let i = 0; i < 20; i++) await client.partition('events').append('x'.repeat(500_000));
    await using page = await openPage(browser, first.url);
    await page.getByText('second is waiting to be added.').waitFor();
    const change = client.cluster.change({ add: ['second'], bytesPerSecond: 1000 }).catch((error) => error);
    await page.getByText('A change is in phase learning').waitFor();
    await page.getByText('second is joining.').waitFor();
    await expectAccessible(page);
    await client.cluster.abort();
    expect(await change).toMatchObject({ code: 'UNAVAILABLE' });
  },
  TIMEOUT_MS,
);

test.each(['SIGKILL', 'SIGSTOP'] as const)(
  'console: when its own node is gone, it links to the others (%s)',
  async (signal) => {
    using data = temporaryFolder();
    const basePort = await freeBasePort();
    await using nodes = new Nodes(data.path, basePort);
    await nodes.start();
    // The browser logs the failed requests as errors, which openPage() does not allow.
    await using page = await browser.newPage();
    // The links come from the layout, which may follow the health in a streamed batch. So that arrives whole.
    const layout = Promise.withResolvers<void>();
    await page.route(
      /cluster\.layout/,
      async (route) => layout.resolve(route.fulfill({ response: await route.fetch() })),
      { times: 1 },
    );
    await page.goto(`http://localhost:${basePort + 1}/#/cluster`);
    await page.getByText('All nodes are up').waitFor();
    await layout.promise;
    nodes.signal('node1', signal);
    const note = page.getByText('Try the console of another node');
    await note.waitFor();
    expect(await note.getByRole('link').allTextContents()).toEqual(['node2', 'node3']);
    expect(await page.getByText('All nodes are up').count()).toBe(0);
    await expectAccessible(page);
    await note.getByRole('link', { name: 'node3' }).click();
    await page.getByText(/node1 is down\. It has been down since/).waitFor();
    expect(page.url()).toBe(`http://127.0.0.1:${basePort + 3}/#/cluster`);
  },
);

test('console: creating a token warns only on an open cluster', async () => {
  await using open = await createNode({ dataDir: `${folder.path}/open` });
  for (const address of [open.url, url]) {
    await using page = await openPage(browser, address);
    if (address === url) await signIn(page);
    await page.getByRole('link', { name: 'Access', exact: true }).click();
    await page.getByRole('button', { name: 'Create' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Name', { exact: true }).fill('shop');
    await dialog.getByRole('button', { name: 'Create' }).click();
    await dialog.getByText('it is shown only once').waitFor();
    expect(await dialog.getByText('still have full access').count()).toBe(address === url ? 0 : 1);
    await expectAccessible(page);
  }
});
