/** The peer calls for access tokens. */

import { LIMITS } from '@mendlog/core';
import type { TokenEntry, TokenStatus } from '@mendlog/core/cluster';
import { TokenEntryShape, TokenId } from '@mendlog/storage/formats';
import { z } from 'zod';
import { mutation, query } from '../peer-call.ts';

export const tokenCalls = {
  /**
   * Returns the digest of the node's tokens and, if it differs from `unless`, a summary of their IDs and revocations.
   */
  tokenSummary: query(z.object({ unless: z.string().max(100).optional() })).returns<{
    readonly digest: string;
    readonly summary?: readonly TokenStatus[] | undefined;
    readonly isComplete: boolean;
  }>(),
  /** Returns the known tokens with these IDs, as many as fit in a page. `count` is how many IDs the page covers. */
  tokenPage: query(z.object({ ids: z.array(TokenId).max(LIMITS.tokensMax) }), { inAnyEpoch: true }).returns<{
    readonly tokens: readonly TokenEntry[];
    readonly count: number;
  }>(),
  /** Stores tokens and revocations from a peer. Responds when they are flushed. */
  learnTokens: mutation(z.object({ tokens: z.array(TokenEntryShape).max(LIMITS.tokensMax) })).returns<void>(),
};
