/**
 * Polls, with a timeout, until the cluster has healed itself: all nodes are up, no hints are pending, no
 * anti-entropy job is running, and all three have the same digests.
 */
import type { Health, HintStats, Jobs, Summary } from '@mendlog/node';
import type { ChaosNode } from './chaos-node.ts';
import { fetchJson, PATIENCE_MS, until } from './polling.ts';

const SEEN_CHARS_MAX = 1000;

export interface Healed {
  readonly tookMs: number;
  /** Records per node. */
  readonly records: number;
}

/**
 * Waits until the nodes have converged. Rejects with READ_TIMEOUT and the last observed state if that takes too long.
 */
export async function untilHealed(nodes: readonly ChaosNode[], signal: AbortSignal): Promise<Healed> {
  const startedMs = performance.now();
  const limits = { signal, endMs: startedMs + PATIENCE_MS };
  const onEach = <Body>(path: string, init?: RequestInit): Promise<Body[]> =>
    Promise.all(nodes.map(({ url }) => fetchJson<Body>(`${url}${path}`, init)));
  const trigger = () => onEach('/api/coordinator/trigger', { method: 'POST', body: '{}' });
  const expectEach = async <Body>(path: string, holds: (body: Body) => boolean): Promise<void> => {
    const bodies = await onEach<Body>(path);
    if (!bodies.every(holds)) throw unexpected(path, bodies);
  };
  const expectEqual = async (): Promise<number> => {
    await expectEach<Jobs>('/api/coordinator/jobs?limit=1000', ({ jobs }) =>
      jobs.every(({ finishedAt }) => finishedAt !== null),
    );
    const summaries = (await onEach<Summary[]>('/api/cluster/summary')).flatMap((list) => list.slice(0, 1));
    const distinct = new Set(summaries.map(({ root, partitions }) => JSON.stringify([root, partitions])));
    if (summaries[0] !== undefined && distinct.size === 1)
      return summaries[0].partitions.reduce((sum, partition) => sum + partition.records, 0);
    await trigger();
    throw unexpected('/api/cluster/summary', summaries);
  };
  await until(
    'all nodes to be alive',
    () => expectEach<Health>('/api/health', ({ status }) => status === 'UP'),
    limits,
  );
  await until(
    'all hints to be replayed',
    () => expectEach<HintStats>('/api/hints/stats', ({ pending }) => pending === 0),
    limits,
  );
  await until('anti-entropy to begin', trigger, limits);
  const records = await until('the jobs to end with equal digests', expectEqual, limits);
  return { tookMs: performance.now() - startedMs, records };
}

function unexpected(path: string, bodies: readonly unknown[]): Error {
  return new Error(
    `${path} has ${bodies.map((body) => JSON.stringify(body).slice(0, SEEN_CHARS_MAX)).join(' | ')}`,
  );
}
