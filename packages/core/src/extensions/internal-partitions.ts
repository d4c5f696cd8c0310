import { BALLOTS_PARTITION } from './conditional-writes/conditional-write.js';
import { CONSUMERS_PARTITION } from './consumers/consumer-names.js';
import { IDEMPOTENCY_PARTITION } from './idempotency-keys.js';

/**
 * The cluster's own partitions. They are replicated like any partition, but are not listed, and tokens cannot
 * reach them.
 */
export const INTERNAL_PARTITIONS: readonly string[] = [
  CONSUMERS_PARTITION,
  IDEMPOTENCY_PARTITION,
  BALLOTS_PARTITION,
];
