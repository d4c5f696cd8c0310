/** Times the delivery of the writes that a node missed while it was stopped. */

import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, createClient } from '@mendlog/client';
import type { ClusterNodes } from '../cluster/cluster-nodes.js';
import { metricSum, seesItsPeers, untilMetric } from '../cluster/gauges.js';
import type { Run } from '../harness/run.js';
import { quantile, sum } from '../harness/statistics.js';
import { formatCell } from '../harness/table.js';
import type { Timing } from '../harness/time-calls.js';
import { writeInBatches } from '../load/bulk-writes.js';
import { callsDuring } from '../load/calls-during.js';

export const STOPPED = 'node3';
const PARTITIONS = 16;
const POLL_MS = 25;

export interface Replay {
  readonly hints: number;
  readonly rounds: number;
  /** Gets that run beside the replay. */
  readonly getsPerSecond?: number;
  /** Each record is a commit of its own, and so leaves its own hint. */
  readonly isOneByOne?: boolean;
}

/** Rejects if the node lacks records when no hint is left. */
export async function timeHintReplay(run: Run, nodes: ClusterNodes, replay: Replay): Promise<Timing> {
  const [{ signal }, { hints, rounds, getsPerSecond = 0, isOneByOne = false }] = [run, replay];
  const others = nodes.urls.filter((url) => url !== nodes.url(STOPPED));
  const held = (): Promise<number> => metricSum([nodes.url(STOPPED)], 'mendlog_records', signal);
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  const getsDuring = async (work: Promise<unknown>): Promise<number[]> => {
    const gets = await callsDuring(work, getsPerSecond, (n) =>
      client.partition(`live-${n % PARTITIONS}`).get('key'),
    );
    if (gets.failed > 0) throw new Error(`${gets.failed} gets have failed beside a hint replay`);
    return gets.latenciesMs;
  };
  const [latenciesMs, during, after]: [number[], number[][], number[][]] = [[], [], []];
  for (let round = 0; round < rounds; round++) {
    await nodes.untilConnected();
    const before = await held();
    await missWrites(nodes, hints, signal, isOneByOne);
    const [started, reached] = [nodes.startNode(STOPPED), lastUnreachableMs(others, signal)];
    await getsDuring(Promise.race([reached, started.then(() => reached)]));
    const replayed = untilReplayed(others, signal).then(async () => performance.now() - (await reached));
    during.push(await getsDuring(replayed));
    latenciesMs.push(await replayed);
    await started;
    if (getsPerSecond > 0) after.push(await getsDuring(delay(await replayed)));
    const received = (await held()) - before;
    if (received < hints) throw new Error(`hint replay delivered ${received} of ${hints} records`);
  }
  const p99 = (lists: number[][]): string => formatCell(quantile(lists.flat(), 0.99));
  return {
    name: `hint replay, ${formatCell(hints)} ${isOneByOne ? 'one-record hints' : 'records'}${getsPerSecond > 0 ? `, ${formatCell(getsPerSecond)} gets/s` : ''}`,
    records: hints,
    latenciesMs,
    elapsedMs: sum(latenciesMs),
    ...(getsPerSecond > 0 && { note: `get p99 ${p99(during)} ms, then ${p99(after)}` }),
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
  const partitionOf = (n: number) => client.partition(`hinted-${n % PARTITIONS}`, { codec: bytesCodec });
  await nodes.stop(STOPPED);
  if (isOneByOne) for (let n = 0; n < hints; n++) await partitionOf(n).append(randomBytes(256), { signal });
  else
    await writeInBatches(hints, (numbers, batch) =>
      partitionOf(batch).appendMany(numbers.map(() => randomBytes(256))),
    );
  await untilMetric(others, { name: 'hints_pending', is: (pending) => pending >= hints, signal });
}

/**
 * The nodes begin a replay on their own, so there is no call for tinybench to time. The time runs from the last poll
 * at which the stopped node was still unreachable, which leaves out its start, until no hint is pending.
 */
async function lastUnreachableMs(urls: readonly string[], signal: AbortSignal): Promise<number> {
  const isReachable = async (): Promise<boolean> =>
    (await Promise.all(urls.map((url) => seesItsPeers(url, signal)))).includes(true);
  let startedMs = performance.now();
  while (!(await isReachable())) {
    startedMs = performance.now();
    await delay(POLL_MS, undefined, { signal });
  }
  return startedMs;
}

async function untilReplayed(urls: readonly string[], signal: AbortSignal): Promise<void> {
  while ((await metricSum(urls, 'hints_pending', signal)) > 0) await delay(POLL_MS, undefined, { signal });
}
