// The healing history adds up, and a verdict covers what it stands beside, in a real Chromium against real nodes.
import { setTimeout as delay } from 'node:timers/promises';
import { preferenceList } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { loseSegments, spoilBlock } from '@mendlog/test-support/spoil-frame';
import { startCluster } from '@mendlog/testing';
import { Link, LinkGate } from '@mendlog/testing/link';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { expectAccessible, launchChromium, openPage } from './support/console.ts';
import { button, entries, heading, texts } from './support/console-node.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await launchChromium();
});
afterAll(() => browser.close());

const PATIENT = { timeout: 40_000 };
const DETECTING = { reconciliation: {} };

const follow = (page: Page, name: string) => page.getByRole('link', { name, exact: true }).first().click();
const open = (cluster: BareCluster, hash: string) => openPage(browser, `${cluster.urlOf('n1')}/#/${hash}`);
const write = (cluster: BareCluster, partition: string, values: string[]) =>
  cluster.client('n1', { timeoutMs: 60_000 }).partition(partition).appendAll(values, { consistency: 'ALL' });
const run = async (cluster: BareCluster, ...args: string[]) => {
  const { stdout, stderr } = await runMendlog([...args, '--cluster', cluster.urlOf('n1')]);
  return stdout + stderr;
};
const incidents = (page: Page, about: RegExp) =>
  expect.poll(() => page.locator('.timeline > li > p', { hasText: about }).allTextContents(), PATIENT);

describe('console history', { timeout: 120_000 }, () => {
  test('a write that gets a hint and arrives late is not said to be missed or overwritten', async () => {
    // Without suspicion, n1 sends a write to n3 although its responses are held, and keeps a hint when it times out.
    await using cluster = await BareCluster.stopped(3, {
      ...DETECTING,
      suspectAfterMs: 50_000,
      deadAfterMs: 60_000,
    });
    const responses = new LinkGate();
    const link = new Link({ out: new LinkGate(), back: responses });
    onTestFinished(() => link.close());
    link.setTarget(Number(new URL(cluster.urlOf('n3')).port));
    const peers = { ...cluster.urls, n3: `http://127.0.0.1:${await link.listen()}` };
    await Promise.all(cluster.ids.map((id) => cluster.start(id, id === 'n1' ? { peers } : {})));
    await cluster.allSeen();
    const name =
      [...'abcdefgh'].find((one) => preferenceList(one, cluster.ids, 3).primaries[0] === 'n1') ?? '';
    await write(cluster, name, ['first']);
    const client = cluster.client('n1', { timeoutMs: 60_000 });
    const pendingHints = async () => (await cluster.ask('n1', ({ hints }) => hints.stats.query())).pending;
    await client.cluster.pauseRepair();
    await cluster.stop('n3');
    await client.partition(name).appendAll(entries(1, 50));
    await expect.poll(pendingHints, PATIENT).toBe(50);
    await cluster.ask('n1', ({ hints }) => hints.drop.mutate({}));
    await cluster.start('n3');
    await cluster.allSeen();
    responses.set('hold');
    await client.partition(name).appendAll(entries(51, 150));
    await expect.poll(pendingHints, PATIENT).toBe(100);
    responses.set('open');
    await client.cluster.resumeRepair();

    await using page = await open(cluster, 'healing');
    await incidents(page, /missed.+verified equal/).toEqual([
      expect.stringMatching(
        /missed 50 records\. Hints for 50 .+\. 100 other records got a hint, but needed no repair\./,
      ),
    ]);
  });

  test('nodes that are killed and started a few seconds apart were each down once', async () => {
    await using cluster = await startCluster();
    const ids = cluster.nodes.map(({ id }) => id);
    await cluster.client.partition('orders').append('first', { consistency: 'ALL' });
    for (const step of ['kill', 'restart'] as const)
      for (const id of ids) {
        await cluster[step](id);
        if (step === 'kill' && id === 'node1')
          await cluster.client.partition('orders').appendAll(entries(1, 20));
        // The time between the faults is the subject of this test.
        await delay(3000);
      }
    await using page = await openPage(browser, `${cluster.urls[0]}/#/healing`);
    const outages = async () => {
      const { incidents } = await cluster.client.cluster.history();
      return incidents.flatMap(({ summary }) => /^.+? down for up to/.exec(summary) ?? []).sort();
    };
    const expected = ['All nodes were', ...ids.map((id) => `${id} was`)].map(
      (who) => `${who} down for up to`,
    );
    await expect.poll(outages, PATIENT).toEqual(expected);
    await incidents(page, /down/).toHaveLength(4);
    await incidents(page, /^node1 was down for up to [\d.]+ s and missed 20 records\./).toHaveLength(1);
  });

  test('one corrupt block is one incident, although the replicas differ during its repair', async () => {
    await using cluster = await BareCluster.start(3, DETECTING);
    for (const first of [1, 3001, 6001])
      await write(
        cluster,
        'logs',
        entries(first, first + 2999).map((text) => text.padEnd(300, '.')),
      );
    await cluster.stop('n2');
    spoilBlock(cluster.dataDirOf('n2'));
    await cluster.start('n2');
    const admin = cluster.client('n1').cluster;
    const history = async () => (await admin.history()).incidents;
    // An outage that is not verified yet would explain the difference.
    await expect
      .poll(history, PATIENT)
      .toContainEqual(expect.objectContaining({ kind: 'outage', status: 'equal' }));
    await admin.setHealingLimit(100_000);
    await admin.verify({ deep: true });
    await using page = await open(cluster, 'healing');
    await incidents(page, /^n2 found corruption.+verified equal/).toHaveLength(1);
    await incidents(page, /differed/).toEqual([]);
  });

  test('a link that is down is blamed on firewalls only if it stays down, and no note contradicts itself', async () => {
    await using cluster = await BareCluster.start(3);
    await write(cluster, 'logs', ['one']);
    await using page = await open(cluster, 'cluster');
    await page.locator('.note.good').waitFor();
    // A restart passes through these states too quickly, so they are added to the responses.
    const amend = async (from: string | RegExp, to: string) => {
      await page.unrouteAll({ behavior: 'wait' });
      await page.route(/trpc/, async (route) => {
        const response = await route.fetch();
        await route.fulfill({ response, body: (await response.text()).replace(from, to) });
      });
    };
    await amend('"neverScrubbed":', '"unreachable":["n3"],$&');
    await texts(page, '.note').toEqual([
      expect.stringMatching(/^Not all replicas can be compared\. n3 is unreachable/),
    ]);
    await amend('"id":"n2",', '$&"links":[{"to":"n3","state":"down","latencyMs":0}],');
    await page.getByText('n2 cannot reach n3. That is normal for a few seconds').waitFor();
    await page.getByText('n2 cannot reach n3. Check the firewalls').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
  });
});

