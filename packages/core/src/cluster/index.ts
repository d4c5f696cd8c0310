/** `@mendlog/core/cluster`: members, the partition catalog, tokens and cluster time. */

export type {
  CatalogEntry,
  CatalogSlot,
  LogFormat,
  PartitionOptions,
  ProposedEntry,
} from '../ports/stored/catalog.ts';
export {
  type ClusterLayout,
  type EpochBallots,
  type KnownLayout,
  type Member,
  type Membership,
  MOVE_PHASES,
  type Move,
  type Roster,
} from '../ports/stored/membership.ts';
export {
  CLUSTER_OPERATIONS,
  type ClusterOperation,
  type Grants,
  PARTITION_OPERATIONS,
  type PartitionOperation,
  type TokenEntry,
} from '../ports/stored/tokens.ts';
export { covers } from '../record/partition-name.ts';
export {
  CatalogChange,
  type ChangeOutcome,
  type ChangeStep,
  type EntryContent,
} from './catalog/catalog-change.ts';
export {
  CATALOG_LEVELS,
  CATALOG_ROWS,
  type CatalogDigests,
  type CatalogRow,
} from './catalog/catalog-digests.ts';
export { catalogEntryText, checkPartitionOptions, mergeEntries } from './catalog/catalog-entry.ts';
export {
  type CatalogAcceptance,
  type CatalogBallots,
  type CatalogPromise,
  type CatalogSeal,
  CatalogState,
  isPlainDrop,
  type Learned,
  placedGroups,
} from './catalog/catalog-state.ts';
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
} from './catalog/entry-content.ts';
export { LOG_FORMAT_LENGTHS_MAX } from './catalog/log-format.ts';
export { mergePartitions } from './catalog/merge-partitions.ts';
export { backupBeingRestored, refusalDuringRestore, restoreMarker } from './catalog/restore-marker.ts';
export { CLOCKS_APART_MS, type ClockReport, type ClocksApart, ClusterClock } from './clock/cluster-clock.ts';
export { COMMON_TIME_TOLERANCE_MS, CommonTime } from './clock/median-time.ts';
export type { ClockReading } from './clock/trusted-time.ts';
export {
  ASIDE_REASONS,
  type AsideReason,
  asideReasonOf,
  type ClusterFitness,
  chooseCoordinator,
} from './fitness/coordinator-choice.ts';
export { CutLinks } from './fitness/cut-links.ts';
export { FlapDamper } from './fitness/flap-damper.ts';
export { FlushTimes } from './fitness/flush-times.ts';
export { type Blame, blameForLinks, isAtFault } from './fitness/link-blame.ts';
export { LinkJudge, RECONNECT_MS } from './fitness/link-judge.ts';
export { isLate, LOSS_WINDOW_MS } from './fitness/loss-detector.ts';
export {
  type DiskCondition,
  isBroken,
  LINK_STATES,
  type LinkCondition,
  linkTo,
  type NodeCondition,
  shownStateOf,
} from './fitness/node-condition.ts';
export { canForgetLayout, type LayoutFacts, layoutAfter, layoutChange, layoutText } from './layout-change.ts';
export { afterBallot, highestBallots } from './membership/epoch-register.ts';
export {
  advanced,
  decidingRosters,
  hasSamePlacement,
  idsOf,
  MEMBERS_MAX,
  membersOf,
  needsLeavingVoters,
  requiredFor,
  reverted,
  withMove,
} from './membership/membership.ts';
export {
  blockingChange,
  blockingPartition,
  checkPartitionMove,
  type MembershipChange,
  type NodeFacts,
  planMove,
} from './membership/plan-move.ts';
export { replacementOf } from './membership/replaced-cluster.ts';
export { describeMissingQuorum, recoveryWaitOf } from './missing-quorum.ts';
export {
  ALL_GRANTS,
  allowsCluster,
  allowsPartition,
  cursorAfter,
  endsInSeparator,
  grantBeyond,
  grantsUnder,
  isPartitionPattern,
  patternsWithin,
  seesPartition,
} from './tokens/grants.ts';
export { principalOf, UNNAMED_TOKEN } from './tokens/principal.ts';
export { restoresTokens } from './tokens/restores-tokens.ts';
export { type TokenSource, tokensSyncedMs } from './tokens/token-quorum.ts';
export { TokenSet, type TokenState, type TokenStatus } from './tokens/token-set.ts';
