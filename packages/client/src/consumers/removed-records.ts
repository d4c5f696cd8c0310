/** Checks whether records which a consumer has read earlier were removed since. */
import {
  compareVersions,
  encodePacked,
  formatVersion,
  frameIsTombstone,
  frameVersion,
  LIMITS,
  packItems,
  putKey,
  readFrame,
} from '@mendlog/core';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';

const REQUEST_BYTES = 1024 * 1024;

/**
 * Returns the records that a quorum read no longer finds, as after an erasure, a trim, or a later write of their
 * key. Ignores tombstones, which have no value. Rejects like a read.
 */
export async function missingAmong<Held extends { readonly frame: Uint8Array }>(
  pool: NodePool,
  partition: string,
  held: readonly Held[],
): Promise<Held[]> {
  const left = held.filter(({ frame }) => !frameIsTombstone(frame));
  const missing: Held[] = [];
  while (left.length > 0) {
    let bytes = 0;
    const end = left.findIndex(({ frame }, i) => {
      bytes += frame.length;
      return i === LIMITS.rangesMax || (i > 0 && bytes > REQUEST_BYTES);
    });
    const asked = left.splice(0, end < 0 ? left.length : end);
    const ids = asked.map(({ frame }) => formatVersion(frameVersion(frame)));
    const { records } = await pool.read(partition, ({ call }) =>
      call.batches.read.query({ partition, ids, consistency: 'QUORUM' }),
    );
    missing.push(...asked.filter((_, i) => records[i]?.frames.length === 0));
  }
  return missing;
}

/** Whether the frame's key is known to have a newer value, which the consumer will get. Rejects like a read. */
export async function isOverwritten(pool: NodePool, partition: string, frame: Uint8Array): Promise<boolean> {
  const { key, version } = readFrame(frame);
  if (key === undefined) return false;
  const packed = encodePacked([packItems(partition, [putKey(key)])]);
  const { frames } = await pool.read(partition, ({ call }) =>
    call.batches.get.query({ packed, consistency: 'QUORUM' }),
  );
  return frames.some(
    (newest) =>
      newest.length > 0 && !frameIsTombstone(newest) && compareVersions(frameVersion(newest), version) > 0,
  );
}
