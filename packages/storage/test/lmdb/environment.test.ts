// An LMDB environment that is closed while it commits.

import { spawnSync } from 'node:child_process';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { Environment } from '../../src/lmdb/environment.ts';

test('environment: a commit in progress during close is persisted', async () => {
  using folder = temporaryFolder();
  const opened = () => {
    const environment = new Environment(folder.path, {
      touch: () => undefined,
    });
    return { environment, table: environment.table<string, string>({ name: 'colours' }) };
  };
  const { environment, table } = opened();
  const commits: Promise<void>[] = [];
  for (const colour of ['red', 'green', 'blue']) {
    commits.push(environment.commit(() => void table.put(colour, 'x'.repeat(100_000))));
    // It is on its way then, and the next one waits for its end.
    await new Promise(setImmediate);
  }
  const closed = environment.close();
  await Promise.all(commits);
  await closed;

  const again = opened();
  expect([...again.table.getRange()].map(({ key }) => key)).toEqual(['blue', 'green', 'red']);
  await again.environment.close();
});

test('environment: a worker thread can end in the middle of a commit', () => {
  using folder = temporaryFolder();
  const module = new URL('../../src/lmdb/environment.ts', import.meta.url);
  const worker = `import(${JSON.stringify(module)}).then(({ Environment }) => {
    const environment = new Environment(${JSON.stringify(folder.path)}, { touch() {} });
    const table = environment.table({ name: 'numbers' });
    return environment.commit(() => {
      for (let i = 0; i < 10_000; i++) table.put(i, i);
      require('node:worker_threads').parentPort.postMessage('writing');
      for (;;);
    });
  })`;
  const main = `const worker = new worker_threads.Worker(process.argv[1], { eval: true });
    worker.once('message', () => worker.terminate().then(() => console.log('ended')));`;
  const result = spawnSync(process.execPath, ['-e', main, worker], { encoding: 'utf8', timeout: 30_000 });
  expect([result.status, result.stdout]).toEqual([0, 'ended\n']);
});
