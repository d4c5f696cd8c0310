/** Selects the partitions that a verification request covers. */
import { MendlogError } from '@mendlog/core';
import { covers } from '@mendlog/core/cluster';
import { isInternalPartition } from '@mendlog/core/extensions';
import type { ScanRequest } from '../../protocol/verification-messages.ts';

const PATTERNS_MAX = 1000;

/**
 * Returns a test for whether a partition matches both `partitionId` and the comma-separated patterns in `within`, where
 * given. Patterns never match an internal partition. Throws BAD_REQUEST if there are too many.
 */
export function partitionFilter({
  partitionId,
  within,
}: Pick<ScanRequest, 'partitionId' | 'within'>): (partition: string) => boolean {
  const patterns = within?.split(',');
  if (patterns !== undefined && patterns.length > PATTERNS_MAX)
    throw new MendlogError('BAD_REQUEST', `within takes up to ${PATTERNS_MAX} names or prefixes`);
  const matches = (name: string): boolean =>
    patterns === undefined ||
    (!isInternalPartition(name) && patterns.some((pattern) => covers(pattern, name)));
  return (name) => name === (partitionId ?? name) && matches(name);
}
