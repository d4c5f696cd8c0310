/** `@mendlog/core/repair`: hints, anti-entropy and the recovery of a replica. */

export type {
  ClusterIdentity,
  SeenPositions,
  StorePosition,
  UndoneWindow,
  VoteNote,
} from '../ports/stored/recovery.ts';
export {
  type HintState,
  JOB_REASONS,
  JOB_STATUSES,
  type Job,
  type JobReason,
  type JobStatus,
  type PartitionLife,
} from '../ports/stored/repair.ts';
export {
  Exchange,
  type ExchangeOutcome,
  type ExchangeStep,
  type MovedPartition,
} from './anti-entropy/compare-many-partitions.ts';
export { JobList } from './anti-entropy/job-list.ts';
export {
  JobMeter,
  type JobPace,
  missingByRoots,
  missingByRows,
  type ProgressReport,
} from './anti-entropy/job-meter.ts';
export { newJob, nextJobs } from './anti-entropy/job-order.ts';
export {
  isJobDue,
  type JobProgress,
  jobAfterRestart,
  jobCancelled,
  jobCompleted,
  jobFailed,
  jobInterrupted,
  jobLeft,
  jobMoved,
  jobPaused,
  jobResumed,
  jobStarted,
  jobStopped,
} from './anti-entropy/job-states.ts';
export {
  AntiEntropySession,
  type ReplicaSummary,
  type SessionOptions,
  type SessionOutcome,
  type SessionStep,
  summariesAreEqual,
} from './anti-entropy/merkle-descent-session.ts';
export {
  checkSnapshots,
  EMPTY_REPLICA,
  hasAllRecords,
  type PartitionSnapshot,
  partitionSnapshots,
  replicaSummary,
} from './anti-entropy/partition-snapshots.ts';
export {
  CANCEL_HOLD_MS,
  HOLD_STATES,
  holdEnded,
  isHolding,
  JobHolds,
  PAUSED_PARTITIONS_MAX,
  type PartitionHold,
  wasDropped,
} from './anti-entropy/paused-job-holds.ts';
export {
  firstGap,
  missingRanges,
  RANGE_ROWS,
  type StreamedPage,
  streamedPage,
} from './anti-entropy/plan-range-streaming.ts';
export { type ItemsResponse, missingItems, serveItems, unreadItems } from './anti-entropy/serve-items.ts';
export {
  type HeldRecords,
  heldRecords,
  type SymbolsResponse,
  serveSymbols,
} from './anti-entropy/serve-symbols.ts';
export { SettledHeads } from './anti-entropy/settled-heads.ts';
export { SketchDecoder } from './anti-entropy/sketch-decoder.ts';
export {
  type PurgeDigest,
  type PurgeOutcome,
  type PurgeStep,
  TombstonePurge,
} from './anti-entropy/tombstone-purge.ts';
export {
  type ReplicaVerdict,
  UnverifiedPartitions,
  VERIFIED_MAX,
} from './anti-entropy/unverified-partitions.ts';
export { HealingRate, type RateOverride } from './copying/healing-rate.ts';
export { missingVersions } from './copying/held-versions.ts';
export { PageSize } from './copying/page-size.ts';
export {
  bytesOfGroups,
  firstPage,
  framesByPartition,
  frameVersions,
  type PartitionFrame,
  packFrames,
  partitionFrames,
} from './copying/partition-frames.ts';
export { counterSpan, RangeReservations, type ReservedRanges } from './copying/range-reservations.ts';
export { HINT_POLICY_DEFAULT, type HintPolicy, hintAfterFailure } from './hints/hint-policy.ts';
export {
  carriedBytes,
  checkHint,
  hintedPartitions,
  hintedRecords,
  hintedVersions,
  hintWithout,
} from './hints/hinted-records.ts';
export { planReplay } from './hints/replay-plan.ts';
export { DOWNTIME_REASONS, SIGN_OF_LIFE_MS, withSharedDowntimes } from './history/downtimes.ts';
export {
  ENTRY_KINDS,
  ENTRY_PARTITIONS_MAX,
  type EntryKind,
  type HistoryEntry,
  NOTHING_SHARED,
  type PartitionCount,
  totalOf,
  UNACKNOWLEDGED,
} from './history/entries.ts';
export { HISTORY_ENTRIES_MAX, HistoryLog, type Observation } from './history/history-log.ts';
export {
  INCIDENT_KINDS,
  INCIDENT_STATUSES,
  type Incident,
  incidentsOf,
  incidentWithin,
} from './history/incidents.ts';
export { mergeEntries, withDepartures, withOpenOutages } from './history/merge-entries.ts';
export { counted, listed } from './history/phrases.ts';
export { rangesOfBlocks, recordsIn, unacknowledged, withCorruption } from './loss/corrupt-records.ts';
export { judgeMissingWrites, type RecoveredStore, withoutComplete } from './loss/judge-missing-writes.ts';
export { isSharedLoss, withPeerLosses } from './loss/loss-copies.ts';
export {
  isOpenLoss,
  LOSS_CAUSES,
  LOSS_STATUSES,
  type LossEntry,
  type LossStorage,
  type LostRange,
  lossEntry,
  type NodeLoss,
  withLossEntry,
} from './loss/loss-entry.ts';
export { isDescribedBy, isLeftOver } from './loss/loss-ids.ts';
export { COMPARED_PAGE_MAX, type ComparedPage } from './recovery/catch-up.ts';
export {
  type ClusterRelation,
  clusterRelation,
  FOUNDERS_MAX,
  type IdentityReport,
  isSameIdentity,
  mergeIdentities,
  UNDONE_MAX,
} from './recovery/cluster-identity.ts';
export { type CompareWork, type MarkerReason, RecoveryState } from './recovery/in-sync-state.ts';
export type { HandshakeRequest, HandshakeResponse } from './recovery/recovery-marker.ts';
export { hasPassed, RUNS_MAX, type StoreRun } from './recovery/store-lineage.ts';
export { branchesAt, treeShape } from './verification/digest-tree.ts';
export {
  type CompleteListing,
  countersOfGaps,
  type Gap,
  gapsBetween,
  partOfGap,
  recordsInGaps,
  remainingGaps,
  versionsInGap,
} from './verification/gaps.ts';
export { type Matched, MatchTimes } from './verification/match-times.ts';
