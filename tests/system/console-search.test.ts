// The console's search page, in a real Chromium against one node.
import { exec } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { beforeAll, expect, test } from 'vitest';
import { expectAccessible, openPage } from './support/console.ts';
import {
  browser,
  button,
  entries,
  expectIds,
  heading,
  node,
  open,
  post,
  range,
  request,
  START_MS,
  texts,
  useConsoleNode,
  write,
} from './support/console-node.ts';

const FOLLOWING = 'The latest arrival is at the top.';
const MESSAGES = '.line .message .value';
const link = (page: Page, name: string) => page.getByRole('link', { name, exact: true });
const search = (parameters: Record<string, string>, options?: BrowserContextOptions) =>
  open(`search?${new URLSearchParams(parameters)}`, options);

/** Scrolls through the list, which renders only the rows in view. */
const allMessages = (page: Page) =>
  page.evaluate(async (selector) => {
    const list = document.querySelector('.scroller');
    const messages: (string | null)[] = [];
    const indexOf = (cell: Element | undefined) => Number(cell?.closest('tbody')?.dataset.index);
    for (let frame = 0; list?.isConnected && frame < 500; frame++) {
      const cells = [...list.querySelectorAll(selector)];
      if (indexOf(cells[0]) > messages.length) list.scrollTop -= list.clientHeight;
      else {
        for (const cell of cells) messages[indexOf(cell)] = cell.textContent;
        if (list.querySelector('tbody:last-child')?.clientHeight === 0) break;
        cells.at(-1)?.scrollIntoView();
      }
      await new Promise(requestAnimationFrame);
    }
    return messages;
  }, MESSAGES);
const expectMessages = (page: Page, messages: readonly string[]) =>
  expect.poll(() => allMessages(page), { timeout: 30_000 }).toEqual(messages);
const expectRequests = (page: Page, numbers: readonly number[]) =>
  expectMessages(
    page,
    numbers.map((i) => JSON.parse(request(i)).msg),
  );

useConsoleNode();

beforeAll(async () => {
  const step = (msg: string) =>
    JSON.stringify({ time: START_MS + 61_000, level: 30, reqId: 'ab12cd34', msg });
  await write('shop-app', ['step one', 'step two', 'step three'].map(step));
  await write('shop-db', [
    '2026-01-05T12:00:30Z WARN slow query took 7 ms',
    '2026-01-05T12:01:02Z WARN slow query took 9 ms',
    '2026-01-05T12:01:03Z \x1b[31mERROR\x1b[0m pool  (a|b) "full" for ab12cd34',
  ]);
  await write(
    'shop-web',
    ['/cart', '/cart', '/home'].map(
      (path, i) =>
        `192.0.2.1 - - [05/Jan/2026:12:01:1${i} +0000] "GET ${path} HTTP/1.1" ${i ? 200 : 502} 157`,
    ),
  );
});

async function savedCsv(page: Page): Promise<string[]> {
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Download CSV').click()]);
  return readFileSync(await download.path(), 'utf8')
    .trim()
    .split('\n');
}

test('search: the keyboard corrects an invalid query, opens surrounding lines and goes back', async () => {
  await using page = await open('search?partition=api');
  const query = page.getByLabel('Query');
  await query.fill('level:>=50 "payment');
  await query.press('Enter');
  await page.getByText('position 12: this quote is not closed').waitFor();
  await texts(page, '[role=alert] mark').toEqual(['"']);
  await page.keyboard.type(' FAILED" r60*\n');
  await expectRequests(page, [600, 60]);
  await texts(page, 'mark').toEqual(['payment failed', 'r60', 'payment failed', 'r60']);
  await texts(page, '.line time').toEqual(['2026-01-05 17:40:00.000', '2026-01-05 17:31:00.000']);
  await page.locator('.line button').first().press('Enter');
  await button(page, 'Surrounding lines').press('Enter');
  await expectIds(page, range(620, 580), 'dialog');
  await button(page, 'Show more').press('Enter');
  await expectIds(page, range(700, 500), 'dialog');
  await page.keyboard.press('Escape');
  await page.reload();
  await expectRequests(page, [600, 60]);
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
  await expectRequests(page, range(199, 100));
  await heading(page, '100 records');
  await page.mouse.move(0, 0);
  for (const key of ['Home', 'ArrowRight', 'Shift+ArrowRight', 'Enter']) await chart.press(key);
  await expectRequests(page, [102, 101]);
  await page.getByLabel('From', { exact: true }).fill('2026-01-05T17:31:39');
  await button(page, 'Search').click();
  await expectRequests(page, range(102, 99));
  await page.getByLabel('Time range').selectOption('Last hour');
  await page.getByText('No records match.').waitFor();
});

