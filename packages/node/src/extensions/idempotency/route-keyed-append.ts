/** Sends an append with an idempotency key to its partition's coordinator, where calls with one key queue up. */

import { backoffMs, isDraining, type MendlogError, toMendlogError } from '@mendlog/core';
import { decideRetry, FIRST_SEND } from '@mendlog/core/quorum';
import { coordinatorOf } from '../../peers/choose-coordinator.js';
import type { KeyedAppend, KeyedResult } from '../../protocol/record-service.js';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.js';
import { isTransient, PAUSE, RETRY_WINDOW_MS, SENDS_MAX } from '../../quorum/group-writer.js';
import { missesLiveReplicas } from '../../quorum/reroute.js';
import type { Uses } from '../../replica/extension-host.js';
import type { KeyedAppends } from './keyed-appends.js';
import type { IdempotencyPeers } from './peer-calls.js';

interface KeyedRoutes extends Uses<'runtime' | 'placement'> {
  readonly peers: IdempotencyPeers;
  readonly keyedAppends: Pick<KeyedAppends, 'execute'>;
}

/** Routes the append to its coordinator, and retries transient failures for as long as for any other append. */
export async function routeKeyedAppend(
  routes: KeyedRoutes,
  append: KeyedAppend,
  caller: RequestCaller,
): Promise<KeyedResult> {
  const { runtime, peers } = routes;
  peers.view.expectMember();
  const endMs = runtime.now() + RETRY_WINDOW_MS;
  const waitsOut = (refusal: MendlogError): boolean =>
    missesLiveReplicas(refusal, peers) ||
    refusal.code === 'READ_TIMEOUT' ||
    isTransient(refusal, { waitsForCapacity: true });
  for (let send = FIRST_SEND; ; ) {
    try {
      return await sendOnce(routes, append, caller);
    } catch (thrown) {
      const isExpired = runtime.now() >= endMs || caller.isCancelled;
      const decision = decideRetry(toMendlogError(thrown), send, {
        sendsMax: SENDS_MAX,
        waitsOut,
        isExpired,
      });
      if (decision.action !== 'retry') throw decision.error;
      await runtime.pause(backoffMs(PAUSE, send.sends, runtime.random()));
      send = decision.next;
    }
  }
}

async function sendOnce(
  routes: KeyedRoutes,
  append: KeyedAppend,
  caller: RequestCaller,
): Promise<KeyedResult> {
  const { peers, keyedAppends } = routes;
  const nodeId = coordinatorOf(routes, append.partition);
  if (nodeId !== peers.self) {
    try {
      return await peers.connectionTo(nodeId).call.peer.appendOnce.mutate(append, forwardedFor(caller));
    } catch (thrown) {
      // If the coordinator is shutting down, execute the append here.
      if (!isDraining(thrown)) throw thrown;
    }
  }
  return await keyedAppends.execute(append, caller);
}
