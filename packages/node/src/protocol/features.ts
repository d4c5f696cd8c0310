/**
 * The table of features that differ between releases. Each heartbeat response announces those of its sender, so that
 * a node in a rolling upgrade sends a peer only the messages that it understands.
 *
 * To add a feature, add its name to FLAGS, and check `peers.features.has(nodeId, name)` before using it.
 */

import { MendlogError } from '@mendlog/core';

/** The flags that every supported peer has. Releases up to c4149db still read them, so they are still announced. */
const COMMON_FLAGS = [
  'exchanges',
  'hasSafeRecovery',
  'hasConsumers',
  'hasRestrictions',
  'hasQueries',
  'hasRules',
  'hasSearchBatches',
  'hasOffers',
] as const;

/**
 * The feature flags, each with the peer calls and behaviour that it announces. Each name is a field of the heartbeat
 * response, so a released one is never renamed or removed.
 */
const FLAGS = [
  'hasLosses', // keeps a record of losses; `scanBytes` and `acknowledgeLoss`
  'hasHolds', // `holdPartition`, and the holds in heartbeats
  'hasPrefixLookups', // `hasPrefixes`
  'hasWipes', // `wipeState` and `wipe`
  'hasErasers', // `erase` and `victims`; only if its storage engine stores erasers
  'hasReadBatches', // `digestsOfEach`, and the public `batches.readEach`
  'hasConditions', // serial partitions; the calls in extensions/conditional-writes/peer-calls.ts
] as const;

type Flag = (typeof FLAGS)[number];

export type FeatureFlags = { readonly [Name in Flag | (typeof COMMON_FLAGS)[number]]?: true | undefined };

/** Features without a flag, which follow from other fields of the response. */
const INFERRED = {
  /** The setting `textFields` in a partition's `logFormat`. */
  hasTextFields: ({ hasLosses }: FeatureFlags) => hasLosses === true,
  /** The peer call `leaseVote`, which came in the same release as wipes. */
  hasLeaseVotes: ({ hasWipes }: FeatureFlags) => hasWipes === true,
};

export type Feature = Flag | keyof typeof INFERRED;

/** What this release announces. */
export const OWN_FEATURES: FeatureFlags = Object.fromEntries(
  [...COMMON_FLAGS, ...FLAGS].map((flag) => [flag, true]),
);

export function announces(heartbeat: FeatureFlags, feature: Feature): boolean {
  return isInferred(feature) ? INFERRED[feature](heartbeat) : heartbeat[feature] === true;
}

function isInferred(feature: Feature): feature is keyof typeof INFERRED {
  return feature in INFERRED;
}

/** Returns the refusal of a node or gateway whose release is too old to be a peer. `who` names it. */
export function olderPeerError(who: string): MendlogError {
  return new MendlogError(
    'BAD_CONFIG',
    `${who} runs a release before 86f51dd, which cannot share a cluster with releases after c4149db: upgrade all nodes ` +
      'and gateways to 86f51dd first, or stop them all and start them with the new release (docs/upgrade.md)',
    { details: { refused: 'release' } },
  );
}

/** Throws BAD_CONFIG if a heartbeat response comes from a release before 86f51dd, the first with `hasOffers`. */
export function expectSupportedRelease({ node, hasOffers }: FeatureFlags & { readonly node: string }): void {
  if (!hasOffers) throw olderPeerError(node);
}
