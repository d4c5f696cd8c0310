/** Retries a forwarded call when its node shuts down, so that the restart of a node causes no error for the client. */
import { type ErrorShape, isDraining, toMendlogError } from '@mendlog/core';
import type { Peers } from '../peers/peer-heartbeats.ts';

/**
 * The maximum number of times that a call is forwarded. Each stopping node can fail it twice: by rejecting it just
 * before closing the connection, and by closing the connection.
 */
export const FORWARDS_MAX = 5;

/**
 * Runs `forward`, which picks a live node and calls it. Retries only if that node was draining and did not execute it.
 */
export function rerouted<Result>(forward: () => Promise<Result>): Promise<Result> {
  return repeated(forward, isDraining);
}

/** Like rerouted(), for a call without side effects, which is also retried if its node has died. */
export function reroutedRead<Result>(
  forward: () => Promise<Result>,
  hasNodeDied: () => boolean,
): Promise<Result> {
  return repeated(
    forward,
    (thrown) => isDraining(thrown) || (toMendlogError(thrown).code === 'CONNECTION_LOST' && hasNodeDied()),
  );
}

/** Whether the error says that the coordinator cannot reach replicas that this process can reach. */
export function missesLiveReplicas({ code, details }: ErrorShape, peers: Pick<Peers, 'isAlive'>): boolean {
  const missing = code === 'UNAVAILABLE' && details?.missing;
  return Array.isArray(missing) && missing.some((nodeId) => peers.isAlive(nodeId));
}

async function repeated<Result>(
  forward: () => Promise<Result>,
  shouldRepeat: (thrown: unknown) => boolean,
): Promise<Result> {
  for (let forwards = 1; ; forwards++) {
    try {
      return await forward();
    } catch (thrown) {
      if (forwards >= FORWARDS_MAX || !shouldRepeat(thrown)) throw thrown;
    }
  }
}
