/**
 * Takes a cluster from one node to three, six and four under a steady load, and checks every record:
 * `node bench/dist/membership.js [MEGABYTES] [CALLS_PER_SECOND] [COPY_MB_PER_SECOND] [CHECKOUT]`. A copy rate of 0
 * sets none. With the checkout of an earlier release, it begins with three nodes of that, and upgrades them one by
 * one. It needs Linux to count the bytes received.
 */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, type Client, createClient, type MembershipOptions } from '@mendlog/client';
import type { MembershipStatus } from '@mendlog/node';
import { CheckedLoad } from './cluster/checked-load.js';
import { ClusterNodes } from './cluster/cluster-nodes.js';
import { seesItsPeers } from './cluster/gauges.js';

const PARTITIONS = Array.from({ length: 32 }, (_, i) => `p${i}`);
const VALUE_BYTES = 1000;
const BATCH_RECORDS = 1000;
const CALMING_MS = 15_000;
const USUAL_MS = 30_000;

const [megabytes = 500, perSecond = 200, copyRate = 0] = process.argv.slice(2, 5).map(Number);
const checkout = process.argv[5];
const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
const over = new AbortController();
const { signal } = over;

try {
  const count = checkout === undefined ? 1 : 3;
  const onLost = (why: Error): void => over.abort(why);
  await using nodes = await ClusterNodes.start({
    folder,
    profiles: undefined,
    signal,
    onLost,
    checkout,
    count,
  });
  await using client = createClient({ nodes: nodes.urls });
  await fill(nodes.urls);
  if (checkout !== undefined) await upgrade(nodes);
  const load = new CheckedLoad(client, PARTITIONS, perSecond);
  const changes: MembershipOptions[] = [
    ...(count === 1 ? [{ add: ['node2', 'node3'] }] : []),
    { add: ['node4', 'node5', 'node6'] },
    { remove: ['node1', 'node2'] },
  ];
  for (const change of changes) console.table([await measure(change, { nodes, client, load })]);
  for (const id of ['node1', 'node2']) await nodes.stop(id);
  const faults = await load.stop(megabytes * BATCH_RECORDS);
  console.log(faults.join('\n') || 'no failed call, no stale read, no lost or repeated record');
  if (faults.length > 0) process.exitCode = 1;
} finally {
  over.abort();
  rmSync(folder, { recursive: true });
}

async function fill(urls: readonly string[]): Promise<void> {
  await using client = createClient({ nodes: urls, timeoutMs: 60_000 });
  for (let batch = 0; batch < megabytes; batch++) {
    const partition = client.partition(PARTITIONS[batch % PARTITIONS.length] ?? '', { codec: bytesCodec });
    const values = Array.from({ length: BATCH_RECORDS }, () => randomBytes(VALUE_BYTES));
    for (const outcome of await partition.appendMany(values)) if (!outcome.ok) throw outcome.error;
  }
}

async function upgrade(nodes: ClusterNodes): Promise<void> {
  for (const id of Object.keys(nodes.urlOf)) {
    await nodes.upgrade(id);
    for (const url of nodes.urls) while (!(await seesItsPeers(url, signal))) await delay(50);
  }
}

async function measure(
  change: MembershipOptions,
  { nodes, client, load }: { nodes: ClusterNodes; client: Client; load: CheckedLoad },
) {
  for (const id of change.add ?? []) await nodes.join(id);
  const { bytes } = await client.cluster.plan(change);
  // New processes and the previous change would inflate the usual latency.
  await delay(CALMING_MS);
  load.takeP99Ms();
  await delay(USUAL_MS);
  const [usualMs, receivedBefore, startedMs] = [load.takeP99Ms(), receivedBy(nodes), performance.now()];
  let jointMs: number | undefined;
  const onProgress = ({ change }: MembershipStatus): void => {
    if (change?.phase === 'joint') jointMs ??= performance.now();
  };
  await client.cluster.change({ ...change, bytesPerSecond: copyRate * 1e6 || undefined, onProgress, signal });
  const secondsSince = (ms = performance.now()) => Math.round((performance.now() - ms) / 1000);
  return {
    change: JSON.stringify(change),
    seconds: secondsSince(startedMs),
    'joint, s': secondsSince(jointMs),
    'MB to copy': Math.round(bytes / 1e6),
    'received / to copy': ((receivedBy(nodes) - receivedBefore) / bytes).toFixed(2),
    'p99 before, ms': usualMs,
    'p99 during, ms': load.takeP99Ms(),
  };
}

/** Includes the load. The stores are memory-mapped, so their reads do not count. */
function receivedBy(nodes: ClusterNodes): number {
  const counts = Object.values(nodes.pids).map((pid) =>
    /rchar: (\d+)/.exec(readFileSync(`/proc/${pid}/io`, 'utf8')),
  );
  return counts.reduce((sum, found) => sum + Number(found?.[1]), 0);
}
