/** Checks that the nodes of a cluster agree on which nodes are up, and that their replicas are equal. */
import { MendlogError, messageOf } from '@mendlog/core';
import type { MendlogNode, Summary } from '@mendlog/node';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { ClusterNode } from './cluster-node.ts';

const POLL_MS = 10;
/** Limits on the differences collected per check and listed in an error. */
const PARTITIONS_MAX = 100;
const NAMED_MAX = 5;

/** Polls until `check` reports no problems. Rejects with READ_TIMEOUT, listing those that remain. */
export async function untilNothingIsMissing(
  what: string,
  timeoutMs: number,
  check: () => Promise<readonly string[]>,
): Promise<void> {
  const untilMs = systemRuntime.now() + timeoutMs;
  for (;;) {
    const missing = await check().catch((thrown: unknown) => [messageOf(thrown)]);
    if (missing.length === 0) return;
    if (systemRuntime.now() >= untilMs) {
      const more = missing.length > NAMED_MAX ? `; and ${missing.length - NAMED_MAX} more` : '';
      const named = missing.slice(0, NAMED_MAX).join('; ');
      throw new MendlogError('READ_TIMEOUT', `after ${timeoutMs} ms ${what}: ${named}${more}`);
    }
    await systemRuntime.pause(POLL_MS);
  }
}

/** Lists where a node's view of its peers is out of date. */
export async function notNoticed(nodes: readonly ClusterNode[]): Promise<string[]> {
  const views = nodes.map(async ({ id, state, node }) => {
    if (node === undefined || state === 'paused') return [];
    const health = await node.service.health();
    return nodes.flatMap((other) => {
      const seen = health.nodes.find((one) => one.id === other.id);
      // Skip paused nodes: their peers detect them gradually, and a test may want to observe that.
      if (other.id === id || other.state === 'paused' || seen === undefined) return [];
      const isReachable = state === 'running' && other.state === 'running';
      if (!isReachable) return seen.status === 'DOWN' ? [] : [`${id} still sees ${other.id}`];
      if (seen.status === 'DOWN') return [`${id} does not see ${other.id}`];
      return seen.withoutVote === undefined ? [] : [`${other.id} is still recovering`];
    });
  });
  return (await Promise.all(views)).flat();
}

/** Lists the partitions whose replicas differ, and triggers anti-entropy for them. */
export async function differences(nodes: readonly MendlogNode[]): Promise<string[]> {
  const [first] = nodes;
  if (first === undefined) return [];
  const summaries = (await Promise.all(nodes.map(({ service }) => service.summary()))).flat();
  const names = new Set(
    summaries.flatMap(({ partitions }) => partitions.map(({ partitionId }) => partitionId)),
  );
  const found: string[] = [];
  for (const name of names) {
    if (found.length >= PARTITIONS_MAX) break;
    const states = summaries.map((summary) => replicaState(summary, name));
    if (states.every(({ root }) => root === states[0]?.root)) continue;
    const { primaries } = await first.service.partition(name);
    const replicas = states.filter(({ node }) => primaries.includes(node));
    if (replicas.every(({ root }) => root === replicas[0]?.root)) continue;
    found.push(
      `${name}: ${replicas.map(({ node, records }) => `${node} has ${records}`).join(', ')} records`,
    );
    // If the job queue is full, the next check triggers it again.
    await first.service.trigger({ partitionId: name }).catch(() => undefined);
  }
  return found;
}

function replicaState({ node, partitions }: Summary, name: string) {
  const { records = 0, root = '' } = partitions.find(({ partitionId }) => partitionId === name) ?? {};
  return { node, records, root };
}
