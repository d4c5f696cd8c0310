/**
 * How busy an application's event loop is with an embedded replica, in its own thread and in a worker:
 * `npm run build && node bench/dist/host-event-loop.js`.
 *
 * This process embeds node3. Another process appends through the cluster, and then node3 loses its disk.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { createClient } from '@mendlog/client';
import { createNode, type MendlogNode } from '@mendlog/node';
import { ClosedLoop } from './cluster/closed-loop.js';
import { ClusterNodes } from './cluster/cluster-nodes.js';

const ROUNDS = 3;
const IDLE_MS = 2000;
const LOAD_MS = 6000;
const POLL_MS = 200;
const OUTSTANDING = 1024;
const PARTITIONS = 16;

async function load(urls: string[]): Promise<void> {
  await using client = createClient({ nodes: urls });
  const value = 'v'.repeat(256);
  let count = 0;
  const loop = new ClosedLoop(() => client.partition(`p${count++ % PARTITIONS}`).append(value), OUTSTANDING);
  setTimeout(() => loop.stop(), LOAD_MS);
  await loop.run();
  process.send?.(Math.round((loop.latencies.count * 1000) / LOAD_MS));
}

async function measured(work: () => Promise<unknown>) {
  const stalls = monitorEventLoopDelay();
  const before = performance.eventLoopUtilization();
  stalls.enable();
  const result = await work();
  stalls.disable();
  const { utilization } = performance.eventLoopUtilization(before);
  return { result, text: `${(utilization * 100).toFixed(1)}%, ${Math.round(stalls.max / 1e6)} ms` };
}

async function recordsIn({ service }: MendlogNode): Promise<number> {
  const [own] = (await service.summary()).filter(({ node }) => node === 'node3');
  return own?.partitions.reduce((sum, { records }) => sum + records, 0) ?? 0;
}

async function round(worker: boolean, folder: string) {
  const { signal } = new AbortController();
  await using nodes = await ClusterNodes.start({
    folder,
    profiles: undefined,
    signal,
    onLost: console.error,
  });
  await nodes.stop('node3');
  const peers = nodes.urlOf;
  const dataDir = join(folder, 'node3');
  const start = () =>
    createNode({ id: 'node3', listen: new URL(peers.node3 ?? '').host, peers, dataDir, worker });
  const node = await start();
  const idle = await measured(() => delay(IDLE_MS));
  const child = fork(import.meta.filename, nodes.urls);
  const loaded = await measured(async () => (await once(child, 'message'))[0]);
  await delay(IDLE_MS);
  const records = await recordsIn(node);
  await node.close();
  rmSync(dataDir, { recursive: true });
  const refill = await measured(async () => {
    await using empty = await start();
    while ((await recordsIn(empty)) < records) await delay(POLL_MS);
  });
  return { worker, idle: idle.text, load: loaded.text, refill: refill.text, 'appends/s': loaded.result };
}

if (process.send !== undefined) {
  await load(process.argv.slice(2));
  process.disconnect();
} else {
  const rows = [];
  for (let i = 0; i < 2 * ROUNDS; i++) {
    const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
    rows.push(await round(i % 2 === 1, folder).finally(() => rmSync(folder, { recursive: true })));
  }
  console.log('Share of the time that the event loop was busy, and its longest delay (10 ms at least):');
  console.table(rows);
}
