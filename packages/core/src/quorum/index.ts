/** `@mendlog/core/quorum`: consistency levels, and the coordination of writes and reads. */

export { CONSISTENCY_LEVELS, type ConsistencyLevel } from '../ports/stored/catalog.js';
export { type Caller, NO_DEADLINE, requestAbandoned } from './caller.js';
export { canFailOver, isRepeatableWrite } from './can-fail-over.js';
export {
  acknowledgementsNeeded,
  type Level,
  levelText,
  majorityOf,
  responsesNeeded,
  WRITE_LEVELS,
  type WriteLevel,
} from './consistency-levels.js';
export { Coordinator } from './coordinator.js';
export { type FoundKeys, findKeys, type ScanRequest } from './key-reads/find-keys.js';
export type { KeyQuery, KeyReadPorts, KeyRequest, KeyResponses } from './key-reads/key-read-ports.js';
export { failureOf } from './key-reads/key-read-queue.js';
export type { KeyOutcome, KeyReadRequest, ReadRepairMode } from './key-reads/key-read-request.js';
export { packKeyQueries } from './key-reads/pack-key-queries.js';
export { mergeListings } from './range-reads/merge-listings.js';
export type {
  FramesResponse,
  RangeDigest,
  RangePage,
  RangeRequest,
  RangeResponse,
} from './range-reads/range-messages.js';
export { RangeReadCoordinator } from './range-reads/range-read-coordinator.js';
export type { RangeQuery, RangeReadPorts } from './range-reads/range-read-ports.js';
export type { RangeReadResult } from './range-reads/range-read-state.js';
export { cutPage, type RangeOutcome } from './range-reads/range-task.js';
export { framesOf, PAGE_BYTES_MAX, serveRangeRequest } from './range-reads/serve-range-request.js';
export { exclusionFor, isRepairRefused, type ReplicaPorts } from './replica-selection.js';
export { jointSet, type ReplicaSet } from './replica-set.js';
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
} from './writes/append-retry-rule.js';
export { CounterAdvanceLimit } from './writes/counter-advance-limit.js';
export { NO_VOTE } from './writes/counter-round.js';
export { headInRefusal } from './writes/head-limit.js';
export { type RetryPolicy, sendWithRetries } from './writes/send-with-retries.js';
export { isOutOfTurn, TURN_MAX } from './writes/turns.js';
export type { WritePorts } from './writes/write-ports.js';
export { tooFewReplicas } from './writes/write-queue.js';
export { WriteQuorum } from './writes/write-quorum.js';
export {
  refusedWrite,
  WRITE_ORDERS,
  type WriteOptions,
  type WriteOrder,
  type WriteOutcome,
} from './writes/write-request.js';
