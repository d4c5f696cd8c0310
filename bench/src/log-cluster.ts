/**
 * Three nodes that all receive logs for four partitions: ingest, a refill, a move, and ingest while retention trims.
 * `npm run build && node bench/dist/log-cluster.js FILE [--beside CHECKOUT] [--lines 600000] [--rounds 3]`
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createClient } from '@mendlog/client';
import { cpuMeter, gauge, untilGauge } from './background/many-partitions.js';
import { ClusterNodes } from './cluster/cluster-nodes.js';
import { bodiesOf, sendBody } from './logs/bodies.js';

const PARTITIONS = ['logs-0', 'logs-1', 'logs-2', 'logs-3'];
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    beside: { type: 'string' },
    profile: { type: 'string' },
    lines: { type: 'string', default: '600000' },
    rounds: { type: 'string', default: '3' },
  },
});
const bodies: Buffer[] = [];
for await (const body of bodiesOf(positionals[0] ?? '')) bodies.push(body);

/** Returns how many lines it has sent. */
async function ingest(urls: readonly string[], wanted: number): Promise<number> {
  let [lines, next] = [0, 0];
  await Promise.all(
    urls.map(async (url) => {
      for (let i = next++; lines < wanted; i = next++) {
        const sent = await sendBody(
          `${url}/api/ingest/${PARTITIONS[i % PARTITIONS.length]}`,
          bodies[i % bodies.length] as Buffer,
        );
        lines += sent;
      }
    }),
  );
  return lines;
}

async function measure(folder: string, checkout: string | undefined): Promise<void> {
  const stopping = new AbortController();
  const { signal } = stopping;
  await using nodes = await ClusterNodes.start({
    folder,
    checkout,
    signal,
    profiles: values.profile,
    onLost: (why) => stopping.abort(why),
    node: { retention: { intervalMs: 1000 } },
  });
  await using client = createClient({ nodes: nodes.urls });
  const { urls } = nodes;
  const timed = async (name: string, work: () => Promise<number>): Promise<void> => {
    const [cpu, startedMs] = [cpuMeter(nodes), performance.now()];
    const lines = await work();
    const cpuUs = (1e6 * Object.values(cpu(nodes)).reduce((a, b) => a + b)) / lines;
    console.log(
      `${checkout ?? 'this build'}, ${name}: ${Math.round((1000 * lines) / (performance.now() - startedMs))}/s, ${cpuUs.toFixed(1)} µs`,
    );
  };
  const half = Number(values.lines) / 2;
  await ingest(urls, half);
  await timed('ingest', () => ingest(urls, half));
  for (const name of PARTITIONS)
    await client.partition(name).configure({ retention: { maxRecords: (2 * half) / PARTITIONS.length } });
  // As for ingest, the code is compiled before it is measured.
  await ingest(urls, half);
  await timed('with retention', () => ingest(urls, half));
  const [first = '', , last = ''] = urls;
  await untilGauge(first, { name: 'mendlog_records', is: (held) => held < 2.1 * half, signal });

  await nodes.restart('node3', (dataDir) => rmSync(dataDir, { recursive: true }));
  await timed('refill', async () => {
    const before = await gauge(last, 'mendlog_records', signal);
    await untilGauge(last, { name: 'mendlog_records', is: (held) => held >= 2 * half, signal });
    return 2 * half - before;
  });
  await untilGauge(last, { name: 'mendlog_store_votes', is: (votes) => votes === 1, signal });
  await nodes.join('node4', checkout);
  await timed('move', async () => {
    await client.cluster.change({ add: ['node4'], replicationFactor: 4 });
    return 2 * half;
  });
}

console.log('Lines per second, and CPU of all nodes per line:');
for (let round = 1; round <= Number(values.rounds); round++)
  for (const checkout of new Set([values.beside, undefined])) {
    const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
    await measure(folder, checkout).finally(() => rmSync(folder, { recursive: true }));
  }
