/**
 * Lets a tail from the end start at the call that created it, although it reaches a node later (I42). The node's clock,
 * minus the time since the call, is a lower bound on what that clock read at the call, and the tail starts at that time.
 *
 * The bound is up to a round trip early. In that span, the counters that the caller had seen exclude its own writes.
 */
import { frameCounter, frameTimeMs } from '@mendlog/core';
import { untilAborted } from '@mendlog/transport/abort-signals';
import { atTime, type Cursor, type TailSettings } from '@mendlog/transport/tail';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';

/** Allows for clocks that count whole milliseconds, and whose rates differ. */
const MARGIN = { ms: 1, share: 0.002 };
/** A write that was acknowledged this recently may still be on its way to a replica. An older one may be an import. */
const IN_FLIGHT_MS = 10_000;

/** Call it when `tail()` is called. `seenTo` is the highest counter that the caller has written or read. */
export function startAtCall(
  pool: NodePool,
  { partition, seenTo }: { readonly partition: string; readonly seenTo: number },
  signal: AbortSignal | undefined,
): Pick<TailSettings, 'from' | 'isWanted'> {
  const { runtime } = pool;
  const calledMs = runtime.now();
  /** The node's clock at the call was between these. */
  let [earliestMs, latestMs] = [0, 0];
  async function from(): Promise<Cursor> {
    await untilAborted(signal, () =>
      pool.read(partition, async ({ call }) => {
        const askedMs = runtime.now();
        const timeMs = await call.batches.time.query({}, { signal });
        const sinceCallMs = runtime.now() - calledMs;
        const marginMs = MARGIN.ms + MARGIN.share * sinceCallMs;
        // @mutation tail-starts-at-first-read
        earliestMs = Math.floor(timeMs - sinceCallMs - marginMs);
        latestMs = timeMs - (askedMs - calledMs) + marginMs;
      }),
    );
    return atTime(Math.max(1, earliestMs + 1));
  }
  const isOwnOlder = (frame: Uint8Array): boolean =>
    frameCounter(frame) <= seenTo &&
    frameTimeMs(frame) <= latestMs &&
    frameTimeMs(frame) > earliestMs - IN_FLIGHT_MS;
  return { from, isWanted: (frame) => !isOwnOlder(frame) };
}
