/** Checks that records which a consumer has read earlier were not removed since. */
import { formatVersion, frameIsTombstone, frameVersion, LIMITS } from '@mendlog/core';
import type { NodePool } from '../connections/node-pool.js';

const REQUEST_BYTES = 1024 * 1024;

/**
 * Whether a quorum read still finds each of these frames, which it does not after an erasure, a trim, or a later write
 * of the frame's key. Ignores tombstones, which have no value. Rejects like a read.
 */
export async function areStored(
  pool: NodePool,
  partition: string,
  frames: readonly Uint8Array[],
): Promise<boolean> {
  const left = frames.filter((frame) => !frameIsTombstone(frame));
  while (left.length > 0) {
    let bytes = 0;
    const end = left.findIndex(({ length }, i) => {
      bytes += length;
      return i === LIMITS.rangesMax || (i > 0 && bytes > REQUEST_BYTES);
    });
    const ids = left.splice(0, end < 0 ? left.length : end).map((one) => formatVersion(frameVersion(one)));
    const { records } = await pool.read(partition, ({ call }) =>
      call.batches.read.query({ partition, ids, consistency: 'QUORUM' }),
    );
    if (records.some((record) => record.frames.length === 0)) return false;
  }
  return true;
}
