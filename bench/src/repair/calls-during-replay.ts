/**
 * Times a hint replay beside calls, and those calls during the replay and while it is held back. All nodes coordinate some.
 * The replay is first held back until the restarted node has warmed up, which would otherwise decide the p99.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, createClient } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import type { ClusterNodes } from '../cluster/cluster-nodes.ts';
import type { Run } from '../harness/run.ts';
import { quantile, sum } from '../harness/statistics.ts';
import { formatCell } from '../harness/table.ts';
import type { Timing } from '../harness/time-calls.ts';
import { callsDuring } from '../load/calls-during.ts';
import { missWrites, STOPPED } from './hint-replay.ts';

export interface Calls {
  readonly kind: 'get' | 'append';
  readonly perSecond: number;
}

const PARTITIONS = 16;
const POLL_MS = 100;
const WARM_UP_PER_SECOND = 1000;

export async function timeCallsDuringReplay(
  { signal }: Run,
  nodes: ClusterNodes,
  { hints, seconds, kind, perSecond }: Calls & { readonly hints: number; readonly seconds: number },
): Promise<Timing> {
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  const connections = () =>
    poolOf(client)
      .nodesFor('')
      .map(({ connection }) => connection);
  const pending = async (): Promise<number> => {
    const all = connections().map(({ call }) => call.hints.stats.query(undefined));
    return sum((await Promise.all(all)).map((stats) => stats.pending));
  };
  const p99Until = async (
    isOver: (left: number, elapsedMs: number) => boolean,
    rate = perSecond,
  ): Promise<string> => {
    const startedMs = performance.now();
    const poll = async (): Promise<void> => {
      while (!isOver(await pending(), performance.now() - startedMs))
        await delay(POLL_MS, undefined, { signal });
    };
    const { latenciesMs, failed } = await callsDuring(poll(), rate, (n) => {
      const partition = client.partition(`live-${n % PARTITIONS}`, { codec: bytesCodec });
      return kind === 'get' ? partition.get('key') : partition.append(randomBytes(256));
    });
    if (failed > 0) throw new Error(`${failed} calls have failed beside a hint replay`);
    return formatCell(quantile(latenciesMs, 0.99));
  };
  await client.cluster.setHealingLimit(1);
  await missWrites(nodes, hints, signal);
  await nodes.startNode(STOPPED);
  await nodes.untilConnected();
  await Promise.all(connections().map((connection) => connection.waitUntilOpen(30_000)));
  const isTimeUp = (_: number, elapsedMs: number): boolean => elapsedMs > 500 * seconds;
  await p99Until(isTimeUp, WARM_UP_PER_SECOND);
  const held = await p99Until(isTimeUp);
  const records = await pending();
  await client.cluster.setHealingLimit(null);
  const startedMs = performance.now();
  const during = await p99Until((left) => left === 0);
  const elapsedMs = performance.now() - startedMs;
  return {
    name: `hint replay beside ${formatCell(perSecond)} ${kind}s/s`,
    records,
    latenciesMs: [elapsedMs],
    elapsedMs,
    ...(perSecond > 0 && { note: `their p99: ${during} ms, and ${held} without it` }),
  };
}
