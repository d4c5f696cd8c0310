// Generates docs/console.png : the console of a real cluster in which a restarted node is
// missing records. Needs Chromium at /usr/bin/chromium.
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

const root = path.resolve(import.meta.dirname, '..');
const { chromium } = createRequire(path.join(root, 'tests/system/package.json'))('playwright-core');
const basePort = 18_400;
const url = `http://127.0.0.1:${basePort}`;
const partitions = { orders: 4200, payments: 2600, audit: 1900, sessions: 700 };

const request = async (method, route, body) => {
  const response = await fetch(url + route, { method, ...(body ? { body: JSON.stringify(body) } : {}) });
  if (!response.ok) throw new Error(await response.text());
  return await response.json();
};
/** Writes the given fraction of each partition's records. */
const write = async (share) => {
  for (const [name, records] of Object.entries(partitions)) {
    const lines = Array.from({ length: Math.round(records * share) }, (_, i) => `${name} ${i}`).join('\n');
    const response = await fetch(`${url}/api/write/${name}`, { method: 'POST', body: lines });
    if (!response.ok) throw new Error(await response.text());
  }
};
const until = async (holds) => {
  while (!(await holds().catch(() => false))) await delay(100);
};

const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'mendlog-picture-'));
const main = path.join(root, 'packages/cli/dist/main.js');
const dev = spawn(process.execPath, [main, 'dev', '--open', '--base-port', `${basePort}`], {
  cwd: folder,
  stdio: 'ignore',
});
const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--headless'] });
try {
  await until(async () => (await request('GET', '/api/health')).status === 'UP');
  const page = await browser.newPage({ viewport: { width: 1000, height: 415 }, deviceScaleFactor: 1.5 });
  await page.goto(url);
  await write(0.7);
  await page.getByRole('button', { name: 'Kill node3' }).click();
  await page.getByText('node3 is down.').waitFor();
  await write(0.3);
  await request('POST', '/api/coordinator/pause');
  await request('POST', '/api/hints/drop', {});
  await page.getByRole('button', { name: 'Start node3' }).click();
  await until(async () => (await request('GET', '/api/health')).status === 'UP');
  await page.getByRole('link', { name: 'Healing', exact: true }).first().click();
  await page.getByText('lacks').first().waitFor();
  await page.screenshot({ path: path.join(root, 'docs/console.png') });
} finally {
  await browser.close();
  dev.kill('SIGINT');
  await new Promise((resolve) => dev.once('exit', resolve));
  fs.rmSync(folder, { recursive: true });
}
