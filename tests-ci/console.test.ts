// Typical user flows of the console, in a real Chromium against real processes.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import axe from 'axe-core';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Command, mendlog } from '../tests/support/command.js';
import { shownBy } from '../tests/support/dev.js';
import { freeBasePort } from '../tests/support/ports.js';
import { temporaryFolder } from '../tests/support/temporary-folder.js';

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
  browser = await chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: ['--headless', '--disable-gpu', '--no-first-run', '--disable-background-networking'],
  });
  devToken = (await shownBy(dev)).token;
}, TIMEOUT_MS);

afterAll(async () => {
  await browser.close();
  dev.killGroup('SIGINT');
  await dev.ended;
  folder[Symbol.dispose]();
});

/** Opens a page. Any page error or console error fails the test. */
async function openPage(
  address: string,
  options: BrowserContextOptions = {},
): Promise<Page & AsyncDisposable> {
  const context = await browser.newContext(options);
  const page = await context.newPage();
  const complaints: string[] = [];
  page.on('pageerror', ({ message }) => complaints.push(message));
  page.on('console', (message) => {
    if (message.type() === 'error') complaints.push(message.text());
  });
  await page.goto(address);
  const close = async () => {
    await context.close();
    expect(complaints).toEqual([]);
  };
  return Object.assign(page, { [Symbol.asyncDispose]: close });
}

async function signIn(page: Page): Promise<void> {
  await page.getByLabel('Access token').fill(devToken);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('link', { name: 'Access', exact: true }).waitFor();
}

async function expectAccessible(page: Page): Promise<void> {
  // The page's content security policy forbids injecting a script element.
  await page.evaluate(axe.source);
  const violations = await page.evaluate(async () => {
    const run: () => Promise<{ violations: { id: string; nodes: { html: string }[] }[] }> = Reflect.get(
      Reflect.get(window, 'axe'),
      'run',
    );
    return (await run()).violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
  });
  expect(violations).toEqual([]);
}

test(
  'console: somebody kills a node, writes on, starts it again, and sees it heal',
  async () => {
    await using page = await openPage(url);
    await signIn(page);
    await using client = createClient({ nodes: [url], token: devToken });
    const events = client.partition('events');
    await events.append('before');
    await page.getByText('All nodes are up').waitFor();
    await page.getByRole('button', { name: 'Kill node3' }).click();
    await page.getByText('node3 is down.').waitFor();
    await events.appendMany(Array.from({ length: 500 }, (_, i) => `meanwhile ${i}`));

    await page.getByRole('link', { name: 'Healing', exact: true }).first().click();
    await page.getByText('500 writes').waitFor();
    await page.getByRole('link', { name: 'Cluster' }).click();
    await page.getByRole('button', { name: 'Start node3' }).click();
    await page.getByText('All nodes are up').waitFor();
    await page.getByRole('link', { name: 'Healing', exact: true }).first().click();
    await page.getByText(/All replicas are equal/).waitFor();
    await page.getByText('Hints are replayed as soon as').waitFor();
    expect(await page.locator('.replica.equal').count()).toBe(3);

    await page.getByRole('button', { name: 'Compare' }).click();
    await page.getByText('are in sync').waitFor();
  },
  TIMEOUT_MS,
);

test(
  'console: somebody finds a record by its text, and follows a partition while it is written to',
  async () => {
    await using page = await openPage(`${url}/#/partitions`);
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
    await page.getByText('"item": "tea"').waitFor();
    await orders.append('fresh');
    await page.getByText('fresh').waitFor();
    await page.getByRole('button', { name: 'Pause' }).click();
    await page.getByLabel('Search').fill('tea');
    await expect.poll(() => page.locator('.records li').count()).toBe(1);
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
  'console: everything is accessible, in light and dark, and fits 400 pixels',
  async () => {
    const sizes: BrowserContextOptions[] = [
      { colorScheme: 'light' },
      { colorScheme: 'dark', viewport: { width: 400, height: 800 } },
    ];
    for (const size of sizes) {
      await using page = await openPage(url, size);
      await signIn(page);
      for (const name of ['Cluster', 'Healing', 'Partitions', 'Access']) {
        await page.getByRole('link', { name, exact: true }).first().click();
        await page.getByRole('heading').first().waitFor();
        await expectAccessible(page);
        const width = await page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
        expect({ name, width }).toEqual({ name, width: 0 });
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
    const handler = node.handler('/logs');
    const server = createServer((request, response) => handler(request, response));
    server.on('upgrade', handler.upgrade);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    await using owner = createClient({ nodes: [node.url], secret: 'a secret for the console' });
    await owner.partition('orders').append('for your eyes');
    const { token, id } = await owner.createToken('reader', { read: ['orders'] });

    await using page = await openPage(`http://127.0.0.1:${port}/logs`);
    const field = page.getByLabel('Access token');
    await field.fill('mendlog_wrong');
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByText('is not known to this cluster').waitFor();
    await expectAccessible(page);
    await field.fill(token);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByRole('link', { name: 'orders' }).click();
    await page.getByText('for your eyes').waitFor();
    for (const name of ['Drop', 'Trim', 'Options'])
      expect(await page.getByRole('button', { name }).count()).toBe(0);
    expect(await page.getByRole('link', { name: 'Healing' }).count()).toBe(0);
    expect(page.url()).not.toContain('mendlog_');

    await owner.revokeToken(id);
    await page.reload();
    await page.getByText('is revoked').waitFor();
    server.closeAllConnections();
    server.close();
  },
  TIMEOUT_MS,
);
