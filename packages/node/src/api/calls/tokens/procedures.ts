/** Calls that create, list and revoke access tokens. */

import { grantShape, NamePrefix, TokenId, TokenName } from '@mendlog/storage/formats';
import { z } from 'zod';
import { NodeId, NoInput } from '../../../protocol/schemas.ts';
import { mutation, query } from '../json-call.ts';
import { Time } from '../time-input.ts';

const TokenFacts = z.object({
  /** Identifies the token, for example to revoke it. */
  id: TokenId,
  name: TokenName,
  ...grantShape,
  /** Prepended to every partition name that the token uses. */
  prefix: z.string().optional(),
  /** The token that issued this one. Absent if it was issued with the cluster secret. */
  issuer: TokenId.optional(),
  createdAt: z.string(),
  expiresAt: z.string(),
  state: z.enum(['valid', 'expired', 'revoked']),
});
export type TokenFacts = z.infer<typeof TokenFacts>;

const Revocation = TokenFacts.extend({
  /** The nodes that have not confirmed the revocation, and may still accept the token. Absent if all have. */
  unconfirmed: z.array(NodeId).optional(),
});

const NewToken = z.strictObject({
  name: TokenName.meta({ examples: ['orders service'] }),
  ...grantShape,
  /**
   * Confines the token to partitions with this prefix, which is prepended to every name that it uses. It must end in
   * `.`, `-` or `_`.
   */
  prefix: NamePrefix.optional().meta({ examples: ['tenant7.'] }),
  /** Defaults to one year from now, or the expiry of the issuing token if that is earlier. */
  expiresAt: Time,
});
export type NewTokenInput = z.input<typeof NewToken>;

const ANY_TOKEN = { needs: 'token', route: 'local', scope: 'cluster' } as const;

export const tokens = {
  create: mutation({
    at: 'POST /api/tokens',
    summary: 'Create a token with at most the permissions of the caller',
    ...ANY_TOKEN,
    audit: true,
    input: NewToken,
    output: TokenFacts.extend({
      /** The secret value. It is returned only here and cannot be retrieved later. */
      token: z.string(),
      /** Present if the node or gateway that responds also serves callers without a token. */
      warning: z.string().optional(),
    }),
    status: 201,
    errors: ['WRITE_TIMEOUT', 'DISK_FULL', 'DISK_FAILED'],
  }),

  list: query({
    at: 'GET /api/tokens',
    summary: 'List the tokens that the caller can revoke',
    ...ANY_TOKEN,
    input: NoInput,
    output: z.object({
      tokens: z.array(TokenFacts),
      /** The caller's permissions, if an embedding application has granted them in place of a token. */
      granted: z.object(grantShape).optional(),
    }),
  }),

  own: query({
    summary: 'Get the permissions of the caller',
    ...ANY_TOKEN,
    takesSlot: false,
    // The console starts with this call, and is needed most when there is no quorum.
    needsLease: false,
    input: NoInput,
    output: z.object({
      grants: z.object(grantShape),
      /** Prepended to every partition name that the caller uses. */
      prefix: z.string(),
      /** False while this process has no token lease, and so serves only the calls that need `observe`. */
      isConfirmed: z.boolean(),
    }),
  }),

  revoke: mutation({
    at: 'DELETE /api/tokens/:id',
    summary: 'Revoke a token and all tokens issued from it',
    ...ANY_TOKEN,
    audit: true,
    input: z.strictObject({ id: TokenId }),
    output: Revocation,
    errors: ['NOT_FOUND', 'WRITE_TIMEOUT', 'DISK_FULL', 'DISK_FAILED'],
  }),
};
