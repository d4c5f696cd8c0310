export {
  ALL_GRANTS,
  allowsCluster,
  allowsPartition,
  CLUSTER_OPERATIONS,
  type ClusterOperation,
  covers,
  cursorAfter,
  type Grants,
  grantBeyond,
  grantsUnder,
  isPartitionPattern,
  PARTITION_OPERATIONS,
  type PartitionOperation,
  patternsWithin,
  seesPartition,
} from './access/grants.js';
export { type TokenSource, tokensSyncedMs } from './access/token-quorum.js';
export { type TokenEntry, TokenSet, type TokenState, type TokenStatus } from './access/token-set.js';
export {
  Exchange,
  type ExchangedPartition,
  type ExchangeStep,
  type MovedPartition,
} from './anti-entropy/exchange.js';
export { JobList } from './anti-entropy/job-list.js';
export {
  isJobDue,
  JOB_POLICY,
  JOB_PRIORITIES,
  JOB_REASONS,
  JOB_STATUSES,
  type Job,
  type JobFindings,
  type JobProgress,
  type JobReason,
  type JobStatus,
  jobAfterRestart,
  jobCancelled,
  jobCompleted,
  jobFailed,
  jobLeft,
  jobMoved,
  jobStarted,
  newJob,
  nextJobs,
} from './anti-entropy/job-states.js';
export {
  missingRanges,
  RANGE_ROWS,
  type StreamedPage,
  streamedPage,
} from './anti-entropy/missing-ranges.js';
export {
  checkSnapshots,
  EMPTY_REPLICA,
  isWhole,
  type PartitionSnapshot,
  partitionSnapshots,
  replicaSummary,
} from './anti-entropy/partition-snapshots.js';
export { type ItemsResponse, serveItems, unreadItems } from './anti-entropy/serve-items.js';
export {
  type HeldRecords,
  type HeldRequest,
  heldRecords,
  type SymbolsRequest,
  type SymbolsResponse,
  serveSymbols,
} from './anti-entropy/serve-symbols.js';
export type { SessionOptions } from './anti-entropy/session.js';
export {
  AntiEntropySession,
  type ReplicaSummary,
  rememberTheSame,
  type SessionOutcome,
  type SessionStep,
  summariesAreEqual,
} from './anti-entropy/session.js';
export { SettledHeads } from './anti-entropy/settled-heads.js';
export {
  type PurgeDigest,
  type PurgeOutcome,
  type PurgeState,
  type PurgeStep,
  TombstonePurge,
} from './anti-entropy/tombstone-purge.js';
export {
  type ReplicaVerdict,
  UnverifiedPartitions,
  VERIFIED_MAX,
} from './anti-entropy/unverified-partitions.js';
export { AppendKeys, newAppendDraft, newAppendDrafts, newAppendKey } from './append-keys.js';
export { type Backoff, backoffMs } from './backoff.js';
export { BoundedQueue, type QueueBounds, tooMany } from './bounded-queue.js';
export {
  CatalogChange,
  type ChangeOutcome,
  type ChangeStep,
  type EntryContent,
} from './catalog/catalog-change.js';
export {
  type CatalogEntry,
  type CatalogSlot,
  catalogEntryText,
  checkPartitionOptions,
  mergeEntries,
  type PartitionOptions,
  type ProposedEntry,
} from './catalog/catalog-entry.js';
export type { CatalogBallots } from './catalog/catalog-state.js';
export {
  type CatalogAcceptance,
  type CatalogPromise,
  type CatalogSeal,
  CatalogState,
  type Learned,
} from './catalog/catalog-state.js';
export { countTombstones } from './catalog/count-tombstones.js';
export {
  configuredEntry,
  createdEntry,
  droppedEntry,
  forgottenEntry,
  holdsAbove,
  listsToAccept,
  type PartitionSettings,
  type SettingsPatch,
  settledEntry,
  updatedEntry,
} from './catalog/entry-content.js';
export { mergePartitions } from './catalog/merge-partitions.js';
export { placedGroups } from './catalog/placed-groups.js';
export { RetentionPass, type RetentionStep } from './catalog/retention-pass.js';
export {
  type HeldTotals,
  type RetainedRecord,
  type Retention,
  retentionCut,
} from './catalog/retention-policy.js';
export {
  CLOCKS_APART_MS,
  type ClockReport,
  type ClocksApart,
  ClusterClock,
} from './clock/cluster-clock.js';
export type { ClockReading } from './clock/trusted-time.js';
export { compressionOf } from './compressed-file.js';
export { CONSUMER_LEASE_MS, CONSUMER_LEASE_MS_MAX, ConsumerLeases } from './consumers/consumer-leases.js';
export {
  CONSUMER_NAME_PATTERN,
  CONSUMER_NAME_RULE,
  CONSUMERS_PARTITION,
  checkConsumerName,
  checkDeadLetter,
  deadLetterKey,
  importedUntilKey,
  RESTRICTION_PREFIX,
} from './consumers/consumer-names.js';
export { type Handled, handledRecords } from './consumers/handled-records.js';
export { type Caller, NO_DEADLINE, requestAbandoned } from './coordination/caller.js';
export { Coordinator } from './coordination/coordinator.js';
export { type HeadsRequest, NO_VOTE } from './coordination/counter-round.js';
export type { KeyQuery, KeyReadPorts, KeyRequest, KeyResponses } from './coordination/key-read-ports.js';
export type { KeyOutcome, KeyReadRequest, ReadRepairMode } from './coordination/key-read-request.js';
export { packKeyQueries } from './coordination/pack-key-queries.js';
export type {
  FramesResponse,
  RangeDigest,
  RangePage,
  RangeRequest,
  RangeResponse,
} from './coordination/range-messages.js';
export { RangeReadCoordinator, type RangeReadRequest } from './coordination/range-read-coordinator.js';
export type { RangeQuery, RangeReadPorts } from './coordination/range-read-ports.js';
export type { RangeReadResult } from './coordination/range-read-state.js';
export type { RangeOutcome } from './coordination/range-task.js';
export {
  digestsOf,
  framesOf,
  PAGE_BYTES_MAX,
  pagesOf,
  type RangeStore,
  serveRangeRequest,
} from './coordination/serve-range-request.js';
export type { WritePorts } from './coordination/write-ports.js';
export type { WriteRequest } from './coordination/write-queue.js';
export {
  refusedWrite,
  WRITE_ORDERS,
  type WriteOptions,
  type WriteOrder,
  type WriteOutcome,
} from './coordination/write-request.js';
export { checkCounterJump } from './counter-jump.js';
export { isSameRow, packIndexedRows, tooManyRows, unpackIndexedRows } from './digest/indexed-rows.js';
export {
  CELL_BYTES,
  type DigestKernel,
  INDEXED_ROW_BYTES,
  KEY_BYTES,
  type KernelKind,
  PROGRESS_LENGTH,
  ROW_BYTES,
  SKETCH_SYMBOLS_MAX,
  symbolsBytesMax,
  TAG_BYTES,
} from './digest/kernel.js';
export {
  allRows,
  checkDigestLayout,
  childRanges,
  DIGEST_LAYOUT,
  type DigestLayout,
  type IndexRange,
  joinedRanges,
  rowIndexOf,
  rowSpan,
  segmentCounters,
} from './digest/layout.js';
export {
  checkMerkleOptions,
  digestSegmentsPerLeaf,
  leafCounters,
  leafRanges,
  MERKLE_DEFAULT,
  MERKLE_DEPTH_MAX,
  type MerkleOptions,
} from './digest/merkle-layout.js';
export { createOracleKernel } from './digest/oracle.js';
export { prefixDigest } from './digest/prefix-digest.js';
export { rowCount } from './digest/row-count.js';
export { SketchDecoder, type SketchItem } from './digest/sketch-decoder.js';
export {
  drainingError,
  ERROR_CODES,
  type ErrorCode,
  type ErrorDetails,
  type ErrorShape,
  isDraining,
  isErrorCode,
  MendlogError,
  toMendlogError,
  unlessUnreachable,
} from './error-codes.js';
export {
  decideHint,
  HINT_POLICY_DEFAULT,
  type HintDecision,
  type HintPolicy,
  type HintState,
  hintAfterFailure,
} from './hints/hint-policy.js';
export {
  carriedBytes,
  checkHint,
  hintedPartitions,
  hintedRecords,
  hintedVersions,
  hintWithout,
} from './hints/hinted-records.js';
export { planReplay } from './hints/replay-plan.js';
export { expectSameRecord, ImportConflicts } from './import-conflict.js';
export { type KeyPage, type KeyRange, keyRangeOf, mergeKeyPages } from './key-pages.js';
export { LatencyHistogram, type LatencySummary } from './latency-histogram.js';
export {
  type ClusterLayout,
  canForgetLayout,
  type KnownLayout,
  type LayoutFacts,
  layoutAfter,
  layoutChange,
  layoutText,
} from './layout-change.js';
export { LIMITS } from './limits.js';
export { LruCache } from './lru-cache.js';
export { afterBallot, type EpochBallots, highestBallots } from './membership/epoch-register.js';
export {
  advanced,
  decidingRosters,
  hasSamePlacement,
  idsOf,
  MEMBERS_MAX,
  type Member,
  type Membership,
  MOVE_PHASES,
  type Move,
  type MovePhase,
  membersOf,
  needsLeavingVoters,
  type Roster,
  requiredFor,
  reverted,
  withMove,
} from './membership/membership.js';
export {
  blockingChange,
  blockingPartition,
  checkPartitionMove,
  type MembershipChange,
  type NodeFacts,
  planMove,
} from './membership/plan-move.js';
export { replacementOf } from './membership/replaced-cluster.js';
export { nearestName } from './nearest-name.js';
export { checkPartitionName, PARTITION_NAME_PATTERN } from './partition-name.js';
export { type PreferenceList, preferenceList, rankedMembers } from './placement.js';
export { checkCursor } from './ports/arrival-cursor.js';
export { ArrivalListeners } from './ports/arrival-listeners.js';
export type { RecordSource } from './ports/record-source.js';
export type {
  AgreedRow,
  ApplyResult,
  ArrivalCursor,
  Arrived,
  ColumnParts,
  CompressedBlock,
  CompressedRange,
  DetectedTimes,
  DiscardRecords,
  HintBatch,
  KeyHoldings,
  Page,
  PartitionSummary,
  RangeScan,
  RecordArrivals,
  Store,
  StoredHintBatch,
  TailPage,
  TailRange,
  TailRecord,
  TimeRanges,
  TimeWindow,
  TombstoneTotals,
} from './ports/store.js';
export type {
  BlockExtent,
  BlockShipping,
  ChangeTracking,
  CorruptVersions,
  FingerprintSource,
  IntegrityFinding,
  IntegrityStep,
  PartitionHandover,
  Placeholder,
  SegmentTotals,
  Shipment,
  StoreIntegrity,
  StoreUsage,
} from './ports/store-extensions.js';
export {
  type AppendClaim,
  findAppendClaim,
  mergeAppendClaims,
  packAppendClaims,
  unpackAppendClaims,
} from './protocol/append-claims.js';
export { BufferViews } from './protocol/buffer-views.js';
export {
  CLAIM_TAG_AT,
  CLAIM_VERSION_AT,
  KEY_ABSENT,
  KEY_CLAIM_BYTES,
  KEY_HELD,
  KEY_UNKNOWN,
  type KeyHolding,
  type KeyState,
  packKeyStates,
  unpackKeyStates,
} from './protocol/key-claims.js';
export {
  compareTags,
  LISTING_ENTRY_BYTES,
  type Listing,
  type ListingEntry,
  listingEntries,
  packListingEntries,
  rangeBehind,
  rangeOfCounters,
  type VersionRange,
} from './protocol/listing.js';
export {
  type DraftRun,
  decodeItems,
  decodePacked,
  encodeDrafts,
  encodeItems,
  encodePacked,
  itemAt,
  itemStart,
  itemsOf,
  type PackedGroup,
  packedRunsBytes,
  packItems,
  packRuns,
} from './protocol/packed.js';
export { packRecordItems, type RecordItem, unpackRecordItems } from './protocol/record-items.js';
export {
  acknowledgementsNeeded,
  CONSISTENCY_LEVELS,
  type ConsistencyLevel,
  type Level,
  levelText,
  majorityOf,
  responsesNeeded,
  WRITE_LEVELS,
  type WriteLevel,
} from './quorum/consistency-levels.js';
export { mergeListings, type RangeReadResponse } from './quorum/merge-listings.js';
export { jointSet, type ReplicaSet } from './quorum/replica-set.js';
export { doubtfulKeys, withoutSuperseded } from './quorum/superseded.js';
export { type ReplicaResponse, WriteQuorum, type WriteVerdict } from './quorum/write-quorum.js';
export { isUtf16Log, textOf } from './read-text.js';
export { RecentVersions } from './recent-versions.js';
export {
  appendKeyOf,
  checkFrame,
  type Draft,
  decodeFrame,
  draftBytes,
  draftOf,
  encodeDraft,
  encodeFrame,
  FRAME_BYTES_MAX,
  FRAME_HEADER_BYTES,
  FRAME_TIME_AT,
  FRAME_VERSION_AT,
  frameAppendKeyAt,
  frameCounter,
  frameHasKey,
  frameIsTombstone,
  frameKey,
  frameKeyAt,
  frameTimeMs,
  frameVersion,
  type LogRecord,
  readFrame,
  unstampDraft,
  writeDraft,
  writeDraftFloor,
  writeFrame,
} from './record.js';
export {
  APPEND_KEY_BYTES,
  APPEND_NAMESPACE,
  appendKey,
  compareClaims,
  type KeyClaim,
  keyText,
  PUT_NAMESPACE,
  putKey,
  type RecordKey,
} from './record-key.js';
export { COMPARED_PAGE_MAX, type ComparedPage } from './recovery/catch-up.js';
export {
  type ClusterClaim,
  type ClusterIdentity,
  type ClusterRelation,
  clusterRelation,
  FOUNDERS_MAX,
  isSameIdentity,
  mergeIdentities,
  UNDONE_MAX,
} from './recovery/cluster-identity.js';
export type { HandshakeRequest, HandshakeResponse, VoteNote } from './recovery/recovery-marker.js';
export type { MarkerReason } from './recovery/recovery-state.js';
export {
  type CompareWork,
  type OpenSession,
  type RecoveryPorts,
  RecoveryState,
} from './recovery/recovery-state.js';
export {
  hasPassed,
  RUNS_MAX,
  type SeenPositions,
  type StorePosition,
  type StoreRun,
} from './recovery/store-history.js';
export { RELEASE_VERSION } from './release-version.js';
export { keylessTo, olderTo } from './retention/expiry.js';
export {
  changedRules,
  hasLimits,
  type RetentionRule,
  RULES_ENTRY,
  type RuleLimits,
  ruleFor,
  rulesText,
} from './retention/rules.js';
export { reachedBy, type SlicedPartition, sizeCuts } from './retention/size-limit.js';
export { type Slice, slicesOf, storedBytesIn } from './retention/slices.js';
export { RetryBudget } from './retry-budget.js';
export { Aggregation } from './search/aggregation.js';
export {
  ALL_TIME,
  type Collected,
  type Collector,
  type CountGroup,
  type Extent,
  type Hit,
  joinTimes,
  NO_TIME,
  type SearchGoal,
} from './search/collector.js';
export {
  compileSearch,
  type Detection,
  prepareSearch,
  type SearchDefinition,
} from './search/compile-search.js';
export { SPREADSHEET_CSV } from './search/csv-options.js';
export { EventTimeCache } from './search/event-time-cache.js';
export { filterCompressed, withTimesOf } from './search/filter-compressed.js';
export {
  type FilterRequest,
  type FilterResponse,
  filterSegments,
  SEARCH_RULES,
} from './search/filter-segments.js';
export { GroupCounts } from './search/group-counts.js';
export { compareHits, formatSearchCursor, parseSearchCursor } from './search/hit-order.js';
export {
  compareOutlines,
  isSameDigest,
  type Outline,
  type OutlineRequest,
  outlineOf,
} from './search/outline.js';
export { emptyResultHint } from './search/pipes/filter-hints.js';
export { type PipeName, parsePipeline, splitPipeline } from './search/pipes/parse-pipeline.js';
export { FUNCTIONS as STATS_FUNCTIONS } from './search/pipes/parse-stats.js';
export {
  BUILT_IN_FIELDS,
  type GroupKey,
  NO_LIMIT,
  type Pipe,
  type Pipeline,
  type QueryRow,
  type StatsFunction,
} from './search/pipes/pipe.js';
export { escapePipes } from './search/pipes/pipe-reader.js';
export { coversField, fieldUse, hasField, termsIn, unknownField } from './search/pipes/pipeline-fields.js';
export { type Plan, type PlanOptions, planQuery } from './search/pipes/plan.js';
export type { Confirmations, QueryPageOptions, QueryResult } from './search/pipes/query-call.js';
export { highlightPattern, highlightTerms } from './search/query/highlight.js';
export type {
  BlockSummary,
  ColumnMatches,
  CompiledPlan,
  CompiledQuery,
  Matcher,
  MatchOptions,
} from './search/query/matcher.js';
export type { Matches } from './search/query/matches.js';
export { noMatchHint } from './search/query/no-match-hint.js';
export { ALL_RECORDS, parseQuery } from './search/query/parse-query.js';
export { QUERY_LIMITS, type Query, queryError, type TextTerm } from './search/query/query.js';
export { fieldEquals, quote, quotedName, unquote } from './search/query/query-reader.js';
export { queryWarnings } from './search/query/query-warnings.js';
export { candidatesFor, type RequiredTokens } from './search/query/required-tokens.js';
export {
  type ColumnScanner,
  type PackedBlocks,
  type PartitionSearch,
  packColumnParts,
  type SearchSteps,
  scanColumns,
} from './search/scan-blocks.js';
export { onAnyNode, SEARCH_TIMEOUT_MS } from './search/search-failover.js';
export { type TimeZone, timeZoneNamed } from './search/time-zone.js';
export { firstPositionOf, TopHits } from './search/top-hits.js';
export { zoneWarning } from './search/zone-warning.js';
export { type DecodedSecret, decodeSecret } from './secret-decoding.js';
export { MemoryDisk, MemoryStore, type MemoryStoreOptions } from './storage/memory-store.js';
export { codeOf, messageOf } from './thrown.js';
export {
  compareVersionAt,
  compareVersions,
  formatVersion,
  laterVersion,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  ORIGIN_PATTERN,
  originFromBits,
  parseRecordId,
  type RecordId,
  readCounter,
  readVersion,
  VERSION_BYTES,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  type Version,
  versionAfter,
  versionBefore,
  writeVersion,
} from './version.js';
