/** What the tails and consumers of the workloads share. */
import type { Client, ClientOptions } from '@mendlog/client';
import type { WorkloadContext } from './workload.ts';

/**
 * Resolves to a function that creates a reader's clients, with one token if the cluster uses them. Resolves to undefined
 * if that could not be created.
 */
export async function readerClients(
  { cluster, recorder }: WorkloadContext,
  host: string,
  options: Pick<ClientOptions, 'consistency'> = {},
): Promise<(() => Client) | undefined> {
  if (cluster.scenario.node.access !== 'tokens') return () => cluster.connect(host, options);
  await using admin = cluster.connect('admin');
  const grants = { read: patternsOf(cluster.scenario.partitions) };
  const { result } = await recorder.attempt('change', () => admin.createToken(host, grants));
  if (result !== undefined) cluster.world.count('reader with a token');
  return result && (() => cluster.connect(host, { ...options, token: result.token }));
}

export function patternsOf(partitions: readonly string[]): string[] {
  return [...new Set(partitions.map((partition) => partition.replace(/-.*/, '-*')))];
}
