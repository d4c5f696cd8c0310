/** Benchmarks of background work and of small calls that are expensive on a large store. */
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
/** Time for background work to finish after the fill. */
const SETTLE_MS = 10_000;
const WIPED = 'node3';

/** A reverse scan past deleted keys, with a limit of one record and of a full page. */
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

/** CPU use without any requests. */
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

/** Wipes one node. Times count from the wipe, because the refill starts before the node reports ready. */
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
  const inSync = filled.then(
    async (ms) =>
      ms + (await untilGauge(url, { name: 'mendlog_store_votes', is: (sum) => sum === 1, signal })),
  );
  const beside = await writeBeside(inSync, foreground);
  const [filledMs, inSyncMs] = await Promise.all([filled, inSync]);
  console.log(`appends: ${latencyText(alone)} before, ${latencyText(beside)} meanwhile`);
  console.log(
    `${records} records of ${options.partitions} partitions are back after ${seconds(filledMs)}, and in sync after ` +
      `${seconds(inSyncMs)}; CPU ${cpuText(cpu(nodes))}`,
  );
  const bytes = await Promise.all(nodes.urls.map((one) => gauge(one, 'mendlog_repair_bytes_total', signal)));
  console.log(`repair moved ${(bytes.reduce((sum, one) => sum + one, 0) / 1e6).toFixed(1)} MB`);
}

/** Manually triggered anti-entropy jobs on identical partitions. The first run warms up the JIT. */
async function compare(options: BackgroundOptions): Promise<void> {
  const { signal } = options.stopping;
  await using nodes = await filledNodes(options);
  for (let run = 1; run <= COMPARE_RUNS; run++) {
    await delay(SETTLE_MS, undefined, { signal });
    const cpu = cpuMeter(nodes);
    const startedMs = performance.now();
    // Each node runs the jobs of the partitions that it coordinates.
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

/** Times the repair of 100 records missed by one replica without a hint, at random partitions and times. */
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
    // At ONE a replica reads its own store and repairs nothing.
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
