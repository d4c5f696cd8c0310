/**
 * Batches the small writes that are submitted to one coordinator in the same tick, before the batch is sent from a
 * microtask. HTTP requests for many partitions then cost one call per node. Batches for different nodes do not wait for
 * each other.
 */
import { LIMITS, type PackedGroup } from '@mendlog/core';
import { levelText, type WriteOptions, type WriteOutcome } from '@mendlog/core/quorum';
import { combinedCaller, type RequestCaller } from '../protocol/request-caller.js';

export type SendWrite = (
  nodeId: string,
  groups: readonly PackedGroup[],
  how: WriteOptions,
  caller: RequestCaller,
) => Promise<WriteOutcome[]>;

interface SharedCall {
  readonly groups: PackedGroup[];
  readonly callers: RequestCaller[];
  readonly outcomes: Promise<WriteOutcome[]>;
  bytes: number;
  records: number;
}

export function sharingCalls(send: SendWrite): SendWrite {
  const open = new Map<string, SharedCall>();
  return (nodeId, groups, how, caller) => {
    const [group] = groups;
    const isOwn = !how.mayShareCall || caller.deadlineMs !== Infinity || caller.traceparent !== undefined;
    if (isOwn || group === undefined || groups.length > 1) return send(nodeId, groups, how, caller);
    const key = `${how.level && levelText(how.level)} ${how.order} ${how.byToken} ${nodeId}`;
    let call = open.get(key);
    if (call === undefined || !hasRoom(call, group)) {
      call = newCall(({ groups: all, callers }) => {
        open.delete(key);
        return send(nodeId, all, how, combinedCaller(caller.clock, callers));
      });
      open.set(key, call);
    }
    const end = call.groups.push(group);
    call.callers.push(caller);
    call.bytes += group.bytes.length;
    call.records += group.ends.length;
    return call.outcomes.then((outcomes) => outcomes.slice(end - 1, end));
  };
}

function newCall(send: (call: SharedCall) => Promise<WriteOutcome[]>): SharedCall {
  const outcomes = Promise.resolve().then(() => send(call));
  const call: SharedCall = { groups: [], callers: [], outcomes, bytes: 0, records: 0 };
  return call;
}

function hasRoom(call: SharedCall, { bytes, ends }: PackedGroup): boolean {
  return (
    call.bytes + bytes.length <= LIMITS.batchBytesTarget && call.records + ends.length <= LIMITS.rangesMax
  );
}
