/**
 * The main entry point: records, errors, digests and ports. Repair, quorum, cluster and logs have entry points of their
 * own.
 */

export { preferenceList, rankedMembers } from './cluster/placement.js';
export { type Backoff, backoffMs } from './common/backoff.js';
export { BoundedQueue, type QueueBounds, tooMany } from './common/bounded-queue.js';
export { BufferViews } from './common/buffer-views.js';
export { compareBytes } from './common/bytes.js';
export { chunksOf, groupValues } from './common/collections.js';
export { compressionOf } from './common/compressed-file.js';
export { cursorPages } from './common/cursor-pages.js';
export { exactJson, parseExactJson } from './common/exact-json.js';
export { forEachConcurrently } from './common/for-each-concurrently.js';
export { isForeignFile } from './common/foreign-files.js';
export { LIMITS } from './common/limits.js';
export { type LruCache, lruCache } from './common/lru-cache.js';
export { adviceForName, nearestName, similarName } from './common/nearest-name.js';
export { checkNames, namesOf } from './common/option-names.js';
export { encodingOf, type TextEncoding, textOf } from './common/read-text.js';
export { RELEASE_VERSION } from './common/release-version.js';
export { RetryBudget } from './common/retry-budget.js';
export { type DecodedSecret, decodeSecret } from './common/secret-decoding.js';
export { characterStart, partsOf } from './common/split-value.js';
export { UNITS_MS } from './common/time-units.js';
export { isSameRow, packIndexedRows, tooManyRows, unpackIndexedRows } from './digest/indexed-rows.js';
export {
  CELL_BYTES,
  type DigestKernel,
  KEY_BYTES,
  type KernelKind,
  PROGRESS_LENGTH,
  ROW_BYTES,
  symbolsBytesMax,
  TAG_BYTES,
} from './digest/kernel.js';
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
} from './digest/layout.js';
export {
  checkMerkleOptions,
  digestSegmentsPerLeaf,
  MERKLE_DEFAULT,
  MERKLE_DEPTH_MAX,
  type MerkleOptions,
} from './digest/merkle-layout.js';
export { rowCount } from './digest/row-count.js';
export { ERROR_CODES, type ErrorCode, isErrorCode } from './errors/codes-and-http-statuses.js';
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
} from './errors/mendlog-error.js';
export {
  type LostRecord,
  refuseGap,
  refuseLoss,
  type TailGap,
} from './errors/missed-records.js';
export { causeOf, codeOf, messageOf } from './errors/thrown.js';
export { MemoryDisk, MemoryStore, type MemoryStoreOptions } from './memory-store/memory-store.js';
export { checkCursor } from './ports/arrival-cursor.js';
export { ArrivalListeners } from './ports/arrival-listeners.js';
export { type CompleteStore, completeStore } from './ports/complete-store.js';
export { corruptVersionsAround, damagedBlocks } from './ports/damaged-blocks.js';
export { DISK_TROUBLES, type DiskTrouble } from './ports/disk-trouble.js';
export type { Lineage } from './ports/lineage.js';
export { type MembershipNote, NO_NOTES, type NodeNotes } from './ports/node-metadata.js';
export type { RecordSource } from './ports/record-source.js';
export { candidatesFor, type RequiredTokens } from './ports/required-tokens.js';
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
  TombstoneTotals,
} from './ports/store.js';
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
} from './ports/store-extensions.js';
export { WIPE_STEPS, type WipeProgress } from './ports/store-extensions.js';
export type { TimeWindow } from './ports/time-window.js';
export {
  type AppendClaim,
  findAppendClaim,
  packAppendClaims,
  unpackAppendClaims,
} from './protocol/append-claims.js';
export { KEY_CLAIM_BYTES, type KeyState, packKeyStates, unpackKeyStates } from './protocol/key-claims.js';
export {
  compareTags,
  LISTING_ENTRY_BYTES,
  type Listing,
  type ListingEntry,
  listingEntries,
  rangeBehind,
  rangeOfCounters,
  type VersionRange,
} from './protocol/listing.js';
export { type Loaded, NOTHING_LOADED, sumOfLoads } from './protocol/loaded.js';
export {
  type DraftGroup,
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
} from './protocol/packed.js';
export { mayKeep, noteReceived } from './protocol/received-buffers.js';
export { packRecordItems, type RecordItem, unpackRecordItems } from './protocol/record-items.js';
export {
  AppendKeys,
  draftsOfAttempt,
  newAppendDraft,
  newAppendDrafts,
  newAppendKey,
} from './record/append-keys.js';
export { checkCounterJump } from './record/counter-jump.js';
export { eachKeyOnce, HELD_KEYS_BYTES_MAX, heldBytesOf, YieldedKeys } from './record/each-key-once.js';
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
} from './record/eraser.js';
export { EraserSet } from './record/eraser-set.js';
export { expectSameRecord, ImportConflicts } from './record/import-conflict.js';
export { type KeyRange, keyRangeOf } from './record/key-pages.js';
export {
  endsRun,
  joinDigests,
  type KeyScan,
  type KeyScanPage,
  type KeySpan,
  pageOfKeys,
  RUN_BITS,
  type TombstoneRun,
} from './record/key-scan.js';
export {
  checkPartitionName,
  isSerialPartition,
  PARTITION_NAME_PATTERN,
  PARTITION_NAME_RULE,
  placedAs,
  STORED_NAME_PATTERN,
} from './record/partition-name.js';
export { RecentVersions } from './record/recent-versions.js';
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
  draftPutKey,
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
} from './record/record.js';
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
} from './record/record-key.js';
export {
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
} from './record/version.js';
export { prefixDigest } from './repair/anti-entropy/prefix-digest.js';
