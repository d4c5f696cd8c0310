/** Wipes one of three nodes under a light load, and times its recovery from the others. */
import { bytesCodec, createClient } from '@mendlog/client';
import { type Build, checkoutsWith } from '../cluster/checkout.ts';
import { metricSum, untilMetric } from '../cluster/gauges.ts';
import { CHECKOUT, COUNT, flag, optional, PATH } from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { type Figures, Series } from '../harness/series.ts';
import { quantile } from '../harness/statistics.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';
import { writeInBatches } from '../load/bulk-writes.ts';
import { appendDuring } from '../load/light-load.ts';

const VALUE = Buffer.alloc(256, 'mendlog ');
const SETTLE_MS = 10_000;
const WIPED = 'node3';

const FLAGS = {
  partitions: flag(COUNT, 'partitions to fill first', { default: 16, smoke: 2 }),
  records: flag(COUNT, 'records per partition', { default: 62_500, smoke: 500 }),
  beside: optional(CHECKOUT, 'then measure the nodes of another checkout'),
  profile: optional(PATH, 'write CPU profiles of the nodes to this folder'),
};

export default defineSuite(FLAGS, async (run, options) => {
  const checkouts = checkoutsWith(options.beside, options.profile);
  const series = new Series([...checkouts.keys()]);
  for (const [name, build] of checkouts) series.addAll(name, await recover(run, build, options));
  printTable(`${options.partitions} partitions of ${options.records} records:`, series.rows());
});

async function recover(
  run: Run,
  build: Build,
  { partitions, records }: OptionsOf<typeof FLAGS>,
): Promise<Figures> {
  const { signal } = run;
  await using nodes = await run.startNodes(build);
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  for (let i = 0; i < partitions; i++) {
    const partition = client.partition(`bench-${i}`, { codec: bytesCodec });
    await writeInBatches(records, (numbers) =>
      partition.appendAll(
        numbers.map(() => VALUE),
        { consistency: 'ALL' },
      ),
    );
  }
  const foreground = client.partition('written');
  await appendDuring(run.pause(SETTLE_MS), foreground);
  const before = await appendDuring(run.pause(SETTLE_MS), foreground);

  await nodes.wipe(WIPED);
  // Times count from the wipe, because the recovery starts before the node reports that it is listening.
  const wipedMs = performance.now();
  await nodes.startNode(WIPED);
  const secondsUntil = async (name: string, is: (sum: number) => boolean): Promise<number> => {
    await untilMetric([nodes.url(WIPED)], { name, is, signal });
    return (performance.now() - wipedMs) / 1000;
  };
  const filled = secondsUntil('mendlog_records', (held) => held >= partitions * records);
  const inSync = filled.then(() => secondsUntil('mendlog_store_votes', (sum) => sum === 1));
  const during = await appendDuring(inSync, foreground);
  return {
    'all records are back, s': await filled,
    'the node is in sync, s': await inSync,
    'repair traffic, MB': (await metricSum(nodes.urls, 'mendlog_repair_bytes_total', signal)) / 1e6,
    'p99 of appends before, ms': quantile(before, 0.99),
    'p99 of appends meanwhile, ms': quantile(during, 0.99),
  };
}
