/** Paginates a listing of keys. */
import { decodeItems, LIMITS } from '@mendlog/core';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { EntriesOptions } from '../call-options.js';
import type { NodeConnection, NodePool } from '../connections/node-pool.js';

export async function* entryPages(
  pool: NodePool,
  partition: string,
  { prefix = '', after, limit = Number.POSITIVE_INFINITY, consistency, signal }: EntriesOptions,
): AsyncGenerator<Uint8Array[], void, undefined> {
  let [cursor, left] = [after, limit];
  // Some deleted keys count toward the limit of a page, so pages grow while more keys are needed.
  for (let wanted = limit; left > 0; wanted *= 8) {
    const range = { prefix, after: cursor, limit: Math.min(wanted, LIMITS.rangesMax) };
    const send = ({ call }: NodeConnection) =>
      call.batches.entries.query({ partition, range, consistency }, { signal });
    const { packed, next } = await untilAborted(signal, () => pool.read(partition, send, signal));
    const frames = decodeItems(packed).slice(0, left);
    left -= frames.length;
    yield frames;
    if (next === undefined) return;
    cursor = next;
  }
}
