/** Times the delivery of the writes that a node missed while it was stopped. */
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, createClient } from '@mendlog/client';
import type { ClusterNodes } from '../cluster/cluster-nodes.ts';
import { metricSum, seesItsPeers, untilMetric } from '../cluster/gauges.ts';
import type { Run } from '../harness/run.ts';
import { sum } from '../harness/statistics.ts';
import { formatCell } from '../harness/table.ts';
import type { Timing } from '../harness/time-calls.ts';
import { writeInBatches } from '../load/bulk-writes.ts';

export const STOPPED = 'node3';
const PARTITIONS = 16;
const POLL_MS = 25;

/** Rejects if the node lacks records when no hint is left. */
export async function timeHintReplay(
  run: Run,
  nodes: ClusterNodes,
  { hints, rounds, isOneByOne }: { hints: number; rounds: number; isOneByOne: boolean },
): Promise<Timing> {
  const { signal } = run;
  const others = nodes.urls.filter((url) => url !== nodes.url(STOPPED));
  const held = (): Promise<number> => metricSum([nodes.url(STOPPED)], 'mendlog_records', signal);
  const latenciesMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    await nodes.untilConnected();
    const before = await held();
    await missWrites(nodes, hints, signal, isOneByOne);
    const [ms] = await Promise.all([replayMs(others, signal), nodes.startNode(STOPPED)]);
    latenciesMs.push(ms);
    const received = (await held()) - before;
    if (received < hints) throw new Error(`hint replay delivered ${received} of ${hints} records`);
  }
  return {
    name: `hint replay, ${formatCell(hints)} ${isOneByOne ? 'one-record hints' : 'records'}`,
    records: hints,
    latenciesMs,
    elapsedMs: sum(latenciesMs),
  };
}

/** Stops a node, and writes records until the others hold this many hints for it. */
export async function missWrites(
  nodes: ClusterNodes,
  hints: number,
  signal: AbortSignal,
  isOneByOne = false,
): Promise<void> {
  const others = nodes.urls.filter((url) => url !== nodes.url(STOPPED));
  await using client = createClient({ nodes: others, timeoutMs: 60_000 });
  await nodes.stop(STOPPED);
  const partitionOf = (n: number) => client.partition(`hinted-${n % PARTITIONS}`, { codec: bytesCodec });
  if (isOneByOne) for (let n = 0; n < hints; n++) await partitionOf(n).append(randomBytes(256), { signal });
  else
    await writeInBatches(hints, (numbers, batch) =>
      partitionOf(batch).appendAll(numbers.map(() => randomBytes(256))),
    );
  await untilMetric(others, { name: 'hints_pending', is: (pending) => pending >= hints, signal });
}

/**
 * The nodes begin a replay on their own, so there is no call for tinybench to time. The time runs from the last poll
 * at which the stopped node was still unreachable, which leaves out its start, until no hint is pending.
 */
async function replayMs(urls: readonly string[], signal: AbortSignal): Promise<number> {
  const isReachable = async (): Promise<boolean> =>
    (await Promise.all(urls.map((url) => seesItsPeers(url, signal)))).includes(true);
  let startedMs = performance.now();
  while (!(await isReachable())) {
    startedMs = performance.now();
    await delay(POLL_MS, undefined, { signal });
  }
  while ((await metricSum(urls, 'hints_pending', signal)) > 0) await delay(POLL_MS, undefined, { signal });
  return performance.now() - startedMs;
}
