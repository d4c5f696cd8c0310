/** `@mendlog/core/extensions`: retention, consumers, idempotency keys and conditional writes. */

export type { Retention, RetentionRule, RuleLimits } from '../ports/stored/catalog.ts';
export {
  type AtomicDrafts,
  type AtomicWrite,
  atomicDrafts,
  conditionsOf,
} from './conditional-writes/atomic-writes.ts';
export {
  type BatchState,
  decodeBatchState,
  emptyBatch,
  encodeBatchState,
  headAfter,
  runsOfBatchState,
} from './conditional-writes/batch-state.ts';
export {
  expectedHeadOf,
  expectedOf,
  type HeadCondition,
  type KeyConditions,
} from './conditional-writes/condition-options.ts';
export {
  bytesInBatch,
  type ConditionalWrite,
  checkConditionalWrite,
  expectSerialPartition,
  isAsExpected,
  isExpectedVersion,
  KEY_STATE_BYTES_MAX,
  type KeyCondition,
  SERIAL_BATCH_BYTES_MAX,
} from './conditional-writes/conditional-write.ts';
export { hasHad, IMPORTED_ORIGIN, originsAbove } from './conditional-writes/counter-origins.ts';
export { BatchEvaluation, type SerialOutcome } from './conditional-writes/evaluate-conditions.ts';
export { importBatches } from './conditional-writes/import-batches.ts';
export { KeyModifier, modifiedValue } from './conditional-writes/key-modifier.ts';
export { slotPositionOf, type WithKey } from './conditional-writes/modify-keys.ts';
export { isAheadOf, resumedState } from './conditional-writes/resumed-state.ts';
export {
  type DraftKey,
  draftKeysOf,
  type KeyState,
  type KeyUse,
  keyStateOf,
  keysToRead,
  type SerialRequest,
} from './conditional-writes/serial-request.ts';
export { CONSUMER_LEASE_MS, CONSUMER_LEASE_MS_MAX, ConsumerLeases } from './consumers/consumer-leases.ts';
export {
  isLimitReached,
  LIMIT_WARNING_SHARE,
  type LimitUsage,
  type LimitWarning,
  limitError,
  limitWarnings,
  mergeLimitWarnings,
} from './consumers/consumer-limits.ts';
export {
  CONSUMER_NAME_PATTERN,
  CONSUMER_NAME_RULE,
  CONSUMERS_PARTITION,
  checkConsumerName,
  checkDeadLetter,
  deadLetterKey,
  deadLetterPrefixes,
  importedUntilKey,
  isCutInDeadLetters,
  type NamedOriginal,
  originalsNamedBy,
  RECEIPT_PREFIX,
  RESTRICTION_PREFIX,
} from './consumers/consumer-names.ts';
export { handledTo } from './consumers/handled-records.ts';
export { type LeaseVote, type LeaseVoteRequest, LeaseVotes } from './consumers/lease-votes.ts';
export {
  BATCH_PREFIX,
  type BatchedKey,
  checkIdempotencyKey,
  IDEMPOTENCY_KEY_LENGTH_MAX,
  IDEMPOTENCY_PARTITION,
  IDEMPOTENCY_RETENTION,
  type IdempotencyState,
  idempotencyConflict,
  isIdempotencyKey,
  type KeyBatch,
  routeOfKeyedAppends,
  type SendingKey,
  type StoredKey,
  sendingKeyOf,
} from './idempotency-keys.ts';
export {
  BALLOTS_NAMES,
  BALLOTS_PARTITION,
  ballotsOf,
  companionsOf,
  expectNotBallots,
  holdsBallots,
  holdsUsedKeys,
  INTERNAL_PREFIX,
  isInternalPartition,
  usedKeysOf,
} from './internal-partitions.ts';
export { type ExpirySources, expiryOf } from './key-expiry.ts';
export { countTombstones, lastTombstone } from './retention/count-tombstones.ts';
export { areRulesHidden, type LimitPatch, limitChangeOf } from './retention/limit-change.ts';
export { consumersOvertaken, type PlannedDeletion } from './retention/overtaken-consumers.ts';
export { RetentionPass } from './retention/retention-pass.ts';
export { excessErasersTo, keylessTo, olderTo } from './retention/rule-expiry.ts';
export { reachedBy, type SlicedPartition, sizeCuts } from './retention/rule-size-limit.ts';
export { changedRules, hasLimits, RULES_ENTRY, ruleFor, rulesText } from './retention/rules.ts';
export { type Slice, slicesOf, storedBytesIn } from './retention/usage-slices.ts';
