/** Implements `client.cluster.wipe()`, as a series of calls that any node can serve. */
import { checkNames, MendlogError, namesOf } from '@mendlog/core';
import type { WipeStatus } from '@mendlog/node';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { readAny } from './any-node.ts';
import type { ChangeOptions } from './partition-options.ts';

/** The options of `client.cluster.wipe()`. */
export interface WipeOptions extends ChangeOptions {
  /** The total time to wait for temporary obstacles, such as a node that is down or stale. Defaults to a minute. */
  readonly waitMs?: number | undefined;
  /** Called about twice a second with the status of the wipe. */
  readonly onProgress?: ((status: WipeStatus) => void) | undefined;
}

const WIPE_NAMES = namesOf<WipeOptions>({ signal: true, waitMs: true, onProgress: true });
/** The timeout of each step. It is long because the first step compares all replicas. */
const TIMEOUT_MS = 120_000;
const PAUSE_MS = 500;

export async function wipeCluster(pool: NodePool, options: WipeOptions): Promise<WipeStatus> {
  checkNames('wipe', options, WIPE_NAMES);
  const [{ runtime }, { signal, onProgress, waitMs = 60_000 }] = [pool, options];
  if (!(waitMs >= 0))
    throw new MendlogError('BAD_REQUEST', `waitMs is ${waitMs}: expected a number of milliseconds`);
  let cursor: string | undefined;
  for (let waitedMs = 0; ;) {
    const startMs = runtime.now();
    const status = await readAny(pool, signal, ({ erasure }) =>
      erasure.wipe.mutate({ cursor }, { signal, timeoutMs: TIMEOUT_MS }),
    );
    onProgress?.(status);
    const { isComplete, obstacles, next } = status;
    if (isComplete) return status;
    if (next === undefined || (obstacles.length > 0 && waitedMs >= waitMs))
      throw new MendlogError('UNAVAILABLE', `the wipe is not complete: ${obstacles.join('; ')}`, {
        details: { obstacles },
      });
    cursor = next;
    if (obstacles.length === 0) continue;
    await runtime.pause(PAUSE_MS, signal);
    waitedMs += runtime.now() - startMs;
  }
}
