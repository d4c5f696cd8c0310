/** Lets small writes to different partitions share one call to their coordinator. */
import { LIMITS, type PackedGroup } from '@mendlog/core';
import { isRepeatableWrite, levelText, type WriteOptions, type WriteOutcome } from '@mendlog/core/quorum';
import type { CallOptions } from '@mendlog/transport/calls';
import { SharedCalls } from '@mendlog/transport/shared-calls';
import { combinedCaller, forwardedFor, type RequestCaller } from '../protocol/request-caller.ts';

export type SendWrite = (
  nodeId: string,
  groups: readonly PackedGroup[],
  how: WriteOptions,
  caller: RequestCaller,
) => Promise<WriteOutcome[]>;

interface SharedWrite {
  readonly group: PackedGroup;
  readonly caller: RequestCaller;
  readonly isRepeatable: boolean;
}

/** The options of the call that forwards a write. Throws REQUEST_TIMEOUT if the caller has cancelled. */
export function forwardedWrite(
  groups: readonly PackedGroup[],
  { isRetried }: WriteOptions,
  caller: RequestCaller,
): CallOptions {
  // @mutation forwarded-put-abandoned
  const mayAbandon = isRetried === true || groups.every(isRepeatableWrite);
  return { ...forwardedFor(caller), mayAbandon };
}

export function sharingCalls(send: SendWrite): SendWrite {
  const calls = new SharedCalls<SharedWrite, WriteOutcome | undefined>({
    loadOf: ({ group: { bytes, ends } }) =>
      Math.max(bytes.length / LIMITS.batchBytesTarget, ends.length / LIMITS.rangesMax),
    ifMissing: () => undefined,
  });
  /**
   * Whether each partition's first write in the open calls is repeatable. Repeatable writes have a call of their own,
   * which can fail over. A partition's later writes follow its first, to keep their order.
   */
  const kinds = new Map<string, boolean>();
  return (nodeId, groups, how, caller) => {
    const [group] = groups;
    const isOwn = !how.mayShareCall || !caller.mayShareCall;
    if (isOwn || group === undefined || groups.length > 1) return send(nodeId, groups, how, caller);
    const isRepeatable = how.isRetried === true || isRepeatableWrite(group);
    const kind = kinds.get(group.partition) ?? isRepeatable;
    kinds.set(group.partition, kind);
    const key = `${how.level && levelText(how.level)} ${how.order} ${how.byToken} ${kind} ${nodeId}`;
    const sendAll = (writes: readonly SharedWrite[]): Promise<WriteOutcome[]> => {
      kinds.clear();
      const isRetried = writes.every((write) => write.isRepeatable);
      const callers = writes.map((write) => write.caller);
      const all = writes.map((write) => write.group);
      return send(nodeId, all, { ...how, isRetried }, combinedCaller(caller.clock, callers));
    };
    return calls
      .submit(key, { group, caller, isRepeatable }, sendAll)
      .then((outcome) => (outcome ? [outcome] : []));
  };
}
