// The console's record lists and search page, in a real Chromium against one node.
import { readFileSync } from 'node:fs';
import { createNode } from '@mendlog/node';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { temporaryFolder } from '../tests/support/temporary-folder.js';
import { expectAccessible, launchChromium, openPage } from './support/console.js';

const START_MS = Date.UTC(2026, 0, 5, 12);
const LIVE = 'New records appear as they arrive.';
const folder = temporaryFolder();
let browser: Browser;
let node: Awaited<ReturnType<typeof createNode>>;

const range = (from: number, to: number) =>
  Array.from({ length: Math.abs(to - from) + 1 }, (_, i) => from + i * Math.sign(to - from));
const entries = (from: number, to: number) => range(from, to).map((i) => `entry ${i}`);
/** One a second; every tenth has failed. */
const request = (i: number) =>
  JSON.stringify({
    time: START_MS + i * 1000,
    level: i % 10 === 0 ? 50 : 30,
    msg: `${i % 10 === 0 ? 'payment failed' : 'done'} r${i}`,
  });

async function post(path: string, body: string): Promise<void> {
  const response = await fetch(`${node.url}/api/${path}`, { method: 'POST', body });
  expect(response.status, await response.text()).toBeLessThan(300);
}
const write = (partition: string, lines: readonly string[]) => post(`write/${partition}`, lines.join('\n'));
const open = (hash: string, options?: BrowserContextOptions) =>
  openPage(browser, `${node.url}/#/${hash}`, { timezoneId: 'Asia/Kolkata', ...options });
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const heading = (page: Page, name: string) =>
  page.getByRole('heading', { name: new RegExp(`^${name}`) }).waitFor();
const texts = (page: Page, selector: string) =>
  expect.poll(() => page.locator(selector).allTextContents(), { timeout: 20_000 });
const expectIds = (page: Page, ids: readonly number[], within = '') =>
  texts(page, `${within} .about > :first-child`).toEqual(ids.map(String));

beforeAll(async () => {
  [browser, node] = await Promise.all([launchChromium(), createNode({ dataDir: folder.path })]);
  await write('api', range(1, 1200).map(request));
});

afterAll(async () => {
  await browser.close();
  await node.close();
  folder[Symbol.dispose]();
});

test.each([
  ['partitions/burst-1', 'burst-1'],
  ['search?partition=burst-2&q=entry&follow=1', 'burst-2'],
])('console: %s keeps up with a burst, and loads older records without a gap', async (hash, partition) => {
  await write(partition, entries(1, 300));
  await using page = await open(hash);
  await page.getByText(LIVE).waitFor();
  for (const first of [301, 4301, 8301]) await write(partition, entries(first, first + 3999));
  await texts(page, '.records li:first-child .value').toEqual(['entry 12300']);
  const shown = await page.locator('.records li').count();
  await button(page, 'Load older ones').click();
  await expect.poll(() => page.locator('.records li').count(), { timeout: 20_000 }).toBeGreaterThan(shown);
  await expectIds(page, range(12_300, 12_301 - (await page.locator('.records li').count())));
  expect(await page.getByText(LIVE).count()).toBe(0);
});

test('console: following polls where WebSockets do not get through', async () => {
  await write('proxied', ['first']);
  await using page = await open('partitions');
  await page.routeWebSocket(/trpc/, (socket) => socket.close());
  await page.goto(`${node.url}/#/partitions/proxied`);
  await page.reload();
  await page.getByText('Checking for new records regularly.').waitFor();
  await write('proxied', entries(2, 1000));
  await expectIds(page, range(1000, 901));
});

