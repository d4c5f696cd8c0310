// Generates docs/console.png: the Healing page of a real cluster. One outage has healed, and Merkle repair is working
// on a second. Needs Chromium at /usr/bin/chromium.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

const root = path.resolve(import.meta.dirname, '..');
const { chromium } = createRequire(path.join(root, 'tests/system/package.json'))('playwright-core');
const basePort = 18_400;
const url = `http://127.0.0.1:${basePort}`;

const request = async (method, route, body) => {
  const response = await fetch(url + route, {
    method,
    ...(body ? { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) } : {}),
  });
  if (!response.ok) throw new Error(await response.text());
  return await response.json();
};
const write = async (length, randomSize = 48) => {
  const line = (_, order) =>
    JSON.stringify({ order, status: 'paid', signature: randomBytes(randomSize).toString('hex') });
  const response = await fetch(`${url}/api/write/orders`, {
    method: 'POST',
    body: Array.from({ length }, line).join('\n'),
  });
  if (!response.ok) throw new Error(await response.text());
};
const until = async (holds) => {
  while (!(await holds().catch(() => false))) await delay(100);
};

/** The node misses writes, and the hints for the first of them are lost. */
const outage = async (node, { lost, hinted }) => {
  await request('POST', '/trpc/processes.kill', { node });
  await until(async () => (await request('GET', '/api/health')).status !== 'UP');
  // A request holds at most 2 MiB.
  for (let left = lost; left > 0; left -= 2000) await write(Math.min(left, 2000), 400);
  await until(async () => (await request('GET', '/api/hints/stats')).pending === lost);
  await request('POST', '/api/hints/drop', {});
  await write(hinted);
  await request('POST', '/trpc/processes.start', { node });
};

const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'mendlog-picture-'));
const main = path.join(root, 'dist/cli/main.js');
const dev = spawn(process.execPath, [main, 'dev', '--open', '--base-port', `${basePort}`], {
  cwd: folder,
  stdio: 'ignore',
  // Slow enough to be seen.
  env: { ...process.env, MENDLOG_HEALING_BYTES_PER_SECOND_MAX: '300000' },
});
const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--headless'] });
try {
  await until(async () => (await request('GET', '/api/health')).status === 'UP');
  const page = await browser.newPage({ viewport: { width: 1150, height: 1010 }, deviceScaleFactor: 1.5 });
  await write(4000);
  await write(3500);
  await page.goto(`${url}/#/healing`);

  await outage('node3', { lost: 800, hinted: 3200 });
  await page.locator('.timeline > .good', { hasText: 'node3 was down' }).first().waitFor();
  await outage('node2', { lost: 4000, hinted: 400 });
  await page
    .getByText(/→ node2: repair/)
    .first()
    .waitFor();
  await page.getByText(/node2 lacks [^.]+\. The comparison/).waitFor();
  await page.screenshot({ path: path.join(root, 'docs/console.png'), animations: 'disabled' });
} finally {
  await browser.close();
  dev.kill('SIGINT');
  await new Promise((resolve) => dev.once('exit', resolve));
  fs.rmSync(folder, { recursive: true });
}
