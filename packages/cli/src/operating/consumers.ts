/** `mendlog consumers`: lists, resets and removes consumers. */
import type { Consumer } from '@mendlog/client';
import { type ClusterOptions, runningCluster } from '../connect-cluster.js';
import { foundPartition } from '../require-partition.js';
import { printRows } from '../table.js';

type Named = readonly [partition: string, name: string];

const COLUMNS = {
  partition: ({ partition }: Consumer) => partition,
  consumer: ({ name }: Consumer) => name,
  state: ({ isActive }: Consumer) => (isActive ? 'active' : 'stopped'),
  position: ({ position }: Consumer) => position,
  lag: ({ lag }: Consumer) => lag,
};

export async function runList(
  partition: string | undefined,
  options: ClusterOptions,
  signal: AbortSignal,
): Promise<number> {
  await using cluster = await runningCluster(options, signal);
  const consumers = await cluster.client.consumers.list({ partition, signal });
  if (partition !== undefined && consumers.length === 0)
    await foundPartition(cluster.client.partition(partition), signal);
  printRows(consumers, COLUMNS, options);
  return 0;
}

export async function runReset(
  [partition, name]: Named,
  options: ClusterOptions & { readonly to: 'start' | 'end' },
  signal: AbortSignal,
): Promise<number> {
  await using cluster = await runningCluster(options, signal);
  printRows(
    [await cluster.client.consumers.reset(partition, name, { to: options.to, signal })],
    COLUMNS,
    options,
  );
  return 0;
}

export async function runRestrict(
  [partition, name]: Named,
  { tokens, ...options }: ClusterOptions & { readonly tokens: readonly string[] | null },
  signal: AbortSignal,
): Promise<number> {
  await using cluster = await runningCluster(options, signal);
  await cluster.client.consumers.restrict(partition, name, { tokens, signal });
  const who = tokens === null ? 'any reader' : `only ${['the cluster secret', ...tokens].join(', ')}`;
  process.stderr.write(`consumer ${name} of ${partition} can be run by ${who}\n`);
  return 0;
}

export async function runRemove(
  [partition, name]: Named,
  options: ClusterOptions,
  signal: AbortSignal,
): Promise<number> {
  await using cluster = await runningCluster(options, signal);
  await cluster.client.consumers.remove(partition, name, { signal });
  process.stderr.write(`consumer ${name} of ${partition} removed\n`);
  return 0;
}
