/** Lookups with which a tail translates its position in one replica's arrival order into a position in another's. */
import { frameVersion, LIMITS, readVersion, type Store, VERSION_BYTES, writeVersion } from '@mendlog/core';
import { hasReached, type TailEnd, type TailEndQuery } from '@mendlog/transport/tail';

const PAGE = { recordsMax: LIMITS.rangesMax, bytesMax: 1024 * 1024 };

/**
 * Returns the versions and arrival positions of the next records after the query's cursor, or undefined if one of them
 * is corrupt.
 */
export function nextArrivals(store: Store, { partition, after }: TailEndQuery): TailEnd['next'] {
  const { records, unreadable } = store.tail({
    ...PAGE,
    partitions: new Set([partition]),
    ...(after && { after }),
  });
  if (unreadable !== undefined) return undefined;
  const view = new DataView(new ArrayBuffer(records.length * VERSION_BYTES));
  for (const [i, { frame }] of records.entries()) writeVersion(view, i * VERSION_BYTES, frameVersion(frame));
  return {
    versions: new Uint8Array(view.buffer),
    arrivals: records.map(({ arrival }) => arrival),
    ordinals: records.map(({ ordinal }) => ordinal),
  };
}

/** Counts how many of `versions`, from the first on, arrived at this replica at or before the query's cursor. */
export function countArrived(store: Store, { partition, after }: TailEndQuery, versions: Uint8Array): number {
  const view = new DataView(versions.buffer, versions.byteOffset, versions.byteLength);
  const total = Math.min(PAGE.recordsMax, Math.floor(versions.length / VERSION_BYTES));
  for (let i = 0; i < total; i++) {
    const place = store.placeOf(partition, readVersion(view, i * VERSION_BYTES));
    if (place === undefined || !hasReached(after, place)) return i;
  }
  return total;
}
