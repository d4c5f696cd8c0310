import type { NodeCalls } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';

/** Sends a call that is safe to repeat to any node or gateway, which serves it for the whole cluster. */
export function readAny<Result>(
  pool: NodePool,
  signal: AbortSignal | undefined,
  send: (call: NodeCalls) => Promise<Result>,
): Promise<Result> {
  return untilAborted(signal, () => pool.read('', ({ call }) => send(call), signal));
}

/** Like readAny(), for a call that is repeated only if its node has refused it because it is shutting down. */
export function requestAny<Result>(
  pool: NodePool,
  signal: AbortSignal | undefined,
  send: (call: NodeCalls) => Promise<Result>,
): Promise<Result> {
  return untilAborted(signal, () => pool.request('', ({ call }) => send(call)));
}
