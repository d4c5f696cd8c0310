/**
 * The table of features that differ between releases. Each heartbeat response announces those of its sender, so that
 * a node in a rolling upgrade sends a peer only the messages that it understands.
 *
 * To add a feature, add its name to FLAGS, and check `peers.features.has(nodeId, name)` before using it.
 */

/**
 * The feature flags, each with the peer calls and behaviour that it announces. Each name is a field of the heartbeat
 * response, so a released one is never renamed or removed.
 */
const FLAGS = [
  'exchanges', // `sides`, `wholes`, `fill` and `stretch`
  'hasSafeRecovery', // `ballots` and `placeholders`; fetches before it raises a purge watermark
  'hasConsumers', // `listKeys`, `handled` and the partition option `waitFor`
  'hasRestrictions', // enforces the restriction of a consumer to certain tokens
  'hasQueries', // `evaluate` and the partition option `timeZone`; orders search results within a millisecond
  'hasRules', // stores and applies retention rules
  'hasSearchBatches', // `names`, `outlines` and `filterParts`
  'hasOffers', // `offer`, and the rate limit of healing
  'hasLosses', // keeps a record of losses; `scanBytes` and `acknowledgeLoss`
  'hasHolds', // `holdPartition`, and the holds in heartbeats
  'hasPrefixLookups', // `hasPrefixes`
  'hasWipes', // `wipeState` and `wipe`
  'hasErasers', // `erase` and `victims`; only if its storage engine stores erasers
  'hasReadBatches', // `digestsOfEach`, and the public `batches.readEach`
] as const;

export type FeatureFlags = { readonly [Flag in (typeof FLAGS)[number]]?: true | undefined };

interface Announcement extends FeatureFlags {
  readonly votes: boolean;
  readonly hasAllTokens?: boolean;
}

/** Features without a flag, which follow from other fields of the response. */
const INFERRED = {
  /** The peer calls `tokenSummary` and `tokenPage`. */
  hasTokenPages: ({ hasAllTokens }: Announcement) => hasAllTokens !== undefined,
  /** The peer calls `healingEntries`, `copyEntries` and `healingLinks`. */
  hasHistory: ({ hasOffers }: Announcement) => hasOffers === true,
  /** The peer calls `proofReport`, `proofs` and `verified`, and the public `proof` calls. */
  hasProofs: ({ hasOffers }: Announcement) => hasOffers === true,
  /** The partition option `logFormat`, which came in the same release as offers. */
  hasLogFormats: ({ hasOffers }: Announcement) => hasOffers === true,
  /** The setting `textFields` in a partition's `logFormat`. */
  hasTextFields: ({ hasLosses }: Announcement) => hasLosses === true,
  /** The peer call `leaseVote`, which came in the same release as wipes. */
  hasLeaseVotes: ({ hasWipes }: Announcement) => hasWipes === true,
  /** The peer calls `pauseRepair`, `pauseJob` and `stopAdoption`. */
  hasJobControl: ({ hasOffers }: Announcement) => hasOffers === true,
  /**
   * Whether the node's purge watermarks can be trusted to mean that a record missing below them was deleted. A node
   * without `hasSafeRecovery` raises them too early while it is recovering.
   */
  hasSafeWatermarks: ({ votes, hasSafeRecovery }: Announcement) => votes || hasSafeRecovery === true,
};

export type Feature = keyof FeatureFlags | keyof typeof INFERRED;

/** What this release announces. */
export const OWN_FEATURES: FeatureFlags = Object.fromEntries(FLAGS.map((flag) => [flag, true]));

export function announces(heartbeat: Announcement, feature: Feature): boolean {
  return isInferred(feature) ? INFERRED[feature](heartbeat) : heartbeat[feature] === true;
}

function isInferred(feature: Feature): feature is keyof typeof INFERRED {
  return feature in INFERRED;
}
