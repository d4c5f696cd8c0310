// Generates docs/search.png: the console's Search page on the log of a service with a short outage.
// Needs Chromium at /usr/bin/chromium.
import fs from 'node:fs';
import { createRequire } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';

const root = path.resolve(import.meta.dirname, '..');
const { chromium } = createRequire(path.join(root, 'tests-ci/package.json'))('playwright-core');
const { createNode } = await import(pathToFileURL(path.join(root, 'packages/node/dist/index.js')).href);

const lines = Array.from({ length: 3600 }, (_, second) => {
  const failureRate = 0.03 + 0.6 * Math.exp(-(((second - 2400) / 200) ** 2));
  const hasFailed = Math.abs(Math.sin(second) * 10_000) % 1 < failureRate;
  return JSON.stringify({
    level: hasFailed ? 50 : 30,
    time: Date.UTC(2026, 10, 24, 12, 0, second, (second * 7919) % 1000),
    hostname: `api-${1 + (second % 3)}`,
    msg: hasFailed ? 'upstream ETIMEDOUT' : 'request completed',
  });
});

const dataDir = fs.mkdtempSync(path.join(os.tmpdir(), 'mendlog-picture-'));
const node = await createNode({ dataDir });
const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--headless'] });
try {
  const response = await fetch(`${node.url}/api/write/api`, { method: 'POST', body: lines.join('\n') });
  if (!response.ok) throw new Error(await response.text());
  const page = await browser.newPage({ viewport: { width: 1120, height: 830 }, timezoneId: 'UTC' });
  await page.goto(`${node.url}/#/search?partition=api&q=level:>=50+etimedout`);
  await page.getByText('Click or drag').waitFor();
  await page.locator('.records summary').nth(2).click();
  await page.getByText('As stored').waitFor();
  await page.screenshot({ path: path.join(root, 'docs/search.png') });
} finally {
  await browser.close();
  await node.close();
  fs.rmSync(dataDir, { recursive: true });
}
