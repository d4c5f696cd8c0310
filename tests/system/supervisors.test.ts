// The manual's workers under PM2 and node:cluster, replaced while a client writes.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createClient } from '@mendlog/client';
import { allValues } from '@mendlog/test-support/collect';
import { untilPrinted } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { packedProject } from './support/packed-project.ts';
import { type Project, ROOT } from './support/project.ts';

const PAGE = readFileSync(join(ROOT, 'docs/details/embedding.md'), 'utf8');
const WORKER = /```js worker\.mjs\n(.*?)```/s.exec(PAGE)?.[1] ?? '';
const [START = '', ...REPLACEMENTS] = PAGE.match(/^pm2 .*$/gm) ?? [];

let project: Project;
beforeAll(async () => {
  project = await packedProject('pm2@7.0.4');
}, 180_000);
afterAll(() => project[Symbol.dispose]());

const pm2 = (command: string) =>
  project.run(`PM2_HOME=$PWD/pm2 PM2_DISCRETE_MODE=true node_modules/.bin/${command}`);

/** Writes the manual's worker with free ports and no data. Resolves to the nodes' URLs. */
async function writeWorker(): Promise<string[]> {
  const port = await freeBasePort();
  await project.run('rm -rf data');
  project.write(
    'worker.mjs',
    WORKER.replaceAll(/700(\d)/g, (_, n) => String(port + Number(n))),
  );
  return [1, 2, 3].map((n) => `http://127.0.0.1:${port + n}`);
}

/** Checks that `replace` gives each node a new process, and fails no append, put or get. */
async function expectNoFailedCall(nodes: string[], replace: () => Promise<unknown>): Promise<void> {
  const owners = () => [0, 1, 2].map((n) => project.read(`data/node${n}/LOCK`).split(' ')[0]);
  const untilAllAnswer = () =>
    eventually('all nodes', async () => {
      for (const url of nodes) expect((await fetch(`${url}/readyz?synced=true`)).status).toBe(200);
      return true;
    });
  await untilAllAnswer();
  // A client that is older than the nodes may, for its first second, be connected to only one of them.
  await using client = createClient({ nodes });
  await client.partition('probe').put('up', 1, { consistency: 'ALL' });
  const before = owners();
  const failures: string[] = [];
  let isReplaced = false;
  const writers = [0, 1, 2, 3].map(async (n) => {
    const [log, keys] = [client.partition(`log${before[0]}.${n}`), client.partition(`keys${n}`)];
    const appended: number[] = [];
    for (let i = 0; !isReplaced; i++) {
      const calls = [log.append(i).then(() => appended.push(i)), keys.put('last', i), keys.get('last')];
      await Promise.all([
        delay(10),
        ...calls.map((call) => call.catch((error) => failures.push(String(error)))),
      ]);
    }
    return { appended, stored: await allValues(log.scan()) };
  });
  try {
    await replace();
    await untilAllAnswer();
  } finally {
    isReplaced = true;
  }
  const written = await Promise.all(writers);
  expect(failures).toEqual([]);
  for (const { appended, stored } of written) expect(stored).toEqual(appended);
  expect(owners().filter((pid) => before.includes(pid))).toEqual([]);
}

test('PM2: a reload and a restart fail no call', async () => {
  const nodes = await writeWorker();
  expect(REPLACEMENTS.map((command) => command.split(' ')[1])).toEqual(['reload', 'restart']);
  try {
    await pm2(START);
    for (const command of REPLACEMENTS) await expectNoFailedCall(nodes, () => pm2(command));
  } finally {
    await pm2('pm2 kill');
  }
});

test('PM2: workers that share a node get an error with the fix', async () => {
  project.write(
    'shared.js',
    `import { createNode } from 'mendlog';
    await createNode({ dataDir: 'shared' }).catch((error) => console.log(error.message));`,
  );
  try {
    await pm2('pm2 start shared.js -i 2 --merge-logs --output shared.log');
    await eventually('the error', () => project.read('shared.log').includes('PM2 cannot share a node'));
  } finally {
    await pm2('pm2 kill');
  }
});

test('node:cluster: replacing the workers one at a time fails no call', async () => {
  const nodes = await writeWorker();
  project.write(
    'primary.js',
    `import cluster from 'node:cluster';
    import { once } from 'node:events';
    cluster.setupPrimary({ exec: 'worker.mjs' });
    const fork = (NODE_APP_INSTANCE) => cluster.fork({ NODE_APP_INSTANCE });
    const workers = [0, 1, 2].map(fork);
    process.on('SIGUSR2', async () => {
      for (const [n, old] of workers.entries()) {
        const ready = once(fork(n), 'message');
        old.disconnect();
        await ready;
      }
      console.log('replaced');
    });`,
  );
  await using primary = project.start('exec node primary.js');
  await expectNoFailedCall(nodes, () => {
    primary.kill('SIGUSR2');
    return untilPrinted(primary, 'replaced');
  });
});