describe('console verdict', { timeout: 120_000 }, () => {
  test('corrupt records whose loss is acknowledged are shown until they are erased', async () => {
    await using cluster = await BareCluster.start(3, DETECTING);
    await write(cluster, 'orders', entries(1, 3000));
    await cluster.stopAll();
    for (const id of cluster.ids) loseSegments(cluster.dataDirOf(id));
    await cluster.startAll();
    const admin = cluster.client('n1').cluster;
    const losses = async () => (await admin.losses()).losses;
    await expect.poll(losses, PATIENT).toMatchObject([{ nodes: cluster.ids, isExact: true }]);
    await write(cluster, 'intact', ['one']);
    await using page = await open(cluster, 'healing');
    await button(page, 'Acknowledge').click();
    await button(page, 'Acknowledge loss').click();

    await heading(page, 'Some records cannot be read');
    await page.locator('.verdict.warn', { hasText: 'mendlog erase orders --unreadable' }).waitFor();
    await texts(page, 'td > .badge').toEqual(['3 equal', 'has unreadable records']);
    await page.getByText('orders has unreadable records, so its trees are not drawn').waitFor();
    await expectAccessible(page);
    await follow(page, 'Partitions');
    await page.getByRole('row', { name: /orders.+has unreadable records/ }).waitFor();
    await follow(page, 'Cluster');
    await page.getByText(/^Some records cannot be read\. Corrupt records remain in orders/).waitFor();
    expect(await run(cluster, 'verify', '--status')).toContain('orders has unreadable records');

    await run(cluster, 'erase', 'orders', '--unreadable', '--yes');
    await page.locator('.note.good').waitFor();
  });

  test('an empty node waits for Resume while repair is paused, and its tree is the one shown', async () => {
    await using cluster = await BareCluster.start(3, DETECTING);
    await write(cluster, 'logs', entries(1, 500));
    await cluster.client('n1').cluster.pauseRepair();
    await cluster.restartEmpty('n3');
    await using page = await open(cluster, 'healing');
    await page.getByText('n3 is recovering 1 partition. It is waiting for repair to be resumed.').waitFor();
    await page.getByText(/^n3 lacks 500 records\. The comparison took/).waitFor();
    expect(await run(cluster, 'status')).toMatch(/^n3\t.+catches up with 1 partition; repair is paused\t/m);
    await button(page, 'Resume repair').first().click();
    await heading(page, 'All replicas are equal');
  });

  test('a paused job and a cancelled one each get their own advice', async () => {
    await using cluster = await BareCluster.start(3, DETECTING);
    await write(cluster, 'logs', entries(1, 10));
    await cluster.client('n1').cluster.pauseRepair();
    const frames = counters(11, 15).map((counter) => frame(counter));
    for (const id of ['n1', 'n2']) await cluster.storeOnlyOn(id, [groupOf('logs', frames)]);
    await cluster.ask('n1', ({ peer }) => peer.repair.mutate({ partition: 'logs', reason: 'manual' }));
    await using page = await open(cluster, 'healing');
    await button(page, 'Pause').click();
    await button(page, 'Resume').waitFor();
    await button(page, 'Resume repair').first().click();
    await page.getByText(/^Repair of logs is paused\. .+ until you resume the paused job\./).waitFor();
    // Outside a pause, cancelling a job that never ran holds nothing back.
    await button(page, 'Pause repair').click();
    await page.getByText('Repair is paused.').waitFor();
    await button(page, 'Cancel').click();
    await page.getByText('cancelled', { exact: true }).waitFor();
    await button(page, 'Resume repair').first().click();
    await page
      .getByText(/^Repair of logs was cancelled\. .+ five minutes, or until you press Repair now\./)
      .waitFor();
  });
});
