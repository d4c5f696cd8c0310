/**
 * Finds the cursor after everything that has been acknowledged. The end of a lagging replica cannot be used, because
 * the records that it lacks will arrive after that position.
 */
import { MendlogError } from '@mendlog/core';
import { contains, hasCurrentMajority } from './replica-comparison.ts';
import { type TailCursor, TailCursorTracker } from './tail-cursor.ts';
import type { TailEnd } from './tail-messages.ts';
import type { TailNodes } from './tail-nodes.ts';
import { TailReplicas } from './tail-replicas.ts';

/** How long to wait for the replicas to agree. This is longer than it takes to detect and repair a difference. */
const PATIENCE_MS = 4000;
const POLL_MS = 50;

/**
 * Returns a cursor at the end of a partition. Rejects with UNAVAILABLE unless a majority of the replicas responds, and
 * one of them has all records of the others within PATIENCE_MS.
 */
export async function endCursor(
  partition: string,
  nodes: TailNodes,
  signal: AbortSignal | undefined,
): Promise<TailCursor> {
  const { runtime } = nodes;
  const replicas = new TailReplicas(nodes, partition);
  const untilMs = runtime.now() + PATIENCE_MS;
  await replicas.discover();
  // Each round is compared with the one before, since a replica need not pass through every state of another.
  let before = await replicas.ends();
  do {
    signal?.throwIfAborted();
    const fingerprints = [...before.values()].flatMap(({ status }) => status?.fingerprint ?? []);
    const ends = await replicas.ends({ fingerprints });
    const places = TailCursorTracker.fromEnds(partition, ends, { replicas: replicas.known.length });
    for (const [node, end] of ends) if (isBehind(node, end, before)) places.forget(node);
    places.serve(undefined);
    if (places.cursor !== undefined && hasCurrentMajority(before.values(), replicas.known.length))
      return places.cursor;
    before = ends;
    await runtime.pause(POLL_MS, signal);
  } while (runtime.now() < untilMs);
  throw new MendlogError(
    'UNAVAILABLE',
    `the replicas of ${partition} are down or do not agree on its end yet`,
  );
}

function isBehind(node: string, own: TailEnd, before: ReadonlyMap<string, TailEnd>): boolean {
  return [...before].some(([other, end]) => other !== node && !contains(own, end));
}