test('console: following reports a gap, and starts over from the newest when it falls behind', async () => {
  await using page = await open('partitions');
  let sockets = 0;
  await page.routeWebSocket(/trpc/, (socket) => {
    sockets++;
    // One record arrives as if it had been queued for years while others were trimmed.
    socket.connectToServer().onMessage((message) => {
      const text = String(message);
      const gap = { partition: 'slow', cause: 'trim', from: 7, to: 9 };
      if (!text.includes('delayed')) return socket.send(text);
      socket.send(text.replace(/"timeMs":\d+/, '"timeMs":0').replace('"gaps":[', `$&${JSON.stringify(gap)}`));
    });
  });
  await write('slow', ['first']);
  await page.goto(`${node.url}/#/partitions/slow`);
  await page.reload();
  await page.getByText(LIVE).waitFor();
  await write('slow', ['prompt']);
  await expectIds(page, [2, 1]);
  const before = sockets;
  await write('slow', ['delayed']);
  await page.getByText('Records 7 to 9 of slow were trimmed').waitFor();
  await expect.poll(() => sockets, { timeout: 20_000 }).toBeGreaterThan(before);
  await write('slow', ['last']);
  await expectIds(page, [4, 3, 2, 1]);
});

test('console: the filter of a partition searches all of its records', async () => {
  await using page = await open('partitions/api');
  await page.getByLabel('Search').fill('R7');
  await expectIds(page, [7]);
  await page.getByRole('link', { name: 'Explore' }).click();
  await heading(page, '1 record, 1 partition searched');
});

test('console: values are shown as stored, with their type and as text, and every field is a filter', async () => {
  const json = String.raw`{"id":1234567890123456789, "price":1.10,"zip":"01234","a b":"say \"OR\" (x*) C:\\new\n","tags":["red"],"attributes":{"http.method":"GET"},"none":null,"empty":""}`;
  const markup = '<img src=x onerror=alert(1)>';
  await write('values', ['{"id":1234567890123456788}', '42', '"42"', markup, json]);
  await using page = await open('search?partition=values');
  await texts(page, 'summary .type').toEqual(['object', 'text', 'string', 'number', 'object']);
  await texts(page, 'summary .value').toEqual([json, markup, '42', '42', '{"id":1234567890123456788}']);
  await page.locator('.records summary').first().click();
  await texts(page, '.records pre').toEqual([json]);
  await page.getByRole('row', { name: 'id number 1234567890123456789' }).waitFor();
  await page.getByRole('row', { name: 'zip string 01234' }).waitFor();
  for (let field = 0; field < 8; field++) {
    await page.locator('.fields button:first-child').nth(field).click();
    await heading(page, '1 record,');
    await expectIds(page, [5]);
    await page.goBack();
    await expectIds(page, range(5, 1));
    await page.locator('.records summary').first().click();
  }
  await button(page, 'Filter by NOT id:=1234567890123456789').click();
  await expectIds(page, range(4, 1));
});

test('search: by keyboard from a wrong query to the surrounding lines, and back', async () => {
  await using page = await open('search?partition=api');
  const query = page.getByLabel('Query');
  await query.fill('level:>=50 "payment');
  await query.press('Enter');
  await page.getByText('position 12: this quote is not closed').waitFor();
  await texts(page, '[role=alert] mark').toEqual(['"']);
  await page.keyboard.type(' FAILED" r60*\n');
  await expectIds(page, [600, 60]);
  await texts(page, 'mark').toEqual(['payment failed', 'r60', 'payment failed', 'r60']);
  await texts(page, '.records time').toEqual(['2026-01-05 17:40:00.000', '2026-01-05 17:31:00.000']);
  await page.locator('.records summary').first().press('Enter');
  await button(page, 'Surrounding lines').press('Enter');
  await expectIds(page, range(620, 580), 'dialog');
  await button(page, 'Show more').press('Enter');
  await expectIds(page, range(700, 500), 'dialog');
  await page.keyboard.press('Escape');
  await page.reload();
  await expectIds(page, [600, 60]);
  await page.goBack();
  await page.goBack();
  await heading(page, '1,200 records');
  expect(await query.inputValue()).toBe('');
  await query.fill('ok /a{2,1}/');
  await query.press('Enter');
  await page.locator('[role=alert] mark').waitFor();
});

