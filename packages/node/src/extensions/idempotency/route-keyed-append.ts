/** Sends an append with an idempotency key to the node that executes it, where calls with one key queue up. */

import { isDraining, type MendlogError } from '@mendlog/core';
import { routeOfKeyedAppends } from '@mendlog/core/extensions';
import { sendWithRetries } from '@mendlog/core/quorum';
import { coordinatorOf } from '../../peers/coordinator-of-partition.ts';
import type { KeyedAppend, KeyedResult } from '../../protocol/record-service.ts';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.ts';
import { isTransient, retriesFor, SENDS_MAX } from '../../quorum/group-writer.ts';
import { missesLiveReplicas } from '../../quorum/reroute-when-draining.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type { KeyedAppends } from './append-once-per-key.ts';
import type { KeyNames } from './key-names.ts';
import type { IdempotencyPeers } from './peer-calls.ts';

interface KeyedRoutes extends Uses<'runtime' | 'placement'> {
  readonly peers: IdempotencyPeers;
  readonly keyNames: Pick<KeyNames, 'isUpgrading'>;
  readonly execute: KeyedAppends['execute'];
}

/** Routes the append to its coordinator, and retries transient failures for as long as for any other append. */
export async function routeKeyedAppend(
  routes: KeyedRoutes,
  append: KeyedAppend,
  caller: RequestCaller,
): Promise<KeyedResult> {
  const { runtime, peers } = routes;
  peers.view.expectMember();
  const waitsOut = (refusal: MendlogError): boolean =>
    missesLiveReplicas(refusal, peers) ||
    refusal.code === 'READ_TIMEOUT' ||
    isTransient(refusal, { waitsForCapacity: true });
  const retries = retriesFor(runtime, caller, { sendsMax: SENDS_MAX, waitsOut });
  return await sendWithRetries(retries, async ({ unknown }) => ({
    ...(await sendOnce(routes, append, caller)),
    ...(unknown !== undefined && { wasInDoubt: true }),
  }));
}

async function sendOnce(
  routes: KeyedRoutes,
  append: KeyedAppend,
  caller: RequestCaller,
): Promise<KeyedResult> {
  const { peers, execute, keyNames } = routes;
  const { partition } = append;
  // Two nodes that execute the appends of one partition would keep ending each other's ballots.
  const nodeId = coordinatorOf(routes, keyNames.isUpgrading ? partition : routeOfKeyedAppends(partition));
  if (nodeId !== peers.self) {
    try {
      return await peers.connectionTo(nodeId).call.peer.appendOnce.mutate(append, forwardedFor(caller));
    } catch (thrown) {
      // If the coordinator is shutting down, execute the append here.
      if (!isDraining(thrown)) throw thrown;
    }
  }
  return await execute(append, caller);
}
