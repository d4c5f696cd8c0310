/** `@mendlog/core/cluster`: members, the partition catalog, tokens and cluster time. */

export type {
  CatalogEntry,
  CatalogSlot,
  LogFormat,
  PartitionOptions,
  ProposedEntry,
} from '../ports/stored/catalog.js';
export {
  type ClusterLayout,
  type EpochBallots,
  type KnownLayout,
  type Member,
  type Membership,
  MOVE_PHASES,
  type Move,
  type Roster,
} from '../ports/stored/membership.js';
export {
  CLUSTER_OPERATIONS,
  type ClusterOperation,
  type Grants,
  PARTITION_OPERATIONS,
  type PartitionOperation,
  type TokenEntry,
} from '../ports/stored/tokens.js';
export { covers } from '../record/partition-name.js';
export {
  CatalogChange,
  type ChangeOutcome,
  type ChangeStep,
  type EntryContent,
} from './catalog/catalog-change.js';
export { catalogEntryText, checkPartitionOptions, mergeEntries } from './catalog/catalog-entry.js';
export {
  type CatalogAcceptance,
  type CatalogBallots,
  type CatalogPromise,
  type CatalogSeal,
  CatalogState,
  type Learned,
} from './catalog/catalog-state.js';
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
export { LOG_FORMAT_LENGTHS_MAX } from './catalog/log-format.js';
export { mergePartitions } from './catalog/merge-partitions.js';
export { placedGroups } from './catalog/placed-groups.js';
export { CLOCKS_APART_MS, type ClockReport, type ClocksApart, ClusterClock } from './clock/cluster-clock.js';
export { COMMON_TIME_TOLERANCE_MS, CommonTime } from './clock/common-time.js';
export type { ClockReading } from './clock/trusted-time.js';
export {
  ASIDE_REASONS,
  type AsideReason,
  asideReasonOf,
  type ClusterFitness,
  chooseCoordinator,
} from './fitness/coordinator-choice.js';
export { CutLinks } from './fitness/cut-links.js';
export { FlapDamper } from './fitness/flap-damper.js';
export { FlushTimes } from './fitness/flush-times.js';
export { type Blame, blameForLinks, isAtFault } from './fitness/link-blame.js';
export { LinkJudge, RECONNECT_MS } from './fitness/link-judge.js';
export { isLate, LOSS_WINDOW_MS } from './fitness/loss-detector.js';
export {
  type DiskCondition,
  isBroken,
  LINK_STATES,
  type LinkCondition,
  linkTo,
  type NodeCondition,
  shownStateOf,
} from './fitness/node-condition.js';
export { canForgetLayout, type LayoutFacts, layoutAfter, layoutChange, layoutText } from './layout-change.js';
export { afterBallot, highestBallots } from './membership/epoch-register.js';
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
export { describeMissingQuorum } from './missing-quorum.js';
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
} from './tokens/grants.js';
export { principalOf, UNNAMED_TOKEN } from './tokens/principal.js';
export { restoresTokens } from './tokens/restores-tokens.js';
export { type TokenSource, tokensSyncedMs } from './tokens/token-quorum.js';
export { TokenSet, type TokenState, type TokenStatus } from './tokens/token-set.js';
