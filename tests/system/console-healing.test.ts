// The Healing page, in a real Chromium against real nodes.
import { createClient } from '@mendlog/client';
import { mendlog } from '@mendlog/test-support/command';
import { awkwardLog } from '@mendlog/test-support/logs';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster, type TestCluster } from '@mendlog/testing';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { expectAccessible, launchChromium, openPage } from './support/console.ts';
import { button, heading } from './support/console-node.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await launchChromium();
});
afterAll(() => browser.close());

async function write({ urls }: TestCluster, length: number, consistency?: 'ALL'): Promise<void> {
  // The cluster's own client retries after two seconds, which would store hints twice.
  await using client = createClient({ nodes: urls, timeoutMs: 60_000 });
  const values = Array.from({ length }, (_, i) => `${i}`.padEnd(200, '.'));
  await client.partition('orders').appendAll(values, { consistency });
}

const work = (page: Page, text: string | RegExp) =>
  page.getByLabel('Records repaired').getByText(text).first().waitFor();

/** Leaves node3 down, with repair paused and no hints for these records. */
async function loseWrites(cluster: TestCluster, count: number): Promise<void> {
  await cluster.client.cluster.pauseRepair();
  await cluster.kill('node3');
  await write(cluster, count);
  let dropped = 0;
  const drop = async () => {
    for (const url of cluster.urls.slice(0, 2)) {
      const response = await fetch(`${url}/api/hints/drop`, { method: 'POST', body: '{}' });
      dropped += JSON.parse(await response.text()).dropped;
    }
    return dropped;
  };
  await expect.poll(drop, { timeout: 20_000 }).toBe(count);
}

async function pressByKeyboard(target: Locator, key = 'Tab'): Promise<void> {
  const { keyboard } = target.page();
  for (
    let presses = 0;
    !(await target.evaluate((element) => element === document.activeElement));
    presses++
  ) {
    expect(presses).toBeLessThan(60);
    await keyboard.press(key);
  }
  await keyboard.press('Enter');
}

async function expectAccessibleOnPhoneToo(page: Page): Promise<void> {
  await page.setViewportSize({ width: 375, height: 800 });
  await expectAccessible(page);
  await page.setViewportSize({ width: 1280, height: 720 });
  await expectAccessible(page);
}

