/** Handlers for retention rules. */

import { expectNotBallots, type RetentionRule } from '@mendlog/core/extensions';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { Deletion } from './messages.ts';
import { PREVIEWED_MAX, type retention } from './procedures.ts';
import type { PreviewParts } from './rule-preview.ts';
import { previewChange } from './rule-preview.ts';

export function retentionOnNode(parts: PreviewParts): Handlers<typeof retention> {
  const change = async (rule: RetentionRule, caller: RequestCaller): Promise<RetentionRule> => {
    expectNotBallots(rule.pattern);
    await parts.rules.change(rule, caller);
    return rule;
  };
  return {
    list: async () => ({ rules: (await parts.rules.current()).map((rule) => ({ ...rule })) }),
    set: change,
    remove: ({ pattern }, caller) => change({ pattern }, caller),
    async preview({ within = ['*'], ...rule }) {
      const { partitions, unreachable } = await previewChange(parts, rule, within);
      const sum = (field: Exclude<keyof Deletion, 'partitionId'>): number =>
        partitions.reduce((total, one) => total + one[field], 0);
      partitions.sort(
        (a, b) => b.deletedRecords - a.deletedRecords || (a.partitionId < b.partitionId ? -1 : 1),
      );
      return {
        total: {
          partitions: partitions.length,
          records: sum('records'),
          storedBytes: sum('storedBytes'),
          deletedRecords: sum('deletedRecords'),
          deletedBytes: sum('deletedBytes'),
          heldBackRecords: sum('heldBackRecords'),
        },
        partitions: partitions.slice(0, PREVIEWED_MAX),
        ...(unreachable.length > 0 && { unreachable }),
      };
    },
  };
}
