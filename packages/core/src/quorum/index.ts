/** `@mendlog/core/quorum`: consistency levels, and the coordination of writes and reads. */

export { CONSISTENCY_LEVELS, type ConsistencyLevel } from '../ports/stored/catalog.ts';
export { type Caller, NO_DEADLINE, requestAbandoned } from './caller.ts';
export {
  acknowledgementsNeeded,
  jointSet,
  type Level,
  levelText,
  majorityOf,
  type ReplicaSet,
  responsesNeeded,
  WRITE_LEVELS,
  type WriteLevel,
} from './consistency-levels.ts';
export { type FoundKeys, findKeys, type ScanRequest } from './key-reads/find-keys.ts';
export type { KeyQuery, KeyReadPorts, KeyRequest, KeyResponses } from './key-reads/key-read-ports.ts';
export { failureOf } from './key-reads/key-read-queue.ts';
export type { KeyOutcome, KeyReadRequest } from './key-reads/key-read-request.ts';
export { packKeyQueries } from './key-reads/pack-key-queries.ts';
export { KeyReadCoordinator } from './key-reads/read-and-repair-keys.ts';
export { mergeListings } from './range-reads/merge-listings.ts';
export type {
  FramesResponse,
  RangeDigest,
  RangePage,
  RangeRequest,
  RangeResponse,
} from './range-reads/range-messages.ts';
export type { RangeQuery, RangeReadPorts } from './range-reads/range-read-ports.ts';
export type { RangeReadResult } from './range-reads/range-read-state.ts';
export { cutPage, type RangeOutcome } from './range-reads/range-task.ts';
export { RangeReadCoordinator } from './range-reads/read-and-repair-ranges.ts';
export { framesOf, PAGE_BYTES_MAX, serveRangeRequest } from './range-reads/serve-range-request.ts';
export { exclusionFor, isRepairRefused, type ReplicaPorts } from './replicas-to-read.ts';
export { canFailOver, isRepeatableWrite } from './retries/can-fail-over.ts';
export { type RetryPolicy, sendWithRetries } from './retries/send-with-retries.ts';
export {
  type AppendBudget,
  type AppendSend,
  ATTEMPT_MAX,
  decideRetry,
  FIRST_SEND,
  isMissing,
  isOutcomeUnknown,
  mayHaveStored,
  requestedDelayMs,
} from './retries/write-retry-rule.ts';
export { AppendDeduplication } from './writes/append-deduplication.ts';
export { responseOf } from './writes/cohorts-and-outcomes.ts';
export { consecutiveVersions } from './writes/commit-hints.ts';
export { CounterAdvanceLimit } from './writes/counter-advance-limit.ts';
export { NOT_IN_SYNC } from './writes/counter-round.ts';
export { headInRefusal } from './writes/head-limit.ts';
export { isOutOfTurn, TURN_MAX } from './writes/pipelined-append-turns.ts';
export { WriteCoordinator } from './writes/write-coordinator.ts';
export type { WritePorts } from './writes/write-ports.ts';
export { tooFewReplicas } from './writes/write-queue.ts';
export { WriteQuorum } from './writes/write-quorum.ts';
export {
  refusedWrite,
  WRITE_ORDERS,
  type WriteOptions,
  type WriteOrder,
  type WriteOutcome,
} from './writes/write-request.ts';