test('search: following a pattern shows only matches, in order of arrival, also of a new partition', async () => {
  await write('web-1', [request(20)]);
  await using page = await open('search?partition=web-*&query=level:50');
  await button(page, 'Follow').click();
  await page.getByText(FOLLOWING).waitFor();
  await write('web-1', [30, 31, 10].map(request));
  await expectRequests(page, [10, 30, 20]);
  await write('web-2', [request(40)]);
  await texts(page, '.line .partition').toEqual(['web-2', 'web-1', 'web-1', 'web-1']);
  await heading(page, '4 records, 2 partitions searched');
});

test('search: a download has the stored bytes of all matches, not only those on screen', async () => {
  await post('write', JSON.stringify({ partitionId: 'latin', messageBase64: btoa('caf\xe9') }));
  await using page = await open('search?partition=api,latin');
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    button(page, 'Download records').click(),
  ]);
  expect(readFileSync(await download.path(), 'latin1')).toBe(
    ['caf\xe9', ...range(1200, 1).map(request), ''].join('\n'),
  );
  await page.getByText('Saved 1,201 records.').waitFor();
});

test.each<BrowserContextOptions>([
  { colorScheme: 'light' },
  { colorScheme: 'dark', viewport: { width: 400, height: 800 } },
])('search: is accessible and fits the window (%j)', async (options) => {
  await using page = await open('search?query=failed+r10*&to=2026-01-06', options);
  await page.getByText('Click or drag').waitFor();
  await page.getByText('Query syntax').click();
  await page.locator('.line button').first().click();
  await button(page, 'Surrounding lines').waitFor();
  await expectAccessible(page);
  await button(page, 'Surrounding lines').click();
  await page.locator('dialog [aria-current]').waitFor();
  await expectAccessible(page);
});

test('search: following covers many partitions', async () => {
  await Promise.all(range(1, 33).map((i) => write(`many-${i}`, ['old'])));
  await using page = await open('search?partition=many-*&query=fresh&follow=1');
  await page.getByText(FOLLOWING).waitFor();
  await write('many-33', ['fresh']);
  await texts(page, '.line .partition').toEqual(['many-33']);
});

test('search: a download stops after 100,000 records, and says so', { timeout: 180_000 }, async () => {
  await post('ingest/long', entries(1, 100_001).join('\n'));
  await using page = await open('search?partition=long');
  const saved = page.waitForEvent('download', { timeout: 150_000 });
  await button(page, 'Download records').click();
  const download = await saved;
  expect(download.suggestedFilename()).toBe('mendlog-newest-100000.log');
  expect(
    readFileSync(await download.path(), 'utf8')
      .trimEnd()
      .split('\n'),
  ).toHaveLength(100_000);
  await page.getByText('Saved only the newest 100,000 records.').waitFor();
});

test('search: a row has a time, level, partition and message without colour codes, and opens to the stored text', async () => {
  await using page = await search({ partition: 'shop-db', query: '_level:error OR nosuch:1' });
  await texts(page, '.line td').toEqual([
    '2026-01-05 17:31:03.000',
    'error',
    'shop-db',
    'pool  (a|b) "full" for ab12cd34',
  ]);
  await page.getByText(/^Took [\d,]+ ms, confirmed by 1 of 1 replica\./).waitFor();
  await page.getByText('has a field nosuch').waitFor();
  await page.locator(MESSAGES).click();
  await texts(page, '.opened pre').toEqual([expect.stringContaining('⟨U+001B⟩[31mERROR')]);
});

