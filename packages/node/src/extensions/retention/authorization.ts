/**
 * Retention handlers for a token. The token can change a rule only if it may administer every partition that the rule's
 * pattern can match, and it is not shown rules that would reveal the name of a hidden partition.
 */

import { MendlogError } from '@mendlog/core';
import { isPartitionPattern, PARTITION_OPERATIONS, patternsWithin } from '@mendlog/core/cluster';
import { withoutPrefix } from '../../api/calls/authorization/tenant-names.ts';
import type { TokenHandlers } from '../../protocol/handler-types.ts';
import { expectPartition, type Identity } from '../../protocol/identity.ts';
import type { retention } from './procedures.ts';

type RetentionHandlers = TokenHandlers<typeof retention>;

export function authorizedRetention(identity: Identity, handlers: RetentionHandlers): RetentionHandlers {
  const { grants, prefix } = identity;
  const administered = <Rule extends { readonly pattern: string }>(rule: Rule): Rule => {
    expectPartition(identity, 'administer', rule.pattern);
    const pattern = prefix + rule.pattern;
    if (!isPartitionPattern(pattern))
      throw new MendlogError('BAD_REQUEST', "the pattern is too long with the token's prefix");
    return { ...rule, pattern };
  };
  // A pattern is visible if it is the name of a partition that the token can access, or a prefix of such a name.
  const isVisible = (pattern: string): boolean =>
    pattern !== '' &&
    PARTITION_OPERATIONS.some((operation) => patternsWithin(grants, operation, pattern).length > 0);
  return {
    async list(input, caller) {
      const rules = (await handlers.list(input, caller)).rules
        .filter(({ pattern }) => pattern.startsWith(prefix))
        .map((rule) => ({ ...rule, pattern: rule.pattern.slice(prefix.length) }));
      return { rules: rules.filter(({ pattern }) => isVisible(pattern)) };
    },
    async preview(rule, caller) {
      const within = (grants.administer ?? []).map((pattern) => prefix + pattern).filter(isPartitionPattern);
      const preview = await handlers.preview({ ...administered(rule), within }, caller);
      return { ...preview, partitions: preview.partitions.map((one) => withoutPrefix(identity, one)) };
    },
    set: async (rule, caller) => ({
      ...(await handlers.set(administered(rule), caller)),
      pattern: rule.pattern,
    }),
    remove: async (rule, caller) => ({
      ...(await handlers.remove(administered(rule), caller)),
      pattern: rule.pattern,
    }),
  };
}
