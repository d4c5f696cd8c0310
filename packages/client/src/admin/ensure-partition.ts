/** `client.ensurePartition()`. Each attempt reads first, so it is safe to repeat after an unknown outcome. */
import { checkNames, checkPartitionName, MendlogError, toMendlogError } from '@mendlog/core';
import type { PartitionOptions } from '@mendlog/core/cluster';
import { untilServed } from '@mendlog/transport/waiting';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { copyOptions } from '../copy-options.ts';
import { PartitionAdmin } from './partition-admin.ts';
import {
  CHANGE_OPTION_NAMES,
  type EnsurePartitionOptions,
  type PartitionDetails,
} from './partition-options.ts';

export async function ensurePartition(
  pool: NodePool,
  name: string,
  options: EnsurePartitionOptions = {},
): Promise<PartitionDetails> {
  checkPartitionName(name);
  checkNames('ensurePartition', options, CHANGE_OPTION_NAMES.ensure);
  const { signal, timeoutMs, update, ...wanted } = copyOptions(options);
  const admin = new PartitionAdmin(pool);

  async function attempt(signal: AbortSignal): Promise<PartitionDetails> {
    const found = await admin.details(name, { signal });
    if (found === undefined) return await admin.create(name, { ...wanted, signal }).catch(retryIfCreated);
    const differences = differencesOf(found, wanted);
    if (differences.length === 0) return found;
    const { replicationFactor = found.replicationFactor, ...settings } = wanted;
    const canUpdate = replicationFactor === found.replicationFactor;
    if (canUpdate && update === true) return await admin.update(name, { ...settings, signal });
    const remedy = canUpdate ? 'pass update: true to change it' : 'its replication factor cannot be updated';
    throw new MendlogError(
      'PARTITION_EXISTS',
      `partition ${name} exists, but ${differences.join('; ')}: ${remedy}`,
    );
  }

  return await untilServed(pool.runtime, attempt, { what: `partition ${name}`, timeoutMs, signal });
}

function retryIfCreated(cause: unknown): never {
  if (toMendlogError(cause).code !== 'PARTITION_EXISTS') throw cause;
  throw new MendlogError('UNAVAILABLE', 'another caller is creating it', { cause });
}

/** Describes how an existing partition differs from `wanted`, comparing only the settings and limits given there. */
function differencesOf(found: PartitionOptions, wanted: PartitionOptions): string[] {
  const actual = new Map(settingsOf(found));
  return settingsOf(wanted)
    .filter(([name, value]) => value !== undefined && value !== actual.get(name))
    .map(([name, value]) => `${name} is ${actual.get(name) ?? 'not set'} instead of ${value}`);
}

function settingsOf({ retention, logFormat, ...rest }: PartitionOptions): (readonly [string, unknown])[] {
  const nested = Object.entries({ retention, logFormat }).flatMap(([group, settings]) =>
    Object.entries(settings ?? {}).map(([name, value]) => [`${group}.${name}`, value] as const),
  );
  return [...Object.entries(rest), ...nested];
}
