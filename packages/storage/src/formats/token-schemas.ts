/** Schemas of access tokens in requests, responses and storage. */

import { LIMITS } from '@mendlog/core';
import { endsInSeparator, isPartitionPattern, type TokenEntry } from '@mendlog/core/cluster';
import { z } from 'zod';

const PATTERNS_MAX = 100;
export const ISSUERS_MAX = 8;
export const PREFIX_CHARS_MAX = LIMITS.partitionNameMax;

const Patterns = z
  .array(
    z.string().refine(isPartitionPattern, {
      error: 'expected a partition name, or a prefix followed by *, such as orders*',
    }),
  )
  .max(PATTERNS_MAX)
  .readonly()
  .optional()
  .meta({ examples: [['orders*']] });

/**
 * The permissions of an access token. Each partition operation has a list of names or prefix patterns, and each cluster
 * operation a boolean.
 */
export const grantShape = {
  /** The partitions that the token may read. */
  read: Patterns,
  /** The partitions to which the token may append. */
  append: Patterns,
  /** The partitions in which the token may set keys. */
  put: Patterns,
  /** The partitions in which the token may delete keys. */
  delete: Patterns,
  /** The partitions that the token may create, configure, trim and drop. */
  administer: Patterns,
  /** Allows reading health, metrics, hints and jobs. */
  observe: z.boolean().optional(),
  /** Allows starting and stopping repairs, dropping hints, and all that `observe` allows. */
  operate: z.boolean().optional(),
};

export const TokenId = z.string().regex(/^[0-9a-f]{12}$/, 'the id of a token has 12 hexadecimal digits');
export const TokenName = z.string().min(1).max(200);
export const NamePrefix = z
  .string()
  .regex(/^[A-Za-z0-9._-]{0,100}$/, 'a prefix has up to 100 of the characters A-Z a-z 0-9 . _ -')
  .min(1, { error: 'the prefix is empty: omit it to grant access to all tenants', abort: true })
  .refine(endsInSeparator, 'a prefix must end in . or - or _, because tenant1 would also cover tenant10')
  .meta({ pattern: '^[A-Za-z0-9._-]{0,99}[._-]$' });

export const TokenEntryShape: z.ZodType<TokenEntry> = z.object({
  id: TokenId,
  name: TokenName,
  hash: z.string().regex(/^[0-9a-f]{64}$/),
  grants: z.object(grantShape),
  // The token's full prefix, which includes the prefixes of the tokens that issued it.
  prefix: z.string().max(PREFIX_CHARS_MAX),
  issuers: z.array(TokenId).max(ISSUERS_MAX).readonly(),
  createdMs: z.number(),
  expiresMs: z.number(),
  revoked: z.boolean(),
  revokedMs: z.number().optional(),
});