describe('healing page', { timeout: 120_000 }, () => {
  test('a leaf of a tree lists all its differing records', async () => {
    await using cluster = await startCluster();
    await write(cluster, 10, 'ALL');
    await loseWrites(cluster, 300);
    await cluster.restart('node3');
    await using page = await openPage(browser, `${cluster.urls[0]}/#/healing`);
    await page.getByText(/node3 lacks 300 records\. The comparison/).waitFor();
    await page
      .getByRole('button', { name: /^Ids 0–249: differs/ })
      .first()
      .click();
    await heading(page, '239 differing records');
    expect(await page.locator('.versions code').last().textContent()).toBe('249');
  });

  test('by keyboard, a difference is followed down to its records, and then repaired', async () => {
    await using cluster = await startCluster();
    await write(cluster, 3000);
    await using page = await openPage(browser, `${cluster.urls[0]}/#/healing`, { colorScheme: 'dark' });
    await heading(page, 'All replicas are equal');
    await loseWrites(cluster, 800);
    await write(cluster, 3200);
    await heading(page, 'Not all replicas can be compared');
    await page.getByText('→ node3: 3,200 hints waiting').first().waitFor();
    await page.getByText(/node3 is down\. It has been down since .+ Writes still work/).waitFor();
    await expectAccessible(page);

    await cluster.restart('node3');
    await page.locator('.verdict', { hasText: 'node3 lacks 800 records' }).waitFor();
    await page.getByRole('banner').getByText('Repair paused').waitFor();
    expect(await page.getByText(/All up|automatically|Drop hints/).count()).toBe(0);
    await page.getByText(/node3 lacks 800 records\. The comparison took .+% of the partition's/).waitFor();
    await pressByKeyboard(page.getByRole('button', { name: /^Ids 3,000–3,999: differs/ }).first());
    await page.getByText(/^Missing on node3:\s*3001\s*3002/).waitFor();
    await expectAccessibleOnPhoneToo(page);
    await pressByKeyboard(button(page, 'Whole partition'));

    await pressByKeyboard(button(page, 'Resume repair').first(), 'Shift+Tab');
    await heading(page, 'All replicas are equal');
    await page.getByText('and node3 hold the same records.').waitFor();
    expect(await page.locator('.tree .bad').count()).toBe(0);
    await work(page, 'Hints 3,200');
    await work(page, 'Merkle repair 800');
    await pressByKeyboard(button(page, 'Verify now'), 'Shift+Tab');
    await page.getByText(/Compared 1 partition .+: no differences/).waitFor();
  });

  test('a job shows its progress, and can be paused, resumed and cancelled', async () => {
    await using cluster = await startCluster({ healing: { bytesPerSecondMax: 20_000 } });
    // Otherwise node3 may be killed before it has these, and they become hints too.
    await write(cluster, 10, 'ALL');
    await loseWrites(cluster, 10_000);
    await cluster.restart('node3');
    await cluster.client.cluster.resumeRepair();
    await using page = await openPage(browser, `${cluster.urls[1]}/#/healing`);
    const job = (state: string) =>
      page.locator('.jobs li', { has: page.getByText(state, { exact: true }) }).first();
    await job('running')
      .getByText(/of about [\d,]+ records, [\d,]+\/s .+ left/)
      .waitFor();
    await expectAccessible(page);
    await job('running').getByRole('button', { name: 'Pause' }).click();
    await page.getByText('Repair of orders is paused.').waitFor();
    await job('paused').getByRole('button', { name: 'Resume' }).click();
    await page.getByText('Repair of orders is paused.').waitFor({ state: 'detached' });
    await job('running').getByRole('button', { name: 'Cancel' }).click();
    await job('cancelled').waitFor();
  });

  test('in the demo, a later visitor reads what the buttons broke and what repaired it', async () => {
    using folder = temporaryFolder();
    const port = await freeBasePort();
    const args = ['demo', '--base-port', `${port}`, '--input', awkwardLog(folder.path, 'made.log')];
    const demo = mendlog(args, { env: { TMPDIR: folder.path } });
    try {
      await expect.poll(() => demo.stdout, { timeout: 60_000 }).toContain('Ctrl-C');
      await using page = await openPage(browser, `http://127.0.0.1:${port}/#/healing`);
      const press = async (...names: string[]) => {
        for (const name of names) {
          await button(page, name).first().click();
          await page.locator('button[aria-busy=true]').waitFor({ state: 'detached' });
        }
      };
      await press('Pause repair', 'Keep writing', 'Kill node3');
      await page
        .getByText(/→ node3: .+ hints waiting/)
        .first()
        .waitFor();
      await press('Drop hints', 'Start node3');
      await heading(page, 'The replicas of 1 partition differ');
      await expectAccessible(page);
      await press('Read missed records', 'Resume repair', 'Corrupt a block');

      await page.reload();
      await heading(page, 'All replicas are equal');
      await work(page, /Corruption repair \d/);
      const outage = page.locator('.timeline > li', { hasText: 'node3 was down' }).first();
      await outage
        .getByLabel('Records repaired')
        .getByText(/Read repair \d/)
        .waitFor();
      await outage.getByText('healed', { exact: true }).waitFor();
      await outage.getByRole('button', { name: 'steps' }).click();
      await outage.getByRole('link', { name: 'demo-traffic' }).waitFor();
      await expectAccessibleOnPhoneToo(page);

      const corruption = page.locator('.timeline > li', { hasText: 'found corruption on its disk' }).first();
      const [, damaged] = /(node\d) found corruption/.exec((await corruption.textContent()) ?? '') ?? [];
      await page.getByRole('link', { name: 'Cluster' }).click();
      await page.getByText('All nodes are up').waitFor();
      await page.getByText(`Check the disk of ${damaged}.`).waitFor();
      expect(await page.getByText('Check the disk of').count()).toBe(1);

      await page.getByRole('link', { name: 'Healing', exact: true }).first().click();
      await press('Stop writing', 'Kill node1', 'Kill node2', 'Kill node3');
      await heading(page, 'The state of the replicas is unknown');
      await page.getByText('node1, node2 and node3 are down.').waitFor();
      await page.locator('.overview').waitFor({ state: 'detached' });
      expect(await page.locator('main').innerText()).not.toContain('UNAVAILABLE');
      await press('Start node1', 'Start node2', 'Start node3');
      await page.locator('.timeline > li', { hasText: 'All nodes were down' }).waitFor();
    } finally {
      demo.kill('SIGINT');
      await demo.ended;
    }
  });
});
