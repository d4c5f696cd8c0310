/** `mendlog consumers`: lists, resets and removes consumers. */

import type { Client, Consumer } from '@mendlog/client';
import { MendlogError, toMendlogError } from '@mendlog/core';
import { consumersOvertaken, type PlannedDeletion } from '@mendlog/core/extensions';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { requirePartition } from '../connection/require-partition.ts';
import { counted } from '../terminal/format-numbers.ts';
import { say } from '../terminal/standard-error.ts';
import { printRows } from '../terminal/table.ts';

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
): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const consumers = await cluster.client.consumers.list({ partition, signal });
  if (partition !== undefined && consumers.length === 0)
    await requirePartition(cluster.client.partition(partition), signal);
  printRows(consumers, COLUMNS, options);
  warnOfGaps(consumers);
}

/** Names the stopped consumers that have missed records. */
export function warnOfGaps(consumers: readonly Consumer[]): void {
  for (const { partition, name, missed } of consumers)
    if (missed !== undefined)
      say(
        `warning: consumer ${name} of ${partition} has missed up to ${counted(missed, 'record')}, removed by retention or a trim. To continue after the gap, run: mendlog consumers reset ${partition} ${name} --to start`,
      );
}

export async function runReset(
  partition: string,
  name: string,
  options: ClusterOptions & { readonly to: 'start' | 'end' | Date; readonly create?: boolean },
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const known = options.create ? undefined : await cluster.client.consumers.list({ partition, signal });
  if (known?.some((consumer) => consumer.name === name) === false)
    throw new MendlogError('NOT_FOUND', `${partition} has no consumer ${name}: to create it, pass --create`);
  printRows(
    [await cluster.client.consumers.reset(partition, name, { to: options.to, signal })],
    COLUMNS,
    options,
  );
}

export async function runRestrict(
  [partition, name]: Named,
  { tokens, ...options }: ClusterOptions & { readonly tokens: readonly string[] | null },
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const { client } = cluster;
  const ids = tokens && (await tokenIds(client, tokens, signal));
  await client.consumers.restrict(partition, name, { tokens: ids, signal });
  const who = ids === null ? 'any reader' : `only the tokens ${ids.join(', ')}, and with the cluster secret`;
  say(`consumer ${name} of ${partition} can be run by ${who}`);
  await warnIfUnknown(client, [partition, name], signal);
}

/**
 * Resolves token IDs or names to IDs. An unknown ID causes only a warning, because the administrator of a partition may
 * be unable to list tokens.
 */
async function tokenIds(client: Client, given: readonly string[], signal: AbortSignal): Promise<string[]> {
  const valid = (await client.tokens({ signal }).catch(() => [])).filter(({ state }) => state === 'valid');
  return given.map((text) => {
    const [only, other] = valid.filter(({ id, name }) => id === text || name === text);
    if (only !== undefined && other === undefined) return only.id;
    const problem = `${text} is not exactly one of the valid tokens that "mendlog token" lists`;
    if (!/^[0-9a-f]{12}$/.test(text)) throw new MendlogError('BAD_REQUEST', problem);
    say(`warning: ${problem}`);
    return text;
  });
}

/** Warns if a consumer does not exist. It may be created later, or be a typing mistake. */
export async function warnIfUnknown(
  client: Client,
  [partition, name]: Named,
  signal: AbortSignal,
): Promise<void> {
  const known = await client.consumers.list({ partition, signal }).catch(() => undefined);
  if (known?.some((consumer) => consumer.name === name) === false)
    say(`warning: ${partition} has no consumer ${name} yet`);
}

/** Names the consumers that may miss records if retention makes these deletions, which are given by partition. */
export async function warnIfOvertaken(
  client: Client,
  deletions: ReadonlyMap<string, PlannedDeletion>,
  signal: AbortSignal,
): Promise<void> {
  const affected = [...deletions].filter(([, { deletedRecords }]) => deletedRecords > 0);
  if (affected.length === 0) return;
  const only = affected.length === 1 ? affected[0]?.[0] : undefined;
  // Retention must remain changeable while the consumers' own partition is unavailable.
  const consumers = await client.consumers.list({ partition: only, signal }).catch((thrown: unknown) => {
    signal.throwIfAborted();
    say(`warning: it is unknown whether a consumer will miss records: ${toMendlogError(thrown).message}`);
    return [];
  });
  const byPartition = Map.groupBy(consumers, ({ partition }) => partition);
  for (const [partition, deletion] of affected)
    for (const { name, missed } of consumersOvertaken(byPartition.get(partition) ?? [], deletion))
      say(`The consumer ${name} of ${partition} is behind, and may miss up to ${counted(missed, 'record')}.`);
}

export async function runRemove(
  partition: string,
  name: string,
  options: ClusterOptions,
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  await cluster.client.consumers.remove(partition, name, { signal });
  say(`consumer ${name} of ${partition} removed`);
}
