// What times mean in the console: the range of a chart, the zone of a date, Until, and following.
import { createClient } from '@mendlog/client';
import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { expectAccessible, openPage } from './support/console.ts';
import {
  browser,
  button,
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

const MINUTE_MS = 60_000;
const NEW_YORK = { timezoneId: 'America/New_York' };
const BERLIN = { timezoneId: 'Europe/Berlin' };
const LIVE = 'The latest arrival is at the top.';

useConsoleNode();

const line = (time: number | string, msg: string) => JSON.stringify({ time, level: 'error', msg });

async function submit(page: Page, query: string): Promise<void> {
  await page.getByLabel('Query').fill(query);
  await button(page, 'Search').click();
}

describe('console: time', () => {
  test.each([
    ['1h', '_level:error'],
    ['', '_time:1h'],
  ])('a chart covers the whole range, after the errors have stopped (%s %s)', async (from, filter) => {
    const nowMs = Date.now();
    const partition = `stopped${from}`;
    await write(
      partition,
      range(1, 10).flatMap((i) => range(1, i).map(() => line(nowMs - (40 - i) * MINUTE_MS, 'failed'))),
    );
    const query = `${filter} | stats by (_time:1m) count()`;
    const parameters = new URLSearchParams({ partition, query, from, view: 'chart' });
    await using page = await open(`search?${parameters}`, { timezoneId: 'UTC' });
    const plot = page.locator('.u-over');
    await plot.waitFor();
    const { width = 0 } = (await plot.boundingBox()) ?? {};
    for (const [x, expectedMs] of [
      [3, nowMs - 60 * MINUTE_MS],
      [width - 3, nowMs],
    ] as const) {
      await plot.hover({ position: { x, y: 50 } });
      await texts(page, '.u-value').toEqual([expect.any(String), '0']);
      const shown = await page.locator('.u-value').first().textContent();
      expect(Math.abs(Date.parse(`${shown}Z`) - expectedMs)).toBeLessThan(2 * MINUTE_MS);
    }
  });

  test('a date means the zone that the page shows, in every view and in a shared link', async () => {
    await write('dated', [line('2026-12-22T04:35:00Z', 'eve'), line('2026-12-23T04:35:00Z', 'late')]);
    await using page = await open('search?partition=dated', NEW_YORK);
    await submit(page, '_time:2026-12-22');
    await heading(page, '1 record');
    await texts(page, '.line time').toEqual(['2026-12-22 23:35:00.000']);
    await page.getByRole('button', { name: /^error 1/ }).click();
    await expect.poll(() => page.getByLabel('Query').inputValue()).toBe('_time:2026-12-22 _level:=error');

    await using colleague = await openPage(browser, page.url(), BERLIN);
    await texts(colleague, '.line time').toEqual(['2026-12-22 23:35:00.000']);
    await colleague.getByText('Dates and times on this page are in America/New_York.').waitFor();
    await colleague.getByText('Time (America/New_York)').waitFor();
    await expectAccessible(colleague);
    await colleague.getByRole('link', { name: 'Use Europe/Berlin' }).click();
    await texts(colleague, '.line time').toEqual(['2026-12-22 05:35:00.000']);

    await submit(page, '_time:2026-12-22 | stats by (_time:1d) count()');
    await texts(page, '.result td').toEqual(['2026-12-22 00:00:00.000', '1']);
    await colleague.goto(page.url());
    await texts(colleague, '.result td').toEqual(['2026-12-22 00:00:00.000', '1']);
    await colleague.getByLabel('Time range').selectOption('Custom');
    await colleague.getByLabel('From', { exact: true }).fill('2026-12-22T23:00');
    await button(colleague, 'Search').click();
    await colleague.waitForURL(/from=2026-12-23T04:00:00/);

    await submit(page, '_time:2026-12-22');
    await button(page, 'Follow').click();
    await page.getByText(LIVE).waitFor();
    await write('dated', [line('2026-12-22T04:36:00Z', 'eve'), line('2026-12-23T04:34:00Z', 'late')]);
    await texts(page, '.line time').toEqual(['2026-12-22 23:34:00.000', '2026-12-22 23:35:00.000']);

    await page.getByRole('link', { name: 'Patterns' }).click();
    await page.locator('.result a.value').first().click();
    await expect.poll(() => page.getByLabel('Query').inputValue()).toMatch(/^_time:2026-12-22 .*late/);

    await page.goto(`${node.url}/#/partitions/dated`);
    await page.getByLabel('Search').fill('_time:2026-12-22');
    await expectIds(page, [2, 4]);
  });

  test('a link without a zone has dates in UTC, and one with an unknown zone is refused', async () => {
    await write('utc', [line('2026-12-22T04:35:00Z', 'eve'), line('2026-12-23T04:35:00Z', 'late')]);
    await using page = await open('search?partition=utc&query=_time:2026-12-22', NEW_YORK);
    await texts(page, '.line time').toEqual(['2026-12-22 04:35:00.000']);
    await page.goto(`${node.url}/#/search?zone=Mars/Olympus&from=2026-12-22T00:00:00Z`);
    await page.getByText('unknown time zone Mars/Olympus').waitFor();
    expect(await page.getByText('on this page are in').count()).toBe(0);
  });

  test('Until is the time that records state, with or without a filter, and Explore keeps it', async () => {
    await using page = await open('partitions/api');
    await page.getByLabel('Until').fill('2026-01-05T17:30:03');
    await expectIds(page, [3, 2, 1]);
    await page.getByLabel('Search').fill('done');
    await page.locator('.records mark').first().waitFor();
    await expectIds(page, [3, 2, 1]);
    await page.getByRole('link', { name: 'Explore' }).click();
    await heading(page, '3 records');
  });

  test('following checks its late rows in one request, and says when it is paused', async () => {
    await using client = createClient({ nodes: [node.url] });
    const late = client.partition('late');
    await write('late', range(1001, 1300).map(request));
    await using page = await open('search?partition=late&follow=1');
    await page.getByText(LIVE).waitFor();
    const reads: string[] = [];
    page.on('request', (sent) => sent.url().includes('records.read') && reads.push(sent.url()));
    await write('late', range(1, 199).map(request));
    const { version } = await late.append(request(200));
    await texts(page, '[data-index="0"]').toEqual([expect.stringContaining('r200')]);
    await late.erase([version]);
    await texts(page, '[data-index="0"]').toEqual([expect.stringContaining('r199')]);
    expect(reads).toEqual([]);

    await button(page, 'Follow').click();
    await page.getByText('Paused, in order of arrival.').waitFor();
    expect(await page.getByText(LIVE).count()).toBe(0);
  });

  test('the check for removed rows takes at most 200, and reports those of a dropped partition', async () => {
    const ask = (records: readonly string[]) =>
      fetch(`${node.url}/select/console/removed`, {
        method: 'POST',
        body: new URLSearchParams({ records: records.join() }),
      });
    expect(await (await ask(['api 1', 'api 9999', 'none 1', ''])).json()).toEqual({
      removed: ['api 9999', 'none 1'],
    });
    expect((await ask(range(1, 201).map((id) => `api ${id}`))).status).toBe(400);
  });
});
