/** `mendlog head`: prints the highest counter of a serial partition. */

import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { printResult } from '../terminal/table.ts';

export async function runHead(name: string, options: ClusterOptions, signal: AbortSignal): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const head = await cluster.client.partition(name).head({ signal });
  printResult({ head }, head, options);
}
