/**
 * The main entry point: records, errors, digests and ports. Repair, quorum, cluster and logs have entry points of their
 * own.
 */

export { preferenceList, rankedMembers } from './cluster/replica-placement.ts';
export { type Backoff, backoffMs } from './common/backoff.ts';
export { BoundedQueue, type QueueBounds, tooMany } from './common/bounded-queue.ts';
export { BufferViews, compareBytes, concat, equalBytes, mayKeep, noteReceived } from './common/bytes.ts';
export { chunksOf, groupValues, lowerBound } from './common/collections.ts';
export { compressionOf } from './common/compressed-file.ts';
export { cursorPages } from './common/cursor-pages.ts';
export { parseExactJson } from './common/exact-json.ts';
export { forEachConcurrently } from './common/for-each-concurrently.ts';
export { isForeignFile } from './common/foreign-files.ts';
export { jsonIn } from './common/json-in.ts';
export { LIMITS } from './common/limits.ts';
export { type LruCache, lruCache } from './common/lru-cache.ts';
export { adviceForName, nearestName, similarName } from './common/nearest-name.ts';
export { checkNames, namesOf } from './common/option-names.ts';
export { encodingOf, type TextEncoding, textOf } from './common/read-text.ts';
export { RELEASE_VERSION } from './common/release-version.ts';
export { RetryBudget } from './common/retry-budget.ts';
export { type DecodedSecret, decodeSecret } from './common/secret-decoding.ts';
export { Slots } from './common/slots.ts';
export { isInNameRange, type NameRange, SortedMap } from './common/sorted-map.ts';
export { characterStart, partsOf } from './common/split-value.ts';
export { UNITS_MS } from './common/time-units.ts';
export { tokenIdOf } from './common/token-id.ts';
export { isSameRow, packIndexedRows, tooManyRows, unpackIndexedRows } from './digest/indexed-rows.ts';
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
} from './digest/kernel.ts';
export {
  ALL_COUNTERS,
  allRows,
  childRanges,
  DIGEST_LAYOUT,
  type DigestLayout,
  type IndexRange,
  joinedRanges,
  rowIndexOf,
  rowSpan,
  segmentCounters,
} from './digest/layout.ts';
export {
  checkMerkleOptions,
  digestSegmentsPerLeaf,
  MERKLE_DEFAULT,
  MERKLE_DEPTH_MAX,
  type MerkleOptions,
} from './digest/merkle-layout.ts';
export { rowCount } from './digest/row-count.ts';
export { ERROR_CODES, type ErrorCode, isErrorCode } from './errors/codes-statuses-and-retryability.ts';
export {
  type LostRecord,
  refuseGap,
  refuseLoss,
  type TailGap,
} from './errors/fail-on-tail-gaps.ts';
export {
  drainingError,
  type ErrorDetails,
  type ErrorShape,
  errorOfCall,
  isDraining,
  MendlogError,
  reasonOf,
  toMendlogError,
  unlessUnreachable,
} from './errors/mendlog-error.ts';
export { causeOf, codeOf, messageOf } from './errors/thrown.ts';
export { checkCursor } from './ports/arrival-cursor.ts';
export { ArrivalListeners } from './ports/arrival-listeners.ts';
export type { Lineage } from './ports/lineage.ts';
export type { MembershipNote, NodeNotes } from './ports/node-metadata.ts';
export type { RecordSource } from './ports/record-source.ts';
export { candidatesFor, type RequiredTokens } from './ports/required-tokens.ts';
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
  EngineStore,
  HintBatch,
  KeyHoldings,
  Page,
  PartitionRange,
  PartitionSummary,
  RangeScan,
  Store,
  StoredHintBatch,
  StoreTotals,
  TailPage,
  TailRange,
  TailRecord,
  TimeRanges,
  TombstoneTotals,
} from './ports/store.ts';
export { WriteHooks } from './ports/store.ts';
export type {
  BlockExtent,
  BlockShipping,
  ChangeTracking,
  CheckScope,
  CorruptVersions,
  DamagedBlock,
  EraserPage,
  EraserTotals,
  FingerprintSource,
  IntegrityFinding,
  IntegrityStep,
  PartitionHandover,
  Placeholder,
  SegmentTotals,
  Shipment,
  StoreIntegrity,
  StoreUsage,
} from './ports/store-extensions.ts';
export {
  corruptVersionsAround,
  DISK_TROUBLES,
  type DiskTrouble,
  WIPE_STEPS,
  type WipeProgress,
} from './ports/store-extensions.ts';
export type { TimeWindow } from './ports/time-window.ts';
export {
  type AppendClaim,
  findAppendClaim,
  mergeAppendClaims,
  packAppendClaims,
  unpackAppendClaims,
} from './protocol/append-claims.ts';
export { KEY_CLAIM_BYTES, type KeyState, packKeyStates, unpackKeyStates } from './protocol/key-claims.ts';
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
} from './protocol/listing.ts';
export { type Loaded, NOTHING_LOADED, sumOfLoads } from './protocol/loaded.ts';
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
  viewOrEncodePacked,
} from './protocol/packed.ts';
export { packRecordItems, type RecordItem, unpackRecordItems } from './protocol/record-items.ts';
export {
  AppendKeys,
  draftsOfAttempt,
  newAppendDraft,
  newAppendDrafts,
  newAppendKey,
} from './record/append-keys.ts';
export { eachKeyOnce, HELD_KEYS_BYTES_MAX, heldBytesOf, YieldedKeys } from './record/each-key-once.ts';
export {
  type ErasedRecord,
  type Eraser,
  eraserOf,
  keylessVictimOf,
  type TimedErasedRecord,
  timedVictimOf,
  versionKey,
  victimOf,
  withoutErasers,
} from './record/eraser.ts';
export { EraserSet } from './record/eraser-set.ts';
export { isInKeyRange, type KeyRange, keyRangeOf } from './record/key-pages.ts';
export {
  endsRun,
  joinDigests,
  type KeyScan,
  type KeyScanPage,
  type KeySpan,
  pageOfKeys,
  RUN_BITS,
  type TombstoneRun,
} from './record/key-scan.ts';
export {
  checkPartitionName,
  isSerialPartition,
  PARTITION_NAME_PATTERN,
  PARTITION_NAME_RULE,
  placedAs,
  STORED_NAME_PATTERN,
} from './record/partition-name.ts';
export { RecentVersions } from './record/recent-versions.ts';
export {
  appendKeyOf,
  checkFrame,
  type Draft,
  decodeFrame,
  draftBytes,
  draftFloor,
  draftHasPutKey,
  draftIsTombstone,
  draftOf,
  ERASER_ATTEMPT,
  encodeDraft,
  encodeFrame,
  FRAME_HEADER_BYTES,
  FRAME_TIME_AT,
  FRAME_VERSION_AT,
  frameAppendKeyAt,
  frameCounter,
  frameHasKey,
  frameIsEraser,
  frameIsTombstone,
  frameKey,
  frameKeyAt,
  framePutKey,
  frameTimeAt,
  frameTimeMs,
  frameVersion,
  type LogRecord,
  readDraft,
  readFrame,
  unstampDraft,
  writeDraft,
  writeDraftFloor,
} from './record/record.ts';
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
} from './record/record-key.ts';
export {
  changedAgain,
  checkSchema,
  expectAllFields,
  jsonTextOf,
  parseGiven,
  parseStored,
  type Schema,
  type SchemaWithInput,
  unreadable,
  unstorable,
} from './record/value-schema.ts';
export {
  checkCounterJump,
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
} from './record/versions-and-ids.ts';
export { prefixDigest } from './repair/anti-entropy/prefix-digest.ts';
