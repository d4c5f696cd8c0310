/**
 * All that this release does for the nodes, gateways and clients of the previous one, d24c9eb, and its refusal of older
 * ones. Each release rewrites this file.
 */
import { type ErrorShape, MendlogError } from '@mendlog/core';

/** Counts the releases. Heartbeats carry it in both directions. */
const RELEASE = 8;

/** The protocol versions of the previous release, without and with lanes. */
export const PREVIOUS_PROTOCOL = 'mendlog.9';
export const PREVIOUS_LINK_PROTOCOL = 'mendlog.10';
/** Matches a caller's offer or a server's refusal whose protocol versions, the latest first, have neither of those. */
const OLDER_PROTOCOLS = /^(this endpoint \w+ )?mendlog\.[1-8]\b/;

export interface ReleaseFields {
  readonly release?: number | undefined;
  /** The previous release sends this instead of `release`. */
  readonly hasConditions?: true | undefined;
}

export const REQUEST_FIELDS: ReleaseFields = { release: RELEASE, hasConditions: true };

/** The previous release uses a feature only with the peers that announce it. */
export const RESPONSE_FIELDS: ReleaseFields & Readonly<Record<`has${string}`, true>> = {
  release: RELEASE,
  hasOffers: true,
  hasLosses: true,
  hasHolds: true,
  hasPrefixLookups: true,
  hasWipes: true,
  hasReadBatches: true,
  hasConditions: true,
};

/** The clients of the previous release wait out a rate limit only if it is reported as OVERLOADED. */
export function errorIn(protocol: string, error: ErrorShape): ErrorShape {
  const isPrevious = protocol === PREVIOUS_PROTOCOL || protocol === PREVIOUS_LINK_PROTOCOL;
  return isPrevious && error.code === 'RATE_LIMITED' ? { ...error, code: 'OVERLOADED' } : error;
}

/**
 * Throws BAD_CONFIG if the sender of a heartbeat or its response is too old. Once the registers of serial partitions have
 * begun to move, that includes the previous release, whose owners would not see them.
 */
export function expectSupportedRelease(
  sender: ReleaseFields & { readonly node: string },
  haveRegistersMoved = false,
): void {
  if (sender.release !== undefined) return;
  if (!sender.hasConditions) throw tooOld('BAD_CONFIG', sender.node);
  if (!haveRegistersMoved) return;
  const why = `${sender.node} runs d24c9eb, but the cluster's upgrade is complete: upgrade it (docs/upgrade.md)`;
  throw new MendlogError('BAD_CONFIG', why, { details: { refused: 'release' } });
}

/** Returns the refusal of a caller or server, `who`, if the protocol versions that it lists are too old. */
export function refusalOfProtocols(listed: string, who: string): MendlogError | undefined {
  return OLDER_PROTOCOLS.test(listed) ? tooOld('UNREACHABLE', who) : undefined;
}

function tooOld(code: 'BAD_CONFIG' | 'UNREACHABLE', who: string): MendlogError {
  const why = `${who} runs a release before d24c9eb, which does not work with later ones: upgrade it (docs/upgrade.md)`;
  return new MendlogError(code, why, { details: { refused: 'release' } });
}
