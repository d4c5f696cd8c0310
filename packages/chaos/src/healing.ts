/**
 * Polls, with a timeout, until the cluster has healed itself: all nodes are up, no hints are pending, no
 * anti-entropy job is running, and all three have the same digests.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { MendlogError } from '@mendlog/core';
import type { Health, HintStats, Jobs, Summary } from '@mendlog/node';
import type { ChaosNode } from './chaos-node.js';

const POLL_MS = 100;
const REQUEST_TIMEOUT_MS = 5000;
const HEALING_MAX_MS = 120_000;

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
  const healing = new Healing(nodes, signal, startedMs + HEALING_MAX_MS);
  await healing.until('all nodes to be alive', async () => {
    const views = await healing.onEach<Health>('/api/health');
    return views.every(({ status }) => status === 'UP');
  });
  await healing.until('all hints to be replayed', async () => {
    const stats = await healing.onEach<HintStats>('/api/hints/stats');
    return stats.every(({ pending }) => pending === 0);
  });
  let records = 0;
  await healing.until('the digests of all nodes to be equal', async () => {
    await healing.onEach('/api/coordinator/trigger', { method: 'POST', body: '{}' });
    await healing.until('all anti-entropy jobs to end', async () => {
      const pages = await healing.onEach<Jobs>('/api/coordinator/jobs?limit=1000');
      return pages.every(({ jobs }) => jobs.every(({ finishedAt }) => finishedAt !== null));
    });
    const summaries = (await healing.onEach<Summary[]>('/api/cluster/summary')).flatMap((list) =>
      list.slice(0, 1),
    );
    const [first] = summaries;
    if (first === undefined) return false;
    records = first.partitions.reduce((sum, partition) => sum + partition.records, 0);
    return summaries.every(
      ({ root, partitions }) =>
        root === first.root && JSON.stringify(partitions) === JSON.stringify(first.partitions),
    );
  });
  return { tookMs: performance.now() - startedMs, records };
}

class Healing {
  readonly #nodes: readonly ChaosNode[];
  readonly #signal: AbortSignal;
  readonly #deadlineMs: number;
  #lastSeen = '';

  constructor(nodes: readonly ChaosNode[], signal: AbortSignal, deadlineMs: number) {
    this.#nodes = nodes;
    this.#signal = signal;
    this.#deadlineMs = deadlineMs;
  }

  async until(what: string, holds: () => Promise<boolean>): Promise<void> {
    for (;;) {
      let failure: unknown;
      const isMet = await holds().catch((thrown: unknown) => {
        failure = thrown;
        return false;
      });
      if (isMet) return;
      this.#signal.throwIfAborted();
      if (performance.now() > this.#deadlineMs) {
        const seen = failure === undefined ? this.#lastSeen : String(failure);
        throw new MendlogError('READ_TIMEOUT', `timed out waiting for ${what}; last seen: ${seen}`);
      }
      await delay(POLL_MS, undefined, { signal: this.#signal });
    }
  }

  async onEach<Body>(path: string, init: RequestInit = {}): Promise<Body[]> {
    const bodies = await Promise.all(
      this.#nodes.map(async ({ id, url }) => {
        const timeout = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
        const response = await fetch(`${url}${path}`, {
          ...init,
          signal: AbortSignal.any([this.#signal, timeout]),
        });
        const text = await response.text();
        // Using `timeout` here also keeps Node.js 20 from garbage-collecting the signal before it fires.
        timeout.throwIfAborted();
        if (!response.ok)
          throw new MendlogError(
            'READ_TIMEOUT',
            `${id} responded to ${path} with ${response.status}: ${text}`,
          );
        return text;
      }),
    );
    this.#lastSeen = bodies.map((text) => text.slice(0, SEEN_CHARS_MAX)).join(' | ');
    return bodies.map((text): Body => JSON.parse(text));
  }
}

const SEEN_CHARS_MAX = 1000;
