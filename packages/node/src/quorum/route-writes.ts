import { isDraining, MendlogError, type PackedGroup, reasonOf, toMendlogError } from '@mendlog/core';
import { refusedWrite, type WriteOutcome } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Peers } from '../peers/peers.js';
import { FORWARDS_MAX, missesLiveReplicas } from './reroute.js';
import { splitByNode } from './split-by-node.js';

export interface WriteRoutes {
  /** Throws if no replica can coordinate. */
  coordinatorOf(partition: string): string;
  /** One outcome for each group, in order. */
  send(nodeId: string, groups: PackedGroup[]): Promise<WriteOutcome[]>;
  readonly runtime: Pick<Runtime, 'pause'>;
  readonly peers: Pick<Peers, 'self' | 'isAlive'>;
}

/** Long enough for a nearby coordinator to report that it has lost its quorum. It grows with each forward. */
const REPORT_MS = 25;

/** Groups are routed again if their coordinator is draining, or misses replicas that this process can reach. */
export function routeWrites(
  groups: readonly PackedGroup[],
  routes: WriteRoutes,
  forwards = 1,
): Promise<WriteOutcome[]> {
  const { runtime, peers } = routes;
  const isCutOff = (outcome: WriteOutcome): boolean =>
    !outcome.ok && missesLiveReplicas(outcome.error, peers);
  const sendAgain = async (part: PackedGroup[], outcomes: WriteOutcome[]): Promise<WriteOutcome[]> => {
    const isRefused = outcomes.map(isCutOff);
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
        (outcomes) =>
          nodeId !== peers.self && forwards < FORWARDS_MAX && outcomes.some(isCutOff)
            ? sendAgain(part, outcomes)
            : outcomes,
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

/** CLOSED means that the connection was closed locally, possibly while the coordinator was writing. */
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
