/** What detection costs: two clusters take the same load in alternating windows. */

import { execFileSync } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterNodes } from '../cluster/cluster-nodes.js';
import { ratioOf } from '../cluster/ratio.js';
import type { BusyPartitions } from './busy-partitions.js';

export interface LoadedCluster {
  readonly nodes: ClusterNodes;
  readonly busy: BusyPartitions;
}

const BYTES = { pairs: 4, windowMs: 8000 };
const THROUGHPUT = { pairs: 16, windowMs: 3000 };
/** Time for the index and the detector to catch up after a window. */
const SETTLE_MS = 2000;

export async function measureCost(baseline: LoadedCluster, measured: LoadedCluster): Promise<string> {
  const alternate = async (
    { pairs, windowMs }: typeof BYTES,
    window: (cluster: LoadedCluster, isOver: () => boolean) => Promise<number>,
  ): Promise<string> => {
    const series = new Map<LoadedCluster, number[]>([
      [baseline, []],
      [measured, []],
    ]);
    for (let pair = 0; pair < pairs; pair++) {
      for (const cluster of pair % 2 === 0 ? [baseline, measured] : [measured, baseline]) {
        const endMs = performance.now() + windowMs;
        series.get(cluster)?.push(await window(cluster, () => performance.now() >= endMs));
      }
    }
    const { more, standardError } = ratioOf(series.get(baseline) ?? [], series.get(measured) ?? []);
    return `${(1 + more).toFixed(3)} (standard error ${standardError.toFixed(3)})`;
  };
  const bytes = await alternate(BYTES, async ({ nodes, busy }, isOver) => {
    const before = bytesBetween(nodes);
    const writes = await busy.pace(isOver);
    await delay(SETTLE_MS);
    return (bytesBetween(nodes) - before) / writes;
  });
  const throughput = await alternate(THROUGHPUT, async ({ busy }, isOver) => {
    const startedMs = performance.now();
    const rate = (await busy.saturate(isOver)) / (performance.now() - startedMs);
    await delay(SETTLE_MS);
    return rate;
  });
  return `bytes between nodes ${bytes}; throughput ${throughput}`;
}

/** In both directions, on the connections that the nodes have opened to each other. Needs `ss` of iproute2. */
function bytesBetween({ urls, pids }: ClusterNodes): number {
  const filter = urls.map((url) => `dport = :${new URL(url).port}`).join(' or ');
  return execFileSync('ss', ['-tinpOH', filter], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => Object.values(pids).some((pid) => line.includes(`pid=${pid},`)))
    .flatMap((line) => [...line.matchAll(/bytes_(?:acked|received):(\d+)/g)])
    .reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}
