// The installed package finds its threads and assets, and its stack traces lead to the TypeScript sources.
import { strict as assert } from 'node:assert';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createNode } from 'mendlog';

await assert.rejects(createNode({ readRepairChance: 2 }), {
  stack: /at checkNodeOptions \(.*src.process.config.check-node-options\.ts:\d+/,
});

const node = await createNode({ dataDir: 'files', worker: true });
const client = node.client();
await client.partition('app').append('request timed out');
assert.equal((await client.query('app', '/time(d )?out/')).rows.length, 1);
assert.equal((await fetch(`${node.url}/console/app.js`)).status, 200);
await node.close();

// The first scrape loads the metrics library, and includes what happened before it.
const hasMetricsLibrary = () =>
  Object.keys(createRequire(import.meta.url).cache).some((file) => file.includes('prom-client'));
const scraped = await createNode({ dataDir: 'files' });
await scraped.client().partition('app').append('counted');
assert.equal(hasMetricsLibrary(), false);
assert.match(await (await fetch(`${scraped.url}/metrics`)).text(), /^mendlog_records_written_total\S* 1$/m);
assert.equal(hasMetricsLibrary(), true);
await scraped.close();

// A node that cannot start its compression thread only gets slower, so the paths are checked too.
const dist = new URL('.', import.meta.resolve('mendlog'));
const urls = readdirSync(dist, { recursive: true })
  .filter((name) => name.endsWith('.js'))
  .flatMap((name) => {
    const file = new URL(name, dist);
    const found = readFileSync(file, 'utf8').matchAll(/new URL\("(\.[^"]+)", import\.meta\.url\)/g);
    return [...found].map(([, relative]) => new URL(relative, file));
  });
assert.match(urls.join(), /thread-main/);
assert.deepEqual(urls.filter((url) => !existsSync(url)).map(String), []);
