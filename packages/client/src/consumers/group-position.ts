/**
 * Tells the first run of a consumer over a pattern from later ones. Only the first may skip records for `from: 'end'`:
 * afterwards, a partition without a position is newer than the consumer.
 */
import { type ErrorCode, toMendlogError } from '@mendlog/core';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { consumeSettings } from './consume-options.ts';
import { ConsumerAdmin } from './consumer-admin.ts';
import { ConsumerLease } from './consumer-lease.ts';
import { covers, type GroupSettings } from './group-options.ts';

const REFUSED: ReadonlySet<ErrorCode> = new Set(['FORBIDDEN', 'TOO_LARGE', 'BAD_REQUEST']);
/** How long a first run may store no position before it is taken to have ended. */
const QUIET_MS = 2000;

/** Whether the consumer has a position in any of its partitions, which means that it has run before. */
export async function hasPosition(
  pool: NodePool,
  settings: GroupSettings,
  signal: AbortSignal,
): Promise<boolean> {
  return (await positioned(pool, settings, signal)).size > 0;
}

/**
 * Waits while a first run in another process is still storing positions for these partitions. Otherwise this process
 * would take them for newer than the consumer, and deliver their old records.
 */
export async function awaitFirstRun(
  pool: NodePool,
  settings: GroupSettings,
  { partitions, signal }: { readonly partitions: readonly string[]; readonly signal: AbortSignal },
): Promise<void> {
  for (let before = Number.POSITIVE_INFINITY; !signal.aborted;) {
    const known = await positioned(pool, settings, signal);
    const left = partitions.filter((name) => !known.has(name)).length;
    if (left === 0 || left >= before) return;
    before = left;
    await pool.runtime.pause(QUIET_MS, signal);
  }
}

async function positioned(
  pool: NodePool,
  settings: GroupSettings,
  signal: AbortSignal,
): Promise<Set<string>> {
  const all = await new ConsumerAdmin(pool).list({ signal });
  const own = all.filter(({ name, partition }) => name === settings.consumer && covers(settings, partition));
  return new Set(own.map(({ partition }) => partition));
}

/**
 * Creates the consumer in one of these empty partitions, or else under the prefix of a pattern, as a partition that
 * need not exist. Without that, the next process would take itself for the first, and skip what was written since.
 */
export async function storePosition(
  pool: NodePool,
  settings: GroupSettings,
  empty: readonly string[],
): Promise<void> {
  const { patterns, consumer, onError } = settings;
  const prefixes = patterns.filter((one) => one.endsWith('*')).map((one) => one.slice(0, -1) || '-');
  for (const name of [...empty, ...prefixes].filter((one) => covers(settings, one))) {
    const lease = new ConsumerLease(pool, consumeSettings(name, consumer, { onError }));
    try {
      const term = await lease.tryAcquire();
      return await (term && lease.release(term, undefined, false));
    } catch (thrown) {
      if (!REFUSED.has(toMendlogError(thrown).code)) throw thrown;
    }
  }
}
