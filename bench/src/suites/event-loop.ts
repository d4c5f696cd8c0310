/**
 * Measures how busy an application's event loop is with an embedded replica, in its own thread and in a worker.
 * This process embeds node3. Another process appends through the cluster, and then node3 loses its disk.
 */
import { rmSync } from 'node:fs';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { createNode, type MendlogNode } from '@mendlog/node';
import type { ClusterNodes } from '../cluster/cluster-nodes.ts';
import { WriterProcesses } from '../cluster/writer-processes.ts';
import { COUNT, flag, SECONDS } from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { Series } from '../harness/series.ts';
import { sum, timed } from '../harness/statistics.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';

const EMBEDDED = 'node3';
const IDLE_MS = 2000;
const POLL_MS = 200;
const LOAD = { mode: 'append', outstanding: 1024, partitions: 16, clients: 1 } as const;
const PLACES = { 'in a worker': true, 'in the main thread': false } as const;

const FLAGS = {
  seconds: flag(SECONDS, 'duration of the appends', { default: 6, smoke: 0.3 }),
  rounds: flag(COUNT, 'rounds', { default: 3, smoke: 1 }),
};

export default defineSuite(FLAGS, async (run, { seconds, rounds }) => {
  const series = new Series(Object.keys(PLACES));
  for (let round = 1; round <= rounds; round++)
    for (const [place, worker] of Object.entries(PLACES)) {
      run.progress(`Round ${round}, ${place} ...`);
      await using nodes = await run.startNodes();
      series.addAll(place, await measureRound(run, nodes, { worker, seconds }));
    }
  printTable('The event loop, as median and range. Delays below 10 ms are not resolved:', series.rows());
});

async function measureRound(
  run: Run,
  nodes: ClusterNodes,
  { worker, seconds }: { worker: boolean; seconds: number },
): Promise<Record<string, number>> {
  await nodes.stop(EMBEDDED);
  const [dataDir, listen] = [nodes.dataDir(EMBEDDED), new URL(nodes.url(EMBEDDED)).host];
  const start = (): Promise<MendlogNode> =>
    createNode({ id: EMBEDDED, listen, peers: nodes.urlOf, dataDir, worker });
  await using node = await start();
  const idle = await observe('idle', () => run.pause(IDLE_MS));

  await using writer = new WriterProcesses(run, { ...LOAD, urls: nodes.urls }, { count: 1 });
  await writer.started();
  while (writer.latencies.count === 0) await run.pause(POLL_MS);
  writer.forget();
  const [ms, loaded] = await timed(() =>
    observe('appends', async () => {
      do await delay(1000 * seconds);
      while (writer.latencies.count === 0);
    }),
  );
  const perSecond = (1000 * writer.latencies.count) / ms;
  writer.stop();

  await run.pause(IDLE_MS);
  const records = await recordsIn(node);
  await node.close();
  rmSync(dataDir, { recursive: true });
  const recovery = await observe('recovery', async () => {
    await using empty = await start();
    while ((await recordsIn(empty)) < records) await run.pause(POLL_MS);
  });
  return { ...idle, ...loaded, 'appends per second': perSecond, ...recovery };
}

async function observe(phase: string, work: () => Promise<unknown>): Promise<Record<string, number>> {
  const delays = monitorEventLoopDelay();
  const before = performance.eventLoopUtilization();
  delays.enable();
  await work();
  delays.disable();
  return {
    [`${phase}: busy, %`]: 100 * performance.eventLoopUtilization(before).utilization,
    [`${phase}: longest delay, ms`]: delays.max / 1e6,
  };
}

async function recordsIn({ service }: MendlogNode): Promise<number> {
  const own = (await service.summary()).find(({ node }) => node === EMBEDDED);
  return sum(own?.partitions.map(({ records }) => records) ?? []);
}
