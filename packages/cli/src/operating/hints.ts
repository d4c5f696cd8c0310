/** `mendlog hints`: counts the pending hints for each target node. */
import type { HintStats } from '@mendlog/node';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.js';
import { printRows } from '../terminal/table.js';
import { EveryNode } from './every-node.js';

export async function runHints(options: ClusterOptions, signal: AbortSignal): Promise<number> {
  await using cluster = await connectCluster(options, signal);
  const nodes = await EveryNode.of(cluster, signal);
  const pending = new Map(cluster.health.nodes.map(({ id }) => [id, 0]));
  for (const { byTarget } of await nodes.request<HintStats>('/api/hints/stats'))
    for (const [target, count] of Object.entries(byTarget))
      pending.set(target, (pending.get(target) ?? 0) + count);
  const rows = [...pending].map(([node, hints]) => ({ node, hints }));
  printRows(rows, { node: ({ node }) => node, hints: ({ hints }) => hints }, options);
  nodes.warnUnreachable('hints');
  return 0;
}
