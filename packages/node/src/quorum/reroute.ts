/** Forwards a call again when its node has gone, so that the restart of a node is not the caller's error. */
import { type ErrorShape, isDraining, toMendlogError } from '@mendlog/core';
import type { Peers } from '../peers/peers.js';

/** Each node can reject a call twice: just before it closes the connection, and by closing it. */
export const FORWARDS_MAX = 5;

/** `forward` picks a live node and calls it. It is repeated only if the call was not executed. */
export function rerouted<Result>(forward: () => Promise<Result>): Promise<Result> {
  return repeated(forward, isDraining);
}

/** Like rerouted(), for a call without effects, which is also repeated if its node has died. */
export function reroutedRead<Result>(
  forward: () => Promise<Result>,
  hasNodeDied: () => boolean,
): Promise<Result> {
  return repeated(
    forward,
    (thrown) => isDraining(thrown) || (toMendlogError(thrown).code === 'CONNECTION_LOST' && hasNodeDied()),
  );
}

/** A node has refused a call for lack of replicas that this process can reach. */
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
