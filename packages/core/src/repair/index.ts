/** `@mendlog/core/repair`: hints, anti-entropy and the recovery of a replica. */

export type {
  ClusterIdentity,
  SeenPositions,
  StorePosition,
  UndoneWindow,
  VoteNote,
} from '../ports/stored/recovery.js';
export {
  type HintState,
  JOB_REASONS,
  JOB_STATUSES,
  type Job,
  type JobReason,
  type JobStatus,
  type PartitionLife,
} from '../ports/stored/repair.js';
export {
  Exchange,
  type ExchangeOutcome,
  type ExchangeStep,
  type MovedPartition,
} from './anti-entropy/exchange.js';
export {
  CANCEL_HOLD_MS,
  HOLD_STATES,
  holdEnded,
  isHolding,
  JobHolds,
  PAUSED_PARTITIONS_MAX,
  type PartitionHold,
  wasDropped,
} from './anti-entropy/job-holds.js';
export { JobList } from './anti-entropy/job-list.js';
export {
  JobMeter,
  type JobPace,
  missingByRoots,
  missingByRows,
  type ProgressReport,
} from './anti-entropy/job-meter.js';
export { newJob, nextJobs } from './anti-entropy/job-order.js';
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
} from './anti-entropy/job-states.js';
export {
  firstGap,
  missingRanges,
  RANGE_ROWS,
  type StreamedPage,
  streamedPage,
} from './anti-entropy/missing-ranges.js';
export {
  checkSnapshots,
  EMPTY_REPLICA,
  hasAllRecords,
  type PartitionSnapshot,
  partitionSnapshots,
  replicaSummary,
} from './anti-entropy/partition-snapshots.js';
export { type ItemsResponse, missingItems, serveItems, unreadItems } from './anti-entropy/serve-items.js';
export { heldRecords, type SymbolsResponse, serveSymbols } from './anti-entropy/serve-symbols.js';
export {
  AntiEntropySession,
  type ReplicaSummary,
  rememberTheSame,
  type SessionOptions,
  type SessionOutcome,
  type SessionStep,
  summariesAreEqual,
} from './anti-entropy/session.js';
export { SettledHeads } from './anti-entropy/settled-heads.js';
export {
  type PurgeDigest,
  type PurgeOutcome,
  type PurgeStep,
  TombstonePurge,
} from './anti-entropy/tombstone-purge.js';
export {
  type ReplicaVerdict,
  UnverifiedPartitions,
  VERIFIED_MAX,
} from './anti-entropy/unverified-partitions.js';
export { HealingRate, type RateOverride } from './copying/healing-rate.js';
export { missingVersions } from './copying/held-versions.js';
export { PageSize } from './copying/page-size.js';
export {
  bytesOfGroups,
  firstPage,
  framesByPartition,
  frameVersions,
  type PartitionFrame,
  packFrames,
  partitionFrames,
} from './copying/partition-frames.js';
export { counterSpan, RangeReservations, type ReservedRanges } from './copying/range-reservations.js';
export { HINT_POLICY_DEFAULT, type HintPolicy, hintAfterFailure } from './hints/hint-policy.js';
export {
  carriedBytes,
  checkHint,
  hintedPartitions,
  hintedRecords,
  hintedVersions,
  hintWithout,
} from './hints/hinted-records.js';
export { planReplay } from './hints/replay-plan.js';
export { DOWNTIME_REASONS, withSharedDowntimes } from './history/downtimes.js';
export {
  ENTRY_KINDS,
  ENTRY_PARTITIONS_MAX,
  type EntryKind,
  type HistoryEntry,
  NOTHING_SHARED,
  type PartitionCount,
  totalOf,
} from './history/entries.js';
export { HISTORY_ENTRIES_MAX, HistoryLog, type Observation } from './history/history-log.js';
export {
  INCIDENT_KINDS,
  INCIDENT_STATUSES,
  type Incident,
  incidentsOf,
  incidentWithin,
} from './history/incidents.js';
export { mergeEntries, withDepartures, withOpenOutages } from './history/merge-entries.js';
export { counted, listed } from './history/phrases.js';
export { rangesOfBlocks, recordsIn, unacknowledged, withCorruption } from './loss/corrupt-records.js';
export { judgeMissingWrites, type RecoveredStore, withoutComplete } from './loss/judge-missing-writes.js';
export { isSharedLoss, withPeerLosses } from './loss/loss-copies.js';
export {
  isOpenLoss,
  LOSS_CAUSES,
  LOSS_ENTRIES_MAX,
  LOSS_STATUSES,
  type LossEntry,
  type LossStorage,
  type LostRange,
  lossEntry,
  type NodeLoss,
  withLossEntry,
} from './loss/loss-entry.js';
export { corruptionId, isDescribedBy, isLeftOver } from './loss/loss-ids.js';
export { COMPARED_PAGE_MAX, type ComparedPage } from './recovery/catch-up.js';
export {
  type ClusterRelation,
  clusterRelation,
  FOUNDERS_MAX,
  type IdentityReport,
  isSameIdentity,
  mergeIdentities,
  UNDONE_MAX,
} from './recovery/cluster-identity.js';
export type { HandshakeRequest, HandshakeResponse } from './recovery/recovery-marker.js';
export { type CompareWork, type MarkerReason, RecoveryState } from './recovery/recovery-state.js';
export { hasPassed, RUNS_MAX, type StoreRun } from './recovery/store-lineage.js';
export { branchesAt, treeShape } from './verification/digest-tree.js';
export {
  type CompleteListing,
  countersOfGaps,
  type Gap,
  gapsBetween,
  partOfGap,
  recordsInGaps,
  remainingGaps,
  versionsInGap,
} from './verification/gaps.js';
export { type Matched, MatchTimes } from './verification/match-times.js';
