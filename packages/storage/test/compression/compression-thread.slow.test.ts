// Blocks are the same whichever thread builds them.
import { execFile } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { promisify } from 'node:util';
import { lineFrame } from '@mendlog/test-support/log-lines';
import { counters, groupOf } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CompressionThread, compressionThread } from '../../src/store/compression-thread.ts';

const blocksOf = (count: number) =>
  counters(1, count).map(() =>
    groupOf(
      'p',
      counters(1, 1000).map((n) => lineFrame(n)),
    ),
  );

test('compression thread: accepts only large jobs', async () => {
  const before = compressionThread.finished;
  expect(await compressionThread.compress(blocksOf(6))).toHaveLength(6);
  await compressionThread.compress([groupOf('p', [lineFrame(1)])]);
  expect(compressionThread.finished - before).toBe(1);
});

test('compression thread: takes all jobs while it starts, and gets help only once it runs', async () => {
  const threads = new CompressionThread(
    new URL('../../src/store/compression-thread-main.ts', import.meta.url),
  );
  const onStarted = vi.fn();
  process.on('worker', onStarted);
  onTestFinished(() => void process.off('worker', onStarted));
  const jobs = [...Array(6).fill(blocksOf(6)), [groupOf('p', [lineFrame(1)])]];
  await Promise.all(jobs.map((job) => threads.compress(job)));
  expect(threads.finished).toBe(7);
  expect(onStarted).toHaveBeenCalledTimes(1);
  await Promise.all(jobs.map((job) => threads.compress(job)));
  expect(onStarted).toHaveBeenCalledTimes(Math.min(2, availableParallelism()));
});

test.for([
  ['cannot be loaded', new URL('./missing.js', import.meta.url)],
  ['exits during a job', new URL('data:text/javascript,setTimeout(process.exit)')],
] as const)('compression thread: if it %s, the caller builds the same blocks', async ([, main]) => {
  const request = blocksOf(6);
  const encoded = await compressionThread.compress(request);
  const broken = new CompressionThread(main);
  using warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  for (const _ of [1, 2]) expect(await broken.compress(request)).toEqual(encoded);
  expect(broken.finished).toBe(0);
  expect(warn.mock.calls).toEqual([[expect.any(String), { code: 'MENDLOG_COMPRESSION_THREAD' }]]);
});

test('compression thread: keeps a process alive only while it works', async () => {
  using folder = temporaryFolder();
  const source = (path: string) => JSON.stringify(new URL(`../../../${path}.ts`, import.meta.url));
  const script = `const { createNode } = await import(${source('node/src/index')});
    const { compressionThread } = await import(${source('storage/src/store/compression-thread')});
    const node = await createNode({ dataDir: ${JSON.stringify(folder.path)} });
    const body = 'a line of a log, with some words in it\\n'.repeat(10_000);
    while (compressionThread.finished === 0) await (await fetch(node.url + '/api/ingest/p', { method: 'POST', body })).text();
    await node.close();
    console.log('closed');`;
  // The timeout is shorter than the thread's idle time.
  const run = promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], {
    timeout: 50_000,
  });
  expect((await run).stdout).toBe('closed\n');
});