test('search: a write time is marked, and a warning counts such rows', async () => {
  await write('untimed', ['2026-01-05T12:00:00Z ERROR failed', 'no time here']);
  await using page = await search({ partition: 'untimed' }, { viewport: { width: 400, height: 800 } });
  await texts(page, '.line td:first-child').toEqual([
    expect.stringMatching(/\d \(written\)$/),
    '2026-01-05 17:30:00.000',
  ]);
  await page.getByText('have their write time: 1 of 2').waitFor();
  await expectAccessible(page);
});

test('search: matches stand out from the lines around them, and groups are separated', async () => {
  await using page = await search({
    partition: 'api',
    query: 'level:50 | limit 2 | stream_context before 1',
  });
  await expectRequests(page, [1199, 1200, 1189, 1190]);
  await texts(page, '.line:has(td > mark) .message').toEqual([
    'payment failed r1200',
    'payment failed r1190',
  ]);
  await texts(page, '.group-start .message').toEqual(['done r1189']);
  await expectAccessible(page);
});

test('search: markup stays text, and every field of an opened row is a filter', async () => {
  const markup = '<img src=x onerror=alert(1)>';
  const json = String.raw`{"id":1234567890123456789,"price":1.10,"zip":"01234","a b":"\"OR\" | (x*) C:\\new\n","tags":["red"],"none":null,"empty":"","msg":"${markup}"}`;
  await write('values', ['{"id":1234567890123456788,"msg":"other"}', json]);
  await using page = await search({ partition: 'values', column: 'constructor' });
  for (let field = 0; field < 8; field++) {
    await texts(page, MESSAGES).toEqual([markup, 'other']);
    await page.locator('.line button').first().click();
    await texts(page, '.opened pre').toEqual([json]);
    await page.locator('.fields button:first-child').nth(field).click();
    await texts(page, MESSAGES).toEqual([markup]);
    await page.goBack();
  }
  await texts(page, '.line .column').toEqual(['', '']);
});

test('search: the sidebar and the legend count values, filter by them, and add columns', async () => {
  await using page = await search({ partition: 'shop-*' });
  await texts(page, '.legend button').toEqual(['error 1', 'warn 2', 'info 3', 'no level 3']);
  await button(page, 'no level 3').click();
  await heading(page, '3 records');
  await button(page, 'path').press('Enter');
  await texts(page, '[aria-label="Values of path"] li').toEqual(['/cart2+−', '/home1+−']);
  await button(page, 'Filter by NOT path:="/home"').press('Enter');
  await heading(page, '2 records');
  await page.getByLabel('Show status as a column').press('Space');
  await page.reload();
  await texts(page, '.line .column').toEqual(['200', '502']);
});

test('search: the keyboard picks partitions and completes fields, values and pipes, and the query is remembered', async () => {
  await using page = await open('search');
  const pickFirst = async (typed: string, option: string) => {
    await page.keyboard.type(typed);
    await texts(page, '[role=option]:first-child .value').toEqual([option]);
    for (const key of ['ArrowDown', 'Enter']) await page.keyboard.press(key);
  };
  await page.getByLabel('Query').press('Shift+Tab');
  await pickFirst('p-web', 'shop-web');
  await heading(page, '3 records, 1 partition');
  await page.getByRole('option', { name: 'shop-db' }).click();
  await heading(page, '6 records, 2 partitions');
  await expectAccessible(page);
  await page.keyboard.press('Tab');
  await pickFirst('pat', 'path');
  await pickFirst('/h', '/home');
  await pickFirst('| to', 'top');
  await pickFirst('by (stat', 'status');
  await page.keyboard.type(')\n');
  await texts(page, '.result td').toEqual(['200', '1']);
  await page.reload();
  await page.getByText('Recent queries').click();
  await link(page, 'path:="/home" | top by (status)').waitFor();
});

test('search: patterns that the preceding period lacks are marked, and lead to their records', async () => {
  await using page = await search(
    { partition: 'shop-db', from: '2026-01-05T12:01:00Z', to: '2026-01-05T12:01:59.999Z' },
    { colorScheme: 'dark' },
  );
  await link(page, 'Patterns').click();
  await page.getByText('1 new pattern, compared with 2026-01-05 17:30:00 to 2026-01-05 17:31:00.').waitFor();
  await texts(page, '.result td:first-child').toEqual(['new', '']);
  await expectAccessible(page);
  await link(page, 'pool (a|b) "full" for <*>').click();
  await texts(page, '.line .level').toEqual(['error']);
});