test('search: the histogram zooms by pointer and by keyboard, and the range can be typed', async () => {
  await using page = await open('search?partition=api&from=2026-01-05T12:00:00Z&to=2026-01-05T12:16:39.999Z');
  await heading(page, '999 records');
  const chart = page.getByRole('slider');
  const { x = 0, y = 0, width = 0 } = (await chart.boundingBox()) ?? {};
  await page.mouse.move(x + width * 0.105, y + 20);
  await page.mouse.down();
  await page.mouse.move(x + width * 0.195, y + 20);
  await page.mouse.up();
  await expectIds(page, range(199, 100));
  await heading(page, '100 records');
  await page.mouse.move(0, 0);
  for (const key of ['Home', 'ArrowRight', 'Shift+ArrowRight', 'Enter']) await chart.press(key);
  await expectIds(page, [102, 101]);
  await page.getByLabel('From', { exact: true }).fill('2026-01-05T17:31:39');
  await button(page, 'Search').click();
  await expectIds(page, range(102, 99));
  await page.getByLabel('Time range').selectOption('Last hour');
  await page.getByText('No records match.').waitFor();
});

test('search: following a pattern shows only matches, in the order of their own times, also of a new partition', async () => {
  await write('web-1', [request(20)]);
  await using page = await open('search?partition=web-*&q=level:50');
  await button(page, 'Follow').click();
  await page.getByText(LIVE).waitFor();
  await write('web-1', [30, 31, 10].map(request));
  await texts(page, 'summary .value').toEqual([30, 20, 10].map(request));
  await write('web-2', [request(40)]);
  await texts(page, '.about b').toEqual(['web-2', 'web-1', 'web-1', 'web-1']);
  await heading(page, '4 records, 2 partitions searched');
});

test('search: a download has the stored bytes of all matches, not only those on screen', async () => {
  await post('write', JSON.stringify({ partitionId: 'latin', messageBase64: btoa('caf\xe9') }));
  await using page = await open('search?partition=api,latin');
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Download').click()]);
  expect(readFileSync(await download.path(), 'latin1')).toBe(
    ['caf\xe9', ...range(1200, 1).map(request), ''].join('\n'),
  );
  await page.getByText('Saved 1,201 records.').waitFor();
});

test.each<BrowserContextOptions>([
  { colorScheme: 'light' },
  { colorScheme: 'dark', viewport: { width: 400, height: 800 } },
])('search: is accessible and fits the window (%j)', async (options) => {
  await using page = await open('search?q=failed+r10*&to=2026-01-06', options);
  await page.getByText('Click or drag').waitFor();
  await page.getByText('Query syntax').click();
  await page.locator('.records summary').first().click();
  await button(page, 'Surrounding lines').waitFor();
  await expectAccessible(page);
  await button(page, 'Surrounding lines').click();
  await page.locator('dialog [aria-current]').waitFor();
  await expectAccessible(page);
});

test('search: following more than 32 partitions polls, and misses nothing', async () => {
  await Promise.all(range(1, 33).map((i) => write(`many-${i}`, ['old'])));
  await using page = await open('search?partition=many-*&q=fresh&follow=1');
  await page.getByText('Checking for new records regularly.').waitFor();
  await write('many-33', ['fresh']);
  await texts(page, '.about b').toEqual(['many-33']);
});

test('search: a download stops after 100,000 records, and says so', { timeout: 180_000 }, async () => {
  await post('ingest/long', entries(1, 100_001).join('\n'));
  await using page = await open('search?partition=long');
  const saved = page.waitForEvent('download', { timeout: 150_000 });
  await button(page, 'Download').click();
  const download = await saved;
  expect(download.suggestedFilename()).toBe('mendlog-newest-100000.log');
  expect(
    readFileSync(await download.path(), 'utf8')
      .trimEnd()
      .split('\n'),
  ).toHaveLength(100_000);
  await page.getByText('Saved only the newest 100,000 records.').waitFor();
});
