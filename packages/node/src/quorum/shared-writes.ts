/** Lets small writes to different partitions share one call to their coordinator (shared-calls.ts). */
import { LIMITS, type PackedGroup } from '@mendlog/core';
import { levelText, type WriteOptions, type WriteOutcome } from '@mendlog/core/quorum';
import { combinedCaller, type RequestCaller } from '../protocol/request-caller.js';
import { SharedCalls } from './shared-calls.js';

export type SendWrite = (
  nodeId: string,
  groups: readonly PackedGroup[],
  how: WriteOptions,
  caller: RequestCaller,
) => Promise<WriteOutcome[]>;

interface SharedWrite {
  readonly group: PackedGroup;
  readonly caller: RequestCaller;
}

export function sharingCalls(send: SendWrite): SendWrite {
  const calls = new SharedCalls<SharedWrite, WriteOutcome>(({ group: { bytes, ends } }) =>
    Math.max(bytes.length / LIMITS.batchBytesTarget, ends.length / LIMITS.rangesMax),
  );
  return (nodeId, groups, how, caller) => {
    const [group] = groups;
    const isOwn = !how.mayShareCall || !caller.mayShareCall;
    if (isOwn || group === undefined || groups.length > 1) return send(nodeId, groups, how, caller);
    const key = `${how.level && levelText(how.level)} ${how.order} ${how.byToken} ${nodeId}`;
    const sendAll = (writes: readonly SharedWrite[]): Promise<WriteOutcome[]> => {
      const callers = writes.map((write) => write.caller);
      const all = writes.map((write) => write.group);
      return send(nodeId, all, how, combinedCaller(caller.clock, callers));
    };
    return calls.submit(key, { group, caller }, sendAll).then((outcome) => (outcome ? [outcome] : []));
  };
}
