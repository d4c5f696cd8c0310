/** Three nodes that all receive logs for four partitions: ingest, ingest while retention trims, a recovery and a move. */
import { createClient } from '@mendlog/client';
import { checkoutsWith } from '../cluster/checkout.ts';
import type { ClusterNodes } from '../cluster/cluster-nodes.ts';
import { metricSum, untilMetric } from '../cluster/gauges.ts';
import { processSeconds } from '../cluster/process-usage.ts';
import { CHECKOUT, COUNT, flag, integer, optional, PATH } from '../harness/flags.ts';
import { requireLinux } from '../harness/requirements.ts';
import type { Run } from '../harness/run.ts';
import { Series } from '../harness/series.ts';
import { sum, timed } from '../harness/statistics.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';
import { LOG_PARTITIONS, LogFeed } from '../logs/log-feed.ts';
import { LOG_FILE, logFile } from '../logs/log-file.ts';

const WIPED = 'node3';
/** Retention may leave a few more lines than its limit. */
const TRIM_SLACK_LINES = 1000;

const FLAGS = {
  file: LOG_FILE,
  lines: flag(integer(4000), 'lines that retention keeps', { default: 600_000, smoke: 4000 }),
  rounds: flag(COUNT, 'rounds, each on a new cluster', { default: 3, smoke: 1 }),
  beside: optional(CHECKOUT, 'alternate with the nodes of another checkout'),
  profile: optional(PATH, 'write CPU profiles of the nodes to this folder'),
};

export default defineSuite(FLAGS, async (run, { file, lines, rounds, beside, profile }) => {
  requireLinux();
  const path = await logFile(run, file, lines);
  const checkouts = checkoutsWith(beside, profile);
  const series = new Series([...checkouts.keys()]);
  for (let round = 1; round <= rounds; round++)
    for (const [name, build] of checkouts) {
      run.progress(`Round ${round}, ${name} ...`);
      await using nodes = await run.startNodes({ ...build, node: { retention: { intervalMs: 1000 } } });
      series.addAll(name, await measureRound(run, nodes, { path, lines }));
    }
  printTable('Median and range of the rounds. CPU time is that of all nodes:', series.rows());
});

async function measureRound(
  run: Run,
  nodes: ClusterNodes,
  { path, lines }: { path: string; lines: number },
): Promise<Record<string, number>> {
  const { signal } = run;
  await using client = createClient({ nodes: nodes.urls });
  await using feed = new LogFeed(path);
  const figures: Record<string, number> = {};
  const cpuSeconds = (): number => sum(Object.values(nodes.pids).map(processSeconds));
  const measure = async (phase: string, work: () => Promise<number>): Promise<void> => {
    run.progress(`${phase} ...`);
    const before = cpuSeconds();
    const [ms, handled] = await timed(work);
    // A phase that handled no lines measured nothing.
    const count = handled > 0 ? handled : Number.NaN;
    figures[`${phase}, lines/s`] = (1000 * count) / ms;
    figures[`${phase}, CPU µs per line`] = (1e6 * (cpuSeconds() - before)) / count;
  };
  const ingest = (): Promise<number> => feed.sendLines(nodes.urls, lines / 2);
  // Each kind of ingest runs twice, so that its code is compiled before it is measured.
  await ingest();
  await measure('ingest', ingest);
  const maxRecords = Math.floor(lines / LOG_PARTITIONS.length);
  for (const name of LOG_PARTITIONS) await client.partition(name).update({ retention: { maxRecords } });
  await ingest();
  await measure('ingest with retention', ingest);
  const kept = maxRecords * LOG_PARTITIONS.length;
  await untilMetric([nodes.url('node1')], {
    name: 'mendlog_records',
    is: (held) => held <= 1.05 * kept + TRIM_SLACK_LINES,
    signal,
  });

  const wiped = [nodes.url(WIPED)];
  await nodes.wipe(WIPED);
  await nodes.startNode(WIPED);
  await measure('recovery', async () => {
    // A smoke run is so small that the recovery can end before this first reading.
    const before = run.isSmoke ? 0 : await metricSum(wiped, 'mendlog_records', signal);
    await untilMetric(wiped, { name: 'mendlog_records', is: (held) => held >= kept, signal });
    return kept - before;
  });
  await untilMetric(wiped, { name: 'mendlog_store_votes', is: (inSync) => inSync === 1, signal });
  await nodes.join('node4');
  await measure('move', () =>
    client.cluster.change({ add: ['node4'], replicationFactor: 4, signal }).then(() => kept),
  );
  return figures;
}
