/** What a node does unasked, or in answer to one small call, and what that costs where there is much. */
import { setMaxListeners } from 'node:events';
import { rmSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { createClient } from '@mendlog/client';
import { latencyText, writeBeside } from '../cluster/calm-writer.js';
import { ClusterNodes } from '../cluster/cluster-nodes.js';
import {
  type BackgroundOptions,
  cpuMeter,
  cpuText,
  filledNodes,
  gauge,
  untilGauge,
} from './many-partitions.js';
import { MissedRecords } from './missed-records.js';
import { viewer } from './viewer.js';

const DELETES_OUTSTANDING = 256;
/** Until what the fill has left to do is done. */
const SETTLE_MS = 10_000;
const WIPED = 'node3';

/** One record in reverse from behind deleted keys, against as many as a page holds. */
async function scan({ records, folder, profiles, checkout, stopping }: BackgroundOptions): Promise<void> {
  const { signal } = stopping;
  const onLost = (why: Error) => stopping.abort(why);
  await using nodes = await ClusterNodes.start({ folder, profiles, checkout, signal, onLost });
  await using client = createClient({ nodes: nodes.urls });
  const partition = client.partition('deleted');
  await partition.append('the first');
  let next = 0;
  const remove = async () => {
    for (let i = next++; i < records; i = next++) await partition.delete(`key-${i}`);
  };
  await Promise.all(Array.from({ length: DELETES_OUTSTANDING }, remove));
  for (const limit of [1, 1000, 1, 1000]) {
    const cpu = cpuMeter(nodes);
    const startedMs = performance.now();
    let found = 0;
    for await (const _ of partition.scan({ reverse: true, limit })) found++;
    const ms = performance.now() - startedMs;
    console.log(`limit ${limit}: ${found} record in ${ms.toFixed(0)} ms, CPU ${cpuText(cpu(nodes))}`);
  }
}

/** Nothing is asked of the nodes. */
async function idle(options: BackgroundOptions): Promise<void> {
  await using nodes = await filledNodes(options);
  await delay(SETTLE_MS, undefined, { signal: options.stopping.signal });
  const cpu = cpuMeter(nodes);
  await delay(options.seconds * 1000, undefined, { signal: options.stopping.signal });
  const shares = Object.entries(cpu(nodes)).map(
    ([id, seconds]) => `${id} ${((100 * seconds) / options.seconds).toFixed(1)} %`,
  );
  console.log(`idle for ${options.seconds} s with ${options.partitions} partitions: ${shares.join(', ')}`);
}

/** One node loses its disk. Times count from then: the fill may be far along by the time the node says that it has started. */
async function refill(options: BackgroundOptions): Promise<void> {
  const { signal } = options.stopping;
  await using nodes = await filledNodes(options);
  await using client = createClient({ nodes: nodes.urls });
  const foreground = client.partition('written');
  await writeBeside(delay(SETTLE_MS), foreground);
  const alone = await writeBeside(delay(SETTLE_MS), foreground);
  const records = options.partitions * options.records;
  const url = nodes.urlOf[WIPED] ?? '';
  const cpu = cpuMeter(nodes);
  let wipedMs = 0;
  await nodes.restart(WIPED, (dataDir) => {
    rmSync(dataDir, { recursive: true });
    wipedMs = performance.now();
  });
  const startMs = performance.now() - wipedMs;
  const filled = untilGauge(url, { name: 'mendlog_records', is: (held) => held >= records, signal }).then(
    (ms) => startMs + ms,
  );
  const votes = filled.then(
    async (ms) =>
      ms + (await untilGauge(url, { name: 'mendlog_store_votes', is: (sum) => sum === 1, signal })),
  );
  const beside = await writeBeside(votes, foreground);
  const [filledMs, votesMs] = await Promise.all([filled, votes]);
  console.log(`appends: ${latencyText(alone)} before, ${latencyText(beside)} meanwhile`);
  console.log(
    `${records} records of ${options.partitions} partitions are back after ${seconds(filledMs)}, and vote after ` +
      `${seconds(votesMs)}; CPU ${cpuText(cpu(nodes))}`,
  );
  const bytes = await Promise.all(nodes.urls.map((one) => gauge(one, 'mendlog_repair_bytes_total', signal)));
  console.log(`repair moved ${(bytes.reduce((sum, one) => sum + one, 0) / 1e6).toFixed(1)} MB`);
}

/** Jobs by hand on partitions that are equal everywhere; the first run compiles the code. */
async function compare(options: BackgroundOptions): Promise<void> {
  const { signal } = options.stopping;
  await using nodes = await filledNodes(options);
  for (let run = 1; run <= COMPARE_RUNS; run++) {
    await delay(SETTLE_MS, undefined, { signal });
    const cpu = cpuMeter(nodes);
    const startedMs = performance.now();
    // Each node has jobs for what it leads.
    await Promise.all(
      nodes.urls.map(async (url) => {
        const trigger = await fetch(`${url}/api/coordinator/trigger`, { method: 'POST', signal });
        if (!trigger.ok) throw new Error(await trigger.text());
      }),
    );
    const name = 'mendlog_reconciliation_oldest_pending_seconds';
    for (const url of nodes.urls) await untilGauge(url, { name, is: (oldest) => oldest === 0, signal });
    const used = cpu(nodes);
    const each = (1000 * Object.values(used).reduce((sum, one) => sum + one, 0)) / options.partitions;
    console.log(
      `${options.partitions} equal partitions compared in ${seconds(performance.now() - startedMs)}, ` +
        `${each.toFixed(2)} ms of CPU each; ${cpuText(used)}`,
    );
  }
}

const COMPARE_RUNS = 4;

/** One replica lacks a record, and nobody has a hint: a hundred times, in any partition and at any moment. */
async function loss(options: BackgroundOptions): Promise<void> {
  const { signal } = options.stopping;
  await using nodes = await filledNodes(options);
  using missed = new MissedRecords(nodes.urlOf);
  await missed.open();
  const lose = async () => {
    await delay(SETTLE_MS + options.seconds * 1000 * Math.random(), undefined, { signal });
    const partition = `bench-${Math.floor(Math.random() * options.partitions)}`;
    const id = await missed.leaveBehind(WIPED, partition);
    const startedMs = performance.now();
    // At ONE a replica answers from its own store, and repairs nothing.
    const url = `${nodes.urlOf[WIPED]}/api/read/${partition}/${id}?consistency=ONE`;
    while (!(await fetch(url, { method: 'HEAD' })).ok) await delay(LOSS_POLL_MS, undefined, { signal });
    return performance.now() - startedMs;
  };
  setMaxListeners(0, signal);
  const times = (await Promise.all(Array.from({ length: 100 }, lose))).sort((a, b) => a - b);
  console.log(
    [50, 99, 100].map((back) => `${back} are back after ${seconds(times[back - 1] ?? 0)}`).join(', '),
  );
}

const LOSS_POLL_MS = 200;

export const TASKS = { scan, idle, refill, compare, loss, viewer } as const;

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
