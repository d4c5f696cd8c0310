/** `mendlog hints`: counts the pending hints for each target node. */
import type { HintStats } from '@mendlog/node';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { printRows } from '../terminal/table.ts';
import { onEveryNode, warnUnreachable } from './every-node.ts';

export async function runHints(options: ClusterOptions, signal: AbortSignal): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const { responses, unreachable } = await onEveryNode<HintStats>(cluster, '/api/hints/stats', { signal });
  const pending = new Map(cluster.health.nodes.map(({ id }) => [id, 0]));
  for (const { byTarget } of responses)
    for (const [target, count] of Object.entries(byTarget))
      pending.set(target, (pending.get(target) ?? 0) + count);
  const rows = [...pending].map(([node, hints]) => ({ node, hints }));
  printRows(rows, { node: ({ node }) => node, hints: ({ hints }) => hints }, options);
  warnUnreachable('hints', unreachable);
}
