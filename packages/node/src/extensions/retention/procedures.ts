/** Calls that list, preview and change retention rules. */

import type { ErrorCode } from '@mendlog/core';
import { hasLimits } from '@mendlog/core/extensions';
import { z } from 'zod';
import { mutation, query } from '../../api/calls/json-call.ts';
import {
  ConsumerName,
  NoInput,
  PartitionId,
  RulePattern,
  RuleShape,
  Unreachable,
} from '../../protocol/schemas.ts';
import { Amounts } from './messages.ts';

export const PREVIEWED_MAX = 1000;
const CHANGE_ERRORS: readonly ErrorCode[] = ['WRITE_TIMEOUT', 'DISK_FULL', 'DISK_FAILED'];

const RetentionPreview = z.object({
  /** The sums over all affected partitions. */
  total: Amounts.extend({ partitions: z.int() }),
  /**
   * The 1,000 partitions that would lose the most records. In a partition with `waitFor`, records are deleted only once
   * that consumer has handled them.
   */
  partitions: z.array(Amounts.extend({ partitionId: PartitionId, waitFor: ConsumerName.optional() })),
  /** The nodes that could not be reached, whose data is missing from the preview. */
  unreachable: Unreachable,
});
/** What a retention rule would delete, as reported by `client.retention.preview()`. */
export type RetentionPreview = z.infer<typeof RetentionPreview>;

export const retention = {
  list: query({
    at: 'GET /api/retention',
    summary: 'List the retention rules',
    needs: 'token',
    route: 'any node',
    scope: 'custom',
    input: NoInput,
    output: z.object({ rules: z.array(RuleShape) }),
  }),

  preview: query({
    at: 'POST /api/retention/:pattern/preview',
    summary: 'Show what a rule would delete now or, without limits, what its removal would',
    needs: 'administer',
    route: 'any node',
    scope: 'custom',
    /** `within` restricts the response to some partitions. For a token, it is what the token may administer. */
    input: RuleShape.extend({ within: z.array(RulePattern).max(100).optional() }),
    output: RetentionPreview,
    errors: ['NOT_FOUND', 'TOO_LARGE'],
  }),

  set: mutation({
    at: 'PUT /api/retention/:pattern',
    summary: 'Create or replace a retention rule',
    needs: 'administer',
    route: 'any node',
    scope: 'custom',
    audit: true,
    isCancellable: false,
    input: RuleShape.refine(hasLimits, { error: 'specify maxAgeMs, maxTotalBytes or both' }).meta({
      minProperties: 1,
    }),
    output: RuleShape,
    errors: ['TOO_LARGE', ...CHANGE_ERRORS],
  }),

  remove: mutation({
    at: 'DELETE /api/retention/:pattern',
    summary: 'Remove a retention rule; a broader rule then applies to its partitions',
    needs: 'administer',
    route: 'any node',
    scope: 'custom',
    audit: true,
    isCancellable: false,
    input: z.strictObject({ pattern: RulePattern }),
    output: z.object({ pattern: RulePattern }),
    errors: ['NOT_FOUND', ...CHANGE_ERRORS],
  }),
};
