/** Speed and cost of detecting silent losses in busy partitions: `node bench/dist/detection.js --help`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createClient } from '@mendlog/client';
import { messageOf } from '@mendlog/core';
import { ClusterNodes, type ClusterNodesOptions } from './cluster/cluster-nodes.js';
import { BusyPartitions, WORKLOADS, type Workload } from './detection/busy-partitions.js';
import { type LoadedCluster, measureCost } from './detection/cost.js';
import { measureLosses } from './detection/losses.js';

const USAGE = `node bench/dist/detection.js [losses|cost] [OPTIONS]

  --partitions N,N   busy partitions (200,2000)
  --workload W,W     ${WORKLOADS.join(', ')} (losses: all; cost: appends)
  --spread SECONDS   over which the 100 losses happen (0: all at once)
  --beside CHECKOUT  cost: compare with another built checkout, instead of with detection turned off`;

try {
  await run();
} catch (thrown) {
  console.error(`detection: ${messageOf(thrown)}`);
  process.exitCode = 2;
}

async function run(): Promise<void> {
  const {
    values,
    positionals: [task = 'losses'],
  } = parseArgs({
    allowPositionals: true,
    options: {
      partitions: { type: 'string', default: '200,2000' },
      workload: { type: 'string' },
      spread: { type: 'string', default: '0' },
      beside: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) return console.log(USAGE);
  const counts = values.partitions.split(',').map(Number);
  const named = values.workload?.split(',') ?? (task === 'cost' ? ['appends'] : [...WORKLOADS]);
  const workloads = WORKLOADS.filter((workload) => named.includes(workload));
  const spreadMs = Number(values.spread) * 1000;
  const isValid =
    ['losses', 'cost'].includes(task) &&
    workloads.length === named.length &&
    spreadMs >= 0 &&
    counts.every((count) => Number.isInteger(count) && count > 0);
  if (!isValid) throw new Error(`usage: ${USAGE}`);
  const baseline =
    values.beside === undefined
      ? { node: { reconciliation: { intervalMs: 0 } } }
      : { checkout: values.beside };
  for (const count of counts) {
    for (const workload of workloads) {
      const figures = await withCluster({ count, workload }, (measured, running) =>
        task === 'losses'
          ? measureLosses(running, measured.busy, spreadMs)
          : withCluster({ count, workload, ...baseline }, (other) => measureCost(other, measured)),
      );
      console.log(`${count} partitions, ${workload}: ${figures}`);
    }
  }
}

async function withCluster(
  {
    count,
    workload,
    ...options
  }: { count: number; workload: Workload } & Pick<ClusterNodesOptions, 'node' | 'checkout'>,
  measure: (cluster: LoadedCluster, running: Record<string, string>) => Promise<string>,
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
  const lost = new AbortController();
  try {
    await using nodes = await ClusterNodes.start({
      folder,
      profiles: undefined,
      signal: lost.signal,
      onLost: (why) => lost.abort(why),
      ...options,
    });
    await using client = createClient({ nodes: nodes.urls });
    const busy = new BusyPartitions(client, count, workload);
    await busy.fill();
    const stopped = workload === 'hints' ? 'node3' : '';
    await nodes.stop(stopped);
    const figures = await measure(
      { nodes, busy },
      Object.fromEntries(Object.entries(nodes.urlOf).filter(([id]) => id !== stopped)),
    );
    lost.signal.throwIfAborted();
    return figures;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
