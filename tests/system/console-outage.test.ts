// The console of `mendlog dev`, with its tokens, while two of the three nodes are down.
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { loadTokens, saveTokens } from '@mendlog/storage/data-dir';
import { type Command, mendlog } from '@mendlog/test-support/command';
import { shownBy } from '@mendlog/test-support/dev';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { expectAccessible, launchChromium, openPage } from './support/console.ts';
import { button, heading, texts } from './support/console-node.ts';

const WHY = 'This server cannot reach a majority of the nodes';
const PAGES = ['cluster', 'healing', 'partitions', 'partitions/events', 'search?consistency=ONE', 'access'];

const folder = temporaryFolder();
let browser: Browser;
let dev: Command;
let url: string;
let admin: string;
let issued: Record<'reader' | 'monitor' | 'revoked' | 'missed', { id: string; token: string }>;
/** A search that was opened before the outage. */
let early: Page & AsyncDisposable;

async function open(hash: string, token: string) {
  const page = await openPage(browser, `${url}/#/${hash}`);
  await page.getByLabel('Access token').fill(token);
  await button(page, 'Sign in').click();
  return page;
}

async function statusOf(path: string, token: string, input?: object): Promise<number> {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const body = input && { method: 'POST', body: JSON.stringify(input) };
  return (await fetch(`${url}/trpc/${path}`, { headers, ...body })).status;
}

beforeAll(async () => {
  const basePort = await freeBasePort();
  url = `http://127.0.0.1:${basePort}`;
  dev = mendlog(['dev', '--base-port', `${basePort}`], { cwd: folder.path });
  browser = await launchChromium();
  admin = (await shownBy(dev)).token;
  await using client = createClient({ nodes: [url], token: admin });
  await client.partition('events').append('before the outage', { consistency: 'ALL' });
  issued = {
    reader: await client.createToken('reader', { read: ['*'] }),
    monitor: await client.createToken('monitor', { observe: true }),
    revoked: await client.createToken('revoked', { operate: true }),
    missed: await client.createToken('missed', { operate: true }),
  };
  await client.revokeToken(issued.revoked.id);
  early = await open('search?follow=1', admin);
  await heading(early, '1 record');
  await using page = await open('', admin);
  for (const node of ['node2', 'node3']) {
    await button(page, `Kill ${node}`).click();
    await button(page, `Start ${node}`).waitFor();
  }
  await page.getByText(WHY).waitFor();
}, 120_000);

afterAll(async () => {
  await browser.close();
  dev.killGroup('SIGINT');
  await dev.ended;
  folder[Symbol.dispose]();
});

describe('console: without a quorum', () => {
  test('an open search says why it has stopped, and does not offer one replica', async () => {
    await early.getByRole('link', { name: 'See which nodes are down.' }).waitFor();
    expect(await early.getByText('Read from one replica').count()).toBe(0);
  });

  test('a reload shows the nodes that are down', async () => {
    await using page = await open('', admin);
    await page.reload();
    await page.getByText('node2 and node3 are down.').waitFor();
    await texts(page, 'td .state').toEqual(['up', 'down', 'down']);
  });

  test.each([
    ['admin', { cluster: ['Start node2', 'Start node3'], healing: ['Verify now'] }],
    ['monitor', { cluster: [], healing: ['Verify now'] }],
    ['reader', {}],
  ] as const)('every page says why, and offers only what works (%s)', async (who, offered) => {
    await using page = await open('', who === 'admin' ? admin : issued[who].token);
    await page.getByText(WHY).waitFor();
    for (const hash of PAGES) {
      await page.goto(`${url}/#/${hash}`);
      await page.reload();
      await texts(page, 'header .status').toEqual(['Down']);
      const buttons: readonly string[] | undefined = Reflect.get(offered, hash);
      if (buttons) await page.getByText('node2 and node3 are down.').waitFor();
      if (buttons && hash === 'healing') await page.getByRole('row', { name: /^events/ }).waitFor();
      await texts(page, 'main button:not(.bare, .older)').toEqual(buttons ?? []);
      const text = await page.locator('main').innerText();
      expect(text.split(WHY), hash).toHaveLength(2);
      expect(text, hash).not.toMatch(/tokenLeaseMs|UNAVAILABLE|before the outage/);
      await expectAccessible(page);
    }
  });

  test('a revoked token starts no node, even if the gateway has missed its revocation', async () => {
    await using page = await open('', issued.revoked.token);
    await page.getByText('the token revoked is revoked').waitFor();
    const start = (token: string) => statusOf('processes.start', token, { node: 'node2' });
    expect(await start(issued.revoked.token)).toBe(401);
    expect(await start(issued.monitor.token)).toBe(403);
    // As if the two nodes had acknowledged a revocation just before they died.
    for (const node of ['node2', 'node3']) {
      const dataDir = join(folder.path, 'mendlog-data', node);
      const stored = loadTokens(dataDir, expect.unreachable);
      const tokens = stored.tokens.map((one) =>
        one.id === issued.missed.id ? { ...one, revoked: true } : one,
      );
      saveTokens(dataDir, { ...stored, tokens });
    }
    expect(await start(issued.missed.token)).toBe(503);
    expect(await statusOf('processes.kill', admin, { node: 'node1' })).toBe(503);
  });

  test('Start undoes Kill, and the pages resume by themselves', async () => {
    await using page = await open('', admin);
    await button(page, 'Start node2').click();
    await button(page, 'Kill node1').waitFor();
    expect(await page.getByText(WHY).count()).toBe(0);
    await early.getByText('before the outage').waitFor();
  });
});
