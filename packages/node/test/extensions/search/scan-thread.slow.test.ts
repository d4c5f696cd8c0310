import { ALL_TIME, packColumnParts, planQuery, timeZoneNamed } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { lineFrame } from '@mendlog/test-support/log-lines';
import { counters, groupOf } from '@mendlog/test-support/records';
import { expect, test } from 'vitest';
import { withHelper } from '../../../src/extensions/search/scan-helper.ts';
import { ScanThread } from '../../../src/extensions/search/scan-thread.ts';

const LINES = 12_000;
const { bytes = Buffer.of(), headBytes } =
  loadMatcher().summarize(
    groupOf(
      'p',
      counters(1, LINES).map((n) => lineFrame(n)),
    ),
    { wantsColumns: true },
  ).columns ?? {};

function jobOf(query: string) {
  const block = {
    head: bytes.subarray(0, headBytes),
    places: [0, LINES],
    body: [{ offset: 0, bytes: bytes.subarray(headBytes) }],
  };
  return {
    definition: {
      partition: 'p',
      query,
      goal: { kind: 'hits', window: ALL_TIME, limit: 1000 } as const,
      detection: { name: 'p' },
    },
    blocks: packColumnParts([block]),
  };
}

async function started(main: URL) {
  const thread = new ScanThread(main);
  const offer = async () => {
    const helping = thread.offer(jobOf(''), false);
    await helping;
    return helping !== undefined;
  };
  expect(await offer()).toBe(false);
  await expect.poll(offer, { timeout: 20_000, interval: 5 }).toBe(true);
  return thread;
}

test('scan thread: starts on demand, and accepts only jobs that it can start soon unless the caller is busy', async () => {
  const thread = await started(
    new URL('../../../src/extensions/search/scan-thread-main.ts', import.meta.url),
  );
  const results = await Promise.all(
    [false, false, false, false, true].map((isBusy) => thread.offer(jobOf('err:timeout'), isBusy)),
  );
  const counted = { wanted: [[]], collected: { hits: { length: LINES / 150 } } };
  expect(results).toMatchObject([counted, counted, counted, undefined, counted]);
  await expect(thread.offer(jobOf('('), false)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
});

test('scan thread: takes the scans of a costly query at once, even on a single core', async () => {
  const main = new URL('../../../src/extensions/search/scan-thread-main.ts', import.meta.url);
  const thread = new ScanThread(main, false);
  const isCostly = (query: string) =>
    withHelper(thread, loadMatcher()).compilePlan(planQuery(query)).on('p', timeZoneNamed()).isCostly;
  expect(isCostly('error | stats by (a, b) count(), sum(c)')).toBeUndefined();
  expect(isCostly(`* ${'| extract "<a>" '.repeat(6)}| count()`)).toBe(true);
  expect(['* | sort by (a)', '* | sort by (a) | limit 100'].map(isCostly)).toEqual([true, undefined]);
  const result = await thread.offer({ ...jobOf('err:timeout'), isCostly: true }, false);
  expect(result).toMatchObject({ collected: { hits: { length: LINES / 150 } } });
  expect(thread.offer(jobOf('err:timeout'), true)).toBeUndefined();
});

test('scan thread: keeps the streams of a block until it is told to forget them', async () => {
  const thread = await started(
    new URL('../../../src/extensions/search/scan-thread-main.ts', import.meta.url),
  );
  const head = bytes.subarray(0, headBytes);
  const lacksStreams = async (body: Uint8Array) => {
    const block = { head, places: [0, LINES], body: [{ offset: 0, bytes: body }] };
    // Enough blocks to be worth a job.
    const job = { ...jobOf('err:timeout'), blocks: packColumnParts(Array(8).fill(block)) };
    return (await thread.offer(job, true))?.wanted?.some(({ length }) => length > 0);
  };
  expect(await lacksStreams(bytes.subarray(headBytes))).toBe(false);
  expect(await lacksStreams(Buffer.of())).toBe(false);
  await thread.forgetStreams();
  expect(await lacksStreams(Buffer.of())).toBe(true);
});

test('scan thread: if it dies, its job has no result and later jobs run on the calling thread', async () => {
  const source = `import { parentPort } from 'node:worker_threads';
    import { ThreadCalls } from '${new URL('../../../../transport/src/threads/index.ts', import.meta.url)}';
    new ThreadCalls(parentPort, { start() {}, scan: (job) => (job.definition.query ? process.exit(1) : 1) });`;
  const thread = await started(new URL(`data:text/javascript,${encodeURIComponent(source)}`));
  await expect(thread.offer(jobOf('fatal'), false)).resolves.toBeUndefined();
  expect(thread.offer(jobOf(''), true)).toBeUndefined();
});
