// The console after real damage to the files of real nodes, in Chromium.
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { chunksOf } from '@mendlog/core';
import { createNode } from '@mendlog/node';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { expectAccessible, launchChromium, openPage } from './support/console.ts';
import { button, entries, heading, texts } from './support/console-node.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await launchChromium();
});
afterAll(() => browser.close());

const follow = (page: Page, name: string) => page.getByRole('link', { name, exact: true }).click();

function segmentsIn(dataDir: string): string[] {
  const names = readdirSync(join(dataDir, 'log')).filter((name) => name.endsWith('.segment'));
  return names.map((name) => join(dataDir, 'log', name));
}

describe('console after damage', { timeout: 120_000 }, () => {
  test('a loss on all replicas is stated once, in red, until it is acknowledged', async () => {
    using folder = temporaryFolder();
    await using nodes = new Nodes(folder.path, await freeBasePort());
    await nodes.start();
    await using client = createClient({ nodes: Object.values(nodes.urls), timeoutMs: 60_000 });
    // All at once, they could outlast the write timeout on a busy machine, and the history would also count hints.
    for (const part of chunksOf(entries(1, 34_000), 1000))
      await client.partition('orders').appendAll(part, { consistency: 'ALL' });
    await Promise.all(NODE_IDS.map((id) => nodes.end(id)));
    for (const id of NODE_IDS) for (const file of segmentsIn(join(folder.path, id))) truncateSync(file);
    await Promise.all(NODE_IDS.map((id) => nodes.startAlone(id)));
    const summary =
      /^34,000 records of orders, written between .+ are lost\. Records on node1, node2 and node3/;

    await using page = await openPage(browser, nodes.urls.node1);
    // The count says "at least" until every replica has been asked for every block.
    await page.getByText(summary).waitFor({ timeout: 80_000 });
    await texts(page, '.note.severe').toEqual([expect.stringMatching(summary)]);
    await client.partition('intact').append('later', { consistency: 'ALL' });
    await texts(page, '.status.down').toEqual(['Data loss']);
    await follow(page, 'Partitions');
    await page.getByRole('row', { name: /orders.+has lost data/ }).waitFor();
    await follow(page, 'Healing');
    await texts(page, '.verdict.bad h2').toEqual(['Data is lost']);
    await texts(page, '.loss > p').toEqual([
      expect.stringMatching(summary),
      expect.stringContaining('from a backup'),
    ]);
    await texts(page, 'td > .badge').toEqual(['3 equal', 'has lost data']);
    await page.getByText('found the loss that is described above').waitFor();
    await page.getByText('orders has lost data, so its trees are not drawn').waitFor();
    await button(page, 'Verify deeply').click();
    await page.getByText(/^Read .+: a loss is unacknowledged/).waitFor();
    const withCounts = page.getByText(/\d,\d{3}(?! ms)/).filter({ visible: true });
    expect(await withCounts.allTextContents()).toEqual([expect.stringMatching(summary)]);
    expect(await page.locator('.tree, .note').count()).toBe(0);

    await page.getByText('Partitions and ids').click();
    await page.getByRole('row', { name: 'orders 34,000 1–34,000' }).waitFor();
    await page.setViewportSize({ width: 375, height: 800 });
    await expectAccessible(page);
    await button(page, 'Acknowledge').click();
    await button(page, 'Close').click();
    expect((await client.cluster.losses()).losses).toMatchObject([{ status: 'lost' }]);
    await button(page, 'Acknowledge').click();
    await button(page, 'Acknowledge loss').click();
    await heading(page, 'Some records cannot be read');
    await page
      .locator('.timeline > li', { hasText: 'loss acknowledged' })
      .getByText(/^34,000 records of orders/)
      .waitFor();
    expect(await page.getByText(/unacknowledged|Data loss/).count()).toBe(0);
  });

  test('a search that meets lost records names their partition, and offers to search the others', async () => {
    using folder = temporaryFolder();
    await using nodes = new Nodes(folder.path, await freeBasePort());
    await nodes.start();
    await using client = createClient({ nodes: Object.values(nodes.urls), timeoutMs: 60_000 });
    await client.partition('orders').appendAll(entries(1, 3000), { consistency: 'ALL' });
    await Promise.all(NODE_IDS.map((id) => nodes.end(id)));
    for (const id of NODE_IDS) for (const file of segmentsIn(join(folder.path, id))) rmSync(file);
    await Promise.all(NODE_IDS.map((id) => nodes.startAlone(id)));
    await expect
      .poll(async () => (await client.health()).losses?.[0]?.nodes, { timeout: 30_000 })
      .toHaveLength(3);
    for (const name of ['api', 'web']) await client.partition(name).appendAll(entries(1, 200));

    // The browser logs each failed request, which openPage() would count as an error.
    await using page = await browser.newPage();
    await page.goto(`${nodes.urls.node1}/#/search?column=took`);
    await page
      .getByText(/^partition orders cannot be searched: it has lost records/)
      .first()
      .waitFor();
    expect(await page.getByText('Read from one replica').count()).toBe(0);
    await expectAccessible(page);
    await page.getByRole('link', { name: 'Search the other partitions' }).first().click();
    await heading(page, '400 records, 2 partitions searched');
    expect(page.url()).toMatch(/partition=api%2Cweb&column=took$/);
    await follow(page, 'Healing');
    await page.getByText('Partitions and ids').click();
    await page.getByText('Missing or truncated on node2: log/0000000001.segment').waitFor();
  });

  test('a reader sees a loss of unknown extent, and can neither acknowledge it nor verify deeply', async () => {
    using folder = temporaryFolder();
    const secret = 'a secret for the console';
    const options = { dataDir: folder.path, access: 'tokens', secret } as const;
    await (await createNode(options)).close();
    writeFileSync(join(folder.path, 'losses.json'), 'damaged');
    await using node = await createNode(options);
    await using owner = createClient({ nodes: [node.url], secret });
    await owner.partition('orders').append('one');
    const { token } = await owner.createToken('reader', { read: ['orders'] });

    await using page = await openPage(browser, `${node.url}/#/healing`);
    await page.getByLabel('Access token').fill(token);
    await button(page, 'Sign in').click();
    await heading(page, 'Data may be lost');
    await texts(page, 'td > .badge').toEqual(['may have lost data']);
    await texts(page, '.verdict button').toEqual(['Verify now']);
    for (const { id } of (await owner.cluster.losses()).losses) await owner.cluster.acknowledgeLoss(id);
    await heading(page, 'Each partition has one replica');
  });

  test('a deep verification shows its progress, can be cancelled, and finds silent damage', async () => {
    using folder = temporaryFolder();
    await using node = await createNode({ dataDir: folder.path });
    await using client = createClient({ nodes: [node.url], timeoutMs: 60_000 });
    await client.partition('orders').appendAll(entries(1, 34_000));
    await using page = await openPage(browser, `${node.url}/#/healing`);
    let slowCalls = 0;
    // At this rate, the verification cannot finish.
    await page.route(/%22deep%22/, (route) => {
      slowCalls++;
      return route.continue({
        url: route.request().url().replace('%22deep', '%22bytesPerSecondMax%22:1024,%22deep'),
      });
    });
    await button(page, 'Verify deeply').click();
    await page.getByText(/every replica: \d+%, [\d.]+ [KM]iB read/).waitFor();
    await expectAccessible(page);
    await button(page, 'Cancel verification').click();
    await page.getByRole('progressbar').waitFor({ state: 'detached' });
    await page.waitForRequest(/cluster\.health/);
    const callsAtCancel = slowCalls;
    await page.waitForRequest(/cluster\.health/);
    expect(slowCalls).toBe(callsAtCancel);

    await page.unrouteAll();
    await button(page, 'Verify deeply').click();
    await page.getByText('no differences. No corrupt record was found.').waitFor();
    for (const file of segmentsIn(folder.path))
      writeFileSync(file, readFileSync(file).fill(0), { flag: 'r+' });
    await button(page, 'Verify deeply').click();
    await heading(page, 'Data is lost');
  });
});
