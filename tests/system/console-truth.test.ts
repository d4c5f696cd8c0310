// The console claims no more than the cluster's state shows, in a real Chromium against real nodes.
import { execFileSync } from 'node:child_process';
import { createGateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { mendlog, runMendlog } from '@mendlog/test-support/command';
import { awkwardLog } from '@mendlog/test-support/logs';
import { freeBasePort } from '@mendlog/test-support/ports';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { loseSegments } from '@mendlog/test-support/spoil-frame';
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

const PATIENT = { timeout: 30_000 };
const DETECTING = { reconciliation: {} };

const follow = (page: Page, name: string) => page.getByRole('link', { name, exact: true }).first().click();
const job = (page: Page, state: string) =>
  page.locator('.jobs li', { has: page.getByText(state, { exact: true }) });
const open = (cluster: BareCluster, hash: string) =>
  openPage(browser, `${cluster.urlOf('n1')}/#/${hash}`, { timezoneId: 'Asia/Kolkata' });
const write = (cluster: BareCluster, records = 10) =>
  cluster.withClient((client) =>
    client.partition('logs').appendAll(entries(1, records), { consistency: 'ALL' }),
  );
const queueOn = (cluster: BareCluster, id: string) =>
  cluster.ask(id, ({ peer }) => peer.repair.mutate({ partition: 'logs', reason: 'manual' }));
const statusOf = async (cluster: BareCluster) => {
  const { stdout, stderr } = await runMendlog(['status', '--cluster', cluster.urlOf('n1')]);
  return stdout + stderr;
};

/** Leaves repair paused, with five records missing on n3 and a job that waits to copy them. */
async function withWaitingJob(cluster: BareCluster): Promise<Page & AsyncDisposable> {
  await write(cluster);
  await cluster.client('n1').cluster.pauseRepair();
  const frames = counters(11, 15).map((counter) => frame(counter));
  for (const id of ['n1', 'n2']) await cluster.storeOnlyOn(id, [groupOf('logs', frames)]);
  const page = await open(cluster, 'healing');
  await heading(page, 'The replicas of 1 partition differ');
  await queueOn(cluster, 'n1');
  return page;
}

describe('console truth', { timeout: 120_000 }, () => {
  test('a job that is cancelled during a pause stays held, and Cluster names the five missing records', async () => {
    await using cluster = await BareCluster.start(3, DETECTING);
    await using page = await withWaitingJob(cluster);
    await job(page, 'waiting').getByRole('button', { name: 'Cancel' }).click();
    await job(page, 'cancelled').waitFor();
    await button(page, 'Resume repair').first().click();
    await job(page, 'paused').getByText('a job of this partition was cancelled').first().waitFor();
    await follow(page, 'Cluster');
    await page.getByText('n3 is behind. It is missing 5 records, and repair is paused.').waitFor();
    expect(await page.getByText(/All nodes are up|All up|automatically/).count()).toBe(0);
    expect(await statusOf(cluster)).toContain('Repair of logs is paused');
    await expectAccessible(page);
    await follow(page, 'Healing');
    await job(page, 'paused').first().getByRole('button', { name: 'Resume' }).click();
    await follow(page, 'Cluster');
    await page.locator('.note.good').waitFor();
    expect(await cluster.recordsOn('n3')).toBe(15);
  });

  test('a paused job gets no automatic successors, and no row names an ID', async () => {
    await using cluster = await BareCluster.start(3, DETECTING);
    await using page = await withWaitingJob(cluster);
    await job(page, 'waiting').getByRole('button', { name: 'Pause' }).click();
    await job(page, 'paused').waitFor();
    await button(page, 'Resume repair').first().click();
    const admin = cluster.client('n1').cluster;
    const detections = async () =>
      (await admin.history()).incidents
        .flatMap(({ entries }) => entries)
        .filter(({ kind }) => kind === 'difference-found');
    await expect.poll(detections, PATIENT).not.toEqual([]);
    await queueOn(cluster, 'n2');
    expect((await admin.jobs()).jobs.map(({ reason }) => reason)).toEqual(['manual', 'manual']);
    await page.getByText('another job of this partition is paused').waitFor();
    await job(page, 'paused').first().getByRole('button', { name: 'Resume' }).click();
    await heading(page, 'All replicas are equal');
  });

  test("Repair now on a node's console covers the partitions that other nodes lead", async () => {
    await using cluster = await BareCluster.start(3);
    const client = cluster.client('n1');
    const names = counters(1, 12).map((i) => `logs-${i}`);
    for (const name of names) await client.partition(name).append('one', { consistency: 'ALL' });
    await using page = await open(cluster, 'healing');
    await button(page, 'Repair now').click();
    const queued = async () =>
      new Set((await client.cluster.jobs()).jobs.map(({ partitionId }) => partitionId));
    await expect.poll(queued, PATIENT).toEqual(new Set(names));
  });

  test('writes in flight are no difference on Cluster', async () => {
    await using cluster = await BareCluster.start(3, DETECTING);
    await write(cluster);
    const logs = cluster.client('n1').partition('logs');
    await using page = await open(cluster, 'cluster');
    // A stopped node makes the page compare the others again and again.
    await cluster.stop('n3');
    let comparisons = 0;
    page.on('response', (response) => {
      if (response.url().includes('proof.verify')) comparisons++;
    });
    while (comparisons < 3) {
      await logs.appendAll(entries(1, 500), { consistency: 'ONE' });
      expect(await page.getByText('It is missing').count()).toBe(0);
    }
  });

  test('with one node up, Healing claims no comparison', async () => {
    await using cluster = await BareCluster.start(3, DETECTING);
    await write(cluster);
    await using page = await open(cluster, 'healing');
    await cluster.stop('n3');
    await page.getByText('No difference was found among the others').waitFor();
    await cluster.stop('n2');
    await page.getByText('n2 and n3 are unreachable').waitFor();
    await button(page, 'Verify now').click();
    await page.getByText(/^Compared 1 partition/).waitFor();
    expect(await page.getByText(/No difference|hold the same/).count()).toBe(0);
  });

  test('History shows an outage of all nodes, and one that outlasts the restart of its observers', async () => {
    await using cluster = await BareCluster.start(3, DETECTING);
    await write(cluster);
    const history = async () =>
      (await cluster.withClient((client) => client.cluster.history())).incidents.toReversed();
    const untilHealed = (count: number) =>
      expect
        .poll(async () => (await history()).filter(({ status }) => status === 'equal').length, PATIENT)
        .toBeGreaterThanOrEqual(count);
    await cluster.stopAll();
    await cluster.startAll();
    await untilHealed(1);
    for (const [i, id] of cluster.ids.entries()) {
      await cluster.stop(id);
      await cluster.start(id);
      await untilHealed(i + 2);
    }
    await cluster.stop('n3');
    const latest = async () => (await history()).findLast(({ nodes }) => nodes.join() === 'n3');
    await expect.poll(latest, PATIENT).toMatchObject({ status: 'ongoing' });
    const { startedAt } = (await latest()) ?? expect.unreachable();
    await cluster.stopAll();
    for (const id of ['n1', 'n2']) await cluster.start(id);

    await using page = await open(cluster, 'healing');
    await page.getByRole('button', { name: /^Show \d+ minor incident/ }).waitFor();
    await page.getByText('All nodes were down').waitFor();
    const outage = page.locator('.timeline > li', { hasText: 'n3 has been down' });
    expect(await outage.locator('time').getAttribute('datetime')).toBe(startedAt);
    await page.getByText(`It has been down since ${await outage.locator('time').textContent()}`).waitFor();
  });

  test.each(['runs', 'fails to start'])(
    'a node of another cluster that %s is named as such',
    async (fate) => {
      await using cluster = await BareCluster.start();
      await write(cluster);
      await cluster.stopAll();
      for (const id of ['n1', 'n2']) cluster.wipe(id);
      await cluster.foundWithout('n3');
      await cluster.withClient((client) => client.partition('logs').append('new'));
      if (fate === 'runs') {
        await cluster.stopAll();
        for (const id of ['n3', 'n1', 'n2']) await cluster.start(id);
      } else await expect(cluster.start('n3')).rejects.toThrow('different clusters');

      await using page = await open(cluster, 'cluster');
      await page.getByText(/^n3 is refused\. .+ different clusters.+move the directory aside/).waitFor();
      await page.getByRole('row', { name: 'n3 refused' }).waitFor();
      expect(await page.getByText('Restart').count()).toBe(0);
      expect(await statusOf(cluster)).toMatch(/^n3\tDOWN\t.+different clusters/m);
      await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
      await using second = await openPage(browser, `${gateway.urls[0]}/#/cluster`);
      await texts(second, '.note strong').toEqual(['n3 is refused.']);
      if (fate === 'runs') await cluster.stop('n3');
      cluster.wipe('n3');
      await cluster.start('n3');
      await page.locator('.note.good').waitFor();
      await cluster.stop('n3');
      await page.getByText('Restart n3').waitFor();
    },
  );

  test('a loss says to check the disks, in local time, and is the only count of its corruption', async () => {
    await using cluster = await BareCluster.start(3, DETECTING);
    await write(cluster, 920);
    await cluster.stopAll();
    for (const id of cluster.ids) loseSegments(cluster.dataDirOf(id));
    // Alone, n1 finds the corruption but cannot tell that it is a loss.
    await cluster.start('n1');
    const found = async () => JSON.stringify(await cluster.withClient((client) => client.cluster.history()));
    await expect.poll(found, PATIENT).toContain('n1 has 920 corrupt records');
    await cluster.stopAll();
    await cluster.startAll();
    const losses = async () => (await cluster.withClient((client) => client.health())).losses ?? [];
    await expect.poll(losses, PATIENT).toMatchObject([{ nodes: cluster.ids, isExact: true }]);
    const [{ writtenFrom } = expect.unreachable()] = await losses();
    const local = new Date(writtenFrom ?? 0).toLocaleTimeString('en-GB', { timeZone: 'Asia/Kolkata' });

    await using page = await open(cluster, 'cluster');
    const advice = 'Check the disks of n1, n2 and n3';
    await texts(page, '.note.severe').toEqual([expect.stringMatching(`${local} and .+${advice}`)]);
    expect(await statusOf(cluster)).toContain(advice);
    await follow(page, 'Healing');
    await page.getByText('found the loss that is described above').waitFor();
    await texts(page, '.loss > p').toEqual([expect.stringContaining(local), expect.stringContaining(advice)]);
    expect(await page.getByText(/UTC|corrupt records of/).count()).toBe(0);
    await button(page, 'Acknowledge').click();
    await button(page, 'Acknowledge loss').click();
    await page.locator('.timeline > li', { hasText: 'loss acknowledged' }).getByText(local).first().waitFor();
    await follow(page, 'Cluster');
    await page.getByText('Check the disk of n2.').waitFor();
  });

  test('in the demo, old messages go, and a frozen node is not starting', async () => {
    using folder = temporaryFolder();
    const port = await freeBasePort();
    const args = ['demo', '--base-port', `${port}`, '--input', awkwardLog(folder.path, 'made.log')];
    const demo = mendlog(args, { env: { TMPDIR: folder.path } });
    try {
      await expect.poll(() => demo.stdout, { timeout: 60_000 }).toContain('Ctrl-C');
      // The browser logs the refused action, which openPage() would count as an error.
      await using page = await browser.newPage();
      await page.goto(`http://127.0.0.1:${port}/#/healing`);
      await button(page, 'Kill node1').click();
      await button(page, 'Start node1').waitFor();
      await button(page, 'Read missed records').click();
      await button(page, 'Drop hints').click();
      const messages = [page.getByText('start node1 first'), page.getByText('No hints are waiting. Keep')];
      for (const message of messages) await message.waitFor();
      await button(page, 'Start node1').click();
      for (const message of messages) await message.waitFor({ state: 'detached' });
      await button(page, 'Keep writing').click();
      const writing = page.getByText(/^Writing \d+ lines/);
      await button(page, 'Stop writing').waitFor();
      await writing.waitFor();
      await page.request.post(`http://127.0.0.1:${port}/trpc/processes.act`, {
        data: { action: 'stopWriting' },
      });
      await writing.waitFor({ state: 'detached' });

      await follow(page, 'Cluster');
      await page.getByText('All nodes are up').waitFor();
      const pid = Number(execFileSync('pgrep', ['-P', `${demo.pid}`, '-f', 'serve --id node2']));
      process.kill(pid, 'SIGSTOP');
      await page.getByRole('row', { name: 'node2 not responding' }).waitFor();
      process.kill(pid, 'SIGCONT');
      await page.getByRole('row', { name: 'node2 up' }).waitFor();
    } finally {
      demo.kill('SIGINT');
      await demo.ended;
    }
  });
});
