// Generates docs/search.png and docs/patterns.png: the console on generated logs with an outage, while a node is down.
// Needs Chromium at /usr/bin/chromium.
import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import path from 'node:path';
import { pathToFileURL } from 'node:url';

const root = path.resolve(import.meta.dirname, '..');
const { chromium } = createRequire(path.join(root, 'tests/system/package.json'))('playwright-core');
const { startCluster } = await import(pathToFileURL(path.join(root, 'packages/testing/src/index.ts')).href);

const START_MS = Date.UTC(2026, 10, 24, 12);
const logs = { api: [], db: [] };
for (let i = 0; i < 14_400; i++) {
  const random = createHash('sha256').update(String(i)).digest();
  const time = START_MS + 250 * i + (random[0] % 200);
  const route = ['/cart', '/checkout', '/items', '/login'][random[1] % 4];
  const log = (level, fields, msg) =>
    logs.api.push(
      JSON.stringify({ level, time, reqId: random.toString('hex', 8, 12), route, ...fields, msg }),
    );
  if (i >= 10_080 && route === '/checkout' && random[2] < 130) {
    log(50, { status: 503, pool: 'orders' }, `no database connection after ${5000 + random[3]} ms`);
    if (random[4] < 90)
      logs.db.push(`${new Date(time - 40).toISOString()} FATAL too many connections for role orders`);
  } else if (random[2] > 252) log(50, { status: 502 }, 'image service did not respond');
  else if (random[2] > 235) log(40, { status: 200 }, `slow response: ${900 + random[3]} ms`);
  else log(30, { status: 200 }, 'request completed');
}

const cluster = await startCluster();
const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--headless'] });
try {
  const [url] = cluster.urls;
  for (const [partition, lines] of Object.entries(logs)) {
    const response = await fetch(`${url}/api/ingest/${partition}`, {
      method: 'POST',
      body: lines.join('\n'),
    });
    if (!response.ok) throw new Error(await response.text());
  }
  await cluster.kill('node3');
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, timezoneId: 'UTC' });
  const save = async (name) => {
    await page.getByLabel('Values of route').waitFor();
    await page.waitForFunction("!document.body.innerText.includes('Counting')");
    await page.screenshot({ path: path.join(root, 'docs', name) });
  };
  await page.goto(url);
  await page.getByText('Degraded', { exact: true }).waitFor();
  await page.goto(`${url}/#/search?query=_level:>=warn&column=route`);
  await page.getByRole('button', { name: 'route', exact: true }).click();
  await save('search.png');
  await page.goto(`${url}/#/search?from=2026-11-24T12:42:00Z&to=2026-11-24T12:59:59.999Z&view=patterns`);
  await page.getByText('2 new patterns').waitFor();
  await save('patterns.png');
} finally {
  await browser.close();
  await cluster.close();
}
