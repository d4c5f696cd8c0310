/** `@mendlog/core/cluster`: members, the partition catalog, tokens and cluster time. */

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
export { LOG_FORMAT_LENGTHS_MAX, type LogFormat } from './catalog/log-format.js';
export { mergePartitions } from './catalog/merge-partitions.js';
export { placedGroups } from './catalog/placed-groups.js';
export { CLOCKS_APART_MS, type ClockReport, type ClocksApart, ClusterClock } from './clock/cluster-clock.js';
export { COMMON_TIME_TOLERANCE_MS, CommonTime } from './clock/common-time.js';
export type { ClockReading } from './clock/trusted-time.js';
export {
  ASIDE_REASONS,
  type AsideReason,
  asideReasonOf,
  type ClusterConditions,
  chooseCoordinator,
} from './conditions/coordinator-choice.js';
export { CutLinks } from './conditions/cut-links.js';
export { FlapDamper } from './conditions/flap-damper.js';
export { FlushTimes } from './conditions/flush-times.js';
export { type Blame, blameForLinks, isAtFault } from './conditions/link-blame.js';
export { LinkJudge, RECONNECT_MS } from './conditions/link-judge.js';
export { isLate, LOSS_WINDOW_MS } from './conditions/loss-detector.js';
export {
  type DiskCondition,
  isBroken,
  LINK_STATES,
  type LinkCondition,
  linkTo,
  type NodeCondition,
  shownStateOf,
} from './conditions/node-condition.js';
export {
  type ClusterLayout,
  canForgetLayout,
  type KnownLayout,
  type LayoutFacts,
  layoutAfter,
  layoutChange,
  layoutText,
} from './layout-change.js';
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
export { describeMissingQuorum } from './missing-quorum.js';
export {
  ALL_GRANTS,
  allowsCluster,
  allowsPartition,
  CLUSTER_OPERATIONS,
  type ClusterOperation,
  covers,
  cursorAfter,
  endsInSeparator,
  type Grants,
  grantBeyond,
  grantsUnder,
  isPartitionPattern,
  PARTITION_OPERATIONS,
  type PartitionOperation,
  patternsWithin,
  seesPartition,
} from './tokens/grants.js';
export { principalOf, UNNAMED_TOKEN } from './tokens/principal.js';
export { restoresTokens } from './tokens/restores-tokens.js';
export { type TokenSource, tokensSyncedMs } from './tokens/token-quorum.js';
export { type TokenEntry, TokenSet, type TokenState, type TokenStatus } from './tokens/token-set.js';
