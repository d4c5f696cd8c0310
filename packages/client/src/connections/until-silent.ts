/** Ends the wait for a node that has stopped answering pings. A node that is merely slow still answers them. */
import { LinkedAbort, NodeSilence } from '@mendlog/transport/abort-signals';
import { tasksOf } from '@mendlog/transport/tasks';
import type { NodeConnection, NodePool } from './pick-and-pool-nodes.ts';

const CHECK_MS = 250;

interface Wait {
  readonly signal: AbortSignal | undefined;
  /** Whether the call could be repeated on a node that responds. */
  readonly hasOther: () => boolean;
}

/**
 * Runs a call, and aborts it once its node is silent and another could take it. If none could, the node gets the
 * client's timeout to recover: nodes that share a machine or a disk stall together.
 */
export async function untilSilent<Result>(
  { runtime, timeoutMs }: NodePool,
  connection: NodeConnection,
  { signal, hasOther }: Wait,
  call: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  using abort = new LinkedAbort(signal);
  let silentMs = 0;
  const check = tasksOf(runtime)
    .every('call-silence-check', CHECK_MS, () => {
      silentMs = connection.isResponsive ? 0 : silentMs + CHECK_MS;
      if (silentMs > timeoutMs || (silentMs > 0 && hasOther())) abort.abort(new NodeSilence(connection.url));
    })
    .withoutBackoff();
  try {
    return await call(abort.signal);
  } finally {
    check.stop();
  }
}