test('search: a new cause behind an old message is marked, and values with ids can be grouped', async () => {
  const failure = (i: number) =>
    JSON.stringify({
      time: START_MS + i * 1000,
      url: `/orders/${i}`,
      err: { message: i < 0 ? 'reset' : 'expired' },
      msg: 'refused',
    });
  await write('causes', range(-3, 20).map(failure));
  await using page = await search({ partition: 'causes', from: '2026-01-05T12:00:00Z' });
  await texts(page, '[data-index="0"] .preview').toEqual(['err.message=expired url=/orders/20']);
  await button(page, 'Skip to the results').press('Enter');
  for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
  await texts(page, 'tr:has(.new) a').toEqual(['expired']);
  await button(page, 'url').click();
  await link(page, 'Group similar ones').click();
  await texts(page, '.result a').toEqual(['/orders/<*>']);
});

test('search: a request id shows its lines from all partitions, oldest first, also within one millisecond', async () => {
  await using page = await search({ partition: 'shop-app', query: 'two' });
  await link(page, 'ab12cd34').click();
  await texts(page, MESSAGES).toEqual([
    'step one',
    'step two',
    'step three',
    expect.stringContaining('pool'),
  ]);
});

test('search: statistics are sorted, drawn, and saved as CSV without formulas', async () => {
  await write(
    'sums',
    [
      { k: '=1+1', n: 9 },
      { k: '<b>é', n: 10 },
      { k: '@a', n: -5 },
    ].map((row) => JSON.stringify(row)),
  );
  await using page = await search(
    { partition: 'sums', query: '* | stats by (k) sum(n) total' },
    { viewport: { width: 400, height: 800 } },
  );
  await button(page, 'total').press('Enter');
  await texts(page, '.result td.number').toEqual(['10', '9', '-5']);
  await button(page, 'total').press('Enter');
  await texts(page, '.result td.number').toEqual(['-5', '9', '10']);
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Download CSV').click()]);
  expect(readFileSync(await download.path(), 'utf8')).toBe("\ufeffk,total\n'@a,-5\n'=1+1,9\n<b>é,10\n");
  await link(page, 'Chart').click();
  await texts(page, '.bars tr').toEqual(['<b>é10', '=1+19', '@a-5']);
  await page.getByLabel('Query').fill('* | stats by (_time:1m, k) sum(n)');
  await page.keyboard.press('Enter');
  await texts(page, '.u-label').toEqual(['Time', '<b>é', '=1+1', '@a']);
  await expectAccessible(page);
});

test('search: the link of a chart has its value, and the chart can be saved', async () => {
  const query = '* | stats by (_level) count() lines, max(level) worst';
  await using page = await search({ partition: 'api', query, view: 'chart' });
  await page.getByLabel('Value', { exact: false }).and(page.locator('select')).selectOption('worst');
  await texts(page, '.bars .number').toEqual(expect.arrayContaining(['30', '50']));
  await using colleague = await openPage(browser, page.url());
  await texts(colleague, '.bars .number').toEqual(expect.arrayContaining(['30', '50']));
  expect((await savedCsv(colleague)).sort()).toEqual(['_level,lines,worst', 'error,120,50', 'info,1080,30']);
});

test.each([
  ['* | fields _message', range(1200, 1)],
  ['* | sort by (_time) | fields _message', range(1, 1200)],
  ['* | sort by (time) | fields _message', range(1, 1200)],
])('search: the CSV has all rows, not only those on screen (%s)', async (query, ids) => {
  await using page = await search({ partition: 'api', query });
  await page.getByText(/Showing (the newest|the oldest|only the first) [12]/).waitFor();
  expect(await savedCsv(page)).toEqual(['_message', ...ids.map((i) => JSON.parse(request(i)).msg)]);
  await page.getByText('Saved 1,200 rows.').waitFor();
});

test.each(['', '_time:100y', '* | fields _message'])(
  'search: following shows a new line although hundreds are dated later (%s)',
  async (query) => {
    const partition = `late-${query.length}`;
    await write(partition, range(101, 400).map(request));
    await using page = await search({ partition, query, follow: '1' });
    await page.getByText(FOLLOWING).waitFor();
    await write(partition, [request(7)]);
    await texts(page, '[data-index="0"]').toEqual([expect.stringContaining('done r7')]);
  },
);

