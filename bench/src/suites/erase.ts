/** Erases one record in a hundred by filter on three nodes, and then wipes them while others are appended. */
import { createClient } from '@mendlog/client';
import { megabytesOf } from '../cluster/process-usage.ts';
import { COUNT, flag, optional, PATH } from '../harness/flags.ts';
import { quantile, timed } from '../harness/statistics.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';
import { writeInBatches } from '../load/bulk-writes.ts';
import { callsDuring } from '../load/calls-during.ts';
import { requestEvent } from '../load/events.ts';

const MEMORY_SAMPLE_MS = 100;
const BASELINE_MS = 5000;

const FLAGS = {
  records: flag(COUNT, 'records in the partition', { default: 1_000_000, smoke: 2000 }),
  every: flag(COUNT, 'erase one record in this many', { default: 100 }),
  profile: optional(PATH, 'write CPU profiles of the nodes to this folder'),
  rate: flag(COUNT, 'appends per second during the wipe', { default: 10_000, smoke: 100 }),
};

export default defineSuite(FLAGS, async (run, { records, every, rate, profile }) => {
  const { signal } = run;
  await using nodes = await run.startNodes({ profiles: profile });
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  const log = client.partition('log');
  run.progress('Writing ...');
  await writeInBatches(records, (numbers) =>
    log.appendAll(numbers.map((n) => ({ ...requestEvent(), ...(n % every === 0 && { user: 'ann' }) }))),
  );
  run.progress('Erasing and wiping ...');
  const pids = process.platform === 'linux' ? [process.pid, ...Object.values(nodes.pids)] : [];
  const peaks = pids.map(() => 0);
  const sampler = setInterval(() => {
    for (const [i, pid] of pids.entries()) peaks[i] = Math.max(peaks[i] ?? 0, megabytesOf(pid, 'RssAnon'));
  }, MEMORY_SAMPLE_MS);
  const [eraseMs, { erased }] = await timed(() =>
    client.erase('log', 'user:=ann', { signal }).finally(() => clearInterval(sampler)),
  );
  const [clientPeak, ...nodePeaks] = peaks;
  const total = Number((await client.query('log', '* | stats count() n')).rows[0]?.n);
  if (erased !== Math.ceil(records / every) || total !== records - erased)
    throw new Error(`${erased} records were erased, and ${total} are left`);
  const appendsDuring = async (step: string, work: Promise<unknown>) => {
    const beganMs = performance.now();
    const { latenciesMs, failed } = await callsDuring(work, rate, () => log.append(requestEvent()));
    const [p99, longest] = [0.99, 1].map((share) => quantile(latenciesMs, share));
    const figures = {
      seconds: (performance.now() - beganMs) / 1000,
      'append p99 ms': p99,
      'longest ms': longest,
      failed,
    };
    return { labels: { step }, samples: latenciesMs.length, figures };
  };
  await appendsDuring('warm-up', run.pause(BASELINE_MS));
  printTable(`${records} JSON events of 200 bytes, and ${rate} appends a second:`, [
    await appendsDuring('appends alone', run.pause(BASELINE_MS)),
    await appendsDuring('wipe', client.cluster.wipe({ signal })),
    {
      labels: { step: `erase ${erased}, without appends` },
      samples: 1,
      figures: {
        seconds: eraseMs / 1000,
        ...(pids.length > 0 && { 'peak MB of the client': clientPeak, 'of a node': Math.max(...nodePeaks) }),
      },
    },
  ]);
});
