// One node with 1,200 requests in the partition `api`, and a Chromium, for the tests of a file.
import { createNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect } from 'vitest';
import { launchChromium, openPage } from './console.ts';

export const START_MS = Date.UTC(2026, 0, 5, 12);
export let browser: Browser;
export let node: Awaited<ReturnType<typeof createNode>>;

export const range = (from: number, to: number) =>
  Array.from({ length: Math.abs(to - from) + 1 }, (_, i) => from + i * Math.sign(to - from));
export const entries = (from: number, to: number) => range(from, to).map((i) => `entry ${i}`);
/** One a second; every tenth has failed. */
export const request = (i: number) =>
  JSON.stringify({
    time: START_MS + i * 1000,
    level: i % 10 === 0 ? 50 : 30,
    msg: `${i % 10 === 0 ? 'payment failed' : 'done'} r${i}`,
  });

export async function post(path: string, body: string): Promise<void> {
  const response = await fetch(`${node.url}/api/${path}`, { method: 'POST', body });
  expect(response.status, await response.text()).toBeLessThan(300);
}
export const write = (partition: string, lines: readonly string[]) =>
  post(`write/${partition}`, lines.join('\n'));
export const open = (hash: string, options?: BrowserContextOptions) =>
  openPage(browser, `${node.url}/#/${hash}`, { timezoneId: 'Asia/Kolkata', ...options });
export const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
export const heading = (page: Page, name: string) =>
  page.getByRole('heading', { name: new RegExp(`^${name}`) }).waitFor();
export const texts = (page: Page, selector: string) =>
  expect.poll(() => page.locator(selector).allTextContents(), { timeout: 20_000 });
export const expectIds = (page: Page, ids: readonly number[], within = '') =>
  texts(page, `${within} .about > :first-child`).toEqual(ids.map(String));

export function useConsoleNode(): void {
  const folder = temporaryFolder();
  beforeAll(async () => {
    [browser, node] = await Promise.all([launchChromium(), createNode({ dataDir: folder.path })]);
    await write('api', range(1, 1200).map(request));
  });

  afterAll(async () => {
    await browser.close();
    await node.close();
    folder[Symbol.dispose]();
  });
}
