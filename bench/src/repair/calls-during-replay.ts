/** Times appends while a node receives its hints, and afterwards. Their partitions are spread over all nodes. */
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, type Client, createClient } from '@mendlog/client';
import type { ClusterNodes } from '../cluster/cluster-nodes.js';
import { metricSum } from '../cluster/gauges.js';
import type { Run } from '../harness/run.js';
import { sum } from '../harness/statistics.js';
import { formatCell } from '../harness/table.js';
import type { Timing } from '../harness/time-calls.js';
import { missWrites, STOPPED } from './hint-replay.js';

const PARTITIONS = 16;
const POLL_MS = 500;

export async function timeCallsDuringReplay(
  { signal }: Run,
  nodes: ClusterNodes,
  { hints, seconds }: { readonly hints: number; readonly seconds: number },
): Promise<Timing[]> {
  const pending = (): Promise<number> => metricSum(nodes.urls, 'hints_pending', signal);
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  /** Both rows poll the metrics, so that they differ only in the replay. */
  const appendUntil = (isDone: (pendingHints: number, elapsedMs: number) => boolean): Promise<number[]> =>
    appendDuring(client, async () => {
      const startedMs = performance.now();
      do await delay(POLL_MS, undefined, { signal });
      while (!isDone(await pending(), performance.now() - startedMs));
    });
  // The replay is held back until the restarted node has warmed up.
  await client.cluster.setHealingLimit(1);
  await missWrites(nodes, hints, signal);
  await nodes.startNode(STOPPED);
  await nodes.untilConnected();
  await appendUntil((_, elapsedMs) => elapsedMs >= 1000 * seconds);
  const replayed = await pending();
  await client.cluster.setHealingLimit(null);
  const during = await appendUntil((left) => left === 0);
  const after = await appendUntil((_, elapsedMs) => elapsedMs >= sum(during));
  const note = `${formatCell((1000 * replayed) / sum(during))} hints/s`;
  return [
    { name: 'append during a hint replay', latenciesMs: during, elapsedMs: sum(during), note },
    { name: 'append after it', latenciesMs: after, elapsedMs: sum(after) },
  ];
}

/** Returns the latencies of sequential appends. */
async function appendDuring(client: Client, wait: () => Promise<void>): Promise<number[]> {
  const latenciesMs: number[] = [];
  const value = randomBytes(256);
  let isOver = false;
  const append = async (): Promise<void> => {
    while (!isOver) {
      const startedMs = performance.now();
      await client.partition(`live-${latenciesMs.length % PARTITIONS}`, { codec: bytesCodec }).append(value);
      latenciesMs.push(performance.now() - startedMs);
    }
  };
  await Promise.all([
    append(),
    wait().finally(() => {
      isOver = true;
    }),
  ]);
  return latenciesMs;
}
