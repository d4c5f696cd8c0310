/** How the cost of each job grows with the number of small partitions, in CPU time of three nodes. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Client } from '@mendlog/client';
import { forEachConcurrently, parseRecordId, type Version, type VersionRange } from '@mendlog/core';
import { importMendlog, THIS_CHECKOUT } from '../cluster/checkout.ts';
import type { ClusterNodes } from '../cluster/cluster-nodes.ts';
import { diskMegabytes } from '../cluster/disk-usage.ts';
import { untilMetric } from '../cluster/gauges.ts';
import { PeerStores } from '../cluster/peer-stores.ts';
import { megabytesOf, processSeconds } from '../cluster/process-usage.ts';
import { CHECKOUT, COUNT, flag, listOf, optional, PATH, toggle } from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { type Figures, Series } from '../harness/series.ts';
import { sum } from '../harness/statistics.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';
import { atFixedRate } from '../load/fixed-rate.ts';
import { compareStreams, FLAGS as STREAM_FLAGS } from './streams.ts';

const IN_FLIGHT = 200;
const RECORDS = 5;
const VICTIM = 'node3';
const POLL_MS = 50;

const FLAGS = {
  partitions: flag(listOf(COUNT), 'idle partitions; the ratio is of the first two sizes', {
    default: '100000,10000',
    smoke: '100,80',
  }),
  busy: flag(COUNT, 'partitions that are each written once a second', { default: 1000, smoke: 80 }),
  settle: flag(COUNT, 'seconds to wait for the checkpoint after the creation', { default: 40 }),
  drop: toggle('also drop all partitions at the end'),
  ...STREAM_FLAGS,
  checkout: optional(CHECKOUT, 'measure another checkout instead'),
  profile: optional(PATH, 'write CPU profiles of the nodes to this folder'),
};

export default defineSuite(FLAGS, async (run, options) => {
  const columns = [
    ...options.partitions.map((count) => ({ heading: `${count}`, count, isBusy: false })),
    { heading: `${options.busy} busy, with the writes`, count: options.busy, isBusy: true },
  ];
  const series = new Series(columns.map(({ heading }) => heading));
  for (const { heading, ...size } of columns) {
    run.progress(`Partitions: ${heading} ...`);
    series.addAll(heading, await measure(run, size, options));
  }
  printTable('CPU seconds of three nodes, by the number of partitions:', series.rows());
  await compareStreams(run, options);
});

const nameOf = (i: number): string => `s-${String(i).padStart(6, '0')}`;
const numbersBelow = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

async function measure(
  run: Run,
  { count, isBusy }: { count: number; isBusy: boolean },
  { settle, drop, checkout = THIS_CHECKOUT, profile }: OptionsOf<typeof FLAGS>,
): Promise<Figures> {
  const { signal } = run;
  const { createClient } = await importMendlog(checkout);
  const { backupCluster } = await import(pathToFileURL(join(checkout, 'dist/transfer/index.js')).href);
  await using nodes = await run.startNodes({ checkout, profiles: profile });
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  const figures: Figures = {};
  const note = (job: string, figure: number): void => {
    figures[job] = figure;
    run.progress(`  ${job}: ${figure.toFixed(2)}`);
  };
  const cpu = async (job: string, work: () => Promise<unknown>, others: number[] = []): Promise<void> => {
    const seconds = () => sum([...Object.values(nodes.pids), ...others].map(processSeconds));
    const before = seconds();
    await work();
    note(job, seconds() - before);
  };
  const tenTimes = (work: () => Promise<unknown>) => () => forEachConcurrently(numbersBelow(10), 1, work);
  const noteMemory = (when: string): void =>
    note(
      `memory ${when}, MB`,
      Math.max(...Object.values(nodes.pids).map((pid) => megabytesOf(pid, 'RssAnon'))),
    );

  await cpu('create, with five records each', () =>
    forEachConcurrently(numbersBelow(count), IN_FLIGHT, (i) =>
      client
        .partition(nameOf(i))
        .appendAll(numbersBelow(RECORDS).map((n) => ({ msg: `event ${n} of ${i}` }))),
    ),
  );
  let [isOver, isPaused, written] = [!isBusy, false, 0];
  const writes = atFixedRate({ perSecond: count, tickMs: 10, isOver: () => isOver }, async () => {
    if (isPaused) return;
    await client
      .partition(nameOf(written++ % count))
      .append({ msg: 'busy' })
      .catch((thrown: unknown) => run.stopping.abort(thrown));
  });
  try {
    // Few partitions leave all their indexing and compression to the next checkpoint.
    await cpu('the checkpoint after it', () => run.pause(1000 * settle));
    noteMemory('of a node');
    await cpu('idle for 20 s', () => run.pause(20_000));
    const query = () => client.query('s-00007*', '* | stats count()');
    await cpu('ten queries of ten partitions', tenTimes(query));
    const scrape = async () => (await fetch(`${nodes.url('node1')}/metrics`, { signal })).text();
    await cpu('ten scrapes', tenTimes(scrape));
    await cpu('list all', () => Array.fromAsync(client.partitions()));
    await cpu('verify', () => client.cluster.verify());
    const to = run.folder();
    for (const job of ['back up', 'back up again'])
      await cpu(`${job}, with the client`, () => backupCluster(client, { to, signal }), [process.pid]);
    isPaused = true;
    const missed = await missWrites(run, nodes, { client, count });
    isPaused = false;
    note('heal five partitions, wall seconds', await healSeconds(run, nodes, missed));
    await nodes.wipe(VICTIM);
    await cpu('refill a wiped node', async () => {
      await nodes.startNode(VICTIM);
      await untilMetric([nodes.url(VICTIM)], {
        name: 'mendlog_store_votes',
        is: (votes) => votes === 1,
        signal,
      });
    });
    noteMemory('at the end');
  } finally {
    isOver = true;
    await writes;
  }
  if (!drop) return figures;
  await cpu('drop all', () =>
    forEachConcurrently(numbersBelow(count), IN_FLIGHT, (i) => client.partition(nameOf(i)).drop()),
  );
  await run.pause(1000 * settle);
  noteMemory('after the drops');
  note('disk after the drops, MB', diskMegabytes(nodes.dataDir('node1')));
  return figures;
}

type Missed = { partition: string; range: VersionRange }[];

/** Stops a node, and lets it miss five writes and their hints. */
async function missWrites(
  run: Run,
  nodes: ClusterNodes,
  { client, count }: { client: Client; count: number },
): Promise<Missed> {
  await nodes.stop(VICTIM);
  const ranges = await Promise.all(
    numbersBelow(5).map(async (i) => {
      const partition = nameOf(Math.floor((i * count) / 5));
      const version = parseRecordId(
        (await client.partition(partition).append({ msg: 'missed' })).version,
      ) as Version;
      return { partition, range: { from: version, to: version, limit: 1 } };
    }),
  );
  await run.pause(1000);
  for (const id of Object.keys(nodes.pids)) {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' };
    const response = await fetch(`${nodes.url(id)}/api/hints/drop`, request);
    if (!response.ok) throw new Error(`the hints were not dropped: ${await response.text()}`);
  }
  return ranges;
}

/** Starts that node, and returns the time until it has the records. */
async function healSeconds(run: Run, nodes: ClusterNodes, ranges: Missed): Promise<number> {
  await nodes.startNode(VICTIM);
  const startedMs = performance.now();
  using stores = new PeerStores({ [VICTIM]: nodes.url(VICTIM) });
  await stores.open();
  const { list } = stores.callsOf(VICTIM).peer;
  while ((await list.query({ ranges })).listings.some(({ entries }) => entries.length === 0))
    await run.pause(POLL_MS);
  return (performance.now() - startedMs) / 1000;
}