test('search: following covers 130 partitions, and one that is created later', async () => {
  await using client = createClient({ nodes: [node.url] });
  await Promise.all(range(101, 230).map((i) => client.partition(`wide-${i}`).append(request(i))));
  await using page = await search({ partition: 'wide-*', follow: '1' });
  await page.getByText(FOLLOWING).waitFor();
  await write('wide-new', [request(7)]);
  await texts(page, '[data-index="0"]').toEqual([expect.stringContaining('done r7')]);
});

test('search: following drops what is removed, and keeps the other rows of a table', async () => {
  await using client = createClient({ nodes: [node.url] });
  const removed = client.partition('removed');
  await write('removed', entries(1, 3));
  await using page = await search({ partition: 'removed', query: '* | fields _message', follow: '1' });
  await page.getByText(FOLLOWING).waitFor();
  const { version } = await removed.append('hunter2');
  await texts(page, '.result td').toEqual([expect.stringContaining('hunter2'), ...entries(3, 1)]);
  await removed.erase([version]);
  await removed.trim(1);
  await texts(page, '.result td').toEqual(entries(3, 2));
});

test('search: following makes up for the time in which the page was hidden', async () => {
  await write('away', range(101, 400).map(request));
  await using page = await search({ partition: 'away', follow: '1' });
  await page.getByText(FOLLOWING).waitFor();
  await write('away', [request(7)]);
  await page.getByText('done r7', { exact: true }).waitFor();
  const hide = (value: boolean) =>
    page.evaluate((value) => {
      Object.defineProperty(document, 'hidden', { value, configurable: true });
      document.dispatchEvent(new Event('visibilitychange'));
    }, value);
  await Promise.all([page.waitForEvent('requestfailed', (one) => one.url().endsWith('/tail')), hide(true)]);
  await write('away', [request(8)]);
  await page.clock.setSystemTime(Date.now() + 60_000);
  const [again] = await Promise.all([page.waitForRequest(/console\/tail/), hide(false)]);
  expect(again.postData()).toMatch(/start_offset=[6-9]\d{4}ms/);
  await texts(page, `:is([data-index="0"], [data-index="1"]) ${MESSAGES}`).toEqual(['done r8', 'done r7']);
});

test('console: it starts in a browser whose language Intl refuses', async () => {
  await using page = await search({ partition: 'api' });
  await page.addInitScript("Object.defineProperty(navigator, 'language', { value: 'en-US@posix' })");
  await page.reload();
  await heading(page, '1,200 records');
});

test('search: following keeps up with a burst, and older rows load without a gap', async () => {
  await write('burst', entries(1, 300));
  await using page = await open('search?partition=burst&query=entry&follow=1');
  await page.getByText(FOLLOWING).waitFor();
  for (const first of [301, 4301, 8301]) await write('burst', entries(first, first + 3999));
  await texts(page, `[data-index="0"] ${MESSAGES}`).toEqual(['entry 12300']);
  await button(page, 'Load older ones').click();
  await page.getByText('Showing the newest 1,200.').waitFor();
  await expectMessages(page, entries(12_300, 11_101));
  expect(await page.locator('.line').count()).toBeLessThan(100);
  expect(await page.getByText(FOLLOWING).count()).toBe(0);
});

test('search: an empty cluster shows a command that sends the first log', async () => {
  using folder = temporaryFolder();
  await using empty = await createNode({ dataDir: folder.path });
  await using page = await openPage(browser, `${empty.url}/#/search`);
  await promisify(exec)(String(await page.locator('pre').first().textContent()));
  await texts(page, MESSAGES).toEqual(['hello from curl']);
  await texts(page, 'pre').toEqual([]);
});

test('console: its script and styles take at most 400 KB gzipped', async () => {
  const files = await Promise.all(['js', 'css'].map((type) => fetch(`${node.url}/console/app.${type}`)));
  expect(files.map(({ status }) => status)).toEqual([200, 200]);
  const contents = await Promise.all(files.map((file) => file.text()));
  expect(gzipSync(contents.join('')).length).toBeLessThan(400_000);
});
