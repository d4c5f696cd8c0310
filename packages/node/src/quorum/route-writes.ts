/** Sends writes to the coordinators of their partitions, from a node or a gateway. */
import { isDraining, LIMITS, MendlogError, type PackedGroup, reasonOf, toMendlogError } from '@mendlog/core';
import {
  isRepeatableWrite,
  levelText,
  refusedWrite,
  type WriteOptions,
  type WriteOutcome,
} from '@mendlog/core/quorum';
import type { CallOptions } from '@mendlog/transport/calls';
import type { Runtime } from '@mendlog/transport/runtime';
import { SharedCalls } from '@mendlog/transport/shared-calls';
import type { Peers } from '../peers/peer-heartbeats.ts';
import { combinedCaller, forwardedFor, type RequestCaller } from '../protocol/request-caller.ts';
import { FORWARDS_MAX, missesLiveReplicas } from './reroute-when-draining.ts';

export interface WriteRoutes<Group extends PackedGroup> {
  /** Returns the node that should coordinate writes to the partition. Throws if no replica can. */
  coordinatorOf(partition: string): string;
  /** Has a node coordinate the groups. Resolves to one outcome for each group, in order. */
  send(nodeId: string, groups: Group[]): Promise<WriteOutcome[]>;
  readonly runtime: Pick<Runtime, 'pause'>;
  readonly peers: Pick<Peers, 'self' | 'isAlive'>;
}

/**
 * The pause before refused groups are routed again, multiplied by the number of forwards so far. It is long enough for
 * a nearby coordinator to report that it has lost its quorum, so that another is chosen.
 */
const REPORT_MS = 25;

/**
 * Sends each group to its partition's coordinator, and returns the outcomes in order. A group is routed again if its
 * coordinator is draining, or lacks a quorum that this process or the next coordinator may have.
 */
export function routeWrites<Group extends PackedGroup>(
  groups: readonly Group[],
  routes: WriteRoutes<Group>,
  forwards = 1,
): Promise<WriteOutcome[]> {
  const { runtime, peers } = routes;
  const isCutOff = (nodeId: string, group: Group, outcome = NO_OUTCOME): boolean => {
    if (outcome.ok || outcome.error.code !== 'UNAVAILABLE') return false;
    if (missesLiveReplicas(outcome.error, peers)) return true;
    try {
      return routes.coordinatorOf(group.partition) !== nodeId;
    } catch {
      return false;
    }
  };
  const sendAgain = async (
    part: Group[],
    outcomes: WriteOutcome[],
    isRefused: boolean[],
  ): Promise<WriteOutcome[]> => {
    await runtime.pause(REPORT_MS * forwards);
    const again = await routeWrites(
      part.filter((_, i) => isRefused[i]),
      routes,
      forwards + 1,
    );
    return outcomes.map((outcome, i) => (isRefused[i] ? (again.shift() ?? NO_OUTCOME) : outcome));
  };
  return splitByNode(groups, {
    nodeOf: ({ partition }) => routes.coordinatorOf(partition),
    send: (nodeId, part) =>
      routes.send(nodeId, part).then(
        (outcomes) => {
          if (nodeId === peers.self || forwards >= FORWARDS_MAX) return outcomes;
          const isRefused = part.map((group, i) => isCutOff(nodeId, group, outcomes[i]));
          return isRefused.includes(true) ? sendAgain(part, outcomes, isRefused) : outcomes;
        },
        (thrown: unknown) => {
          if (forwards >= FORWARDS_MAX || !isDraining(thrown)) throw thrown;
          return routeWrites(part, routes, forwards + 1);
        },
      ),
    unrouted: refusalOf,
    failed: failureOf,
    leftOut: NO_OUTCOME,
  });
}

const NO_OUTCOME: WriteOutcome = {
  ok: false,
  error: { code: 'INTERNAL', message: 'the response of the coordinator has no outcome for this group' },
};

/**
 * Converts the error of a call to the coordinator to a write outcome. CLOSED becomes an unknown outcome, because the
 * connection was closed locally, possibly while the coordinator was writing.
 */
function failureOf(thrown: unknown): WriteOutcome {
  const { code, message } = toMendlogError(thrown);
  if (code !== 'CLOSED') return refusalOf(thrown);
  return refusedWrite(
    new MendlogError('CONNECTION_LOST', `${reasonOf({ message })}: the outcome is unknown`),
  );
}

function refusalOf(thrown: unknown): WriteOutcome {
  return refusedWrite(toMendlogError(thrown));
}

type SendWrite = (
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

/** Lets small writes to different partitions share one call to their coordinator. */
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
    const kind = kinds.getOrInsert(group.partition, isRepeatable);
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

interface NodeRoutes<Item, Result> {
  /** Returns the node to send an item to. Throws if no node is available. */
  nodeOf(item: Item): string;
  /** Returns one result per item, in order. */
  send(nodeId: string, items: Item[]): Promise<Result[]>;
  /** The result for an item that could not be routed. */
  unrouted(thrown: unknown): Result;
  /** The result for the items of a node whose call failed. */
  failed(thrown: unknown): Result;
  /** The result for an item that is missing from a node's response. */
  readonly leftOut: Result;
}

/** Splits a request's items by node, calls the nodes in parallel, and returns the results in order. */
export async function splitByNode<Item, Result>(
  items: readonly Item[],
  routes: NodeRoutes<Item, Result>,
): Promise<Result[]> {
  const results = new Array<Result>(items.length).fill(routes.leftOut);
  const byNode = new Map<string, { items: Item[]; indexes: number[] }>();
  for (let index = 0; index < items.length; index++) {
    const item = items[index] as Item;
    try {
      const part = byNode.getOrInsertComputed(routes.nodeOf(item), () => ({ items: [], indexes: [] }));
      part.items.push(item);
      part.indexes.push(index);
    } catch (thrown) {
      results[index] = routes.unrouted(thrown);
    }
  }
  await Promise.all(
    [...byNode].map(async ([node, part]) => {
      const received = await routes.send(node, part.items).catch((thrown: unknown) => {
        const result = routes.failed(thrown);
        return part.items.map(() => result);
      });
      const { indexes } = part;
      for (let i = 0; i < indexes.length; i++) results[indexes[i] as number] = received[i] ?? routes.leftOut;
    }),
  );
  return results;
}
