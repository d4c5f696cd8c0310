/** Three nodes filled with many partitions, and meters for their CPU use and gauges. */
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, createClient, type Partition } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import { ClusterNodes } from '../cluster/cluster-nodes.js';
import { processSeconds } from '../cluster/cpu-times.js';
import { samplesIn } from '../cluster/gauges.js';

const FILL_OUTSTANDING = 1024;
const VALUE = Buffer.alloc(256, 'mendlog ');
const OVERLOADED_MS = 100;
const POLL_MS = 200;

export interface BackgroundOptions {
  readonly partitions: number;
  /** Records per partition. */
  readonly records: number;
  readonly seconds: number;
  /** For the nodes' data. */
  readonly folder: string;
  readonly profiles: string | undefined;
  /** The checkout whose nodes to run. Defaults to this one. */
  readonly checkout: string | undefined;
  readonly stopping: AbortController;
}

export async function filledNodes(options: BackgroundOptions): Promise<ClusterNodes> {
  const { partitions, records, folder, profiles, checkout, stopping } = options;
  const { signal } = stopping;
  const onLost = (why: Error) => stopping.abort(why);
  const nodes = await ClusterNodes.start({ folder, profiles, checkout, signal, onLost });
  await using client = createClient({ nodes: nodes.urls, consistency: 'QUORUM' });
  let next = 0;
  const fill = async () => {
    for (let i = next++; i < partitions * records; i = next++) {
      const partition = client.partition(`bench-${i % partitions}`, { codec: bytesCodec });
      while (!(await isAppended(partition))) await delay(OVERLOADED_MS, undefined, { signal });
    }
  };
  await Promise.all(Array.from({ length: FILL_OUTSTANDING }, fill));
  const is = (held: number) => held >= partitions * records;
  for (const url of nodes.urls) await untilGauge(url, { name: 'mendlog_records', is, signal });
  return nodes;
}

/** Returns false on OVERLOADED, which is common on a busy machine. */
async function isAppended(partition: Partition<Uint8Array>): Promise<boolean> {
  try {
    await partition.append(VALUE);
    return true;
  } catch (thrown) {
    if (toMendlogError(thrown).code === 'OVERLOADED') return false;
    throw thrown;
  }
}

/** Returns a meter of each node's CPU seconds since the previous reading, or since the node started. */
export function cpuMeter({ pids }: ClusterNodes): (nodes: ClusterNodes) => Record<string, number> {
  const before = new Map(Object.values(pids).map((pid) => [pid, processSeconds(pid)]));
  return (nodes) =>
    Object.fromEntries(
      Object.entries(nodes.pids).map(([id, pid]) => {
        const seconds = processSeconds(pid);
        const since = seconds - (before.get(pid) ?? 0);
        before.set(pid, seconds);
        return [id, since];
      }),
    );
}

/** Waits until the sum of a metric family satisfies `is`. Resolves to the elapsed milliseconds. */
export async function untilGauge(
  url: string,
  { name, is, signal }: { name: string; is: (sum: number) => boolean; signal: AbortSignal },
): Promise<number> {
  const startedMs = performance.now();
  while (!is(await gauge(url, name, signal))) await delay(POLL_MS, undefined, { signal });
  return performance.now() - startedMs;
}

export async function gauge(url: string, name: string, signal: AbortSignal): Promise<number> {
  return (await samplesIn(url, { name, signal })).reduce((sum, sample) => sum + sample, 0);
}

export function cpuText(seconds: Readonly<Record<string, number>>): string {
  return Object.entries(seconds)
    .map(([id, one]) => `${id} ${one.toFixed(2)} s`)
    .join(', ');
}
