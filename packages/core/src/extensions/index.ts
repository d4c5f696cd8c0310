/** `@mendlog/core/extensions`: retention, consumers, idempotency keys and conditional writes. */

export type { Retention, RetentionRule, RuleLimits } from '../ports/stored/catalog.js';
export {
  type AtomicDrafts,
  type AtomicWrite,
  atomicDrafts,
  conditionsOf,
} from './conditional-writes/atomic-writes.js';
export { BatchEvaluation, type SerialOutcome } from './conditional-writes/batch-evaluation.js';
export {
  type BatchState,
  decodeBatchState,
  emptyBatch,
  encodeBatchState,
  headAfter,
} from './conditional-writes/batch-state.js';
export {
  expectedHeadOf,
  expectedOf,
  type HeadCondition,
  type KeyConditions,
} from './conditional-writes/condition-options.js';
export {
  bytesInBatch,
  type ConditionalWrite,
  checkConditionalWrite,
  checkExpectedVersion,
  expectSerialPartition,
  isAsExpected,
  isExpectedVersion,
  KEY_STATE_BYTES_MAX,
  type KeyCondition,
  SERIAL_BATCH_BYTES_MAX,
} from './conditional-writes/conditional-write.js';
export { hasHad, IMPORTED_ORIGIN, originsAbove } from './conditional-writes/counter-origins.js';
export { importBatches } from './conditional-writes/import-batches.js';
export { KeyModifier, modifiedValue } from './conditional-writes/key-modifier.js';
export { slotPositionOf, type WithKey } from './conditional-writes/modify-keys.js';
export { isAheadOf, resumedState } from './conditional-writes/resumed-state.js';
export {
  type DraftKey,
  draftKeysOf,
  type KeyState,
  type KeyUse,
  keyStateOf,
  keysToRead,
  type SerialRequest,
} from './conditional-writes/serial-request.js';
export { CONSUMER_LEASE_MS, CONSUMER_LEASE_MS_MAX, ConsumerLeases } from './consumers/consumer-leases.js';
export {
  isLimitReached,
  LIMIT_WARNING_SHARE,
  type LimitUsage,
  type LimitWarning,
  limitError,
  limitWarnings,
  mergeLimitWarnings,
} from './consumers/consumer-limits.js';
export {
  CONSUMER_NAME_PATTERN,
  CONSUMER_NAME_RULE,
  CONSUMERS_PARTITION,
  checkConsumerName,
  checkDeadLetter,
  deadLetterKey,
  importedUntilKey,
  RECEIPT_PREFIX,
  RESTRICTION_PREFIX,
} from './consumers/consumer-names.js';
export { type Handled, handledRecords } from './consumers/handled-records.js';
export { type LeaseVote, type LeaseVoteRequest, LeaseVotes } from './consumers/lease-votes.js';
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
  type SendingKey,
  type StoredKey,
  sendingKeyOf,
} from './idempotency-keys.js';
export {
  BALLOTS_NAMES,
  BALLOTS_PARTITION,
  ballotsOf,
  companionsOf,
  expectNotBallots,
  holdsBallots,
  holdsUsedKeys,
  isInternalPartition,
  usedKeysOf,
} from './internal-partitions.js';
export { type ExpirySources, expiryOf } from './key-expiry.js';
export { countTombstones, lastTombstone } from './retention/count-tombstones.js';
export { areRulesHidden, type LimitPatch, limitChangeOf } from './retention/limit-change.js';
export { RetentionPass, type RetentionStep } from './retention/retention-pass.js';
export { excessErasersTo, keylessTo, olderTo } from './retention/rule-expiry.js';
export { reachedBy, type SlicedPartition, sizeCuts } from './retention/rule-size-limit.js';
export { changedRules, hasLimits, RULES_ENTRY, ruleFor, rulesText } from './retention/rules.js';
export { type Slice, slicesOf, storedBytesIn } from './retention/usage-slices.js';
