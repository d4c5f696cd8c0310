/**
 * Tells the first run of a consumer over a pattern from later ones. Only the first may skip records for `from: 'end'`:
 * afterwards, a partition without a position is newer than the consumer.
 */
import { type ErrorCode, toMendlogError } from '@mendlog/core';
import type { NodePool } from '../connections/node-pool.js';
import { consumeSettings } from './consume-options.js';
import { ConsumerAdmin } from './consumer-admin.js';
import { ConsumerLease } from './consumer-lease.js';
import { covers, type GroupSettings } from './group-options.js';

const REFUSED: ReadonlySet<ErrorCode> = new Set(['FORBIDDEN', 'TOO_LARGE', 'BAD_REQUEST']);

/** Whether the consumer has a position in any of its partitions, which means that it has run before. */
export async function hasPosition(
  pool: NodePool,
  settings: GroupSettings,
  signal: AbortSignal,
): Promise<boolean> {
  const all = await new ConsumerAdmin(pool).list({ signal });
  return all.some(({ name, partition }) => name === settings.consumer && covers(settings, partition));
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
