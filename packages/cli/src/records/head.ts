/** `mendlog head`: prints the highest counter of a serial partition. */
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';

export async function runHead(name: string, options: ClusterOptions, signal: AbortSignal): Promise<number> {
  await using cluster = await connectCluster(options, signal);
  const head = await cluster.client.partition(name).head({ signal });
  process.stdout.write(`${options.json ? JSON.stringify({ head }) : head}\n`);
  return 0;
}
