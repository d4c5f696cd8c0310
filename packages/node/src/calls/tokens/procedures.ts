/** Tokens: who may do what. */

import { z } from 'zod';
import { NoInput } from '../../replication/protocol/schemas.js';
import { grantShape, NamePrefix, TokenId, TokenName } from '../../replication/protocol/token-schemas.js';
import { mutation, query } from '../json-call.js';
import { Time } from '../time-input.js';

const TokenFacts = z.object({
  id: TokenId,
  name: TokenName,
  ...grantShape,
  /** What the cluster has before the names of partitions that the token gives. */
  prefix: z.string().optional(),
  /** The token that made it; absent where the cluster secret did. */
  issuer: TokenId.optional(),
  createdAt: z.string(),
  expiresAt: z.string(),
  state: z.enum(['valid', 'expired', 'revoked']),
});
export type TokenFacts = z.infer<typeof TokenFacts>;

const NewToken = z.strictObject({
  name: TokenName.meta({ examples: ['orders service'] }),
  ...grantShape,
  prefix: NamePrefix.optional().meta({ examples: ['tenant7.'] }),
  /** A year from now unless told, or when the token ends that makes it. */
  expiresAt: Time,
});
export type NewTokenInput = z.input<typeof NewToken>;

export const tokens = {
  create: mutation({
    at: 'POST /api/tokens',
    summary: 'Make a token that may do no more than whoever asks',
    needs: 'token',
    input: NewToken,
    /** `token` is shown this once. */
    output: TokenFacts.extend({ token: z.string() }),
    status: 201,
    errors: ['WRITE_TIMEOUT', 'DISK_FULL', 'DISK_FAILED'],
  }),

  list: query({
    at: 'GET /api/tokens',
    summary: 'The tokens that whoever asks may revoke',
    needs: 'token',
    input: NoInput,
    output: z.object({ tokens: z.array(TokenFacts) }),
  }),

  revoke: mutation({
    at: 'DELETE /api/tokens/:id',
    summary: 'End a token, and those that it has made',
    needs: 'token',
    input: z.strictObject({ id: TokenId }),
    output: TokenFacts,
    errors: ['NOT_FOUND', 'WRITE_TIMEOUT', 'DISK_FULL', 'DISK_FAILED'],
  }),
};
