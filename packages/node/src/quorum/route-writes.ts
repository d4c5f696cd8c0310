import { isDraining, MendlogError, type PackedGroup, toMendlogError } from '@mendlog/core';
import { refusedWrite, type WriteOutcome } from '@mendlog/core/quorum';
import { FORWARDS_MAX } from './reroute.js';
import { splitByNode } from './split-by-node.js';

export interface WriteRoutes {
  /** Throws if no replica can coordinate. */
  coordinatorOf(partition: string): string;
  /** One outcome for each group, in order. */
  send(nodeId: string, groups: PackedGroup[]): Promise<WriteOutcome[]>;
}

/** Groups that a draining coordinator rejects are routed again. */
export function routeWrites(
  groups: readonly PackedGroup[],
  routes: WriteRoutes,
  forwards = 1,
): Promise<WriteOutcome[]> {
  return splitByNode(groups, {
    nodeOf: ({ partition }) => routes.coordinatorOf(partition),
    send: (nodeId, part) =>
      routes.send(nodeId, part).catch((thrown: unknown) => {
        if (forwards >= FORWARDS_MAX || !isDraining(thrown)) throw thrown;
        return routeWrites(part, routes, forwards + 1);
      }),
    unrouted: refusalOf,
    failed: failureOf,
    leftOut: NO_OUTCOME,
  });
}

const NO_OUTCOME: WriteOutcome = {
  ok: false,
  error: { code: 'INTERNAL', message: 'the response of the coordinator has no outcome for this group' },
};

/** CLOSED means that the connection was closed locally, possibly while the coordinator was writing. */
function failureOf(thrown: unknown): WriteOutcome {
  const { code, message } = toMendlogError(thrown);
  if (code !== 'CLOSED') return refusalOf(thrown);
  return refusedWrite(new MendlogError('CONNECTION_LOST', `${message}: the outcome is unknown`));
}

function refusalOf(thrown: unknown): WriteOutcome {
  return refusedWrite(toMendlogError(thrown));
}
