import type { NodeCalls } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';

/** Sends a call that is safe to repeat to any node or gateway, which serves it for the whole cluster. */
export function readAny<Result>(
  pool: NodePool,
  send: (call: NodeCalls) => Promise<Result>,
  signal: AbortSignal | undefined,
): Promise<Result> {
  return untilAborted(signal, () => pool.read('', ({ call }) => send(call), signal));
}
