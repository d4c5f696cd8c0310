/** Whether the nodes of a cluster know each other as they are, and hold the same. */
import { MendlogError, messageOf } from '@mendlog/core';
import type { MendlogNode, Summary } from '@mendlog/node';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { ClusterNode } from './cluster-node.js';

const LOOK_MS = 10;
/** Partitions that are compared by one look, and named by an error. */
const PARTITIONS_MAX = 100;
const NAMED_MAX = 5;

/** Resolves when nothing is missing any more. Rejects with READ_TIMEOUT, which says what is. */
export async function untilNothingIsMissing(
  what: string,
  timeoutMs: number,
  look: () => Promise<readonly string[]>,
): Promise<void> {
  const untilMs = systemRuntime.now() + timeoutMs;
  for (;;) {
    const missing = await look().catch((thrown: unknown) => [messageOf(thrown)]);
    if (missing.length === 0) return;
    if (systemRuntime.now() >= untilMs) {
      const more = missing.length > NAMED_MAX ? `; and ${missing.length - NAMED_MAX} more` : '';
      const named = missing.slice(0, NAMED_MAX).join('; ');
      throw new MendlogError('READ_TIMEOUT', `after ${timeoutMs} ms ${what}: ${named}${more}`);
    }
    await systemRuntime.pause(LOOK_MS);
  }
}

/** What each node has not noticed yet of the others: who is there, and who is not. */
export async function notNoticed(nodes: readonly ClusterNode[]): Promise<string[]> {
  const views = nodes.map(async ({ id, state, node }) => {
    if (node === undefined || state === 'paused') return [];
    const health = await node.service.health();
    return nodes.flatMap((other) => {
      const seen = health.nodes.find((one) => one.id === other.id);
      // Of one that is silent the others find out by and by, and a test may want to see how.
      if (other.id === id || other.state === 'paused' || seen === undefined) return [];
      const isThere = state === 'running' && other.state === 'running';
      if (!isThere) return seen.status === 'DOWN' ? [] : [`${id} still sees ${other.id}`];
      if (seen.status === 'DOWN') return [`${id} does not see ${other.id}`];
      return seen.withoutVote === undefined ? [] : [`${other.id} has still to catch up`];
    });
  });
  return (await Promise.all(views)).flat();
}

/** What differs between the replicas of partitions; it is given to anti-entropy at once. */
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
    const sides = summaries.map((summary) => sideOf(summary, name));
    if (sides.every(({ root }) => root === sides[0]?.root)) continue;
    const { primaries } = await first.service.partition(name);
    const replicas = sides.filter(({ node }) => primaries.includes(node));
    if (replicas.every(({ root }) => root === replicas[0]?.root)) continue;
    found.push(
      `${name}: ${replicas.map(({ node, records }) => `${node} has ${records}`).join(', ')} records`,
    );
    // Where it is refused, since too much waits already, the next look asks again.
    await first.service.trigger({ partitionId: name }).catch(() => undefined);
  }
  return found;
}

function sideOf({ node, partitions }: Summary, name: string) {
  const { records = 0, root = '' } = partitions.find(({ partitionId }) => partitionId === name) ?? {};
  return { node, records, root };
}
