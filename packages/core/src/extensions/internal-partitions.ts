/** The cluster's own partitions. They are replicated like any partition, but are not listed, and tokens cannot reach them. */
import { MendlogError } from '../errors/mendlog-error.ts';
import { companionOf, isSerialPartition } from '../record/partition-name.ts';
import { CONSUMERS_PARTITION } from './consumers/consumer-names.ts';
import { IDEMPOTENCY_PARTITION } from './idempotency-keys.ts';

/** Names that begin with this are reserved. */
export const INTERNAL_PREFIX = '__mendlog.';
/** Holds the registers of all serial partitions in store format 14. */
export const BALLOTS_PARTITION = '__mendlog.ballots';
const BALLOTS = namesOfKind(BALLOTS_PARTITION);
const USED_KEYS = namesOfKind(IDEMPOTENCY_PARTITION);
/** The names for which `holdsBallots()` is true, as a JSON schema for the OpenAPI document. */
export const BALLOTS_NAMES = { pattern: BALLOTS.source };

/** The companion that holds a serial partition's register. */
export const ballotsOf = (partition: string): string => companionOf(partition, BALLOTS_PARTITION);
/** The companion that holds a serial partition's idempotency keys. */
export const usedKeysOf = (partition: string): string => companionOf(partition, IDEMPOTENCY_PARTITION);

export function companionsOf(partition: string): string[] {
  return isSerialPartition(partition) ? [ballotsOf(partition), usedKeysOf(partition)] : [];
}

/** Matches the name of a shared partition, and those of the companions of its kind. */
function namesOfKind(shared: string): RegExp {
  return new RegExp(`^${shared.replace('.', '\\.')}(?:\\.[^@]+)?$`);
}

export function holdsBallots(name: string): boolean {
  return BALLOTS.test(name);
}

export function holdsUsedKeys(name: string): boolean {
  return USED_KEYS.test(name);
}

export function isInternalPartition(name: string): boolean {
  return name === CONSUMERS_PARTITION || holdsUsedKeys(name) || holdsBallots(name);
}

/** Throws BAD_REQUEST for a partition of registers, which only their owners may change. */
export function expectNotBallots(partition: string): void {
  if (holdsBallots(partition))
    throw new MendlogError('BAD_REQUEST', `${partition} is internal, and cannot be changed`);
}
