/** Serves the peer calls for access tokens. */

import type { Handlers } from '../../protocol/handler-types.ts';
import type { tokenCalls } from '../../protocol/peer-calls/token-calls.ts';
import type { Replica } from '../replica-lifecycle.ts';

export function tokenHandlers({ tokens, tokenSync }: Replica): Handlers<typeof tokenCalls> {
  return {
    tokenSummary: ({ unless }) => ({
      digest: tokens.digest,
      summary: unless === tokens.digest ? undefined : tokens.summary,
      isComplete: tokenSync.isComplete,
    }),
    tokenPage: ({ ids }) => tokens.page(ids),
    learnTokens: ({ tokens: received }) => tokens.learn(received),
  };
}
