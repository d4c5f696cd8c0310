/** Selects the partitions of a proof call. */
import { MendlogError } from '@mendlog/core';
import { covers } from '@mendlog/core/cluster';
import { INTERNAL_PARTITIONS } from '@mendlog/core/logs';
import type { ScanRequest } from '../../protocol/proof-messages.js';

const PATTERNS_MAX = 1000;

/** Throws BAD_REQUEST. Patterns never match an internal partition. */
export function partitionFilter({
  partitionId,
  within,
}: Pick<ScanRequest, 'partitionId' | 'within'>): (partition: string) => boolean {
  const patterns = within?.split(',');
  if (patterns !== undefined && patterns.length > PATTERNS_MAX)
    throw new MendlogError('BAD_REQUEST', `within takes up to ${PATTERNS_MAX} names or prefixes`);
  const matches = (name: string): boolean =>
    patterns === undefined ||
    (!INTERNAL_PARTITIONS.includes(name) && patterns.some((pattern) => covers(pattern, name)));
  return (name) => name === (partitionId ?? name) && matches(name);
}
