import { MendlogError, toMendlogError } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { NodeConnection, NodePool } from '../connections/node-pool.js';

/** Sends a cluster-wide query to any node whose release supports it. `what` names the feature in the error. */
export function readUpgraded<Result>(
  pool: NodePool,
  send: (call: NodeCalls) => Promise<Result>,
  { what, signal }: { readonly what: string; readonly signal: AbortSignal | undefined },
): Promise<Result> {
  return untilAborted(signal, () => pool.read('', onUpgraded(pool, what, send), signal));
}

/**
 * Wraps a call so that it is retried on the next node whenever a node's release lacks the procedure. The call rejects
 * with BAD_REQUEST, naming the feature `what`, if no node has it.
 */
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
