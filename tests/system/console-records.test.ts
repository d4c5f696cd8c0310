// The record list of the console's partition page, in a real Chromium against one node.
import { expect, test } from 'vitest';
import {
  button,
  entries,
  expectIds,
  heading,
  node,
  open,
  range,
  request,
  texts,
  useConsoleNode,
  write,
} from './support/console-node.ts';

const LIVE = 'New records appear as they arrive.';

useConsoleNode();

test('console: a partition keeps up with a burst, and loads older records without a gap', async () => {
  const partition = 'burst';
  await write(partition, entries(1, 300));
  await using page = await open('partitions/burst');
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

test('console: a filtered partition shows a new line although hundreds are dated later', async () => {
  await write('late', range(101, 400).map(request));
  await using page = await open('partitions/late');
  await page.getByLabel('Search').fill('done');
  await page.locator('.records mark').first().waitFor();
  await page.getByText(LIVE).waitFor();
  await write('late', [request(7)]);
  await expectIds(page, [301], '[aria-label="Late records"]');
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
  await using page = await open('partitions/values');
  await texts(page, 'summary .type').toEqual(['object', 'text', 'string', 'number', 'object']);
  await texts(page, 'summary .value').toEqual([json, markup, '42', '42', '{"id":1234567890123456788}']);
  await page.locator('.records summary').first().click();
  await texts(page, '.records pre').toEqual([json]);
  await page.getByRole('row', { name: 'id number 1234567890123456789' }).waitFor();
  await page.getByRole('row', { name: 'zip string 01234' }).waitFor();
  for (let field = 0; field < 8; field++) {
    await page.locator('.fields button:first-child').nth(field).click();
    await expectIds(page, [5]);
    await page.getByLabel('Search').fill('');
    await expectIds(page, range(5, 1));
    await page.locator('.records summary').first().click();
  }
  await button(page, 'Filter by NOT id:=1234567890123456789').click();
  await expectIds(page, range(4, 1));
});
