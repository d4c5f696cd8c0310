import { MendlogError, toMendlogError } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { NodeConnection, NodePool } from '../connections/node-pool.js';

/** Sends a query about the whole cluster to any node that knows it. `what` names the feature in the error. */
export function readUpgraded<Result>(
  pool: NodePool,
  send: (call: NodeCalls) => Promise<Result>,
  { what, signal }: { readonly what: string; readonly signal: AbortSignal | undefined },
): Promise<Result> {
  return untilAborted(signal, () => pool.read('', onUpgraded(pool, what, send), signal));
}

/** Passes a call on to the next node for as long as one does not know it. */
export function onUpgraded<Result>(
  pool: NodePool,
  what: string,
  send: (call: NodeCalls) => Promise<Result>,
): (first: NodeConnection) => Promise<Result> {
  return async (first) => {
    const tried: NodeConnection[] = [];
    let next: NodeConnection | undefined = first;
    for (; next !== undefined && !tried.includes(next); next = pool.pickOther('', tried)) {
      tried.push(next);
      try {
        return await send(next.call);
      } catch (thrown) {
        if (!/^unknown (query|mutation) /.test(toMendlogError(thrown).message)) throw thrown;
      }
      // A new client may not have connected to the other nodes yet.
      await Promise.all(pool.nodesFor('').map(({ attempted }) => attempted));
    }
    throw new MendlogError('BAD_REQUEST', `${what} needs a node or gateway of this release: upgrade one`);
  };
}
