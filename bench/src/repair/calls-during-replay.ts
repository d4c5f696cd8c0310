/** Times appends while a node receives its hints, and in turn while they are held back. All nodes coordinate some. */
import { randomBytes } from 'node:crypto';
import { bytesCodec, type Client, createClient } from '@mendlog/client';
import type { ClusterNodes } from '../cluster/cluster-nodes.js';
import { metricSum } from '../cluster/gauges.js';
import type { Run } from '../harness/run.js';
import { sum } from '../harness/statistics.js';
import { formatCell } from '../harness/table.js';
import type { Timing } from '../harness/time-calls.js';
import { missWrites, STOPPED } from './hint-replay.js';

const PARTITIONS = 16;
const TURN_MS = 2000;
/** For the pages in flight. */
const SETTLE_MS = 200;

export async function timeCallsDuringReplay(
  { signal }: Run,
  nodes: ClusterNodes,
  { hints, seconds }: { readonly hints: number; readonly seconds: number },
): Promise<Timing[]> {
  const pending = (): Promise<number> => metricSum(nodes.urls, 'hints_pending', signal);
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  // The replay is held back until the restarted node has warmed up.
  await client.cluster.setHealingLimit(1);
  await missWrites(nodes, hints, signal);
  await nodes.startNode(STOPPED);
  await nodes.untilConnected();
  await appendFor(client, 1000 * seconds);
  const replayed = await pending();
  const during: number[] = [];
  const held: number[] = [];
  // No append is in flight during a poll, which would otherwise decide the p99.
  do {
    await client.cluster.setHealingLimit(null);
    during.push(...(await appendFor(client, TURN_MS)));
    await client.cluster.setHealingLimit(1);
    await appendFor(client, SETTLE_MS);
    held.push(...(await appendFor(client, TURN_MS)));
  } while ((await pending()) > 0);
  const note = `${formatCell((1000 * replayed) / sum(during))} hints/s`;
  return [
    { name: 'append during a hint replay', latenciesMs: during, elapsedMs: sum(during), note },
    { name: 'append while it is held back', latenciesMs: held, elapsedMs: sum(held) },
  ];
}

/** Returns the latencies of sequential appends. */
async function appendFor(client: Client, durationMs: number): Promise<number[]> {
  const latenciesMs: number[] = [];
  const value = randomBytes(256);
  for (const endMs = performance.now() + durationMs; performance.now() < endMs; ) {
    const startedMs = performance.now();
    await client.partition(`live-${latenciesMs.length % PARTITIONS}`, { codec: bytesCodec }).append(value);
    latenciesMs.push(performance.now() - startedMs);
  }
  return latenciesMs;
}
